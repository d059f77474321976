# SPDX-License-Identifier: Apache-2.0
# A border switch, two leaf switches, and a host at each, in docker-topo's format. The settings below
# `kubewright` are additions.
VERSION: 2
CONF_DIR: ./config
PREFIX: leaf-spine
driver: veth
links:
  - endpoints: ["veos-b:eth0", "veos-l1:eth0", "veos-l2:eth0", "host-c1:eth0", "host-s1:eth0", "host-s2:eth0"]
    driver: bridge
  - endpoints: ["veos-b:eth1", "host-c1:eth1:10.0.0.1/31"]
  - endpoints: ["veos-b:eth2", "veos-l1:eth1"]
  - endpoints: ["veos-b:eth3", "veos-l2:eth1"]
  - endpoints: ["veos-l1:eth2", "host-s1:eth1:10.0.0.7/31"]
  - endpoints: ["veos-l2:eth2", "host-s2:eth1:10.0.0.9/31"]
kubewright:
  management: 172.20.0.0/16
  machines:
    "veos-*":
      system: eos
      arch: i386
      packages: [conntrack, docker.io, ethtool, frr, iptables, ipset, socat, sudo]
      node: {profile: eos, runtime: {engine: docker}}
    veos-b: {node: {roles: [etcd, control-plane, worker], labels: {tier: border}}}
    "veos-l*": {node: {labels: {tier: leaf}}}
    # This host has the kubewright binary, this directory and the cache.
    host-c1: {operator: true}
  cluster:
    network: {podCIDR: 10.16.0.0/16, serviceCIDR: 10.10.0.0/22, cni: {type: vxlan}}
