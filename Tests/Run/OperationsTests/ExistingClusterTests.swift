// SPDX-License-Identifier: Apache-2.0

import Conversion
import Facts
import Operations
import Spec
import Testing
import Values

/// What `kubewright adopt` makes of a cluster that somebody else made.
@Suite struct ExistingClusterTests {
  static func pod(_ component: String, _ flags: [String]) -> String {
    """
    apiVersion: v1
    kind: Pod
    metadata: {name: \(component), namespace: kube-system}
    spec:
      containers:
      - name: \(component)
        command:
        - \(component)
        - \(flags.joined(separator: "\n    - "))
    """
  }

  private static func node(_ name: String, _ number: Int, isDual: Bool) -> String {
    """
    {"metadata": {"name": "\(name)"}, "spec": {"podCIDR": "10.200.\(number).0/25",
      "podCIDRs": ["10.200.\(number).0/25"\(isDual ? ", \"fd00:0:0:\(4 * number)::/62\"" : "")]}, "status": {
      "addresses": [{"type": "Hostname", "address": "\(name)"},
        \(isDual ? "{\"type\": \"InternalIP\", \"address\": \"fd01::\(number)\"}," : "")
        {"type": "InternalIP", "address": "10.0.0.\(number)"}],
      "nodeInfo": {"containerRuntimeVersion": "\(number == 1 ? "containerd" : "docker")://1.6.20"}}}
    """
  }

  static let apiFlags = [
    "--service-cluster-ip-range=10.90.0.0/16",
    "--enable-admission-plugins=NodeRestriction,AlwaysPullImages",
  ]
  private static let dualFlags = ["--service-cluster-ip-range=10.90.0.0/16,fd00:1::/112"]
  static let controllerFlags = ["--cluster-cidr=10.200.0.0/16"]

  static func cluster(
    apiServer: [String] = apiFlags,
    controllers: [String] = controllerFlags,
    configuration: String = "networking: {dnsDomain: corp.example}",
    nodes: [String] = ["one", "two"],
    hosts: [Int] = [1, 2],
    others: [String: String] = [:],
    worker: [String: String] = [:],
    isDual: Bool = false,
    setup: HostSetup? = nil
  ) throws -> ExistingCluster {
    let list = nodes.enumerated().map { node($0.element, $0.offset + 1, isDual: isDual) }
    let first = [
      "pod:kube-apiserver": pod("kube-apiserver", apiServer),
      "pod:kube-controller-manager": pod("kube-controller-manager", controllers),
      "pod:kube-scheduler": pod("kube-scheduler", ["--leader-elect=true"]),
      "pod:etcd": pod("etcd", ["--name=one"]), "version": #"{"gitVersion": "v1.20.2"}"#,
      "nodes": #"{"items": ["# + list.joined(separator: ", ") + "]}",
      "kubeadm-config": "{\"data\": {\"ClusterConfiguration\": \(configuration.jsonQuoted)}}",
      "kube-proxy": #"{"data": {"config.conf": "mode: ipvs"}}"#,
    ].merging(others) { $1 }
    return try ExistingCluster(
      name: "old",
      hosts: hosts.map { number in
        var facts = HostFacts(
          hostname: "host-\(number)",
          addresses: [
            IPAddress(raw: 10 << 24 + UInt32(number)),
            IPAddress(groups: [0xfd01, 0, 0, 0, 0, 0, 0, UInt16(number)]),
          ]
        )
        facts.setup = setup
        return ExistingCluster.Host(
          ssh: SSHSpec(address: "10.0.0.\(number)"),
          facts: facts,
          files: ClusterFiles(
            number == 1 ? first : ["live-restore": "true"].merging(worker) { $1 }
          )
        )
      }
    )
  }

