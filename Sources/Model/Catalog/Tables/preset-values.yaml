# SPDX-License-Identifier: Apache-2.0
# The values of the presets' releases, and the objects that follow them. A document counts if the
# cluster meets its `when`, a case of `PresetValues.Condition`. Mappings merge, and lists join.
release: cilium
values:
  ipam: {mode: kubernetes}
  k8sServiceHost: $(kubewright.apiHost)
  k8sServicePort: $(kubewright.apiPort)
  # Without these three, pods keep their former configuration.
  rollOutCiliumPods: true
  operator: {rollOutPods: true}
  envoy: {rollOutPods: true}
  hubble:
    # The certificates that the chart makes itself expire after a year.
    tls: {auto: {method: cronJob}}
    peerService:
      clusterDomain: $(kubewright.dnsDomain)
---
release: cilium
when: noProxy
values: {kubeProxyReplacement: true}
---
# No node takes two of the operator's pods.
release: cilium
when: oneNode
values: {operator: {replicas: 1}}
---
release: cilium
when: ipv6
values: {ipv6: {enabled: true}}
---
release: cilium
when: onlyIPv6
values: {ipv4: {enabled: false}, underlayProtocol: ipv6}
---
# Its FlexVolume driver needs a folder in /usr, which may be read-only. No kubelet of ours looks there.
release: calico
values: {installation: {flexVolumePath: None}}
---
# The operator writes its defaults into the Installation (tigera/operator, ippool/defaults.go). So a
# pool has all fields, or it would differ for ever. A running cluster may have `firstFound` from
# there, and the operator refuses two methods.
release: calico
when: ipv4
values:
  installation:
    calicoNetwork:
      nodeAddressAutodetectionV4: {kubernetes: NodeInternalIP, firstFound: false}
      ipPools:
        - name: default-ipv4-ippool
          cidr: $(kubewright.podCIDRv4)
          blockSize: 26
          encapsulation: VXLAN
          natOutgoing: Enabled
          nodeSelector: all()
          allowedUses: [Workload, Tunnel]
          disableNewAllocations: false
          assignmentMode: Automatic
---
release: calico
when: ipv6
values:
  installation:
    calicoNetwork:
      nodeAddressAutodetectionV6: {kubernetes: NodeInternalIP, firstFound: false}
      ipPools:
        - name: default-ipv6-ippool
          cidr: $(kubewright.podCIDRv6)
          blockSize: 122
          encapsulation: VXLAN
          natOutgoing: Enabled
          nodeSelector: all()
          allowedUses: [Workload, Tunnel]
          disableNewAllocations: false
          assignmentMode: Automatic
---
release: calico
when: nftables
values: {installation: {calicoNetwork: {linuxDataplane: Nftables}}}
---
release: metallb
# Layer 2 needs no routing daemon on each node.
values: {frrk8s: {enabled: false}}
objects:
  - apiVersion: metallb.io/v1beta1
    kind: IPAddressPool
    metadata: {name: default, namespace: metallb-system}
    spec:
      addresses: $(kubewright.loadBalancerAddresses)
  - apiVersion: metallb.io/v1beta1
    kind: L2Advertisement
    metadata: {name: default, namespace: metallb-system}
---
release: traefik-crds
values: {traefik: false, gatewayAPI: true}
---
release: traefik
values:
  providers: {kubernetesGateway: {enabled: true}}
  gateway: {listeners: {web: {namespacePolicy: {from: All}}}}
---
release: traefik
when: ipv6
values: {service: {spec: {ipFamilyPolicy: PreferDualStack}}}
---
# A new pod cannot start while the previous one has the ports.
release: traefik
when: hostPorts
values:
  deployment: {kind: DaemonSet}
  updateStrategy: {rollingUpdate: {maxUnavailable: 1, maxSurge: 0}}
  ports: {web: {hostPort: 80}, websecure: {hostPort: 443}}
  service: {spec: {type: ClusterIP}}
