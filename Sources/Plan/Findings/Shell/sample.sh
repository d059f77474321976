# shellcheck shell=sh disable=SC2154 # the caller sets $limit, a timeout in seconds, and $home, Kubewright's directory
# SPDX-License-Identifier: Apache-2.0
# Prints the state of a host, a line for each fact. It only reads, and works with a full disk.

# answer COMMAND...: prints `ok`, `silent`, `refused`, `failing` for the exit code 3, or `unknown` without the tools.
# The first line of an error follows that word.
answer() {
  said=$(LC_ALL=C timeout "$limit" "$@" 2>&1 >/dev/null </dev/null)
  case $? in
    0) echo ok; return ;;
    124 | 143) word=silent said="no answer within $limit s" ;;
    1) word=refused ;;
    3) word=failing ;;
    *) word=unknown ;;
  esac
  printf '%s %s\n' $word "$(echo "$said" | sed -E -e 's/^(bash|[0-9]+): (line [0-9]+: )?//' -e 1q | cut -c 1-300)"
}

# health PORT [ADDRESS]: a port with TLS rejects this request, which is an answer too.
health() {
  # shellcheck disable=SC2016 # bash expands it
  answer bash -c 'exec 3<>"/dev/tcp/$1/$0" || exit 1
    printf "GET /healthz HTTP/1.0\r\n\r\n" >&3
    read -r _ code text <&3
    case $code in 5??) echo "/healthz answers with HTTP $code ${text%?}" >&2; exit 3 ;; esac' "$1" "${2:-127.0.0.1}"
}

# proxy_health: asks kube-proxy, which listens at the node's address in a cloud. An IPv6 address has brackets.
proxy_health() {
  health 10256 "$(sed -n 's/^healthzBindAddress: "\(.*\):10256"$/\1/p' /var/lib/kube-proxy/config.yaml 2>/dev/null | tr -d '[]')"
}

# process PID: prints its state, and its start in hundredths of a second since the boot.
process() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 1,20; }

# idle UNIT NOW: prints the seconds since it has stopped, or else since the boot.
idle() {
  boot=$(process 1) stop=$(systemctl show -p InactiveEnterTimestampMonotonic "$1")
  boot=${boot#* } stop=$((${stop#*=} / 10000))
  echo $((($2 - (stop > boot ? stop : boot)) / 100))
}

# service UNIT: prints its state, and whether it answers.
service() {
  state=$(systemctl is-active "$1" 2>/dev/null) pid=0 control=0 restarts='' step='' job='' files='' reply=unknown
  # An old systemd calls a stopped unit `unknown` once it has unloaded the unit.
  [ "$state" != unknown ] || state=inactive
  load=''
  for field in $(systemctl show -p LoadState -p SubState -p Job -p MainPID -p ControlPID -p NRestarts \
    -p FragmentPath -p DropInPaths "$1" 2>/dev/null); do
    case $field in
      LoadState=*) load=${field#*=} ;;
      SubState=*) step=${field#*=} ;;
      Job=[1-9]*) job=queued ;;
      MainPID=*) pid=${field#*=} ;;
      ControlPID=*) control=${field#*=} ;;
      NRestarts=*) restarts=${field#*=} ;;
      FragmentPath=* | DropInPaths=* | /*) files="$files ${field#*=}" ;;
    esac
  done
  # Before systemd 205, a unit without a file has the state `error`.
  case $load:$files in error:*/*) ;; not-found:* | error:*) reply=missing ;; esac
  # Before systemd 235, only the journal tells of restarts.
  : "${restarts:=$(timeout "$limit" journalctl --since=-2min -q -o cat _PID=1 "UNIT=$1" 2>/dev/null | grep -c 'scheduling restart')}"
  [ "$pid" != 0 ] || pid=$control
  main=$(process "$pid") own=$(process $$) age=0
  [ -z "$main" ] || age=$(((${own#* } - ${main#* }) / 100))
  # One failure is normal at a boot, when a service comes before the one that it needs.
  case $state:$step:$restarts:$job in
    inactive:*:queued) if [ "$(idle "$1" "${own#* }")" -lt 90 ]; then reply=starting; else reply=waiting; fi ;;
    activating:start*:[01]:*) if [ "$age" -lt 60 ]; then reply=starting; else reply=waiting; fi ;;
    activating:start*) [ "$age" -lt 5 ] || reply=waiting ;;
    active:*:[01]:*) [ "$age" -ge 30 ] || printf 'young %s\n' "$1" ;;
  esac
  # shellcheck disable=SC2086 # one word for each file
  [ "$state" != active ] || inputs "$1" "$pid" "$age" $files
  case $state:${main%% *}:${1%.service} in
    active:[Tt]:*) reply=silent ;;
    active:?:kubelet) reply=$(health 10248) ;;
    active:?:kube-proxy) reply=$(proxy_health) ;;
    active:?:kube-controller-manager) reply=$(health 10257) ;;
    active:?:kube-scheduler) reply=$(health 10259) ;;
    active:?:containerd) reply=$(answer sh -c 'exec ctr version >/dev/null') ;;
    active:?:docker) reply=$(answer sh -c 'exec docker version >/dev/null') ;;
  esac
  case $reply in *' '*) printf 'said %s %s\n' "$1" "${reply#* }" && reply=${reply%% *} ;; esac
  # A closed port alone proves nothing: the spec may have moved it. A kubelet may answer before each crash.
  case $reply:$restarts:$1 in
    refused:0:* | ok:[01]:*) ;;
    refused:* | ok:*:kubelet.service) [ "$age" -ge 15 ] || reply=crashing ;;
  esac
  printf 'unit %s %s %s\n' "$1" "${state:-unknown}" "$reply"
}

