# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Unpacks archives into folders of their own, and removes such folders.

# unpack FOLDER ARCHIVE DIGEST TOP PROGRAM...: FOLDER has all of one archive, or does not exist.
unpack() {
  target=$1 aside=${1%/*}/.kubewright-${1##*/}
  [ -L "$target" ] || rmdir "$target" 2>/dev/null
  if { [ -e "$target" ] || [ -L "$target" ]; } && ! is_unpacked "$target"; then
    refuse "$target exists, and Kubewright did not create it"
    return 1
  fi
  rm -rf "$aside" && folder "$aside/new" || return 1
  shift
  extract "$@" || { rm -rf "$aside"; return 1; }
  [ ! -d "$target" ] || mv "$target" "$aside/old" || return 1
  mv "$tree" "$target" && rm -rf "$aside" && label "$target" || return 1
  [ "$labels" = no ] || restorecon -R "$target" || return 0
}

# extract ARCHIVE DIGEST TOP PROGRAM...: sets $tree to the complete folder, below $aside.
extract() {
  tree=$aside/new
  [ "$3" = . ] || tree=$tree/$3
  # Sandboxes run their programs as other users.
  umask 022
  case $1 in
    *.xz) decompress=xz ;;
    *) decompress=zstd ;;
  esac
  { "$decompress" -dcq "$1" || : >"$aside/failed"; } | tar -xof - -C "$aside/new" || return 1
  [ ! -e "$aside/failed" ] || return 1
  packed=$1 sum=$2
  shift 3
  for program; do
    [ -x "$tree/$program" ] || { refuse "$packed has no program $program"; return 1; }
  done
  list_files "$tree" >"$aside/files" && mv "$aside/files" "$tree/.kubewright-files" || return 1
  chmod 0755 "$tree" && printf '%s\n' "$sum" >"$tree/.kubewright-archive" || return 1
  sync -f "$tree" 2>/dev/null || sync
}

# list_files DIRECTORY: prints the programs, the other files with contents, and the links, for `lost_file`.
list_files() (
  cd "$1" || exit
  find . -type f -size +0 -perm -100 | sed 's,^\./,x ,'
  find . -type f -size +0 ! -perm -100 | sed 's,^\./,f ,'
  find . -type l | sed 's,^\./,l ,'
)

is_unpacked() {
  [ ! -L "$1" ] && [ -f "$1/.kubewright-archive" ]
}

# is_running_from DIRECTORY ASIDE: whether a program from there has a child. Shims of ended pods stay, but have none.
# A repair moves the programs of running pods aside, and deletes them.
is_running_from() {
  # shellcheck disable=SC2010,SC2013 # one ls instead of a readlink for each link; the paths have no spaces
  for shim in $(ls -l /proc/[0-9]*/exe 2>/dev/null | grep -F -e " -> $1/" -e " -> $2/" | sed 's,.* /proc/\([0-9]*\)/exe .*,\1,'); do
    for child in $(grep -ls "^PPid:[[:space:]]*$shim\$" /proc/[0-9]*/status); do
      if grep -qs '^State:[[:space:]]*[^Z[:space:]]' "$child"; then return 0; fi
    done
  done
  return 1
}

# remove_unpacked FOLDER: renames it first, so that no part of it stays without its mark.
remove_unpacked() {
  aside=${1%/*}/.kubewright-${1##*/}
  rm -rf "$aside" || return 1
  is_unpacked "$1" || return 0
  # Without their handler, the runtime could no longer stop these pods. A reset has stopped the kubelet by now.
  tries=10
  while is_running_from "$1" "$aside" && [ "$(systemctl is-active kubelet.service)" = active ]; do
    tries=$((tries - 1))
    [ "$tries" -gt 0 ] || refuse "pods still run in the sandbox of $1: delete them, and run \`kubewright up\` again" || return 1
    sleep 1
  done
  mv "$1" "$aside" && rm -rf "$aside"
}
