# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Records the names of images, on a host that has no containerd.

names=/var/lib/lab-images
while [ $# -gt 0 ] && [ "$1" != images ]; do shift; done
case ${2:-} in
  ls) [ ! -e "$names" ] || cat "$names" ;;
  import)
    tar -xOf "$3" manifest.json | tr -s '[],' '\n' | sed -n 's/^"\([^"]*:[^"]*\)"$/\1/p' >>"$names"
    ;;
  rm)
    grep -vxF "$3" "$names" >"$names.new"
    mv "$names.new" "$names"
    ;;
esac
