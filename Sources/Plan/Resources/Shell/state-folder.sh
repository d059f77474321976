# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Makes $state a link to $home, on hosts that lose their root file system at every boot.

# Whoever owns data there has to pass through.
umask 022
mkdir -p "$home" "${state%/*}" || exit 1
umask 077
if [ "$(readlink "$state")" != "$home" ]; then
  if [ -d "$state" ] && [ ! -L "$state" ]; then
    echo "kubewright: $state is a folder, and should be a link to $home" >&2
    exit 1
  fi
  ln -sfn "$home" "$state" || exit 1
fi
