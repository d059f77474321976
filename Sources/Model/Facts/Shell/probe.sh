# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Prints all facts, one in a line. `Probe.script` sets the lists of names and paths.

PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C
export PATH LC_ALL
newline='
'

# other_unit NAME: sets $unit to the file of a service that somebody else set up.
other_unit() {
  unit=/etc/systemd/system/$1.service
  [ -f "$unit" ] && ! grep -q '^# Written by kubewright' "$unit" \
    && { systemctl is-enabled "$1.service" || systemctl is-active "$1.service"; } >/dev/null 2>&1
}

# unit_text: $unit, and the files of its environment, in which kubespray has the settings.
unit_text() {
  sed -n 's/^EnvironmentFile=-\{0,1\}//p' "$unit" | while read -r other; do cat "$other" 2>/dev/null; done
  cat "$unit"
}

# setting FLAG: its last value there, as `--FLAG=VALUE` or `--FLAG VALUE`.
setting() {
  unit_text | sed -n "s/.*--$1[= ][= ]*\"\{0,1\}\([^\" \\\\]*\).*/\1/p" | tail -n 1
}

# field NAME FILE: the value of a field of a configuration file, in YAML or JSON. Our file for the
# kubelet has a comment in place of a field that the runtime reports.
field() {
  [ ! -f "$2" ] || sed -n -e 's/^# from the runtime: //' \
    -e "s/^[^#]*$1[\"']\{0,1\}: *[\"']\{0,1\}\([^\"' ,}]*\).*/\1/p" "$2" | tail -n 1
}

# other_cluster: the CA that a kubelet or an API server trusts shows whose cluster it is.
other_cluster() {
  for name in kubelet kube-apiserver; do
    other_unit "$name" || continue
    authority=$(setting client-ca-file)
    if [ -z "$authority" ]; then
      file=$(setting config)
      authority=$(field clientCAFile "$file")
      # Paths in the file are relative to its directory.
      case $authority in '' | /*) ;; *) authority=${file%/*}/$authority ;; esac
    fi
    [ -f "$authority" ] || continue
    printf 'foreign %s\n' "$unit"
    printf 'cluster-ca %s\n' "$(sed -n '/^-----BEGIN/,/^-----END/p' "$authority" | sha256sum 2>/dev/null)"
    return 0
  done
}

# kubelet_driver: the cgroup driver of a kubelet that somebody else set up. Its pods would not
# outlive another one.
kubelet_driver() {
  if [ -f /etc/kubernetes/cgroup-driver ]; then
    first_line kubelet-driver /etc/kubernetes/cgroup-driver
    return 0
  fi
  driver='' file=/var/lib/kubelet/config.yaml
  if other_unit kubelet; then
    driver=$(setting cgroup-driver)
    other=$(setting config)
    file=${other:-$file}
  elif [ ! -f "$file" ] || [ ! -f /etc/systemd/system/kubelet.service.d/10-kubeadm.conf ] \
    && [ ! -f /usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf ]; then
    return 0
  fi
  [ -n "$driver" ] || driver=$(field cgroupDriver "$file")
  # Since Kubernetes 1.34, the runtime decides.
  [ -n "$driver" ] || [ ! -d /sys/fs/cgroup/kubepods.slice ] || driver=systemd
  printf 'kubelet-driver %s\n' "${driver:-cgroupfs}"
}

other_etcd() {
  other_unit etcd || return 0
  folder=$(setting data-dir)
  [ -n "$folder" ] || folder=$(unit_text | sed -n 's/^ETCD_DATA_DIR="\{0,1\}\([^"]*\).*/\1/p' | tail -n 1)
  [ ! -d "$folder/member" ] || printf 'etcd-data %s\n' "$folder"
}