  @Test func theSpecDescribesTheCluster() throws {
    let spec = try Self.cluster().spec()
    #expect(spec.kubernetes.version == KubernetesVersion(1, 20, 2))
    #expect(spec.hosts.map(\.name) == ["one", "two"])
    #expect(spec.hosts.map(\.roles) == [Set(Role.allCases), [.worker]])
    #expect(spec.hosts.map(\.runtime.engine) == [.containerd, .docker])
    #expect(spec.network.serviceCIDR.description == "10.90.0.0/16")
    #expect(spec.network.podCIDR.description == "10.200.0.0/16")
    #expect(spec.network.nodePrefix == 25)
    #expect(spec.network.cni == .none)
    #expect(spec.network.proxyMode == .ipvs)
    #expect(spec.network.dnsDomain == "corp.example")
    #expect(spec.secretsEncryption.provider == .identity)
    #expect(spec.controlPlane.admissionPlugins == ["AlwaysPullImages"])
    #expect(spec.controlPlane.disabledAdmissionPlugins == ["PodSecurityPolicy"])
    #expect(spec.controlPlane.endpoint == nil)
    #expect(spec.controlPlane.staticPodPath == nil)
    #expect(spec.keptDefaults == SafeDefault.allCases)
    #expect(SpecReader.read(text: spec.text, file: "cluster.yaml").spec?.text == spec.text)
  }

  @Test func `both IP families are described, in the order of the pods`() throws {
    let spec = try Self.cluster(
      apiServer: Self.dualFlags + ["--feature-gates=IPv6DualStack=true"],
      controllers: ["--cluster-cidr=10.200.0.0/16,fd00::/48", "--node-cidr-mask-size-ipv6=62"],
      worker: [
        "service:kubelet": "kubelet", "config:kubelet": "featureGates: {IPv6DualStack: true}",
      ],
      isDual: true
    ).spec()
    #expect(spec.hosts.map(\.nodeIPs.description) == ["10.0.0.1,fd01::1", "10.0.0.2,fd01::2"])
    #expect(spec.network.podCIDRs.description == "10.200.0.0/16,fd00::/48")
    #expect(spec.network.serviceCIDRs.description == "10.90.0.0/16,fd00:1::/112")
    #expect(spec.network.nodePrefixes.description == "25,62")
  }

