# shellcheck shell=sh disable=SC2154 # `HostGuard` sets these variables
# SPDX-License-Identifier: Apache-2.0
# Makes sure that a script runs on the machine that it was made for.

# mistaken REASON: the first line tells this exit from that of a user's command.
mistaken() {
  echo kubewright-mistaken
  printf '%s\n' "$1" >&2
  exit 77
}

# recognize OWNER ID HOST REQUIRED: compares those that are not empty with the machine's. A machine
# without an identity passes, unless REQUIRED is set. probe.sh reads the files in the same way.
recognize() {
  records=$state owner='' id='' name=''
  [ -f "$records/manifest" ] || [ ! -f "$flash/manifest" ] || records=$flash
  [ ! -f "$records/owner" ] || read -r owner <"$records/owner"
  [ -z "$1" ] || [ "${owner:-$1}" = "$1" ] \
    || mistaken "$(printf 'it belongs to a cluster with another CA: %.12s, not %.12s' "$owner" "$1")"
  [ ! -f "$records/manifest" ] || [ ! -f "$records/identity" ] || read -r id name _ <"$records/identity"
  case $id in *[!0-9a-f]*) name='' ;; esac
  if [ -z "$name" ]; then
    [ -z "$4" ] || mistaken 'it was reset or replaced during this run'
  elif [ "${2:-$id}" != "$id" ] || [ "${3:-$name}" != "$name" ]; then
    mistaken "it is the machine $id, which has joined as $name"
  fi
}
