# SPDX-License-Identifier: Apache-2.0
# Copies volumes as they are at one instant, into directories beside them: first while their pods run, and then what
# has changed while they are paused. It needs volume-paths.sh and volume-pods.sh.
#
# A run's copy of the volume NUMBER is in $copies/RUN/NUMBER/data, for as long as the run renews its lease.
# shellcheck shell=sh disable=SC2154

copies=/var/lib/kubewright/copies
longest_pause=60
lease_minutes=2

# Lists have one record for each file, which ends with NUL: `INODE:CTIME SIZE:MTIME TYPE PATH`.
list() {
  find . ! -type s "$@" \( -type d -printf '%i:%C@ 0:%T@ d %p\0' -o -printf '%i:%C@ %s:%T@ %y %p\0' \)
}
without_field() { sed -z 's/^[^ ]* //'; }
in_both() { sort -z -T "$copy" "$1" "$2" | uniq -zd; }
only_in() { sort -z -T "$copy" "$1" "$2" "$2" | uniq -zu; }
list_copy() { (cd "$copy/data" && list) | without_field >"$copy/copied"; }

# room_beside PATH prints the KiB that a copy may take. The kubelet evicts pods when its disk has 15% or 10% left.
room_beside() {
  lines=0
  case " $(stat -Lc %d /var/lib/kubelet /var/lib/containerd /var/lib/containers 2>/dev/null | xargs) " in
    *" $(stat -c %d "${1%/*}/") "*) lines='16 11' ;;
  esac
  free_at "${1%/*}/" | awk -v lines="$lines" '{
    room = $2 / 2
    for (i = split(lines, line); i > 0; i--) if ($2 > $1 * line[i] / 100) room = $2 - $1 * line[i] / 100
    printf "%.0f\n", room * 0.95 }'
}

# first_pass copies the current directory while it changes, and lists the files that may need no second copy.
first_pass() {
  # A write sets the time before it changes the data, and clocks of files are coarse.
  settled=$(($(date +%s) - 2))
  # A write through a mapping sets the time only if the page was clean.
  flush .
  list ! -newerct "@$settled" >"$copy/before" 2>/dev/null
  { pack . || [ $? = 1 ] || : >"$copy/before"; } 2>/dev/null | (cd "$copy/data" && unpack 2>/dev/null) || : >"$copy/before"
  list_copy && cp "$copy/copied" "$copy/kept"
}

# prune removes from the copy what has changed in the current directory, and lists the latter in `now`.
prune() {
  list >"$copy/now" || [ "${1-}" = changing ] || return
  in_both "$copy/before" "$copy/now" | without_field | in_both - "$copy/kept" >"$copy/kept.new" \
    && mv "$copy/kept.new" "$copy/kept" || return
  sed -zn 's/^[^ ]* [^ ]* d /d /p' "$copy/now" >"$copy/directories" || return
  only_in "$copy/copied" "$copy/kept" | without_field | only_in - "$copy/directories" | without_field \
    | (cd "$copy/data" && xargs -0r rm -rf --)
}

# last_pass completes the copy of the current directory, which must not change meanwhile.
last_pass() {
  prune && without_field <"$copy/now" | only_in - "$copy/kept" | without_field >"$copy/changed" || return
  sed -zn 's/^[^d] //p' "$copy/changed" | xargs -0r cp -a --reflink=auto --parents -t "$copy/data" -- || return
  # New files have changed the times of the copy's directories.
  sed -z 's,^[^d] \(.*\)/[^/]*$,d \1,; s/^d //' "$copy/changed" | sort -zu -T "$copy" \
    | pack --no-recursion --null --files-from=- | (cd "$copy/data" && unpack)
}

# Another process may use the volume, such as a pod that has just started. It could also have led cp through a link.
is_unchanged() {
  [ "$(list | sort -z -T "$copy" | cksum)" = "$(sort -z -T "$copy" "$copy/now" | cksum)" ] && return
  echo "a process that could not be paused kept changing it" >&2
  return 1
}

# in_each NUMBERS COMMAND... runs the command in each of these volumes.
in_each() {
  numbers=$1
  shift
  for number in $numbers; do
    copy=$run/$number
    (cd "$copy/source" && "$@") || return
  done
}

# with_paths NUMBERS COMMAND runs the command with the number and the real path of each of these volumes.
with_paths() (
  numbers=$1
  shift
  for number in $numbers; do set -- "$@" "$number" "$(readlink "$run/$number/source")"; done
  "$@"
)

prepare_pause() { list_copy && prune changing 2>/dev/null && list_copy; }
while_paused() { in_each "$1" last_pass && in_each "$1" is_unchanged; }
milliseconds() { awk '{ printf "%.0f\n", $1 * 1000 }' /proc/uptime; }

# finish_copies NUMBERS completes the copies of these volumes in one pause, and prints its milliseconds.
finish_copies() {
  for _ in 1 2 3; do
    in_each "$1" prepare_pause || return
    pods=$(with_paths "$1" pods_of) start=$(milliseconds)
    paused $longest_pause "$pods" while_paused "$1" && is_done=1 || is_done=
    took=$(($(milliseconds) - start))
    [ -n "$pods" ] || took=0
    # The pods have resumed, and a write through a mapping may have changed no time.
    [ "$took" -lt $((longest_pause * 1000)) ] || { echo "its last pass took more than $longest_pause s" >&2 && return 1; }
    [ -z "$is_done" ] || { echo "$took" && return; }
    [ "$took" -lt 5000 ] || break
  done
  return 1
}

# groups NUMBERS prints a line for each set of volumes that have pods in common, such as a database and its log.
groups() {
  { printf '%s\n' "$1" && with_paths "$1" volume_mounts; } | awk '
    function first(number) { while (number in joined) number = joined[number]; return number }
    NR == 1 { count = split($0, all); next }
    $2 == "pod" {
      if (!($3 in volume)) volume[$3] = $1
      if (first($1) != first(volume[$3])) joined[first($1)] = first(volume[$3])
    }
    END {
      for (i = 1; i <= count; i++) sets[first(all[i])] = sets[first(all[i])] " " all[i]
      for (name in sets) print sets[name]
    }'
}

# begin_copy NUMBER REAL-PATH
begin_copy() (
  need=$(size_of "$2") && room=$(room_beside "$2") || exit
  if [ "$need" -gt "$room" ]; then
    echo "its copy needs $((need / 1024 + 1)) MiB in ${2%/*}/, which can spare $((room / 1024)) MiB" >&2
    exit 1
  fi
  copy=${2%/*}/.kubewright-copy-${run##*/}-$1
  ln -s "$copy" "$run/$1" && mkdir "$copy" "$copy/data" && ln -s "$2" "$copy/source" && cd "$2" && first_pass
)

