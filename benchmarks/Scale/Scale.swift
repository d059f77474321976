// SPDX-License-Identifier: Apache-2.0

import Components
import Essentials
import Facts
import PKI
import Planner
import Platform
import Resources
import Spec
import Values

/// Measures credentials, rendering and planning for many hosts.
@main
enum Scale {
  static func main() async throws {
    let count = CommandLine.arguments.dropFirst().first.flatMap { Int($0) } ?? 1000
    let cluster = cluster(of: count)
    let directory = "/tmp/kubewright-scale-\(getpid())"
    defer { try? FileManager.default.removeItem(atPath: directory) }
    let store = PKIStore(directory: directory)

    let made = try await timed("credentials of \(count) hosts, made and written") {
      try await store.ensure(cluster: cluster)
    }
    let pki = try await timed("credentials read back and checked") {
      try await store.draft(cluster: cluster)
    }
    guard made.bundle == pki.bundle, pki.changes.isEmpty else {
      print("the credentials that were read back differ from those that were written")
      exit(1)
    }
    let subnets = try PodSubnets.allocate(for: cluster, recorded: [:])
    let shared = SharedFiles(cluster, podSubnets: subnets)
    let binaries = binaries()
    let plan = try await timed("render and plan of \(count) hosts from recorded facts") {
      let states = try await cluster.hosts.concurrentMap { host in
        let desired = try DesiredState.resources(
          for: HostContext(
            cluster: cluster,
            host: host,
            facts: facts(of: host),
            pki: pki.bundle,
            podSubnets: subnets,
            shared: shared,
            binaries: binaries
          )
        )
        return HostState(
          host: host.name,
          desired: desired,
          observed: [:],
          changes: HostScript.changes(
            desired: desired.map(\.resource),
            observed: [:],
            manifest: []
          )
        )
      }
      let observedState = ObservedState(cluster, record: ObservedState.Record(directory: "")).with(
        hosts: states
      )
      return try Planner.plan(observedState, for: .up)
    }
    let text = PlanText.render(plan, .brief)
    print(
      "\(plan.changeCount) changes, \(text.utf8.count) bytes of plan, at most \(peakMiB()) MiB of memory"
    )
  }

  private static func timed<Value>(
    _ what: String,
    _ body: () async throws -> Value
  ) async rethrows -> Value {
    let start = ContinuousClock.now
    let value = try await body()
    let took = (ContinuousClock.now - start).components
    let milliseconds = took.seconds * 1000 + took.attoseconds / 1_000_000_000_000_000
    print("\(what): \(milliseconds) ms")
    return value
  }

  /// The largest resident set so far.
  private static func peakMiB() -> Int {
    var usage = rusage()
    #if canImport(Glibc)
    getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage)
    return usage.ru_maxrss >> 10
    #else
    getrusage(RUSAGE_SELF, &usage)
    // macOS counts bytes.
    return usage.ru_maxrss >> 20
    #endif
  }

  /// Three control planes, all others workers.
  private static func cluster(of count: Int) -> ClusterSpec {
    ClusterSpec(
      name: "scale",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "api.scale.example")),
      network: NetworkSpec(podCIDR: CIDR(base: IPAddress(raw: 0x6440_0000), prefix: 10)),
      hosts: (0..<count).map { index in
        HostSpec(
          name: "node-\(index)",
          ssh: SSHSpec(address: "node-\(index)"),
          nodeIP: IPAddress(raw: 0x0A00_0001 + UInt32(index)),
          roles: index < 3 ? [.etcd, .controlPlane, .worker] : [.worker]
        )
      }
    )
  }

  private static func facts(of host: HostSpec) -> HostFacts {
    HostFacts(
      hostname: host.name,
      tools: ["containerd": "/usr/bin/containerd", "ip": "/usr/sbin/ip"],
      addresses: [host.nodeIP],
      machineID: host.name,
      timeService: "chrony.service",
      containerdVersion: "1.6.20"
    )
  }

  private static func binaries() -> [String: BinaryFile] {
    let names = [
      "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy",
      "etcd", "etcdctl", "bridge", "host-local", "loopback", "portmap", "pause.tar", "busybox.tar",
    ]
    return Dictionary(
      uniqueKeysWithValues: names.map {
        ($0, BinaryFile(digest: Digest(of: $0), size: 50_000_000, source: "/nowhere/\($0)"))
      }
    )
  }
}
