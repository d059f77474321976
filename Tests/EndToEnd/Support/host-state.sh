# Prints the state of the host that runs it, one fact in a line, for comparisons.
# shellcheck shell=sh
export LC_ALL=C

# label WORD copies standard input, with the word before each line.
label() { sed "s/^/$1 /"; }

# Tables can outlast the package that made them, so `nft` comes from the scenario's repository.
tables() (
  place=$(mktemp -d /dev/shm/nft.XXXXXX)
  for package in /opt/packages/*nft*.deb /opt/packages/libjansson*.deb; do dpkg-deb -x "$package" "$place"; done
  LD_LIBRARY_PATH=$(echo "$place"/usr/lib/*-linux-*) "$place/usr/sbin/nft" list tables || echo "unknown at $(date +%T)"
  rm -r "$place"
)

{
  find / /var/lib -xdev -name 'systemd-private-*' -prune -o -printf '%p %M %u:%g %l\n' | label file
  find /run -maxdepth 1 -printf '%p %M\n' | label file
  find /etc /usr/local /opt /root /var/lib/kubelet /var/lib/kube-proxy -xdev \( -name pods -o -name packages \) -prune -o \
    -type f -size -64k \( \( -name '*key' -o -name '*.crt' -o -name '*.pem' -o -name '*shadow' \) \
    -exec sha256sum {} + -o -exec grep -IH . {} + \) | grep -v -e '-data"*: ' -e 'secret"*: ' \
    | sed -E 's/^([0-9a-f]{64})  (.*)/secret \2 \1/; t; s/^/text /'
  dpkg-query --show | label package
  systemctl list-units --no-legend --plain --state=active,failed --type=service,timer,socket,path \
    | awk '{ print $1, $3 }' | label unit
  # containerd takes any port for its streams.
  ss -Hlntup | awk '!/"containerd"/ { print $1, $5 }' | label port
  pgrep -l 'kube|etcd|containerd|pause|busybox|haproxy|keepalived' | cut -d ' ' -f 2 | label process
  awk '{ print $2, $3 }' /proc/mounts | label mount
  ip -o link | awk '{ sub(/[@:].*/, "", $2); print $2, $5 }' | label link
  ip -o address show scope global | awk '{ print $2, $4 }' | label address
  { ip route; ip -6 route; ip rule; ip -6 rule; } | label route
  { iptables-save; ip6tables-save; } | sed -n 's/ \[[0-9:]*\]$//; /^:[A-Z]* ACCEPT$/d; /^[-:]/p' | label rule
  tables | grep -vE ' (filter|nat|mangle|raw)$' | label table
  sysctl --all --pattern '^net\.' | label sysctl
  for kind in containers images; do timeout 10 ctr --timeout 5s --connect-timeout 1s -n k8s.io $kind ls -q | label $kind; done
} 2>/dev/null | sort -u
