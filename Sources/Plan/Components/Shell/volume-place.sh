# SPDX-License-Identifier: Apache-2.0
# Puts data into volumes, and sets their previous data aside. It needs volume-paths.sh and volume-pods.sh.
#
# Data first arrives beside its volume, where no pod can reach it. STAMP tells one restore from another.
# shellcheck shell=sh disable=SC2154

placed=/var/lib/kubewright/placed

# arrival PATH sets `real`, the directory `new` for the data, and the file `mark` that says it is in place.
arrival() {
  real=$(locate "$1") || { printf '%s\n' "$real" >&2 && return 1; }
  key=$(key_of "$1")
  new=${real%/*}/.kubewright-new-$key mark=$placed/$key
}

is_placed() { [ "$(cat "$mark" 2>/dev/null)" = "$1" ]; }

# is_apart: whether `real` is on another mount than what is beside it, so that no rename leads in or out.
is_apart() { [ -d "$real" ] && { mountpoint -q "$real" || [ "$(stat -c %d "$real")" != "$(stat -c %d "${real%/*}/")" ]; }; }

# check_room KIB PATH... fails unless the volumes can take that much data, besides what they have.
check_room() {
  needs=
  while [ $# != 0 ]; do
    arrival "$2" || return
    need=$1 above=${real%/*}/
    [ ! -e "$new" ] || need=$((need - $(size_of "$new")))
    if is_apart; then
      previous=$(size_of "$real") || return
      need=$((need + previous))
      needs="$needs$key $(($1 - previous)) $(free_at "$real") $real$newline"
    fi
    while [ ! -e "$above" ]; do above=$(dirname "$above"); done
    needs="$needs$(stat -c %d "$above") $need $(free_at "$above") $above$newline"
    shift 2
  done
  printf %s "$needs" | awk '(need[$1] += $2) > $4 {
    printf "%s has %.0f MiB free, and the data needs %.0f MiB\n", $5, $4 / 1024, need[$1] / 1024 + 1; exit 1 }' >&2
}

# receive_volume PATH unpacks the archive on standard input, which must end with the line `complete`.
receive_volume() (
  umask 077
  arrival "$1" || exit
  rm -rf "$new" && mkdir -p "${new%/*}/" && mkdir "$new" "$new/data" && cd "$new/data" || exit
  trap 'rm -rf "$new"' EXIT
  trap 'exit 1' HUP INT PIPE TERM
  unpack || exit
  [ "$(tail -c 9 | tr -d '\0')" = complete ] || { echo "the data has ended early" >&2 && exit 1; }
  pack --no-recursion . >"$new/top.tar" && flush . || exit
  trap - EXIT
)

# discard_volumes PATH... removes data that has arrived, unless it is partly in place.
discard_volumes() (
  hold_volumes || exit
  for path; do
    if arrival "$path" 2>/dev/null && [ ! -e "$new/begun" ]; then rm -rf "$new"; fi
  done
)

# retire_volume STAMP PATH renames a volume that has moved, so that no restored cluster starts with its outdated files.
retire_volume() {
  arrival "$2" && mv -T "$real" "$real.moved-$1" && printf '%s\n' "$real.moved-$1"
}

move_entries() { find "$1" -mindepth 1 -maxdepth 1 -exec mv --backup=numbered -t "$2" -- {} +; }

# fill_by_copy and fill_by_rename set the volume's files aside, and put the new ones in. Both can be interrupted.
fill_by_copy() {
  [ -e "$new/emptied" ] || { rm -rf "$aside" && cp -aT "$real" "$aside" && flush "$aside" && : >"$new/emptied"; } || return
  flush "$new" && find "$real" -mindepth 1 -maxdepth 1 -exec rm -rf -- {} + && cp -aT "$new/data" "$real"
}
fill_by_rename() {
  [ -e "$new/emptied" ] || { mkdir -p "$real" "$aside" && move_entries "$real" "$aside" && : >"$new/emptied"; } || return
  move_entries "$new/data" "$real"
}

# exchange STAMP PATH keeps the volume's directory itself, because it may be mounted here or in a pod.
exchange() {
  arrival "$2" || return
  is_placed "$1" && return
  aside=$real.replaced-$1
  if is_apart; then fill_by_copy; else fill_by_rename; fi || return
  rmdir "$aside" 2>/dev/null || :
  (cd "$real" && unpack <"$new/top.tar") && flush "$real" && echo "$1" >"$mark" && flush "$mark" && rm -rf "$new"
}

# on_pending STAMP COMMAND PATH... runs the command with a number and the real path of each volume that awaits its data.
on_pending() (
  stamp=$1 command=$2 count=$(($# - 2))
  shift 2
  for path; do
    arrival "$path" || exit
    is_placed "$stamp" && continue
    [ -e "$new/top.tar" ] || { echo "the data for $path is no longer on this host" >&2 && exit 1; }
    set -- "$@" $# "$real"
  done
  shift $count
  [ $# = 0 ] || "$command" "$@"
)

# The containers are paused, so they never see the new data. The kubelet starts them again, with new mounts.
replace_data() {
  stamp=$1
  shift
  on_pending "$stamp" volume_mounts "$@" | while read -r _ kind rest; do
    case $kind in
      pod) kill -KILL "${rest##* }" 2>/dev/null || : ;;
      part) umount -l "$rest" || exit ;;
    esac
  done || return
  for path; do arrival "$path" && { is_placed "$stamp" || : >"$new/begun"; } || return; done
  for path; do exchange "$stamp" "$path" || return; done
}

# place_volumes STAMP PATH... prints where previous data is. A second call with that stamp changes nothing.
place_volumes() (
  umask 077
  # Half of the data must not stay in place because a connection has ended.
  trap '' HUP PIPE
  stamp=$1
  shift
  hold_volumes && mkdir -p "$placed" && pods=$(on_pending "$stamp" pods_of "$@") || exit
  paused 86400 "$pods" replace_data "$stamp" "$@" || exit
  for path; do
    arrival "$path"
    [ ! -d "$real.replaced-$stamp" ] || printf '%s\n' "$real.replaced-$stamp"
  done
)