# inputs UNIT PID AGE FILE...: prints what others have changed since the process read it. Kubewright's own
# changes come with a restart if they need one, and each of its scripts changes the time of its directory.
inputs() (
  unit=$1 program=$(readlink "/proc/$2/exe") since=$(($(date +%s) - $3 + 2))
  case $program in *' (deleted)') printf 'replaced %s %s\n' "$unit" "${program% *}" ;; esac
  settings=$(tr '\0' '\n' <"/proc/$2/cmdline" | sed -n 's/^--\(kube\)\{0,1\}config=//p')
  [ "$unit" != containerd.service ] || settings=/etc/containerd/config.toml
  is_safe "$settings" || settings=''
  shift 3
  # shellcheck disable=SC2086 # one word for each file
  stat -L -c '%Y %n' "$home" "$@" $settings | while read -r time file; do
    [ "$time" -gt "$since" ] || continue
    if [ "$file" = "$home" ]; then since=$time; else printf 'edited %s %s\n' "$unit" "$file"; fi
  done
) 2>/dev/null

# installed: prints the files of the manifest that are gone, and its units that are stopped.
installed() {
  set --
  while read -r id _; do
    case $id in
      *%*) ;;
      file:* | binary:*) ! is_safe "${id#*:}" || [ -e "${id#*:}" ] || printf 'gone %s\n' "${id#*:}" ;;
      unit:*) set -- "$@" "${id#*:}" ;;
    esac
  done <"$home/manifest"
  [ $# -gt 0 ] || return 0
  systemctl show -p ActiveState "$@" | sed -n 's/^ActiveState=//p' | while read -r state; do
    case $state in inactive | failed) printf 'stopped %s\n' "$1" ;; esac
    shift
  done
} 2>/dev/null

# dns_pods: prints the name servers that CoreDNS got from its node when its pod started.
dns_pods() {
  grep -lx coredns /proc/[0-9]*/comm | while read -r name; do
    sed -n 's/^nameserver[[:space:]]*/dns-upstream /p' "${name%comm}root/etc/resolv.conf"
  done
} 2>/dev/null

disks() {
  for path; do
    is_directory "$path" || continue
    access=rw
    [ -w "$path" ] || access=ro
    device=$(stat -L -c %d "$path")
    printf 'disk %s %s %s %s\n' "$path" "$device" $access "$(stat -f -c '%S %b %a %c %d' "$path")"
    # The files that fill a file system may be anywhere below its root. Linux numbers devices as in makedev(3).
    awk -v device="$device" '$4 == "/" && split($3, part, ":") {
      if (part[1] * 256 + part[2] % 256 + int(part[2] / 256) * 1048576 == device) { print "root", device, $5; exit }
    }' /proc/self/mountinfo
  done
}