one_line() { tail -n 3 | tr -s '[:cntrl:]' ' ' | cut -c 1-500 | sed 's/ $//'; }

# remove_copy LINK
remove_copy() { [ ! -L "$1" ] || rm -rf -- "$(readlink "$1")" "$1"; }

# drop_copies RUN
drop_copies() {
  find "$copies/$1" -type l 2>/dev/null | while read -r link; do remove_copy "$link"; done
  rm -rf "${copies:?}/$1"
}

# drop_abandoned RUN removes its copies if nobody reads them and the lease has ended.
drop_abandoned() {
  [ -n "$(find "$copies/$1" -maxdepth 0 -mmin +$lease_minutes 2>/dev/null)" ] && flock -n "$copies/$1" true && drop_copies "$1"
}

renew_lease() { touch -c "$copies/$1"; }

# copy_volumes RUN NUMBER PATH... prints a line for each volume: `NUMBER copied KIB PAUSE-IN-MS`, `NUMBER failed REASON`,
# `NUMBER missing` or `NUMBER foreign REASON`.
copy_volumes() (
  umask 077
  name=$1 run=$copies/$1 begun=
  shift
  hold_volumes && mkdir -p "$copies" || exit
  # shellcheck disable=SC2012 # the names are our own
  ls "$copies" | while read -r earlier; do drop_abandoned "$earlier"; done
  mkdir "$run" && exec 8<"$run" && flock -s 8 || exit
  (
    trap '' HUP
    while sleep 10 && [ -d "$run" ]; do drop_abandoned "$name"; done
  ) </dev/null >/dev/null 2>&1 3>&- 7>&- 8>&- &
  while [ $# != 0 ]; do
    if inspect_volume "$1" "$2"; then
      if why=$(begin_copy "$1" "$real" 2>&1); then
        begun="$begun $1"
      else
        remove_copy "$run/$1"
        printf '%s failed %s\n' "$1" "$(printf %s "$why" | one_line)"
      fi
    fi
    shift 2
  done
  [ -z "$begun" ] || groups "$begun" | while read -r group; do
    took=$(finish_copies "$group" 2>"$run/errors" </dev/null) || took=
    for number in $group; do
      if [ -n "$took" ]; then
        echo "$number copied $(size_of "$run/$number/data") $took"
      else
        remove_copy "$run/$number"
        printf '%s failed %s\n' "$number" "$(uniq "$run/errors" | one_line)"
      fi
    done
  done
  renew_lease "$name"
)

# send_copy RUN NUMBER prints the copy as an archive, in which a file that has not changed has the same bytes each time.
send_copy() (
  exec 8<"$copies/$1" && flock -s 8 && cd "$copies/$1/$2/data" \
    && pack --pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime . && renew_lease "$1"
)

# send_volume PATH prints a volume that no pod uses as an archive.
send_volume() (
  real=$(locate "$1") || { printf '%s\n' "$real" >&2 && exit 1; }
  # The API may forget a pod before its containers have ended.
  tries=0
  while pods=$(pods_of 1 "$real") && [ -n "$pods" ]; do
    [ $((tries += 1)) -le 60 ] || { echo "a pod still uses $1: $pods" >&2 && exit 1; }
    sleep 1
  done
  cd "$real" && pack .
)
