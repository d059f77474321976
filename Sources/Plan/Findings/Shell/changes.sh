# shellcheck shell=sh disable=SC2154 # the caller sets $home, Kubewright's directory
# SPDX-License-Identifier: Apache-2.0
# Prints what others have changed on a host, and what fails there beside the cluster. It only reads.

# listed KIND: prints the paths of a kind in the manifest, except those with unusual characters.
listed() { sed -n "s/^$1:\\([^ %]*\\)\\( .*\\)\\{0,1\\}\$/\\1/p" "$home/manifest"; }

# is_newer PATH: each script of Kubewright changes the time of its directory when it ends.
is_newer() { [ -n "$(find -L "$1" -newer "$home")" ]; }

# edited_files: a text has a seal with its digest, and a binary one with its size. Secrets have none.
edited_files() {
  seals=$(cat "$home"/seals/*)
  listed file | xargs sha256sum | while read -r sum path; do
    case $seals in *"$sum"*) continue ;; esac
    seal=$(printf 'file:%s' "$path" | sha256sum | cut -c 1-12)
    if [ -e "$home/seals/text-$seal" ] || is_newer "$path"; then printf 'edited %s\n' "$path"; fi
  done
  listed binary | xargs stat -L -c '%s %n' | while read -r size path; do
    case $seals in *" $size "*) is_newer "$path" || continue ;; esac
    printf 'edited %s\n' "$path"
  done
}

# host_settings: prints the newer files at the top of /etc, such as resolv.conf and hosts, which all services read.
host_settings() {
  find -L /etc -maxdepth 1 -type f -newer "$home" | grep -Ev '/(mtab|adjtime|ld\.so\.cache|\..*|.*-)$' | sed 's/^/edited /'
}

# drop_ins UNIT...: prints those that neither Kubewright nor a package has written.
drop_ins() {
  for unit; do
    for file in "/etc/systemd/system/$unit.d"/*.conf "/run/systemd/system/$unit.d"/*.conf; do
      [ ! -e "$file" ] || grep -qF -e "file:$file " -e "link:$file" "$home/manifest" || printf 'drop-in %s\n' "$file"
    done
  done
}

# sysctls: prints the numbers that are not those in Kubewright's files.
sysctls() {
  sed -n 's/^\([a-z0-9_.-]*\) = \([0-9]*\)$/\1 \2/p' /etc/sysctl.d/*kubewright* | while read -r key wanted; do
    value=$(cat "/proc/sys/$(echo "$key" | tr . /)") || continue
    [ "$value" = "$wanted" ] || printf 'sysctl %s %s %s\n' "$key" "$value" "$wanted"
  done
}

# packages: prints those that have changed since the installation, the newest first, with their ages.
packages() {
  since=$(stat -c %Y "$home/manifest") && now=$(date +%s) || return 0
  {
    (cd /var/lib/dpkg/info && stat -c '%Z %n' -- *.md5sums) | sed 's/\.md5sums$//; s/:.*//'
    timeout 5 rpm -qa --qf '%{INSTALLTIME} %{NAME}\n'
  } | sort -rn | head -n 100 | while read -r time name; do
    [ "$time" -le "$since" ] || printf 'package %s %s\n' $((now - time)) "$name"
  done
}

# lost_files: prints the programs and libraries that are gone from their packages. Images often lack some from the
# start, so only directories count that have changed since the installation.
lost_files() {
  directories=$(find /bin /sbin /lib /lib64 /usr/bin /usr/sbin /usr/lib /usr/lib64 /usr/libexec -maxdepth 2 -type d \
    -newer "$home/manifest" | grep '^[A-Za-z0-9/_-]*$' | sed 's,^/usr,,' | head -n 300 | tr '\n' '|')
  [ -n "$directories" ] || return 0
  files="(/usr)?(${directories%|})/[^/ ]*\$"
  {
    grep -HE "^$files" /var/lib/dpkg/info/*.list | sed 's,^[^:]*/,,; s/\(:[a-z0-9-]*\)\{0,1\}\.list:/ /'
    timeout 5 rpm -qa --qf '[%{FILESTATES} %{=NAME} %{FILENAMES}\n]' | grep -E "^0 [^ ]* $files" | cut -c 3-
  } | while read -r package path; do
    [ -e "$path" ] || [ -L "$path" ] || printf 'lost %s %s\n' "$package" "$path"
  done | head -n 20
}

