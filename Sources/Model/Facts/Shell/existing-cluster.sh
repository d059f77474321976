# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints the files of a cluster of kubeadm, or of one made by hand, and what its API says. Each line
# has a name and the contents in hexadecimal digits. Some of them are secret.

PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export PATH

# digits: standard input as hexadecimal digits.
digits() {
  od -An -v -tx1 | tr -d ' \n'
}

# show NAME FILE
show() {
  [ ! -f "$2" ] || printf '%s %s\n' "$1" "$(digits <"$2")"
}

# tell NAME TEXT
tell() {
  [ -z "$2" ] || printf '%s %s\n' "$1" "$(printf '%s' "$2" | digits)"
}

# ask NAME PATH: the API's answer, which is empty for an absent object; $access has flags of kubectl.
ask() {
  printf '%s ' "$1"
  # shellcheck disable=SC2086 # a list of words
  { error=$({ { kubectl $access get --raw "$2" || echo "cannot get $2" >&2; } | digits >&3; } 2>&1); } 3>&1
  echo
  case $error in
    *'(NotFound)'*) ;;
    *"cannot get $2") tell "failed:$1" "$error" ;;
  esac
}

# service NAME: the number of a service's process.
service() (
  number=$(systemctl show -p MainPID "$1.service")
  number=${number#MainPID=}
  [ "${number:-0}" != 0 ] && echo "$number"
)

# pod NAME: the number of its process in a static pod, whose ID has no dashes. kube-proxy has a DaemonSet.
pod() {
  pattern='pod[0-9a-f]{32}'
  if [ "$1" = kube-proxy ]; then pattern=kubepods; else [ -f "/etc/kubernetes/manifests/$1.yaml" ] || return 1; fi
  # shellcheck disable=SC2013 # paths without spaces
  for path in $(grep -lx "$(printf '%.15s' "$1")" /proc/[0-9]*/comm 2>/dev/null); do
    path=${path%/comm}
    grep -Eq "$pattern" "$path/cgroup" 2>/dev/null && echo "${path#/proc/}" && return
  done
  return 1
}

process() { service "$1" || pod "$1"; }

# stopped NAME: reports a service without a process that should have one.
stopped() { [ "$(systemctl is-enabled "$1.service" 2>/dev/null)" != enabled ] || tell "stopped:$1" yes; }

# words NAME: its flags as FLAG=VALUE, one in each line. etcd also reads them from its environment.
words() {
  number=$(process "$1") || return 0
  [ "$1" != etcd ] || tr '\0' '\n' <"/proc/$number/environ" | sed -n 's/^ETCD_//p' | while IFS='=' read -r key value; do
    printf '%s=%s\n' "$(echo "$key" | tr '[:upper:]_' '[:lower:]-')" "$value"
  done
  tr '\0' '\n' <"/proc/$number/cmdline" | {
    key=
    while IFS= read -r word; do
      case $word in
        --*=*) key='' && printf '%s\n' "${word#--}" ;;
        --*) key=${word#--} ;;
        *) [ -z "$key" ] || printf '%s=%s\n' "$key" "$word" && key= ;;
      esac
    done
  }
}

# flag NAME FLAG: its last value.
flag() { words "$1" | sed -n "s/^$2=//p" | tail -n 1; }

