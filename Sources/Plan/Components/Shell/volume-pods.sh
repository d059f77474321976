# SPDX-License-Identifier: Apache-2.0
# Finds and pauses the pods that use volumes. It asks the kernel, so it needs neither the API nor the runtime.
# shellcheck shell=sh

if [ -d /sys/fs/cgroup/freezer ]; then
  freezer=/sys/fs/cgroup/freezer hierarchy='freezer' switch=freezer.state frozen=FROZEN thawed=THAWED
  state=freezer.state is_frozen=FROZEN
else
  freezer=/sys/fs/cgroup hierarchy='' switch=cgroup.freeze frozen=1 thawed=0
  state=cgroup.events is_frozen='frozen 1'
fi

# volume_mounts NUMBER PATH... prints where these real paths, or parts of them, are mounted: `NUMBER pod CGROUP PID` for
# each process of a pod, and `NUMBER part MOUNT-POINT` for each subPath that the kubelet holds.
#
# A pod that mounts the host's root also sees the host's mounts of volumes, but does not use them. Those are in the
# same place as on the host.
volume_mounts() {
  {
    printf 'volume %s %s\n' "$@"
    grep -H '' /proc/self/mountinfo
    members=$(find /proc -maxdepth 1 -name '[0-9]*' -printf '%p/cgroup\n' 2>/dev/null \
      | xargs grep -sHE "^[0-9]+:$hierarchy:.*kubepods" | sed 's,/cgroup:[^:]*:[^:]*:, ,')
    printf '%s\n' "$members" | sed -n 's/^./cgroup &/p'
    printf '%s\n' "$members" | sed -n 's, .*,/mountinfo,p' | xargs -r grep -sH ''
  } | awk '
    function joined(root, point, path) {
      path = (root == "/" ? "" : root) substr(path, point == "/" ? 1 : length(point) + 1)
      return path == "/" ? "" : path
    }
    function inside(path, outer) { return outer == "/" || index(path "/", outer "/") == 1 }
    function place(at, above) {
      above = process[at] SUBSEP parent[at]
      return above in device ? device[above] joined(root[above], point[above], point[at]) : ""
    }
    $1 == "volume" { number = $2; sub(/^volume [0-9]+ /, ""); paths[number] = $0; next }
    $1 == "cgroup" {
      if (match($3, /^.*kubepods.*pod[0-9a-f][0-9a-f_-]+(\.slice)?\//)) pod[substr($2, 7)] = substr($3, 1, RLENGTH - 1)
      next
    }
    {
      split($1, name, /[\/:]/)
      at = name[3] SUBSEP name[5]
      order[++count] = at
      process[at] = name[3]; parent[at] = $2; device[at] = $3; root[at] = $4; point[at] = $5
      gsub(/\\040/, " ", root[at]); gsub(/\\040/, " ", point[at])
    }
    END {
      for (i = 1; i <= count && process[at = order[i]] == "self"; i++) {
        own[place(at)] = 1
        for (number in paths) if (inside(paths[number], point[at]) && length(point[at]) >= best[number]) {
          best[number] = length(point[at])
          source[number] = device[at] joined(root[at], point[at], paths[number])
        }
      }
      for (i = 1; i <= count; i++) {
        at = order[i]
        for (number in source) if (inside(device[at] root[at], source[number])) {
          if (process[at] == "self") { if (point[at] ~ /\/volume-subpaths\//) print number, "part", point[at] }
          else if (process[at] in pod && !(place(at) in own)) print number, "pod", pod[process[at]], process[at]
        }
      }
    }'
}

# pods_of NUMBER PATH... prints the cgroups of the pods that use these real paths.
pods_of() { volume_mounts "$@" | awk '$2 == "pod" && !seen[$3]++ { print $3 }'; }

# freeze CGROUP... returns when none of their processes runs or is in a system call. Pods may end meanwhile.
freeze() {
  for pod; do { echo "$frozen" >"$freezer$pod/$switch"; } 2>/dev/null || :; done
  for pod; do
    tries=0
    while [ -d "$freezer$pod" ] && ! grep -qsxF "$is_frozen" "$freezer$pod/$state"; do
      [ $((tries += 1)) -le 500 ] || { echo "the kernel cannot pause the pod $pod" >&2 && return 1; }
      sleep 0.02
      { echo "$frozen" >"$freezer$pod/$switch"; } 2>/dev/null || :
    done
  done
}

# paused SECONDS CGROUPS COMMAND... runs the command while these pods are paused, and returns its status.
#
# A process in a session of its own resumes them when the command ends, however it ends, or after that many seconds.
# shellcheck disable=SC2016,SC2086
paused() (
  limit=$1 pods=$2
  shift 2
  status=$({
    { (freeze $pods && "$@") 6>&1 >&2; echo $? >&5; } | setsid sh -c 'trap : HUP INT TERM
      timeout "$0" cat >/dev/null
      value=$1 switch=$2 freezer=$3
      shift 3
      for pod; do echo "$value" >"$freezer$pod/$switch"; done 2>/dev/null' "$limit" $thawed $switch $freezer $pods
  } 5>&1)
  [ "$status" = 0 ]
)

# hold_volumes waits until no other run pauses this host's pods, and keeps others out until the shell ends.
hold_volumes() {
  exec 7>/run/kubewright-volumes.lock
  flock -w 3600 7 || { echo "another run has been copying this host's volumes for an hour" >&2 && return 1; }
}
