# shellcheck shell=sh disable=SC2154 # the caller sets $limit, a timeout in seconds, and $home, Kubewright's directory
# SPDX-License-Identifier: Apache-2.0
# Tries what starting and ending a pod depends on, and prints what fails. It needs the functions of sample.sh,
# observe-programs.sh and observe-archives.sh.

# find_stuck: sets $stuck to the keys of the probes that an earlier run had to leave behind.
find_stuck() {
  stuck=$(grep -l '^kw:' /proc/[0-9]*/comm 2>/dev/null | while read -r file; do
    pid=${file#/proc/} && pid=${pid%/comm}
    # Any user and any pod can give a process that name.
    # shellcheck disable=SC3013,SC3067 # dash, bash and busybox have these tests
    if [ ! -O "$file" ] || [ ! "/proc/$pid/root" -ef / ]; then continue; fi
    start=$(process "$pid") own=$(process $$)
    [ -z "$start" ] || [ $((${own#* } - ${start#* })) -lt $((limit * 100)) ] || tr '\n' ' ' <"$file"
  done 2>/dev/null)
}

# attempt KEY FUNCTION...: prints the function's output and errors, and fails if the function does not end in time.
# No signal ends a process that waits for a disk. So the function runs detached from the SSH channel, under a name that
# keeps later runs from adding another process. KEY has at most 12 characters.
attempt() {
  case " ${stuck-} " in *" kw:$1 "*) return 1 ;; esac
  (
    exec 2>&1 </dev/null
    (printf 'kw:%s' "$1" 2>/dev/null >/proc/self/comm; shift; "$@"; exit) &
  ) | timeout "$limit" cat
  case $? in 124 | 143) return 1 ;; esac
}

# write_to DIRECTORY: the file loses its name before it gets data. Nobody can guess the name, and put a link there.
write_to() {
  # Switches have a flash that wears out.
  if [ -e /etc/Eos-release ] && [ "$(stat -f -c %T "$1")" != tmpfs ]; then
    [ -w "$1" ] || echo "$1: Read-only file system"
    return
  fi
  read -r random </proc/sys/kernel/random/uuid
  { rm -f "$1"/.kubewright-probe-*; dd if=/dev/zero bs=512 count=1 conv=fsync; } >"$1/.kubewright-probe-$random"
}

# mount_of PATH: prints the device number and the mount point.
mount_of() {
  awk -v path="$(readlink -f "$1")/" '$5 == "/" || index(path, $5 "/") == 1 {
    if (length($5) >= length(point)) { device = $3; point = $5 }
  } END { print device, point }' /proc/self/mountinfo
}

# throughput DEVICE: prints how many KiB the device transfers in a second, or `unknown` if it is no block device.
throughput() {
  { cat /proc/diskstats; sleep 1; cat /proc/diskstats; } | awk -v device="$1" '$1 ":" $2 == device {
    sectors = $6 + $10 - sectors; readings++
  } END { print (readings == 2 ? int(sectors / 2) : "unknown") }'
}

# try_write KEY DIRECTORY: a write is slow if it takes two seconds or so, and stalled if it does not end.
try_write() {
  is_directory "$2" || return 0
  read -r start _ </proc/uptime
  said=$(attempt "$1" write_to "$2") || said=silent
  read -r end _ </proc/uptime
  case $said in
    silent) ;;
    *': '*)
      place=$(mount_of "$2")
      printf 'unwritable %s %s %s\n' "$2" "${place#* }" "$(echo "$said" | sed -n 's/.*: //p' | head -n 1)"
      return
      ;;
    *)
      echo "writable $2"
      [ $((${end%.*} - ${start%.*})) -ge 2 ] || return 0
      ;;
  esac
  place=$(mount_of "$2") state=slow
  rate=$(throughput "${place% *}")
  if [ "$said" = silent ] && grep -qsxF "kw:$1" /proc/[0-9]*/comm; then state=stalled; fi
  printf '%s %s %s %s\n' $state "$2" "${place#* }" "$rate"
}

# touch_mount POINT: a network file system asks its server for these numbers. SIGKILL ends the wait for NFS, so that
# the probe does not keep the mount busy. The caller's name stays as long as a process that survives the signal.
touch_mount() {
  said=$(timeout -s KILL $((limit + 1)) stat -f "$1" 2>&1) || [ $? != 1 ] || echo "${said##*: }"
}

