# SPDX-License-Identifier: Apache-2.0
# Decides which directories are volumes. The API chooses their paths, and pods their content, so both are hostile.
# The variable `volume_paths` has the paths of all volumes of this host, one in each line.
# shellcheck shell=sh disable=SC2154

set -f
newline='
'
saved=/var/lib/kubewright/saved
tar_options='--numeric-owner --xattrs --xattrs-include=* --blocking-factor=256'

# pack [ARGUMENT...] and unpack keep owners, modes, links, extended attributes and holes. GNU tar follows no link, even
# one that appears while it reads, and writes nothing outside a directory that was empty.
# shellcheck disable=SC2086
pack() { tar --create --file=- --format=posix --sparse $tar_options "$@"; }
# shellcheck disable=SC2086
unpack() { tar --extract --file=- --read-full-records --same-owner --same-permissions --warning=no-timestamp $tar_options; }

flush() { sync -f "$1" 2>/dev/null || sync; }

# is_system_path PATH: whether a real path is, contains, or lies in the host's own files.
is_system_path() (
  IFS=$newline
  for own in $(readlink -m /bin /boot /dev /etc /lib /lib32 /lib64 /proc /root /run /sbin /sys /usr /opt/cni /opt/kata \
    /var/backups /var/cache /var/log /var/spool /var/lib/cloud /var/lib/cni /var/lib/containerd /var/lib/containers \
    /var/lib/docker /var/lib/dpkg /var/lib/etcd /var/lib/etcd-snapshots /var/lib/kubelet /var/lib/kubewright \
    /var/lib/kubewright-maintenance /var/lib/kubewright-offsite /var/lib/rpm /var/lib/sss /var/lib/systemd) $(readlink -e /mnt/flash /persist); do
    case ${1%/}/ in "$own"/*) exit 0 ;; esac
    case $own in "${1%/}"/*) exit 0 ;; esac
  done
  # These may have volumes in them.
  for shared in $(readlink -m /tmp /var/tmp /opt/local-path-provisioner); do
    case $shared/ in "$1"/*) exit 0 ;; esac
  done
  home=$(readlink -m /home)
  case $1/ in
    */.kubewright*/ | "$home"/*/.*) exit 0 ;;
    "$home"/*/*/) exit 1 ;;
    "$home"/*) exit 0 ;;
  esac
  exit 1
)

# locate PATH prints the real path of a volume. If it cannot be one, it prints the reason and fails: with 2
# if it lies in another volume.
locate() (
  case $1 in
    *[[:cntrl:]\\]* | [!/]* | '') echo "its path is not a plain absolute path" && exit 1 ;;
  esac
  real=$(readlink -m "$1") || exit
  case $real in *[[:cntrl:]\\]*) echo "its path is not a plain absolute path" && exit 1 ;; esac
  if is_system_path "$real"; then echo "$1 has the host's own files" && exit 1; fi
  if [ -e "$real" ] && [ ! -d "$real" ]; then echo "$1 is not a directory" && exit 1; fi
  # The pods of an outer volume could replace a part of this path with a link.
  IFS=$newline
  # shellcheck disable=SC2086
  others=$newline$(readlink -m $volume_paths "$1")$newline
  above=$1
  while above=$(dirname "$above") && [ "$above" != / ]; do
    outer=$(readlink -m "$above")
    case $others in *"$newline$outer$newline"*) ;; *) continue ;; esac
    is_system_path "$outer" || { echo "$1 is a part of the volume in $above" && exit 2; }
  done
  printf '%s\n' "$real"
)

# size_of DIRECTORY prints the KiB in use. Files may vanish while it counts.
size_of() { du -sk "$1" 2>/dev/null | awk '{ size = $1 } END { if (size == "") exit 1; print size }'; }

# free_at PATH prints the size and the free KiB of its file system.
free_at() { df -Pk "$1" | awk 'NR == 2 { print $2, $4 }'; }

# inspect_volume NUMBER PATH sets `real`. If there is no directory to read, it prints the verdict and fails.
inspect_volume() {
  real=$(locate "$2")
  case $? in
    1) printf '%s foreign %s\n' "$1" "$real" && return 1 ;;
    2) printf '%s failed %s\n' "$1" "$real" && return 1 ;;
  esac
  [ -d "$real" ] || { echo "$1 missing" && return 1; }
}

key_of() { printf %s "$1" | sha256sum | cut -c 1-16; }

# record_saved PATH... notes that copies of these volumes have left the host, and last_saved PATH prints when, or 0.
record_saved() {
  for path; do mkdir -p "$saved" && date +%s >"$saved/$(key_of "$path")" || return; done
}
last_saved() { cat "$saved/$(key_of "$1")" 2>/dev/null || echo 0; }

# measure_volumes NUMBER PATH... prints `NUMBER measured KIB LAST-SAVED` for each, or a verdict of inspect_volume.
measure_volumes() {
  while [ $# != 0 ]; do
    if inspect_volume "$1" "$2"; then
      if size=$(size_of "$real"); then echo "$1 measured $size $(last_saved "$2")"; else echo "$1 failed du cannot read it"; fi
    fi
    shift 2
  done
}
