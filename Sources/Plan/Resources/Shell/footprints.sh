# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Removes what pods and their network leave on a host.

# kill_pods: kills the shims of containerd's namespace k8s.io, and all processes of pods.
kill_pods() {
  tries=20 sandboxes=" $(pod_sandboxes | tr '\n' ' ')"
  uids=$(pod_uids)
  while pod_processes; do
    # shellcheck disable=SC2086 # a list of processes
    kill -9 $doomed 2>/dev/null
    [ "$tries" -gt 0 ] || { refuse "cannot kill these processes of pods:$doomed"; return 1; }
    tries=$((tries - 1))
    sleep 0.2 2>/dev/null || sleep 1
  done
  return 0
}

# pod_sandboxes: prints the IDs that the runtimes and libcni have recorded for pods. libcni names its files
# NETWORK-ID-INTERFACE. podman passes K8S_POD_NAME to it too, but no UID.
pod_sandboxes() {
  {
    printf '%s\n' /var/lib/cni/results/kubewright-* /var/lib/cni/cache/results/kubewright-* \
      /run/containerd/io.containerd.runtime.*/k8s.io/* /run/containerd/io.containerd.grpc.v1.cri/sandboxes/* \
      /var/lib/dockershim/sandbox/* /var/lib/cri-dockerd/sandbox/*
    grep -ls '"K8S_POD_UID","[0-9a-f]' /var/lib/cni/results/* /var/lib/cni/cache/results/*
    crio_configurations
  } | grep -Eo '[0-9a-f]{64}' | sort -u
}

# crio_configurations: prints the OCI configuration files of pods. CRI-O shares their directory with podman.
crio_configurations() { grep -ls io.kubernetes.pod.uid /run/containers/storage/*-containers/*/userdata/config.json; }

# pod_processes: sets $doomed to the processes of pods; fails if there are none.
pod_processes() {
  doomed=''
  for process in /proc/[0-9]*; do
    number=${process#/proc/}
    [ "$number" != "$$" ] || continue
    if is_in_pod_group "$process"; then
      # Zombies are still in their control group.
      { read -r line <"$process/stat"; } 2>/dev/null || continue
      case ${line##*') '} in Z*) continue ;; esac
    else
      serves_pod "$process" || continue
    fi
    doomed="$doomed $number"
  done
  [ -n "$doomed" ]
}

# is_in_pod_group PROCESS: a cluster in a container, such as kind's, has its own kubepods further down.
is_in_pod_group() {
  groups=''
  { while IFS= read -r line; do groups="$groups $line"; done <"$1/cgroup"; } 2>/dev/null
  case $groups in
    *:/kubepods*) return 0 ;;
    *kubepods*) for uid in $uids; do case $groups in *"pod$uid"*) return 0 ;; esac; done ;;
  esac
  return 1
}

# serves_pod PROCESS: shims, CRI-O's monitors and Kata's virtual machines may be outside the groups of pods.
serves_pod() {
  command=$({ tr '\000' ' ' <"$1/cmdline" | head -c 4096; } 2>/dev/null)
  case $command in
    *containerd-shim*' -namespace k8s.io '* | *conmon*' /var/run/crio/exits '* | *conmon*' /run/crio/exits '*)
      # Those of a runtime in a container have the same arguments.
      [ "$(readlink "$1/ns/pid")" = "$(readlink "/proc/$$/ns/pid")" ]
      return
      ;;
    */containerd-shim-kata-v2*' -id '*) command=${command#*' -id '} ;;
    *qemu*' -name sandbox-'*) command=${command#*' -name sandbox-'} ;;
    *) return 1 ;;
  esac
  case $sandboxes in *" ${command%%[ ,]*} "*) return 0 ;; esac
  return 1
}

unmount_below_if_there() {
  [ ! -d "$1" ] || unmount_below "$1"
}

# remove_network_path PATH: pod networks mount the host's control groups below their folders.
remove_network_path() {
  unmount_below_if_there "$1" && rm -rf "$1"
}

# interfaces [master NAME]: prints names. /sys may show another network namespace.
interfaces() {
  ip -o link show "$@" 2>/dev/null | while read -r _ name _; do
    name=${name%:}
    printf '%s\n' "${name%%@*}"
  done
}

# remove_crio_state: removes CRI-O's records and rules.
remove_crio_state() {
  rmdir /run/ipcns /run/utsns /run/userns /run/pidns 2>/dev/null
  # Each runtime has a folder in /run, which it shares with podman.
  for file in $(crio_configurations); do
    bundle=${file%/userdata/*}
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