# file NAME FLAG: the path that a flag has, in the process's own view.
file() {
  path=$(flag "$1" "$2")
  case $path in
    '') ;;
    /*) printf '/proc/%s/root%s' "$(process "$1")" "$path" ;;
    *) printf '/proc/%s/cwd/%s' "$(process "$1")" "$path" ;;
  esac
}

# named NAME ROOT PATH DEPTH: a file that a binary reads, and those that it names in turn.
named() (
  case $3 in *[!A-Za-z0-9_./:+@-]*) return 0 ;; esac
  [ -f "$2$3" ] && [ "$(wc -c <"$2$3")" -le 1048576 ] || return 0
  show "file:$1:$3" "$2$3"
  [ "$4" -gt 0 ] || return 0
  keys='path|kubeConfigFile|certificate-authority|client-certificate|client-key|tokenFile|caBundle|clientKey|clientCert'
  sed -En "s/^[ -]*($keys): *[\"']?([^\"' ]+).*/\2/p" "$2$3" | while read -r other; do
    case $other in /*) ;; *) other=${3%/*}/$other ;; esac
    named "$1" "$2" "$other" $(($4 - 1))
  done
)

# named_files NAME NUMBER: those in its flags, without its logs and the keys that Kubewright replaces.
named_files() {
  words "$1" | while IFS='=' read -r key value; do
    case $key=$value in
      oidc-ca-file=/*) ;;
      config=* | *kubeconfig=* | *key*=* | *cert*=* | *ca-file=* | *cafile=* | *log-*=* | *encryption*=*) continue ;;
      *=/*) ;;
      *) continue ;;
    esac
    named "$1" "/proc/$2/root" "$value" 2
  done
}

# runtime: the settings of containerd with its imports, its defaults, and the files that they name.
runtime() {
  number=$(service containerd) || { stopped containerd; return 0; }
  config=$(flag containerd config)
  config=${config:-$(tr '\0' '\n' <"/proc/$number/environ" | sed -n 's/^CONTAINERD_CONFIG=//p')}
  # The containerd of an old Docker cannot tell, and Kubewright leaves it alone.
  dump=$(containerd ${config:+--config "$config"} config dump) || { command -v docker >/dev/null; return; }
  tell containerd "$dump"
  tell containerd-defaults "$(containerd config default)"
  {
    printf '%s\n' "$dump" | sed -En "s/^ *(base_runtime_spec|ca_file) = [\"'](\/.*)[\"']$/\2/p"
    # Spegel writes this directory itself, and keeps the previous files in it.
    [ -d /etc/containerd/certs.d/_backup ] || find /etc/containerd/certs.d/ -type f 2>/dev/null
  } | while read -r path; do named containerd '' "$path" 0; done
}

# crio_policy: reports a policy that rejects images, and whether a drop-in after Kubewright's keeps it.
# Source: UpdateFromPath in pkg/config, and internal/criocli, of CRI-O.
crio_policy() {
  ours=/etc/crio/crio.conf.d/50-kubewright.conf
  printf '%s\n' /etc/crio/crio.conf /etc/crio/crio.conf.d/* "$ours" | LC_ALL=C sort | {
    policy='' late='' stays=''
    while read -r path; do
      [ "$path" != "$ours" ] || late=yes
      line=$(grep -s '^[[:space:]]*signature_policy[[:space:]]*=' "$path") || continue
      policy=${line#*[\"\']} stays=$late
      policy=${policy%%[\"\']*}
    done
    if number=$(service crio); then
      other=$(flag crio signature-policy)
      other=${other:-$(tr '\0' '\n' <"/proc/$number/environ" | sed -n 's/^CONTAINER_SIGNATURE_POLICY=//p')}
      [ -z "$other" ] || policy=$other stays=''
    fi
    policy=$(readlink -f "${policy:-/etc/containers/policy.json}")
    ! grep -Eqs '"(reject|signedBy|sigstoreSigned)"' "$policy" || tell crio-policy "$policy"
    [ "$policy" = "$(readlink -f /etc/crio/policy.json)" ] || tell crio-policy-stays "$stays"
  }
}

# authority NAME FILE: a CA with its key, which lies beside it.
authority() {
  show "$1.crt" "$2"
  case $2 in
    *.pem) show "$1.key" "${2%.pem}-key.pem" ;;
    *) show "$1.key" "${2%.*}.key" ;;
  esac
}

# api_server: the URL that the kubelet uses, and the addresses of its name on this host.
api_server() {
  kubeconfig=$(file kubelet kubeconfig)
  [ -f "$kubeconfig" ] || return 0
  server=$(sed -n 's/^ *server: *//p' "$kubeconfig" | head -n 1 | tr -d \"\')
  tell server "$server"
  server=${server#*://}
  case $server in
    '['* | '') ;;
    *)
      tell server-addresses \
        "$(getent ahosts "${server%%[:/]*}" | sed 's/ .*//' | sort -u | tr '\n' ' ')"
      ;;
  esac
}

# subnets: those of this node's pods. The runtime takes the first file that has a network.
subnets() {
  for path in /etc/cni/net.d/*.conf*; do
    [ -f "$path" ] || continue
    found=$(tr '{' '\n' <"$path" | sed -n 's/.*"subnet": *"\([0-9a-f.:/]*\)".*/\1/p' | tr '\n' ' ')
    [ -n "$found" ] || continue
    printf '%s' "$found"
    return 0
  done
}

