# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Prints what the host's owner and other software have set up, as far as it can conflict with a cluster.

# holds_files PATH: fails for a directory that has nothing but empty directories.
holds_files() {
  [ -d "$1" ] || { [ -e "$1" ]; return; }
  for inside in "$1"/* "$1"/.[!.]*; do
    if [ -L "$inside" ] || holds_files "$inside"; then return 0; fi
  done
  return 1
}

used_address() {
  case $row in *' kube-ipvs0 '* | *' scope link'* | *' scope host'*) ;; *) printf 'uses address %s\n' "$row" ;; esac
}

# used_networks: follows `addresses`. Nodes have a route for each other node, and routers up to a million.
used_networks() {
  command -v ip >/dev/null 2>&1 || return 0
  each_row "$all_addresses" used_address
  [ ! -e /var/lib/kubewright/manifest ] || return 0
  for family in 4 6; do
    ip "-$family" -o route show table all | grep -v -e ' table local' -e '^fe80:' \
      | head -n 2000 | sed 's/^/uses route /'
  done
} 2>/dev/null

# name_servers KEY FILE
name_servers() {
  [ -r "$2" ] || return 0
  while read -r key value _ || [ -n "$key" ]; do
    [ "$key" != nameserver ] || printf '%s %s\n' "$1" "${value%\%*}"
  done <"$2"
}

# resolvers: the kubelet gives pods the file of systemd-resolved, if there is one.
resolvers() {
  file=/run/systemd/resolve/resolv.conf
  name_servers host-resolver /etc/resolv.conf
  [ -r "$file" ] || file=/etc/resolv.conf
  name_servers pod-resolver "$file"
}

# other_networks: plugins such as Multus have a file of their own that names Kubewright's network.
other_networks() {
  for file in /etc/cni/net.d/*.conf /etc/cni/net.d/*.conflist /etc/cni/net.d/*.json; do
    [ ! -f "$file" ] || grep -q kubewright "$file" || printf 'cni-file %s\n' "${file##*/}"
  done
}

# other_commands: prints drop-ins that replace the command of a service of Kubernetes.
other_commands() {
  for folder in /etc/systemd/system /usr/lib/systemd/system; do
    for file in "$folder"/kube*.service.d/*.conf "$folder"/etcd.service.d/*.conf \
      "$folder"/containerd.service.d/*.conf; do
      if [ -e "$file" ] && grep -qs '^ExecStart=' "$file"; then printf 'drop-in %s\n' "$file"; fi
    done
  done
}

# compact: removes comments, blanks and quotes from TOML or sysctl.conf.
compact() {
  sed -e 's/^[[:space:]]*[#;].*//' -e 's/[[:space:]]#.*//' | tr -d " \t\r\"'"
  echo
}

# toml_settings: prints `TABLE.KEY=VALUE` for each setting that is not empty.
toml_settings() {
  compact | {
    table=''
    while read -r line; do
      case $line in
        '['*) line=${line#'['} table=${line%']'}. ;;
        *=\[*)
          while [ "${line%']'}" = "$line" ] && read -r more; do line=$line$more; done
          [ "${line#*=}" = '[]' ] || printf '%s\n' "$table$line"
          ;;
        *= | *'={}') ;;
        *=*) printf '%s\n' "$table$line" ;;
      esac
    done
  }
}

# containerd_settings: prints containerd's directories, and the keys that differ from its defaults. Their
# values may be passwords.
containerd_settings() {
  file=/etc/containerd/config.toml
  [ -f "$file" ] || return 0
  settings='' text=$(cat "$file")
  case $newline$text in *"$newline# Written by kubewright"*) ours=yes ;; *) ours=no ;; esac
  case $ours:$text in no:* | *imports*) settings=$(toml_settings <"$file") ;; esac
  case $settings in *imports=*) text=$(containerd config dump 2>/dev/null || cat "$file") ;; esac
  printf '%s\n' "$text" 2>/dev/null | sed -En -e '/^[[:space:]]*\[/q' \
    -e "s/^[[:space:]]*(root|state)[[:space:]]*=[[:space:]]*[\"']([^\"'\\]*)[\"'].*/containerd-\1 \2/p"
  [ "$ours" = no ] || return 0
  # Tables have other names in other versions of the format, so only keys and values count.
  defaults=" $(containerd config default 2>/dev/null | toml_settings | tr '\n' ' ')"
  printf '%s\n' "$settings" | while read -r line; do
    key=${line%%=*}
    case $line in
      '' | grpc.address=/run/containerd/containerd.sock | grpc.address=/var/run/containerd/containerd.sock) continue ;;
      'disabled_plugins=[cri]') continue ;;
    esac
    case $defaults in
      *[.\ ]"${key##*.}=${line#*=} "*) ;;
      *) printf 'containerd-key %s\n' "$key" ;;
    esac
  done
}

