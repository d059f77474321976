# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Prints facts about the system, its network and its clock.

# first_line KEY FILE: prints the first line of a file.
first_line() {
  line=''
  { read -r line <"$2"; } 2>/dev/null
  printf '%s %s\n' "$1" "$line"
}

# each_row TEXT COMMAND...: calls COMMAND with the words of each line, which is also in $row. A pipe into
# `read` would cost a process, and a system call for each byte. COMMAND cannot match names of files.
each_row() {
  rows=$1
  shift
  set -f
  IFS=$newline
  for row in $rows; do
    unset IFS
    # shellcheck disable=SC2086 # words
    "$@" $row
  done
  unset IFS
  set +f
}

os_release() {
  for file in /etc/os-release /usr/lib/os-release; do
    [ -r "$file" ] || continue
    while read -r line || [ -n "$line" ]; do
      case $line in
        ID=* | VERSION_ID=*) printf 'os %s\n' "$line" ;;
      esac
    done <"$file"
    return
  done
}

cgroup() {
  layout=v1
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    layout=v2
  elif [ -e /sys/fs/cgroup/unified/cgroup.procs ]; then
    layout=hybrid
  fi
  printf 'cgroup %s\n' "$layout"
}

# The kubelet sets -998 or less for its own containers.
oom_score() {
  file=/proc/$$/oom_score_adj may=no
  if read -r score <"$file"; then
    if { echo -999 >"$file"; } 2>/dev/null; then
      may=yes
      echo "$score" >"$file"
    fi
  fi
  printf 'may-lower-oom-score %s\n' "$may"
}

memory() {
  while read -r key value _; do
    if [ "$key" = MemTotal: ]; then
      printf 'memory-kib %s\n' "$value"
      return
    fi
  done </proc/meminfo
}

# All CPUs have the same flags.
virtualization() {
  while read -r key line; do
    [ "$key" = flags ] || continue
    for name in vmx svm; do
      case " $line " in *" $name "*) printf 'virtualization %s\n' "$name" ;; esac
    done
    return 0
  done </proc/cpuinfo
}

# read_only: prints directories on read-only file systems, where root cannot write either. The shell of
# busybox says that root always can.
read_only() {
  for folder in $program_folders; do
    place=$folder
    while [ ! -e "$place" ]; do place=${place%/*}; done
    [ -w "$place" ] || printf 'read-only %s\n' "$folder"
  done
}

swaps() {
  [ -r /proc/swaps ] || return 0
  {
    read -r _
    while read -r device _; do printf 'swap %s\n' "$device"; done
  } </proc/swaps
}

# small_mtu INTERFACE: sets $mtu to its MTU if that is smaller than Ethernet's.
small_mtu() {
  { read -r mtu <"/sys/class/net/$1/mtu"; } 2>/dev/null && [ "$mtu" -lt 1500 ] || mtu=''
}

# ipv6_route: prints whether there is a default route for IPv6, and whether the host would lose it once it
# forwards packets: the kernel then ignores the advertisements of routers, unless accept_ra is 2.
ipv6_route() {
  route=$(ip -6 route show default 2>/dev/null)
  case $route in
    '') return 0 ;;
    *' proto ra '* | *' expires '*) ;;
    *) echo 'ipv6-route lasting'; return 0 ;;
  esac
  name=${route#* dev }
  name=${name%% *}
  case $(cat "/proc/sys/net/ipv6/conf/$name/accept_ra" 2>/dev/null) in
    1) printf 'ipv6-route %s\n' "$name" ;;
    *) echo 'ipv6-route lasting' ;;
  esac
}

# hosts_template: prints the file from which cloud-init makes /etc/hosts at each boot. /etc/hosts names it.
hosts_template() {
  [ -d /etc/cloud/templates ] || return 0
  path=$(sed -n 's|^#.* \(/etc/cloud/templates/[^ ]*\)$|\1|p' /etc/hosts 2>/dev/null | head -n 1)
  [ ! -f "$path" ] || printf 'hosts-template %s\n' "$path"
}

# hidden INTERFACE ADDRESS: whether connections that start on this host come from other addresses. They
# do if no route leads through the interface, and none names the address as its source.
hidden() {
  case $1:$2 in
    # It has an address of each service.
    kube-ipvs0:* | *:*:*) return 1 ;;
    *:*/32) [ -z "$(ip -4 route show dev "$1" | head -n 1)" ] && ! ip -4 route show | grep -qwF "src ${2%/*}" ;;
    *) return 1 ;;
  esac
}