# api_link: connects to the server that the kubelet uses.
api_link() {
  server=$(sed -n 's|^ *server: "https://\(.*\)"$|\1|p' /etc/kubernetes/kubelet.conf 2>/dev/null)
  [ -n "$server" ] || return 0
  name=$(echo "${server%:*}" | tr -d '[]')
  # shellcheck disable=SC2016 # bash expands it
  reply=$(answer bash -c 'exec 3<>"/dev/tcp/$1/$2"' bash "$name" "${server##*:}")
  case $reply:$name in
    ok:* | unknown*) ;;
    *)
      # The exit code 2 means that the name is unknown. Names have no colon, and more than digits.
      case $name in *:*) ;; *[!0-9.]*) timeout "$limit" getent ahosts "$name" >/dev/null 2>&1 ;; esac
      case $? in 2 | 124) reply="unresolved ${reply#* }" ;; esac
      ;;
  esac
  printf 'link %s %s\n' "$server" "$reply"
}

# network: asks the script that has set the routes and the rules whether they are still there.
network() {
  script=$(systemctl show -p ExecReload kubewright-routes.service 2>/dev/null | sed -n 's/.*path=\([^ ]*\) .*/\1/p')
  [ -x "$script" ] || return 0
  said=$(timeout "$limit" "$script" check 2>/dev/null </dev/null)
  [ $? != 1 ] || printf 'network %s\n' "$(echo "$said" | head -n 1)"
}

# pod_routes NETWORK: prints the routes in a network of pods that the kernel does not choose, with its answer.
pod_routes() {
  case $1 in *:*) family=-6 ;; *) family=-4 ;; esac
  routes=$(ip $family route show root "$1")
  # Only a rule or a route that discards packets can win, so most hosts need no question for each subnet.
  ip $family rule show | grep -Evq 'from all lookup (local|main|default) *$' \
    || echo "$routes" | grep -q '^[a-z]* ' || return 0
  echo "$routes" | sed 's/^[a-z]* //; s,[/ ].*,,' | sort -u | head -n 500 | while read -r address; do
    # The first address of a subnet may be a broadcast address.
    case $address in *.0) address=${address%0}2 ;; *::) address=${address}2 ;; esac
    if choice=$(ip route get "$address" 2>&1); then
      case $choice in *' table local '*) continue ;; *' table '*) ;; *) continue ;; esac
    fi
    printf 'diverted %s %s\n' "$address" "$(echo "$choice" | head -n 1)"
  done | head -n 20
} 2>/dev/null

# sandboxes: prints the process, namespace and addresses of some pods that have no VPN or firewall of their own.
sandboxes() {
  is_safe /var/log || return 0
  own=$(readlink /proc/1/ns/net)
  grep -lx -e pause -e coredns /proc/[0-9]*/comm | while read -r name; do
    process=${name%/comm}
    [ "$(readlink "$process/ns/net")" != "$own" ] || continue
    if grep -Eq '^ *(tun[0-9]|tap|wg)' "$process/net/dev" || grep -q . "$process/net/ip_tables_names"; then continue; fi
    uid=$(sed -n 's/.*pod\([0-9a-f_-]\{36\}\).*/\1/p' "$process/cgroup" | head -n 1 | tr _ -)
    set -- /var/log/pods/*_"$uid"
    # Before Kubernetes 1.14, the name of this directory lacks the namespace.
    [ -d "$1" ] || set -- /-
    logs=${1##*/}
    printf 'sandbox %s %s %s\n' "${process#/proc/}" "${logs%%_*}" \
      "$(nsenter -t "${process#/proc/}" -n ip -o addr show scope global | sed 's/.* inet6\{0,1\} //; s,/.*,,' | xargs)"
  done | head -n 6
} 2>/dev/null

machine() {
  printf 'time %s\n' "$(date +%s)"
  sed -n 's/^MemAvailable: *\([0-9]*\) kB/memory \1/p' /proc/meminfo
  for name in net/ipv4/ip_forward net/ipv6/conf/all/forwarding net/bridge/bridge-nf-call-iptables \
    net/bridge/bridge-nf-call-ip6tables net/netfilter/nf_conntrack_count net/netfilter/nf_conntrack_max; do
    [ ! -r /proc/sys/$name ] || printf 'sysctl %s %s\n' $name "$(cat /proc/sys/$name)"
  done
  # Without the module br_netfilter, bridges pass no packet to iptables either.
  [ -d /proc/sys/net/bridge ] || printf 'sysctl net/bridge/bridge-nf-call-%s 0\n' iptables ip6tables
}