# find_hung DIRECTORY...: prints those whose file system does not answer at all, and sets $hung to them.
find_hung() {
  hung=$(for directory; do
    { said=$(attempt "$(printf '@%.11s' "${directory##*/}")" touch_mount "$directory") || echo "$directory"; } &
  done; wait)
  for directory in $hung; do echo "hung $directory"; done
}

# is_safe PATH: whether a look at the path returns.
is_safe() {
  for dead in ${hung-}; do
    case $1/ in "$dead"/*) return 1 ;; esac
  done
}

is_directory() { is_safe "$1" && [ -d "$1" ]; }

# print_missing PATH...: prints the position of each path that does not exist, counting from 0.
print_missing() {
  position=0
  for path; do
    [ -e "$path" ] || echo "$position"
    position=$((position + 1))
  done
}

# try_volumes PATH...: likewise, but fails if a file system does not answer.
try_volumes() {
  cd / && attempt volumes print_missing "$@" && return
  echo 'a file system does not answer' >&2
  return 1
}

# try_mounts: tries one volume of a pod for each file system that has a server.
try_mounts() {
  awk '$5 ~ /\/pods\/[0-9a-f-]+\/volume/ && $5 !~ /\\/ && $3 ~ /^0:/ && !seen[$3]++ {
    device = $3; point = $5; sub(/.* - /, "")
    if ($1 !~ /^(tmpfs|ramfs|hugetlbfs|overlay|btrfs|zfs)$/ && count++ < 100) print device, point, $1, $2
  }' /proc/self/mountinfo | {
    while read -r device point type source; do
      {
        said=$(attempt "$device" touch_mount "$point") || said='no answer'
        # The pod may have ended since.
        [ -z "$said" ] || ! grep -qF " $point " /proc/self/mountinfo \
          || printf 'dead-mount %s %s %s %s\n' "$point" "$type" "$source" "$said"
      } &
    done
    wait
  }
}

# try_program NAME-OR-PATH [ORIGIN]: only a program that cannot be executed counts, because not all of them know the option.
try_program() {
  path=$1
  for directory in /usr/local/sbin /usr/local/bin /usr/sbin /usr/bin /sbin /bin; do
    if [ -e "$directory/$1" ] || [ -L "$directory/$1" ]; then path=$directory/$1; fi
    [ ! -e "$directory/$1" ] || break
  done
  if [ -s "$path" ]; then
    # pinns crashes at any long option that it does not know.
    case $1 in pinns) said=$("$path" -h 2>&1) ;; *) said=$("$path" --version 2>&1) ;; esac
    code=$?
    case $code in 126 | 127 | 132 | 135 | 139) said=${said:-"it ends with the code $code"} ;; *) return 0 ;; esac
  elif [ -e "$path" ]; then
    said='the file is empty'
  else
    said='the file is missing'
  fi
  file=$(echo "$said" | sed -n 's/.* shared libraries: \([^ :]*\): .*/\1/p')
  [ -n "$file" ] || case $path in /*) file=$(readlink -f "$path") ;; esac
  : "${file:=$path}"
  if grep -q "^binary:$file\\( \\|\$\\)" "$home/manifest"; then package=-; else package=${2:-$(package_of "$file")}; fi
  # A program that nobody has installed may be one that this host does not use.
  [ -z "$package" ] || printf 'unrunnable %s %s %s %s\n' "$1" "$file" "$package" "$(echo "$said" | head -n 1)"
}

# try_programs NAME...: also tries our own CNI plugins, if the configuration that the runtime uses names them.
try_programs() {
  for file in /etc/cni/net.d/*.conf*; do break; done
  [ ! -f "$file" ] || for name in loopback $(tr ',' '\n' <"$file" | sed -n 's/.*"type": *"\([a-z-]*\)".*/\1/p' | sort -u); do
    ! grep -q "^binary:/opt/cni/bin/$name\\( \\|\$\\)" "$home/manifest" || set -- "$@" "/opt/cni/bin/$name"
  done
  for name; do try_program "$name"; done
} 2>/dev/null

# try_handlers PATH...: tries the programs that the spec names, and looks for the files and settings of sandboxes.
try_handlers() {
  for name; do try_program "$name" +; done
  sed -n 's/^unpacked:\([^ ]*\).*/\1/p' "$home/manifest" | while read -r directory; do
    lost=$directory/.kubewright-archive
    [ ! -f "$lost" ] || lost=$(lost_file "$directory")
    [ -z "$lost" ] || printf 'unrunnable %s %s - the file is missing or damaged\n' "$directory" "$lost"
  done
  grep -Eo '^file:/etc/(kata-containers|clear-containers|containerd/runsc)/[^ ]*' "$home/manifest" | while read -r id; do
    [ -s "${id#file:}" ] || printf 'unrunnable sandboxes %s - the file is missing or damaged\n' "${id#file:}"
  done
} 2>/dev/null

# sandbox_image: prints containerd's pause image, if Kubewright has loaded it and it is gone.
sandbox_image() {
  image=$(sed -n 's/^ *sandbox_image = "\(.*\)"$/\1/p' /etc/containerd/config.toml)
  cut -d ' ' -f 1 "$home/manifest" | grep -qxF "image:$image" || return 0
  images=$(timeout "$limit" ctr -n k8s.io images ls -q </dev/null) || return 0
  echo "$images" | grep -qxF "$image" || echo "lost-image $image"
} 2>/dev/null

# slow_syncs MINUTES: prints how many syncs took etcd over a second, their sum and their maximum in seconds.
# etcd 3.5 logs `"msg":"slow fdatasync","took":"1m2.5s"`, and 3.4 `sync duration of 1.2s`.
slow_syncs() {
  timeout "$limit" journalctl "--since=-$1min" -q -o cat _SYSTEMD_UNIT=etcd.service 2>/dev/null \
    | awk -v minutes="$1" 'sub(/.*("msg":"slow fdatasync","took":"|sync duration of )/, "") {
      sub(/s.*/, ""); took = split($0, part, "m") == 2 ? part[1] * 60 + part[2] : $0 + 0
      count++; sum += took; if (took > most) most = took
    } END { if (!count) exit 1; printf "slow-syncs %d %d %d %d\n", minutes, count, sum, most }'
}
