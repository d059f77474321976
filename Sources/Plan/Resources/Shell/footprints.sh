# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Removes what pods and their network leave on a host.

# kill_pods: kills the shims of containerd's namespace k8s.io, and all processes of pods.
kill_pods() {
  tries=20
  while pod_processes; do
    # shellcheck disable=SC2086 # a list of processes
    kill -9 $doomed 2>/dev/null
    [ "$tries" -gt 0 ] || { refuse "cannot kill these processes of pods:$doomed"; return 1; }
    tries=$((tries - 1))
    sleep 0.2 2>/dev/null || sleep 1
  done
  return 0
}

# pod_processes: sets $doomed to the processes of pods; fails if there are none.
pod_processes() {
  doomed=''
  for process in /proc/[0-9]*; do
    number=${process#/proc/}
    [ "$number" != "$$" ] || continue
    groups='' command=''
    { while IFS= read -r line; do groups="$groups $line"; done <"$process/cgroup"; } 2>/dev/null
    case $groups in
      *kubepods*)
        # Zombies are still in their control group.
        { read -r line <"$process/stat"; } 2>/dev/null || continue
        case ${line##*') '} in
          Z*) ;;
          *) doomed="$doomed $number" ;;
        esac
        continue
        ;;
    esac
    command=$({ tr '\000' ' ' <"$process/cmdline" | head -c 4096; } 2>/dev/null)
    case $command in
      *containerd-shim*' -namespace k8s.io '*) doomed="$doomed $number" ;;
      # CRI-O's monitors may be in system.slice. The last line is for Kata's virtual machines.
      *conmon*' /var/run/crio/exits '* | *conmon*' /run/crio/exits '*) doomed="$doomed $number" ;;
      */containerd-shim-kata-v2' '* | *qemu*' -name sandbox-'*) doomed="$doomed $number" ;;
    esac
  done
  [ -n "$doomed" ]
}

unmount_below_if_there() {
  [ ! -d "$1" ] || unmount_below "$1"
}

# remove_network_path PATH: pod networks mount the host's control groups below their folders.
remove_network_path() {
  unmount_below_if_there "$1" && rm -rf "$1"
}

# remove_namespaces PREFIX
remove_namespaces() {
  for space in /run/netns/"$1"*; do
    [ -e "$space" ] || continue
    umount "$space" 2>/dev/null || umount -l "$space" 2>/dev/null
    rm -f "$space" || return 1
  done
  return 0
}

# interfaces [master NAME]: prints names. /sys may show another network namespace.
interfaces() {
  ip -o link show "$@" 2>/dev/null | while read -r _ name _; do
    name=${name%:}
    printf '%s\n' "${name%%@*}"
  done
}

# remove_crio_state: removes CRI-O's records and rules, and the namespaces that it pinned under UUIDs.
# /run/netns has namespaces of other software too.
remove_crio_state() {
  hex='[0-9a-f]' four='[0-9a-f][0-9a-f][0-9a-f][0-9a-f]'
  for kind in net ipc uts user pid; do
    # shellcheck disable=SC2231 # patterns
    for space in /run/"$kind"ns/$four$four-$four-$four-$four-$hex*; do
      [ -e "$space" ] || continue
      umount "$space" 2>/dev/null || umount -l "$space" 2>/dev/null
      rm -f "$space" || return 1
    done
    [ "$kind" = net ] || rmdir "/run/${kind}ns" 2>/dev/null
  done
  # Each runtime has a folder in /run, which it shares with podman.
  for bundle in /run/containers/storage/*-containers/*; do
    grep -qs io.kubernetes.pod.uid "$bundle/userdata/config.json" || continue
    rm -rf /run/*/"${bundle##*/}"* /run/*/*/"${bundle##*/}"* || return 1
  done
  rm -rf /run/runsc/crio /run/vc/crio || return 1
  rmdir /run/runc /run/crun /run/runsc /run/vc/* /run/vc 2>/dev/null
  rm -rf /run/crio /var/log/crio && remove_chains CRIO- && remove_tables crio-hostports
}

# ports BRIDGE: prints its interfaces. The ip of busybox cannot list them.
ports() {
  if ip -o link show master "$1" >/dev/null 2>&1; then
    interfaces master "$1"
    return
  fi
  for port in "/sys/class/net/$1"/brif/*; do
    [ ! -e "$port" ] || printf '%s\n' "${port##*/}"
  done
}

# remove_interfaces NAME-OR-PATTERN
remove_interfaces() {
  command -v ip >/dev/null 2>&1 || return 0
  for name in $(interfaces); do
    case $1 in
      *'*') case $name in "${1%?}"*) ;; *) continue ;; esac ;;
      *) [ "$name" = "$1" ] || continue ;;
    esac
    for port in $(ports "$name"); do
      case $port in veth*) ip link delete "$port" 2>/dev/null ;; esac
    done
    # It may be gone with its peer.
    ip link delete "$name" || ! ip link show "$name" >/dev/null 2>&1 || return 1
  done
  return 0
}

# remove_tables NAME
remove_tables() {
  command -v nft >/dev/null 2>&1 || return 0
  for family in ip ip6 arp; do
    if nft list table "$family" "$1" >/dev/null 2>&1; then
      nft delete table "$family" "$1" || return 1
    fi
  done
  return 0
}

# remove_chains PREFIX: removes chains and the rules that lead to them.
remove_chains() {
  drop_rules ":$1*" "*] -A $1*" "* -j $1*" "* -g $1*"
}

# remove_ipsets PREFIX
remove_ipsets() {
  for name in $(ipset list -n 2>/dev/null | grep "^$1"); do
    # nftables releases a set a moment after its rules have gone.
    ipset destroy "$name" 2>/dev/null || { sleep 2; ipset destroy "$name"; } || return 1
  done
  return 0
}

# drop_rules PATTERN...: replaces each table atomically. Other rules keep their counters.
drop_rules() {
  for tool in iptables ip6tables; do
    command -v "$tool-save" >/dev/null 2>&1 || continue
    for table in filter nat mangle raw; do
      "$tool-save" -c -t "$table" >"$state/tmp/rules" 2>/dev/null || continue
      found=''
      while IFS= read -r line; do
        for pattern; do
          # shellcheck disable=SC2254 # a pattern
          case $line in
            $pattern)
              found=1
              continue 2
              ;;
          esac
        done
        printf '%s\n' "$line" || return 1
      done <"$state/tmp/rules" >"$state/tmp/rules.new" || return 1
      [ -z "$found" ] || "$tool-restore" -c -T "$table" "$state/tmp/rules.new" || return 1
    done
  done
  return 0
}
