// SPDX-License-Identifier: Apache-2.0

import Values

extension Preset {
  package static let all: [Preset] = [cilium, calico, metalLB, traefik]

  /// Sources: cilium/cilium, system_requirements.rst, upgrade.rst and post_uninstall_cleanup.go.
  package static let cilium = Preset(
    title: "Cilium",
    repository: "https://helm.cilium.io",
    project: "cilium/cilium",
    namespace: "kube-system",
    releases: [
      Release(
        name: "cilium",
        chart: "cilium",
        version: .ciliumChart,
        comesFirst: true,
        workload: ("DaemonSet", "cilium"),
        needsEveryMinor: true,
        compatibilityValue: "upgradeCompatibility",
        minorAdvice: "first run the newest patch of the current minor, read the upgrade notes, and "
          + "run the pre-flight check (https://docs.cilium.io/en/stable/operations/upgrade/)",
        uniqueLabels: [("k8s-app", "cilium")]
      )
    ],
    ports: [.tcp(4240, "health checks"), .tcp(4244, "Hubble"), .tunnel(8472, "VXLAN")],
    replacesProxy: true,
    oldestKernel: Minor(5, 10),
    // cilium/cilium#48778
    needsBTF: true,
    architectures: [.amd64, .arm64],
    remains: NodeLeftovers(
      interfaces: ["cilium_*", "lxc_health"],
      chainPrefixes: ["CILIUM_", "OLD_CILIUM_"],
      // Keep Cilium's BPF maps: without them, the BPF programs on the host's interfaces drop
      // packets.
      paths: [
        "/etc/cni/net.d/05-cilium.conflist", "/opt/cni/bin/cilium-cni", "/run/cilium",
        "/sys/fs/bpf/cilium/socketlb", "/etc/sysctl.d/99-zzz-override_cilium.conf",
      ]
    ),
    outages: [Outage(kind: "DaemonSet", name: "cilium", effect: "pods lose their network")],
    // cilium/cilium#35559
    redirectsToProxies: true,
    // Source: hubble.tls.auto and certgen in the chart's values.yaml.
    signer: Signer(
      job: "hubble-generate-certs",
      secret: "cilium-ca",
      leafDays: 365,
      renewalDays: 123
    )
  )

  /// Sources: Calico's "System requirements for Kubernetes", and tigera/operator, pkg/render.
  package static let calico = Preset(
    title: "Calico",
    repository: "https://docs.tigera.io/calico/charts",
    project: "projectcalico/calico",
    namespace: "tigera-operator",
    isPrivileged: true,
    releases: [
      Release(
        name: "calico-crds",
        chart: "crd.projectcalico.org.v1",
        version: .calicoChart,
        comesFirst: true,
        // projectcalico/calico#11727
        existsSince: Minor(3, 32)
      ),
      Release(
        name: "calico",
        chart: "tigera-operator",
        version: .calicoChart,
        comesFirst: true,
        workload: ("Deployment", "tigera-operator"),
        uniqueLabels: [("k8s-app", "tigera-operator")]
      ),
    ],
    // The operator turns BGP on even with VXLAN.
    ports: [.tcp(179, "BGP"), .tcp(5473, "Typha"), .tunnel(4789, "VXLAN")],
    oldestKernel: Minor(5, 10),
    unmanagedInterfaces: ["cali*", "tunl*", "*.calico", "*.cali"],
    remains: NodeLeftovers(
      interfaces: ["vxlan.calico", "vxlan-v6.calico", "wireguard.cali", "wg-v6.cali"],
      chainPrefixes: ["cali-"],
      nftTables: ["calico", "calico-arp"],
      paths: [
        "/etc/cni/net.d/10-calico.conflist", "/etc/cni/net.d/calico-kubeconfig",
        "/opt/cni/bin/calico", "/opt/cni/bin/calico-ipam", "/run/calico", "/var/lib/calico",
        "/var/log/calico", "/usr/libexec/kubernetes/kubelet-plugins/volume/exec/nodeagent~uds",
      ]
    ),
    outages: [
      Outage(kind: "Deployment", name: "tigera-operator", effect: "pods lose their network")
    ],
    agent: "calico-system/daemonsets/calico-node",
    agentVersionValue: ["tigeraOperator", "version"]
  )

  /// Source: metallb/metallb, website/content.
  package static let metalLB = Preset(
    title: "MetalLB",
    repository: "https://metallb.github.io/metallb",
    project: "metallb/metallb",
    namespace: "metallb-system",
    isPrivileged: true,
    releases: [
      Release(
        name: "metallb",
        chart: "metallb",
        version: .metalLBChart,
        workload: ("Deployment", "metallb-controller"),
        uniqueLabels: [("app.kubernetes.io/name", "metallb"), ("app", "metallb")]
      )
    ],
    ports: [.tcp(7946, "speakers"), .udp(7946, "speakers")],
    // Otherwise every node answers ARP requests for the addresses of services.
    proxyConfig: ["ipvs": ["ipvs": ["strictARP": true]]],
    outages: [
      Outage(
        kind: "DaemonSet",
        name: "metallb-speaker",
        effect: "LoadBalancer addresses stop answering"
      ),
      Outage(
        kind: "DaemonSet",
        name: "metallb-frr-k8s",
        effect: "its BGP sessions end, if it has any",
        remedy: "give the chart the value `frrk8s: {enabled: true}`"
      ),
    ]
  )

  /// The Traefik preset; Traefik's own chart lacks the Gateway API CRDs.
  package static let traefik = Preset(
    title: "Traefik",
    repository: "https://traefik.github.io/charts",
    project: "traefik/traefik-helm-chart",
    namespace: "traefik",
    releases: [
      Release(
        name: "traefik-crds",
        chart: "traefik-crds",
        version: .gatewayAPIChart,
        comesFirst: true
      ),
      Release(
        name: "traefik",
        chart: "traefik",
        version: .traefikChart,
        workload: ("Deployment", "traefik")
      ),
    ],
    outages: [
      Outage(kind: "Deployment", name: "traefik", effect: "its routes stop answering"),
      Outage(kind: "DaemonSet", name: "traefik", effect: "the ports 80 and 443 stop answering"),
    ]
  )

  /// The Traefik preset on host ports, which the Pod Security level `baseline` forbids.
  package static let traefikOnHostPorts: Preset = {
    var preset: Preset = traefik
    preset.isPrivileged = true
    preset.ports = [.exposed(80, "HTTP"), .exposed(443, "HTTPS")]
    preset.releases[1].workload = ("DaemonSet", "traefik")
    return preset
  }()
}
