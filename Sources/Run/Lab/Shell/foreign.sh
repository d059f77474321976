# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# sh -c SCRIPT sh FORMAT COMMAND...: runs COMMAND with the emulator that the binfmt.d file FORMAT names.

set -eu
formats=/proc/sys/fs/binfmt_misc
mount -t binfmt_misc binfmt_misc $formats
# On a machine with systemd, the emulator's package has registered it.
[ -e "$formats/$(basename "$1" .conf)" ] || grep '^:' "$1" >$formats/register
shift
exec "$@"