# address FAMILY WORD...: prints a line of `ip -o addr` if it has that family.
address() {
  # Each pod's interface has an IPv6 address that is valid on its link only.
  case $1:$4:$row in inet:inet:* | inet6:inet6:*' scope global'*) ;; *) return 0 ;; esac
  printf 'address %s\n' "$5"
  case $3 in docker0 | kube-ipvs0) ;; *) printf 'subnet %s\n' "$5" ;; esac
  case $row in *' temporary '*) printf 'temporary-address %s\n' "${5%/*}" ;; esac
  # An interface of kube-proxy may have thousands of addresses.
  [ "$3" = "$last" ] || small_mtu "$3"
  last=$3
  [ -z "$mtu" ] || printf 'small-mtu %s %s\n' "${5%/*}" "$mtu"
  ! hidden "$3" "$5" || printf 'hidden-address %s\n' "${5%/*}"
}

addresses() {
  if command -v ip >/dev/null 2>&1; then
    last='' mtu='' all_addresses=$(ip -o addr show 2>/dev/null)
    for family in inet inet6; do each_row "$all_addresses" address $family; done
    [ -z "$(ip -4 route show default 2>/dev/null)" ] || echo 'default-route yes'
    ipv6_route
    return 0
  fi
  last=''
  while read -r first second third; do
    case $first in
      '|--') last=$second ;;
      /32) [ "$second $third" != 'host LOCAL' ] || printf 'address %s/32\n' "$last" ;;
    esac
  done </proc/net/fib_trie
  while read -r _ destination _ _ _ _ _ mask _; do
    if [ "$destination$mask" = 0000000000000000 ]; then
      echo 'default-route yes'
      return 0
    fi
  done </proc/net/route
}

