# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Replaces a list of the network script, if the host has it.

# share_list PATH TEXT: on switches, PATH is a link.
share_list() (
  [ -f "$1" ] || exit 0
  umask 077
  target=$(readlink -f "$1") || exit 1
  { printf %s "$2" >"$target.new" && mv -f "$target.new" "$target"; } || { rm -f "$target.new"; exit 1; }
)