# settings_in PATTERN FILE...: prints `FILE KEY=VALUE` for the keys that match, without our own files.
settings_in() {
  pattern=$1
  shift
  while [ ! -e "$1" ]; do
    [ $# -gt 1 ] || return 0
    shift
  done
  files=$(grep -Els "^[[:space:]]*($pattern)[[:space:]]*=" "$@")$newline
  while [ -n "$files" ]; do
    file=${files%%"$newline"*} files=${files#*"$newline"}
    case $file in '' | *kubewright*) continue ;; esac
    compact <"$file" | grep -E "^($pattern)=" | while read -r line; do
      printf 'setting %s %s\n' "$line" "$file"
    done
  done
}

# overridden_settings: prints settings in files that stay, but that Kubewright's own files override.
overridden_settings() {
  settings_in 'vm\.(overcommit_memory|panic_on_oom|max_map_count)|kernel\.(panic|keys)[a-z_.]*|fs\.inotify[a-z_.]*|net\.[a-z0-9.]*(ip_forward|forwarding|bridge-nf-call-ip6?tables)' \
    /etc/sysctl.conf /etc/sysctl.d/*.conf
  # Only the distribution's choice is overridden, not that of the host's owner.
  pattern='kernel\.apparmor_restrict_unprivileged_unconfined'
  theirs=$(settings_in "$pattern" /usr/lib/sysctl.d/*.conf)
  [ -z "$theirs" ] || [ -n "$(settings_in "$pattern" /etc/sysctl.conf /etc/sysctl.d/*.conf)" ] || printf '%s\n' "$theirs"
  settings_in 'storage_driver|driver|listen|cgroup_manager|pids_limit|pause_image|signature_policy|network_dir' \
    /etc/crio/crio.conf /etc/crio/crio.conf.d/[0-4]* /etc/containers/storage.conf
  file=/etc/containers/policy.json
  [ ! -e "$file" ] || ! grep -Eqs '"(reject|signedBy|sigstoreSigned)"' "$file" \
    || echo "setting signature_policy=$file $file"
}

# closed_ports: prints the running pods whose hostPort has no rule. The plugin portmap writes the rules
# only when a pod starts, with the ID of its sandbox. libcni records each sandbox in a file. A pod that
# was replaced under its name has two sandboxes until the kubelet has stopped the previous one.
closed_ports() {
  files=$(grep -ils '"hostPort": *[1-9]' /var/lib/cni/results/kubewright-*)
  [ -n "$files" ] || return 0
  rules=$(
    exec 2>/dev/null
    # iptables lacks -w before 1.4.20.
    for tool in iptables ip6tables; do
      "$tool" -w -t nat -S CNI-HOSTPORT-DNAT || "$tool" -t nat -S CNI-HOSTPORT-DNAT
    done
    for family in ip ip6; do nft list table "$family" cni_hostport; done
  )
  open=' '
  closed=
  for file in $files; do
    id=${file##*/kubewright-}
    id=${id%%-*}
    # Files outlast a reboot, and the mounts of a sandbox do not.
    grep -qF "$id" /proc/self/mounts || continue
    pod=$(cni_argument K8S_POD_NAMESPACE)/$(cni_argument K8S_POD_NAME)
    case $rules in *"$id"*) open="$open$pod " ;; *) closed="$closed $pod" ;; esac
  done
  for pod in $closed; do
    case $open in *" $pod "*) ;; *) printf 'closed-port %s\n' "$pod" ;; esac
  done
}

cni_argument() {
  sed -n "s/.*\[\"$1\", *\"\([^\"]*\)\"\].*/\1/p" "$file" 2>/dev/null
}

# dead_repositories: prints the files with a repository that yum needs, and that is only on the mirrors of CentOS.
dead_repositories() {
  for file in /etc/yum.repos.d/*.repo; do
    [ -f "$file" ] || continue
    { compact <"$file"; echo '['; } | while read -r line; do
      case $line in
        '['*)
          [ "${dead-}${spared-}" != dead ] || { printf 'dead-repository %s\n' "$file"; break; }
          dead='' spared=''
          ;;
        mirrorlist=*://mirrorlist.centos.org[/?]* | baseurl=*://mirror.centos.org/*) dead=dead ;;
        baseurl=* | enabled=[0fFnN]* | skip_if_unavailable=[1tTyY]*) spared=spared ;;
      esac
    done
  done
}

# manager_policies: those with which the kubelet has written its state.
manager_policies() {
  for name in cpu memory; do
    line=
    { read -r line <"/var/lib/kubelet/${name}_manager_state"; } 2>/dev/null
    case $line in *'"policyName":"'*) line=${line#*'"policyName":"'} ;; *) continue ;; esac
    printf 'manager-policy %s=%s\n' "$name" "${line%%\"*}"
  done
}

setup() {
  manager_policies
  dead_repositories
  used_networks
  resolvers
  other_networks
  other_commands
  containerd_settings
  overridden_settings
  case $newline$(iptables -S FORWARD 2>/dev/null) in *"$newline-P FORWARD DROP"*) echo drops-forwarded ;; esac
  closed_ports
}