  @Test func `settings of kubeadm's kube-proxy stay`() throws {
    let file =
      "mode: ipvs\nipvs: {scheduler: lc, strictARP: false}\niptables: {masqueradeAll: false}"
    let cluster = try Self.cluster(others: [
      "kube-proxy": "{\"data\": {\"config.conf\": \(file.jsonQuoted)}}"
    ])
    let spec = try cluster.spec()
    #expect(
      spec.network.proxyConfig == [
        "ipvs": ["scheduler": "lc"], "healthzBindAddress": "0.0.0.0:10256",
      ]
    )
    #expect(cluster.losses(spec) == [])
  }

  @Test func `a load balancer and the API servers keep their ports`() throws {
    let plane = try Self.cluster(configuration: "controlPlaneEndpoint: lb:8443").spec().controlPlane
    #expect(plane.endpoint?.port == 8443 && plane.port == 6443)
  }

  @Test func `a cluster without kube-proxy stays without`() throws {
    #expect(try Self.cluster(others: ["kube-proxy": "{}"]).spec().network.proxyMode == .none)
  }

  @Test func `the issuer of tokens stays`() throws {
    let spec = try Self.cluster(
      apiServer: Self.apiFlags + ["--service-account-issuer=https://id"]
    ).spec()
    #expect(spec.tokenIssuers == ["https://id"])
  }

  @Test(
    arguments: [
      ("lb.example:6443", Endpoint(host: "lb.example", port: 6443)),
      ("lb.example", Endpoint(host: "lb.example", port: 6443)), ("10.0.0.1:6443", nil),
    ] as [(String, Endpoint?)]
  )
  func `a load balancer stays the endpoint`(_ text: String, _ endpoint: Endpoint?) throws {
    let cluster = try Self.cluster(configuration: "controlPlaneEndpoint: \(text)")
    #expect(try cluster.spec().controlPlane.endpoint == endpoint)
  }

  @Test func otherStaticPodsStay() throws {
    let vip = ["pod:kube-vip": Self.pod("kube-vip", ["--arp"])]
    let cluster = try Self.cluster(others: vip)
    let spec = try cluster.spec()
    #expect(spec.controlPlane.staticPodPath == "/etc/kubernetes/manifests")
    #expect(cluster.losses(spec) == [])
  }

  @Test(
    "static pods with credentials that nothing renews are named",
    arguments: [
      ("/etc/kubernetes/admin.conf", true), ("/etc/kubernetes/", true),
      ("/etc/kubernetes/pki/etcd", true), ("/etc/kubernetes/pki/ca.crt", false),
      ("/etc/kubernetes/kube-vip.conf", false), ("/etc/hosts", false),
    ]
  )
  func expiringPods(_ path: String, expires: Bool) throws {
    let volume = "\n  volumes:\n  - {name: a, hostPath: {path: \(path)}}\n"
    let cluster = try Self.cluster(others: [
      "pod:kube-vip": Self.pod("kube-vip", ["--arp"]) + volume
    ])
    let warning =
      "which the static pod kube-vip uses: \(path); give it its own service account on host-1"
    let losses = try cluster.losses(cluster.spec())
    #expect(losses.map { $0.contains(warning) } == (expires ? [true] : []), "\(losses)")
  }

  /// Files of a second control plane, whose flags differ only where they must.
  private static func second(_ flags: [String] = []) -> [String: String] {
    [
      "pod:kube-apiserver": pod(
        "kube-apiserver",
        apiFlags + ["--advertise-address=10.0.0.2", "--etcd-servers=https://10.0.0.2:2379"] + flags
      ),
      "pod:kube-controller-manager": pod("kube-controller-manager", controllerFlags),
      "pod:kube-scheduler": pod("kube-scheduler", ["--leader-elect=true"]),
      "pod:etcd": pod("etcd", ["--name=two", "--initial-cluster-state=existing"]),
    ]
  }

  @Test func `control planes may differ in their names and addresses`() throws {
    let spec = try Self.cluster(
      apiServer: Self.apiFlags + ["--advertise-address=10.0.0.1"],
      others: ["sa.key": "key"],
      worker: Self.second().merging(["sa.key": "key"]) { $1 }
    ).spec()
    #expect(spec.hosts(with: .controlPlane).count == 2)
  }

  @Test func `a node may have only etcd if the API server uses it`() throws {
    let spec = try Self.cluster(
      apiServer: Self.apiFlags + ["--etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379/"],
      worker: ["pod:etcd": Self.pod("etcd", ["--name=two"])]
    ).spec()
    #expect(spec.hosts.last?.roles == [.etcd, .worker])
  }

  @Test func `the usual directories of pod networks are accepted`() throws {
    _ = try Self.cluster(
      others: [
        "containerd": """
        root = '/var/lib/containerd'
        [plugins.'io.containerd.cri.v1.runtime'.cni]
          bin_dir = ''
          bin_dirs = ['/opt/cni/bin']
          conf_dir = "/etc/cni/net.d" # as always
        """
      ],
      worker: [
        "containerd": "bin_dir = '/usr/lib/cni'",
        "service:kubelet": "kubelet\0--network-plugin=cni\0--cni-bin-dir=/opt/cni/bin/",
      ]
    ).spec()
  }

  struct Blocker: Sendable, CustomTestStringConvertible {
    var testDescription: String
    var make: @Sendable () throws -> ExistingCluster

    init(_ message: String, _ make: @escaping @Sendable () throws -> ExistingCluster) {
      testDescription = message
      self.make = make
    }
  }

  static let blockers = [
    Blocker("the cluster has more nodes: two") { try cluster(hosts: [1]) },
    Blocker("host-3: is not a node of the cluster") { try cluster(hosts: [1, 2, 3]) },
    Blocker("none of these hosts runs a control plane from kubeadm or as systemd services") {
      try cluster(hosts: [2])
    },
    Blocker(
      "its kube-apiserver has settings that no key of the spec sets: --token-auth-file=/etc/tokens"
    ) {
      try cluster(apiServer: apiFlags + ["--token-auth-file=/etc/tokens"])
    },
    Blocker("authorization mode is Node,RBAC,Webhook, not Node,RBAC") {
      try cluster(apiServer: apiFlags + ["--authorization-mode=Node,RBAC,Webhook"])
    },
    Blocker("its pods have IPv4 and IPv6 addresses, and its services IPv4") {
      try cluster(controllers: ["--cluster-cidr=10.200.0.0/16,fd00::/48"])
    },
    Blocker("host-2: its node has IPv4 addresses, and its pods IPv4 and IPv6") {
      try cluster(apiServer: dualFlags, controllers: ["--cluster-cidr=10.200.0.0/16,fd00::/48"])
    },
    Blocker("the pod network 10.200.0.1/16 is neither a CIDR nor a CIDR pair") {
      try cluster(controllers: ["--cluster-cidr=10.200.0.1/16"])
    },
    Blocker("its etcd has settings that no key of the spec sets: --data-dir=/data") {
      let volume =
        "\n    volumeMounts: [{name: a, mountPath: /data}]\n  volumes: [{name: a, hostPath: {path: /data}}]"
      return try cluster(others: ["pod:etcd": pod("etcd", ["--data-dir=/data"]) + volume])
    },
    Blocker("its API server advertises 10.9.9.9, but its node has the address 10.0.0.1") {
      try cluster(apiServer: apiFlags + ["--advertise-address=10.9.9.9"])
    },
    Blocker("host-2: has static pods, which only control planes can have: agent") {
      try cluster(worker: ["pod:agent": pod("agent", ["--now"])])
    },
    Blocker("which start when the originals are removed: etcd.yaml.backup") {
      try cluster(others: ["pod:etcd.yaml.backup": pod("etcd", ["--name=one"])])
    },
    Blocker(
      "two: its kubelet has settings that no key of the spec sets: --cloud-provider=aws"
    ) {
      try cluster(worker: [
        "service:kubelet": "kubelet\0--node-ip=10.0.0.2\0--cloud-provider=aws"
      ])
    },
    Blocker("some components turn the feature gate TTLAfterFinished on, and others off") {
      try cluster(
        apiServer: apiFlags + ["--feature-gates=TTLAfterFinished=true"],
        worker: [
          "service:kubelet": "kubelet",
          "config:kubelet": "featureGates: {TTLAfterFinished: false}\n",
        ]
      )
    },
    Blocker("two: its kube-apiserver differs from that of one: --event-ttl") {
      try cluster(worker: second(["--event-ttl=5h"]))
    },
    Blocker("--root-dir=/data (mount the disk at /var/lib/kubelet instead)") {
      try cluster(worker: ["service:kubelet": "kubelet\0--root-dir\0/data"])
    },
    Blocker(
      "its containerd has other settings for pod networks: bin_dir=\"/usr/lib/cni\" conf_dir='/cni'"
    ) {
      try cluster(others: [
        "containerd": "[cni]\n  bin_dir = \"/usr/lib/cni\"\n  conf_dir = '/cni'\n"
      ])
    },
    Blocker("its kubelet has other settings for pod networks: --network-plugin=kubenet") {
      try cluster(worker: ["service:kubelet": "kubelet\0--network-plugin=kubenet"])
    },
    Blocker(
      "host-2: its control plane differs from that of host-1: --service-account-issuer of "
        + "kube-apiserver"
    ) {
      try cluster(worker: second(["--service-account-issuer=https://other"]))
    },
    Blocker("host-2: its control plane differs from that of host-1: the service account key") {
      try cluster(others: ["sa.key": "a"], worker: second().merging(["sa.key": "b"]) { $1 })
    },
    // Root on a worker can write manifests.
    Blocker("host-2: its control plane differs from that of host-1: the service account key") {
      try cluster(others: ["sa.key": "a"], worker: second())
    },
    Blocker("host-2: runs an etcd that is not among the --etcd-servers of the API servers") {
      try cluster(
        apiServer: apiFlags + ["--etcd-servers=https://127.0.0.1:2379"],
        worker: ["pod:etcd": pod("etcd", ["--name=two"])]
      )
    },
    Blocker("PodSecurityPolicy is on") {
      try cluster(
        apiServer: ["--service-cluster-ip-range=10.90.0.0/16"]
          + ["--enable-admission-plugins=PodSecurityPolicy"]
      )
    },
    Blocker("some nodes run without kube-proxy") {
      try cluster(others: ["kube-proxy": "{}"], worker: ["service:kube-proxy": "kube-proxy"])
    },
    Blocker("the cluster's API does not answer") { try cluster(others: ["version": ""]) },
  ]

  @Test(arguments: blockers) func whatASpecCannotExpressIsRefused(_ blocker: Blocker) {
    do {
      _ = try blocker.make().spec()
      Issue.record("it was accepted")
    } catch {
      #expect("\(error)".contains(blocker.testDescription))
    }
  }
}

extension ExistingCluster {
  func spec() throws -> ClusterSpec { try takeover().spec }
}
