# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Removes the namespaces, rules and addresses of pods. podman and nerdctl use the same plugins and names, so
# only a record of a pod proves that one is ours.

# remove_pod_namespaces: only containerd's database knows a namespace whose CNI call has failed.
remove_pod_namespaces() {
  find_containerd
  for space in $({
    namespaces_in NetNSPath "$database"
    for file in $(crio_configurations); do namespaces_in path "$file"; done
    for id in $(pod_sandboxes); do namespaces_in 'sandbox|netns' /var/lib/cni/results/*-"$id"-*; done
  } | sort -u); do
    [ -e "$space" ] || continue
    umount "$space" 2>/dev/null || umount -l "$space" 2>/dev/null
    rm -f "$space" || return 1
  done
  return 0
}

# namespaces_in KEYS FILE...: prints the pinned namespaces that are values of these JSON keys.
namespaces_in() {
  keys=$1
  shift
  cat "$@" 2>/dev/null | tr -c ' -~' '\n' | grep -Eo "\"($keys)\": ?\"(/var)?/run/[a-z]+ns/[A-Za-z0-9_-]+\"" \
    | grep -Eo '/run/[^"]*'
}

# remove_pod_rules: each container has chains of its own. The shared ones go when no container is left.
remove_pod_rules() {
  set --
  ours=$(pod_sandboxes; printf '%s\n' 'name: \"kubewright\"')
  for chain in $(container_rules | grep -F "$ours" | sed -n 's/.* -j \(CNI-[A-Za-z0-9-]*\) *$/\1/p' | sort -u); do
    set -- "$@" ":$chain *" "*] -A $chain *" "* -j $chain" "* -j $chain *"
  done
  [ $# = 0 ] || drop_rules "$@" || return 1
  [ -z "$(container_rules)" ] || return 0
  remove_chains CNI-DN- && remove_chains CNI-SN- && remove_chains CNI-HOSTPORT-
}

# container_rules: prints the rules whose comment names a network and a container.
# Source: FormatComment in pkg/utils of containernetworking/plugins.
container_rules() { { iptables-save -t nat; ip6tables-save -t nat; } 2>/dev/null | grep 'name: .".*." id: ."'; }

# remove_pod_leases: the directory and IP forwarding stay while other containers have addresses.
remove_pod_leases() {
  for id in $(pod_sandboxes); do
    grep -ls "^$id" /var/lib/cni/networks/*/* | while read -r file; do rm -f "$file"; done
    rm -f /var/lib/cni/results/*-"$id"-* /var/lib/cni/cache/results/*-"$id"-* "/var/lib/cni/flannel/$id" || return 1
  done
  rm -rf /var/lib/cni/networks/kubewright || return 1
  for file in /var/lib/cni/networks/*/[0-9a-f]*; do
    [ -s "$file" ] || continue
    spared="$spared /var/lib/cni /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv6/conf/all/forwarding "
    break
  done
}