listener() {
  [ "$1" = LISTEN ] && [ $# -ge 5 ] || return 0
  port=${4##*:}
  shift 5
  printf 'listen %s %s\n' "$port" "$*"
}

listening() {
  if command -v ss >/dev/null 2>&1; then
    each_row "$(ss -ltnp 2>/dev/null)" listener
    return 0
  fi
  for table in /proc/net/tcp /proc/net/tcp6; do
    [ -r "$table" ] || continue
    while read -r _ local _ state _; do
      [ "$state" != 0A ] || printf 'listen 0x%s\n' "${local##*:}"
    done <"$table"
  done
}

# guarded_ports: prints the ports that the network script closes to other machines, if a process listens
# there at another address than 127.0.0.1.
guarded_ports() {
  [ -f "$network_script" ] || return 0
  ports=$(sed -n 's/^-A KUBEWRIGHT-INPUT -p ... --dport \([0-9]*\) -j DROP$/\1/p' "$network_script")
  [ -n "$ports" ] || return 0
  sockets=$(grep -hs ':0000 0[A7] ' /proc/net/tcp /proc/net/tcp6 /proc/net/udp /proc/net/udp6 | grep -v ' 0100007F:')
  printf guarded
  for port in $(echo "$ports" | sort -u); do
    case $sockets in *":$(printf %04X "$port") "*) printf ' %s' "$port" ;; esac
  done
  echo
}

time_services() {
  for name in $time_services; do
    for folder in /usr/lib/systemd/system /lib/systemd/system; do
      [ ! -f "$folder/$name" ] || printf 'time-service %s\n' "$name"
    done
  done
}

# firmware: prints who made the machine, which tells its cloud without a request to anybody.
firmware() {
  for name in sys_vendor product_name chassis_asset_tag bios_version; do
    first_line "firmware $name" "/sys/class/dmi/id/$name"
  done
  first_line product-uuid /sys/class/dmi/id/product_uuid
}

# ask_systemd ARGUMENT...: sets $answer. Without one the probe ends, because a run would remove the
# settings for a service that seems to be absent.
ask_systemd() {
  answer=$(systemctl "$@" 2>/dev/null)
  [ -z "$answer" ] && [ -d /run/systemd/system ] || return 0
  answer=$(systemctl "$@")
  [ -n "$answer" ] || exit "$silent_systemd"
}

# logind: prints whether logind is installed, if there is a bus by which to reach it.
logind() {
  [ -e /run/dbus/system_bus_socket ] || return 0
  ask_systemd show -p LoadState systemd-logind.service
  printf 'logind %s\n' "$answer"
}

# CAP_SYS_TIME is capability 25.
may_set_clock() {
  while read -r key value; do
    [ "$key" != CapBnd: ] || return $((((0x$value >> 25) & 1) == 0))
  done </proc/self/status
}

# mounted_at POINT: sets $mount_type and $mount_options to those of the latest mount at a path. Each pod
# has mounts of its own, and `read` would ask the kernel for every single byte of their lines.
mounted_at() {
  # Most directories are on the same file system.
  if [ "$1" != "${mount_point-none}" ]; then
    mount_point=$1 mount_options=$(grep -F " $1 " /proc/self/mounts)
    mount_options=${mount_options##*" $1 "}
    mount_type=${mount_options%% *}
  fi
  [ -n "$mount_type" ]
}

flash() {
  [ -d /mnt/flash ] || return 0
  ! mounted_at /mnt/flash || printf 'flash-fs %s\n' "$mount_type"
  place=/mnt/flash/kubernetes home=''
  if mounted_at $place; then
    home=mount
    [ ! -f $place.img ] || home=image
  else
    [ ! -f $place.img ] || home=unmounted-image
    place=/mnt/flash
  fi
  [ -z "$home" ] || printf 'flash-home %s\n' "$home"
  ! sed '/^# BEGIN kubewright/q' /mnt/flash/rc.eos 2>/dev/null | grep -Eq '^exit( |$)' || echo 'flash-hook-exits yes'
  [ "$(readlink "/proc/$$/ns/net")" = "$(readlink /proc/1/ns/net)" ] || echo 'in-vrf yes'
  df -Pk $place 2>/dev/null | {
    read -r _
    read -r _ _ _ free _
    # A plan counts the binaries that an interrupted run has uploaded, so their space counts as free.
    cached=$(du -sk /mnt/flash/kubernetes/var/lib/kubewright/cache 2>/dev/null)
    cached=${cached%%[!0-9]*}
    printf 'flash-free-kib %s\n' $((${free:-0} + ${cached:-0}))
  }
  stat -c 'flash-mode %a %g' /mnt/flash 2>/dev/null
}

# A mode whose binary is not installed yet is not checked.
proxy_modes() {
  if command -v iptables >/dev/null 2>&1 && ! iptables -t nat -S OUTPUT >/dev/null 2>&1; then
    echo 'lacks iptables'
  fi
  if [ ! -e /proc/net/ip_vs ] && ! modprobe -n -q ip_vs 2>/dev/null; then
    echo 'lacks ipvs'
  fi
  # Every mode needs it.
  if [ ! -e /proc/sys/net/bridge ] && ! modprobe -n -q br_netfilter 2>/dev/null; then
    echo 'lacks br_netfilter'
  fi
  for name in ip_set wireguard; do
    [ -d "/sys/module/$name" ] || modprobe -n -q "$name" 2>/dev/null || echo "lacks $name"
  done
  # A question about the table would load its module, so iptables is asked only if there is none to load.
  for name in iptable ip6table; do
    modprobe -n -q "${name}_mangle" 2>/dev/null && continue
    case $("${name}s" -t mangle -S OUTPUT 2>&1) in *'Table does not exist'*) echo "lacks ${name}_mangle" ;; esac
  done
}

# managed_instance: prints the ID and the region by which AWS Systems Manager knows the host.
managed_instance() {
  file=/var/lib/amazon/ssm/registration
  [ -f "$file" ] || return 0
  id=$(sed -n 's/.*"ManagedInstanceID" *: *"\([^"]*\)".*/\1/p' "$file")
  region=$(sed -n 's/.*"Region" *: *"\([^"]*\)".*/\1/p' "$file")
  printf 'managed-instance %s %s\n' "$id" "$region"
}

# docker_driver: prints the cgroup driver of a Docker that has settings. The socket would start a Docker
# that does not run, so the file and Docker's default tell it then.
docker_driver() {
  file=/etc/docker/daemon.json driver=''
  [ -e "$file" ] || return 0
  ask_systemd is-active docker.service
  if [ "$answer" = active ]; then
    # A frozen Docker never answers.
    limit=$(command -v timeout)
    driver=$(${limit:+timeout $((LEAST_WAIT > 180 ? LEAST_WAIT / 12 : 15))} docker info -f '{{.CgroupDriver}}' 2>/dev/null)
  fi
  [ -n "$driver" ] || grep -q : "$file" || return 0
  [ -n "$driver" ] || driver=$(sed -n 's/.*native\.cgroupdriver=\([a-z]*\).*/\1/p' "$file")
  [ -n "$driver" ] || [ ! -e /sys/fs/cgroup/cgroup.controllers ] || driver=systemd
  printf 'docker-driver %s\n' "${driver:-cgroupfs}"
}