certificates() {
  for path; do
    ! is_safe "$path" || [ ! -r "$path" ] || printf 'certificate %s %s\n' "$path" "$(sed '/^-----END/q' "$path" | tr '\n' ',')"
  done
}

# token_key: API servers sign with the first key of the file.
token_key() {
  key=$(sed -n -e '/^-----BEGIN PUBLIC KEY/,$p' -e '/^-----END/q' /etc/kubernetes/pki/sa.pub 2>/dev/null)
  [ -z "$key" ] || printf 'token-key %s\n' "$(echo "$key" | sha256sum)"
}

etcd_files() {
  is_safe /var/lib/etcd || return 0
  [ ! -d /var/lib/etcd/member ] || echo 'etcd data'
  stat -c 'written %Y' /var/lib/etcd/member/wal/*.wal 2>/dev/null | sort | tail -n 1
  [ ! -e /etc/etcd/founded ] || echo 'etcd founded'
  is_directory "$1" || return 0
  echo 'snapshot 0 none'
  stat -c 'snapshot %Y %n' "$1"/*.db 2>/dev/null | sort | tail -n 1
  [ ! -e /etc/etcd/copy-command ] || echo 'copied 0 none'
  [ ! -f "$1/.copied" ] || printf 'copied %s %s\n' "$(stat -c %Y "$1/.copied")" "$(head -n 1 "$1/.copied")"
}

offsite_copies() {
  set -- /var/lib/kubewright-offsite/sent /var/lib/kubewright-offsite/settings
  [ -e "$1" ] || shift
  [ -e "$1" ] || return 0
  error=$(head -c 500 "${1%/*}/error" 2>/dev/null)
  printf 'offsite %s %s\n' "$(stat -c %Y "$1")" "${error:-$(systemctl is-failed kubewright-offsite.service | grep -x failed)}"
}

# with_origin: adds to each panic of Go the first function of its trace that is not Go's own. containerd has two
# databases, so it also marks a trace that passes through the one of its snapshots.
with_origin() {
  awk '/^(panic:|fatal error:)/ && !panic { panic = last = NR }
    panic && /^[a-z0-9.-]+\.[a-z]+\/[^ ]*\(.*\)$/ {
      origin = $0; sub(/\([^(]*$/, "", origin); sub(/.*\/vendor\//, "", origin)
      line[panic] = line[panic] " (in " origin ")"; panic = 0
    }
    last && /\/snapshots\/storage\./ { line[last] = line[last] " (for snapshots)"; last = 0 }
    /ain process exited/ || /^goroutine / && !panic { panic = last = 0 }
    { line[NR] = $0 }
    END { for (i = 1; i <= NR; i++) print line[i] }'
}

# joined: klog continues an error of several lines after `=<`, and indents them.
joined() {
  awk 'open && sub(/^\t/, " ") { printf "%s", $0; next }
    { printf "%s%s", (NR > 1 ? "\n" : ""), $0; open = /=<$/ }
    END { print "" }'
}

# unit_log UNIT OPTION: the --unit of systemd 197 omits systemd's messages about the unit.
unit_log() { journalctl "$2" --no-pager -q -o cat "_SYSTEMD_UNIT=$1" + _PID=1 "UNIT=$1" 2>/dev/null; }

# errors UNIT: prints its last errors and exits of two minutes, or else its last lines.
errors() {
  log=$(unit_log "$1" --since=-2min | tail -n 5000 | joined | with_origin)
  error='^[EF][0-9]{4} |^(panic:|fatal error:|[Ee]rror[: ]|containerd:|.ALERT)| [CE] \| '
  error=$error'|level"?[=:]"?(error|fatal|panic)|Failed at step'
  if printf '%s\n' "$log" | grep -Eq "$error"; then
    printf '%s\n' "$log" | grep -E "$error|ain process exited"
  else
    printf '%s\n' "$log" | grep -B 2 'ain process exited' || unit_log "$1" -n3
  fi | tail -n 40 | sed "/^--$/d; s/.*ain process exited/(exit)/; s/^/$1 /"
}