# damaged_files: a blob is named after its digest, and a state in JSON is text.
damaged_files() {
  find /var/lib/containerd/io.containerd.content.v1.content/blobs/sha256 -type f -size -128 | head -n 500 \
    | xargs -r sha256sum | awk '!index($2, $1) { print "damaged", $2 }'
  for file in /var/lib/kubelet/*_state /var/lib/cni/results/* /var/lib/containerd/io.containerd.grpc.v1.cri/*/*/status; do
    [ -f "$file" ] || continue
    if [ ! -s "$file" ] || [ "$(tr -d '\11\12\15\40-\377' <"$file" | wc -c)" != 0 ]; then echo "damaged $file"; fi
  done
}

# throttles UNIT...: prints the limits on the writes of these units, under cgroup v1 and v2.
throttles() {
  for group in '' $(printf '/system.slice/%s\n' '' "$@"); do
    grep -HE '^[0-9:]* ([0-9]|.*w(bps|iops)=[0-9])' "/sys/fs/cgroup/blkio${group%/}"/blkio.throttle.write_*_device \
      "/sys/fs/cgroup${group%/}/io.max"
  done | sed 's/:/ /; s/^/throttle /'
}

# frozen: prints the stopped processes. One with a terminal is a job that its user has suspended.
frozen() {
  cat /proc/[0-9]*/stat | sed -n 's/^\([0-9]*\) (\(.*\)) T [0-9]* [0-9]* [0-9]* 0 .*/frozen \1 \2/p' | head -n 10
}

# filters BINARY: prints the rules that have dropped packets, except those of Kubernetes, Kubewright and pod networks.
# A rule after an ACCEPT in its chain ends a list of allowed clients, and protects the host.
filters() {
  timeout 5 "$1-save" -c | grep -Eiv 'kube|cali|cilium|flannel|docker|CNI-' | awk -v binary="$1" '
    /^[*]/ { table = substr($0, 2) }
    / -j (ACCEPT|RETURN)/ { allows[table, $3] = 1 }
    /^\[[1-9].* -j (DROP|REJECT)/ && !allows[table, $3] { sub(/^[^ ]* -A /, ""); print "filter", binary, table, $0 }' | head -n 20
}

# network_state ADDRESS...: prints what can keep packets from these addresses.
network_state() {
  {
    filters iptables
    filters ip6tables
    for family in -4 -6; do ip $family rule show | head -n 20 | sed "s/^/rule $family /"; done
    ip neigh show | sed -n '/FAILED\|INCOMPLETE/s/^\([^ ]*\) .*/silent \1/p' | head -n 40
    for address; do
      case $address in *:*) family=-6 ;; *) family=-4 ;; esac
      case $(ip route get "$address" | head -n 1) in
        *' table local '*) ;;
        '' | *' table '*) echo "diverted $address" ;;
      esac
      ip $family route show match "$address" | sed '/^default/d; s/^/route /'
    done
  } 2>/dev/null </dev/null | tr '\t' ' ' | sort -u | sed 's/^/changed network /'
}

# changes UNIT...
changes() {
  {
    edited_files | head -n 20
    host_settings | head -n 20
    drop_ins "$@"
    sysctls
    packages
    lost_files
    damaged_files | head -n 20
    throttles "$@"
    frozen
    # A newer systemd puts a bullet before the name, and systemd 197 lacks --plain.
    systemctl list-units --failed --no-legend --full | head -n 20 \
      | LC_ALL=C sed 's/^[^A-Za-z0-9]* //; s/ .*//; s/^/failed /'
    # A container would show the messages of its host.
    [ -e /run/systemd/container ] || timeout 5 journalctl -b -p err --since=-10min -q -o cat _TRANSPORT=kernel \
      | tail -n 2 | sed 's/^/kernel /'
  } 2>/dev/null </dev/null | sed 's/^/changed /'
}