# programs: how each component runs, as a service or in a pod.
programs() {
  for name in etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy; do
    number=$(process "$name") || { stopped "$name"; continue; }
    kind=process
    if service "$name" >/dev/null; then
      kind=service
      drop_ins=$(systemctl show -p DropInPaths "$name.service")
      drop_ins=${drop_ins#DropInPaths=}
      # Kubewright overrides that of kubeadm. A kubelet takes nothing but its command from the others.
      # shellcheck disable=SC2086 # a list of paths
      [ "$name" != kubelet ] || drop_ins=$(grep -l '^ExecStart=' $drop_ins /dev/null | grep -v '/10-kubeadm.conf$')
      tell "drop-in:$name" "$drop_ins"
    fi
    show "$kind:$name" "/proc/$number/cmdline"
    show "environment:$name" "/proc/$number/environ"
    show "config:$name" "$(file "$name" config)"
    named_files "$name" "$number"
  done
  api_server
  tell subnets "$(subnets)"
  show etcd-peers.crt "$(file etcd peer-trusted-ca-file)"
  authority etcd-member/ca "$(file etcd trusted-ca-file)"
  ! number=$(process etcd) || tell etcd-version "$("/proc/$number/exe" --version | sed -n 's/^etcd Version: *//p')"
  # A switch loses its services at each reload, and this file can start them again.
  ! grep -Eq '^[^#]*(etcd|kube)' /mnt/flash/rc.eos 2>/dev/null || tell boot yes
  # Its etcd runs as root, and ours does not. On a switch, ours has the group of a closed /mnt/flash.
  group=$(stat -L -c %a:%g /mnt/flash 2>/dev/null)
  case $group in *[1357]:*) group='' ;; esac
  folder=
  ! service etcd >/dev/null || folder=$(flag etcd data-dir)
  while [ -n "${folder%/*}" ] && [ "${folder%/*}" != "$folder" ]; do
    folder=${folder%/*}
    case $(stat -L -c %a:%g "$folder") in
      *[1357]:* | *[1357]?:"${group#*:}") ;;
      *) tell closed "$folder" ;;
    esac
  done
}

# find_access NUMBER: sets $access for the API server with this process.
find_access() {
  PATH=$PATH:$(dirname "$(readlink "/proc/$1/exe")")
  access='--kubeconfig /etc/kubernetes/admin.conf'
  ! service kube-apiserver >/dev/null || access="--kubeconfig $(flag kube-controller-manager kubeconfig)"
  case $access in
    '--kubeconfig ') access="--server $(flag kube-controller-manager master)" ;;
    '--kubeconfig '[!/]*) access="--kubeconfig $(file kube-controller-manager kubeconfig)" ;;
  esac
}

# control_plane: its keys, and what its API says.
control_plane() {
  server=$(process kube-apiserver) || return 0
  authority ca "$(file kube-apiserver client-ca-file)"
  authority etcd/ca "$(file kube-apiserver etcd-cafile)"
  authority front-proxy-ca "$(file kube-apiserver requestheader-client-ca-file)"
  show sa.key "$(file kube-controller-manager service-account-private-key-file)"
  show sa.pub "$(file kube-apiserver service-account-key-file)"
  for name in encryption-provider-config experimental-encryption-provider-config; do
    show encryption "$(file kube-apiserver $name)"
  done
  show apiserver.crt "$(file kube-apiserver tls-cert-file)"
  find_access "$server"
  ask version /version
  ask nodes /api/v1/nodes
  # The controller manager may list all objects, but read only some by name.
  ask api-servers '/api/v1/namespaces/default/endpoints?fieldSelector=metadata.name=kubernetes'
  ask services /api/v1/namespaces/kube-system/services
  for name in kubeadm-config kube-proxy cilium-config kubernetes-services-endpoint; do
    ask "$name" "/api/v1/namespaces/kube-system/configmaps/$name"
  done
  ask daemonsets /apis/apps/v1/namespaces/kube-system/daemonsets
  ask cilium-nodes /apis/cilium.io/v2/ciliumnodes
  ask calico-pools /apis/crd.projectcalico.org/v1/ippools
}

# report: all of this host.
report() {
  for file in /etc/kubernetes/manifests/*; do
    [ ! -f "$file" ] || show "pod:$(basename "$file" .yaml)" "$file"
  done
  if command -v docker >/dev/null 2>&1; then
    printf 'live-restore %s\n' "$(docker info -f '{{.LiveRestoreEnabled}}' 2>&1 | digits)"
  fi
  ! systemctl is-enabled k8s-certs-renew.timer >/dev/null 2>&1 || tell renewal-timer yes
  # Source: ToSystemd and ToCgroupfs in pkg/kubelet/cm of Kubernetes.
  ! grep -qsF /kubepods.slice/ /proc/[0-9]*/cgroup || tell cgroup-driver:systemd yes
  ! grep -qsF /kubepods/ /proc/[0-9]*/cgroup || tell cgroup-driver:cgroupfs yes
  crio_policy
  runtime || return 1
  programs
  control_plane
}

# kubelets NODE...: the configuration that each reports through this host's API server.
kubelets() {
  find_access "$(process kube-apiserver)"
  access="$access --request-timeout 5s"
  for node; do ask "kubelet:$node" "/api/v1/nodes/$node/proxy/configz"; done
}

# main COMMAND...
main() {
  echo 'kubewright-cluster 1'
  "$@" && echo end
}
