// SPDX-License-Identifier: Apache-2.0

import Facts
import Operations
import Spec
import Testing
import Values

/// What `kubewright adopt` makes of several control planes that run as services: three hosts, and a
/// fourth that is a worker.
@Suite struct ManualControlPlaneTests {
  /// Changes a file on one host.
  private typealias Change = (host: Int, file: String, text: String?)

  private static func words(_ text: String) -> String {
    text.split(separator: " ").joined(separator: "\0") + "\0"
  }

  private static let apiServer =
    "/k/kube-apiserver --service-cluster-ip-range=10.10.0.0/22 --etcd-certfile=/k/client.pem "
    + "--etcd-servers=https://127.0.0.1:2379"

  private static func nodes(_ numbers: [Int]) -> String {
    let nodes = numbers.map { number in
      """
      {"metadata": {"name": "node-\(number)"}, "status": {
        "addresses": [{"type": "InternalIP", "address": "10.0.0.\(number)"}],
        "nodeInfo": {"containerRuntimeVersion": "containerd://1.6.20"}}}
      """
    }
    return #"{"items": ["# + nodes.joined(separator: ", ") + "]}"
  }

  private static func files(_ number: Int) -> [String: String] {
    let kubelet = [
      "service:kubelet": words("/k/kubelet --client-ca-file=/k/ca.pem"),
      "service:kube-proxy": words("/k/kube-proxy --kubeconfig=/k/kubeconfig"),
      "server": number < 4 ? "https://127.0.0.1:6443" : "https://10.0.0.1:6443",
    ]
    guard number < 4 else { return kubelet }
    let etcd =
      "/k/etcd --data-dir=/k/data --initial-advertise-peer-urls https://10.0.0.\(number):2380"
    return kubelet.merging([
      "service:kube-apiserver": words(apiServer), "service:etcd": words(etcd),
      "service:kube-controller-manager": words(
        "/k/kube-controller-manager --cluster-cidr=10.16.0.0/16"
      ), "service:kube-scheduler": words("/k/kube-scheduler"), "ca.crt": "CA", "etcd/ca.crt": "CA",
      "etcd-peers.crt": "CA", "sa.key": "key", "version": #"{"gitVersion": "v1.18.8"}"#,
      "nodes": nodes([1, 2, 3, 4]),
    ]) { $1 }
  }

  private static func cluster(
    _ changes: [Change] = [],
    listening: [ListeningPort] = [],
    packages: PackageManager? = .apt
  ) throws -> ExistingCluster {
    try ExistingCluster(
      name: "old",
      hosts: (1...4).map { number in
        var facts = HostFacts(
          hostname: "node-\(number)",
          addresses: [IPAddress(raw: 0x0a00_0000 + UInt32(number))],
          listening: number < 4 ? [ListeningPort(port: 6443, binary: "kube-apiserver")] : listening
        )
        facts.etcdData = number < 4 ? "/k/data" : nil
        facts.clusterCA = Digest(of: "CA")
        facts.packageManager = packages
        var files = files(number)
        for change in changes where change.host == number { files[change.file] = change.text }
        return ExistingCluster.Host(
          ssh: SSHSpec(address: "10.0.0.\(number)"),
          facts: facts,
          files: ClusterFiles(files)
        )
      }
    )
  }

  @Test func `nodes that use one of the API servers need no endpoint`() throws {
    let spec = try Self.cluster().spec()
    #expect(spec.hosts.map(\.roles) == Array(repeating: Set(Role.allCases), count: 3) + [[.worker]])
    #expect(spec.controlPlane.endpoint == nil)
  }

  @Test func `one CA for everything is reported, with the way out`() throws {
    let cluster = try Self.cluster()
    #expect(cluster.losses(try cluster.spec()).contains { $0.contains("certs rotate-ca etcd") })
    let changes: [Change] = (1...3).flatMap {
      [(host: $0, file: "etcd/ca.crt", text: "B"), (host: $0, file: "etcd-peers.crt", text: "B")]
    }
    let safe = try Self.cluster(changes)
    #expect(!safe.losses(try safe.spec()).contains { $0.contains("rotate-ca") })
  }

  @Test func `nodes that cannot install haproxy stay with their API server`() throws {
    let spec = try Self.cluster(packages: nil).spec()
    #expect(spec.controlPlane.endpoint == Endpoint(host: "10.0.0.1", port: 6443))
  }

  @Test func `a controller manager that does not run is named`() throws {
    let failure = try #require(throws: Failure.self) {
      try Self.cluster([(1, "service:kube-controller-manager", nil)])
    }
    #expect(failure.host == "node-1" && failure.what.contains("no kube-controller-manager"))
  }

  @Test func `a load balancer of only some nodes stays the endpoint`() throws {
    let spec = try Self.cluster([(2, "server", "https://10.0.0.9:6443")]).spec()
    #expect(spec.controlPlane.endpoint == Endpoint(host: "10.0.0.9", port: 6443))
  }

  struct Blocker: Sendable, CustomTestStringConvertible {
    var testDescription: String
    var host = 2
    var file = ""
    var text = ""
    var listening: [ListeningPort] = []
  }

  static let blockers = [
    Blocker(
      testDescription: "differs from that of node-1: --service-node-port-range of kube-apiserver",
      file: "service:kube-apiserver",
      text: words(apiServer + " --service-node-port-range=1-2")
    ),
    Blocker(
      testDescription: "differs from that of node-1: the service account key",
      file: "sa.key",
      text: "another"
    ),
    Blocker(
      testDescription: "differs from that of node-1: the Secret encryption settings",
      file: "encryption",
      text: "resources: [{resources: [secrets], providers: [{aescbc: {keys: [{name: a, "
        + "secret: MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=}]}}]}]"
    ),
    Blocker(
      testDescription: "would lose etcd before `up` replaces it: http://127.0.0.1:2379",
      file: "service:kube-apiserver",
      text: words(apiServer.replacing("https:", with: "http:"))
    ),
    Blocker(
      testDescription: "would lose etcd before `up` replaces it: it has no certificate for etcd",
      file: "service:kube-apiserver",
      text: words(apiServer.replacing("--etcd-certfile=/k/client.pem ", with: ""))
    ),
    Blocker(
      testDescription:
        "its etcd advertises http://10.0.0.2:2380 to its peers, not https://10.0.0.2:2380",
      file: "service:etcd",
      text: words("/k/etcd --data-dir=/k/data --initial-advertise-peer-urls=http://10.0.0.2:2380")
    ),
    Blocker(
      testDescription: "its etcd accepts peers from a CA other",
      file: "etcd-peers.crt",
      text: "another"
    ),
    Blocker(
      testDescription: "it belongs to the control plane: run a kubelet there first",
      host: 1,
      file: "nodes",
      text: nodes([1, 3, 4])
    ),
    Blocker(
      testDescription: "node-4: nginx listens on port 6443",
      listening: [ListeningPort(port: 6443, binary: "nginx")]
    ),
  ]

  @Test(arguments: blockers) func `what would regression the cluster is refused`(_ blocker: Blocker)
  {
    do {
      _ = try Self.cluster(
        [(blocker.host, blocker.file, blocker.text)],
        listening: blocker.listening
      )
      .spec()
      Issue.record("it was accepted")
    } catch {
      #expect("\(error)".contains(blocker.testDescription), "\(error)")
    }
  }
}