# newest_snapshot: prints its age in seconds and its path. The names sort by time.
newest_snapshot() {
  set -- "$snapshot_folder"/etcd-*.db
  shift $(($# - 1))
  [ -f "$1" ] && saved=$(date -r "$1" +%s) || return 0
  printf 'etcd-snapshot %s %s\n' $(($(date +%s) - saved)) "$1"
}

# identity MANIFEST...: prints whose machine this is. An identity counts only beside a manifest, so a
# run that has installed nothing leaves a new machine.
identity() {
  for path; do
    [ -f "$path" ] || continue
    first_line owner "${path%/*}/owner"
    id='' name=''
    { read -r id name _ <"${path%/*}/identity"; } 2>/dev/null
    printf 'identity %s %s\n' "$id" "$name"
    return 0
  done
  first_line owner "${1%/*}/owner"
}

word_count() { count=$#; }

# service_states UNIT...: `show` takes three times as long, but the is-active of systemd 197 ends at the
# first unit that is not loaded.
service_states() {
  states=$(systemctl is-active "$@")
  # shellcheck disable=SC2086 # one word for each unit
  word_count $states
  [ "$count" = $# ] || states=$(systemctl show -p ActiveState "$@" | sed -n 's/^ActiveState=//p')
  for state in $states; do
    printf 'service %s %s\n' "$state" "$1"
    [ $# = 0 ] || shift
  done
} 2>/dev/null

main() {
  echo 'kubewright-probe 1'
  printf 'time %s\n' "$(date +%s)"
  first_line hostname /proc/sys/kernel/hostname
  first_line kernel /proc/sys/kernel/osrelease
  first_line machine-id /etc/machine-id
  first_line boot-id /proc/sys/kernel/random/boot_id
  first_line init /proc/1/comm
  os_release
  # shellcheck disable=SC2046 # one word for each byte
  printf %s 'elf ' $(od -An -v -tx1 -N 20 <"/proc/$$/exe") "$newline"
  cgroup
  oom_score
  memory
  printf 'cpus %s\n' "$(nproc 2>/dev/null)"
  virtualization
  ! mounted_at / || printf 'root-fs %s\n' "$mount_type"
  file_systems
  data_disks
  read_only
  swaps
  for name in $tools; do
    # Asking twice is faster than a subshell.
    command -v "$name" >/dev/null && printf 'tool %s ' "$name" && command -v "$name"
  done
  for path in $paths; do
    [ ! -e "$path" ] || printf 'path %s\n' "$path"
  done
  for path in $foreign_paths; do
    ! holds_files "$path" || printf 'foreign %s\n' "$path"
  done
  # One that is ending lies in our own directory.
  for name in $static_pods; do
    for folder in /etc/kubernetes/manifests /var/lib/kubewright/ending; do
      if [ -e "$folder/$name.yaml" ] || [ -e "$folder/$name.yml" ]; then
        printf 'static-pod %s\n' "$name"
        break
      fi
    done
  done
  addresses
  setup
  filters
  system_settings
  reboot_reasons
  keepalived_settings
  hosts_template
  listening
  guarded_ports
  if [ -d /run/systemd/system ]; then
    line=$(systemctl --version 2>/dev/null)
    printf 'systemd %s\n' "${line%%"$newline"*}"
    # shellcheck disable=SC2086 # one word for each unit
    service_states $services
  fi
  time_services
  logind
  # The host sets the clock of a container, and the firmware is the host's.
  if [ -e /run/systemd/container ] || ! may_set_clock; then
    echo 'service active host-of-this-container'
  else
    firmware
  fi
  printf 'machine %s\n' "$(uname -m)"
  flash
  proxy_modes
  docker_driver
  kubelet_driver
  managed_instance
  if command -v containerd >/dev/null 2>&1; then
    # Its start is faster without garbage collection.
    printf 'containerd %s\n' "$(GOGC=off containerd --version 2>/dev/null)"
  elif [ ! -e /var/lib/kubewright/manifest ] && command -v apt-cache >/dev/null 2>&1; then
    printf 'offered-containerd %s\n' "$(apt-cache policy containerd 2>/dev/null | grep Candidate:)"
  fi
  # Without coreutils' sha256sum the value is empty.
  if [ -s /var/lib/kubewright/owner ]; then
    first_line cluster-ca /var/lib/kubewright/owner
  elif [ -f /etc/kubernetes/pki/ca.crt ]; then
    # People's own CAs may have text before the certificate.
    printf 'cluster-ca %s\n' "$(sed -n '/^-----BEGIN/,/^-----END/p' /etc/kubernetes/pki/ca.crt \
      | sha256sum 2>/dev/null)"
  else
    other_cluster
  fi
  # shellcheck disable=SC2086 # one word for each path
  identity $manifests
  # shellcheck disable=SC2086 # one word for each path
  [ ! -e /lib/ld-linux.so.2 ] || binaries_32_bit $manifests
  other_etcd
  newest_snapshot
  for path in "$snapshot_folder"/before-v*.db; do
    [ ! -f "$path" ] || printf 'upgrade-snapshot %s\n' "${path##*/before-}"
  done
  if [ -f /etc/kubernetes/encryption-config.yaml ]; then
    printf 'secrets-key %s\n' "$(sed -n 's/^.*secret: *//p' /etc/kubernetes/encryption-config.yaml \
      | head -n 1 | tr -d '"\n' | sha256sum 2>/dev/null)"
  fi
  if [ -f /etc/kubernetes/pki/sa.pub ]; then
    # It may have several keys; API servers sign with the first.
    printf 'token-key %s\n' "$(sed -n -e '/^-----BEGIN PUBLIC KEY/,$p' -e '/^-----END/q' \
      /etc/kubernetes/pki/sa.pub | sha256sum 2>/dev/null)"
  fi
  if [ -s /var/lib/kubewright/shared/version ]; then
    first_line shared-state /var/lib/kubewright/shared/version
  fi
  echo manifest
  for path in $manifests; do
    if [ -f "$path" ]; then
      # Without the last line, a manifest that cannot be read does not count as an empty one.
      cat "$path" || return 1
      break
    fi
  done
  echo end
}
{ main; exit; } </dev/null
