# SPDX-License-Identifier: Apache-2.0
# The network of a stock EC2 image on a lab host, and what the VPC CNI does to it. Source it after stand-in.sh and
# Tests/Internet/internet.sh.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

# The second interface's own address, and its secondary address, which a pod has.
second_address=$network.22
pod_address=$network.50
mac=02:00:00:00:01:01

# stock_image HOST ADDRESS: systemd-networkd and amazon-ec2-net-utils configure the host's interfaces by DHCP. The
# gateway is the lab's own namespace, so that nothing leaves the lab when networkd deletes the route to the metadata.
stock_image() {
  in_background dhcp dnsmasq --keep-in-foreground --conf-file=/dev/null --pid-file= --user=root --port=0 \
    --interface=management --dhcp-range="$network.0,static,255.255.255.0" \
    --dhcp-host="$(on "$1" cat /sys/class/net/eth0/address),$2" --dhcp-host="$mac,$second_address" \
    --dhcp-leasefile="$state/leases" --dhcp-option="option:router,$internet_address"
  on "$1" ip route replace default via "$internet_address"
  # In a VPC, no interface answers for the address of another.
  on "$1" sysctl -q -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
  install_on "$1" 'amazon-ec2-net-utils iptables'
  # The lab's interfaces have another driver, and a smaller MTU.
  on "$1" sh -ec 'sed -i "s/^Driver=.*/Name=eth*/; /^MTUBytes=/d" /usr/lib/systemd/network/80-ec2.network
    systemctl restart systemd-networkd'
  plugged "$1" eth0
}

# plugged HOST INTERFACE: what the udev rule of amazon-ec2-net-utils does. Lab hosts have no udev.
plugged() {
  on "$1" systemctl restart "policy-routes@$2.service" "refresh-policy-routes@$2.timer"
}

# attach_interface HOST ADDRESS: the VPC CNI attaches a new interface to the instance, and gives an address of it to a
# pod. Source: aws/amazon-vpc-cni-k8s, pkg/networkutils/network.go and cmd/routed-eni-cni-plugin/driver.
attach_interface() {
  jq --arg host "$2" --arg folder "meta-data/network/interfaces/macs/$mac/" --arg subnet "$network.0/24" \
    --arg addresses "$second_address $pod_address" '.[$host].tree += ({"device-number": "1", "network-card": "0",
      "interface-id": "eni-1", "local-ipv4s": ($addresses | sub(" "; "\n")), "subnet-ipv4-cidr-block": $subnet}
      | with_entries(.key |= $folder + .))' "$state/instances.json" >"$state/instances.new"
  mv "$state/instances.new" "$state/instances.json"
  read -r process _ <"$(echo "$work"/.kubewright/lab/*/hosts/"$1"/process)"
  ip -n "$namespace" link add attached type veth peer name eth1 address "$mac" \
    netns "/proc/$process/root/run/netns/machine"
  ip -n "$namespace" link set attached master management up
  # A VPC knows the interface of each address.
  ip -n "$namespace" neighbour replace "$pod_address" lladdr "$mac" dev management
  within 60 has_settled "$1"
  on "$1" sh -e <<END
sysctl -q -w net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=2
ip link set eth1 up
ip -4 address flush dev eth1
ip address add $second_address/24 dev eth1 noprefixroute
ip route replace $internet_address dev eth1 table 2
ip route replace default via $internet_address dev eth1 table 2
ip netns add pod
ip link add eni0123456789a type veth peer name pod netns pod
ip link set eni0123456789a up
ip -n pod link set pod up
ip -n pod address add $pod_address/32 dev pod
ip -n pod route add default via 169.254.1.1 dev pod onlink
ip -n pod neighbour add 169.254.1.1 lladdr "\$(cat /sys/class/net/eni0123456789a/address)" dev pod
ip route add $pod_address dev eni0123456789a
ip rule add priority 512 to $pod_address lookup main
ip rule add priority 1536 from $pod_address lookup 2
END
}

# second_interface_is HOST STATE: systemd-networkd reports this state of its setup.
second_interface_is() {
  on "$1" networkctl list --no-legend eth1 | grep -E " ($2) *$"
}

has_settled() {
  second_interface_is "$1" 'configured|unmanaged'
}

detach_interface() {
  ip -n "$namespace" link delete attached
  on "$1" sh -c 'ip link delete eni0123456789a; ip netns delete pod
    ip rule delete priority 512; ip rule delete priority 1536
    systemctl stop refresh-policy-routes@eth1.timer policy-routes@eth1.service' 2>/dev/null
}

# pod_has_network HOST: the pod's packets leave by the second interface, and the answers reach it.
pod_has_network() {
  on "$1" sh -e <<END
ip rule show | grep '^512:'
ip route get $internet_address from $pod_address iif eni0123456789a | grep ' dev eth1 table 2'
ip netns exec pod ping -c 1 -W 5 $internet_address
END
}

pod_lacks_network() {
  lacks '^512:' on "$1" ip rule show || lacks '^default .* table 2' on "$1" ip route show table all
}

host_has_pod_address() {
  on "$1" ip -o address show to "$pod_address" | grep .
}
