// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Facts
import Findings
import Manifests
import Spec
import Values

/// Tests whether workers and their pods reach DNS, the API's Service and the pods of other workers.
///
/// It starts no pod: the connections come from the network namespaces of running pods.
struct TrafficProber: Sendable {
  struct Result: Sendable {
    var probes: [TrafficProbe] = []
    /// The names of the NetworkPolicy objects in kube-system that have no ingress rules.
    var policies: [String] = []
    var unchecked: [String] = []
  }

  private struct Target: Sendable {
    enum Kind: String, Sendable { case tcp, dns, pod }

    let kinds: [Kind]
    let address: IPAddress
    let port: Int
    let title: String
    /// The host that runs the target, if the target is a pod.
    var host: String?
    /// The PID of the target pod's sandbox, to detect that the pod ended during the probe.
    var process: Int?
  }

  private typealias Attempt = (target: Target, kind: Target.Kind, processes: [Int])

  let api: KubernetesAPI
  let fleet: Fleet

  /// Runs the probes, except those that a NetworkPolicy or the user's CNI may block on purpose.
  func run(in evidence: Evidence) async throws -> Result {
    let cluster: ClusterSpec = evidence.cluster
    let ready: [HostEvidence] = evidence.hosts.filter { $0.node?.isReady == true }
    guard !ready.isEmpty else { return Result() }
    guard cluster.manages(.podNetwork) else {
      return Result(unchecked: ["pod traffic, because the pod network is not managed by Kubewright"]
      )
    }
    let path: String = "/apis/networking.k8s.io/v1/networkpolicies"
    let policies: [ObjectView] = try await api.skim(path, ObjectView.init)
    let guarded: Set<String?> = Set(policies.map(\.namespace))
    let ofSystem: [ObjectView] = policies.filter {
      cluster.network.policy != .none && $0.namespace == "kube-system"
    }
    var result: Result = Result()
    let hasDNS: Bool =
      evidence.api.value?.addons.contains { $0.name == "coredns" && $0.ready > 0 } == true
    let triesDNS: Bool = hasDNS && ofSystem.allSatisfy { $0.spec["ingress"] == nil }
    if triesDNS {
      result.policies = ofSystem.map(\.name)
    } else {
      let why: String = hasDNS ? "kube-system has a NetworkPolicy" : "Kubewright runs no DNS pod"
      result.unchecked.append("DNS, because \(why)")
    }
    // Skip switches: their source address is that of a link, to which pods may have no route.
    let sources: [HostEvidence] = ready.filter { host in
      host.facts.map { $0.hiddenAddresses?.contains(host.spec.nodeIP) != true } == true
    }
    let pods: [String: [HostSample.Sandbox]] = Dictionary(
      sources.map { host in
        let free: [HostSample.Sandbox] = (host.sample?.sandboxes ?? []).filter {
          (guarded.isEmpty || $0.namespace != nil && !guarded.contains($0.namespace))
            && $0.addresses.contains(where: cluster.network.podCIDR.contains)
        }
        return (host.name, Array(free.prefix(2)))
      }
    ) { $1 }
    let names: [String] = sources.map(\.name)
    let common: [Target] = try await targets(in: cluster.network, on: names, withDNS: triesDNS)
    let attempts: [String: [Attempt]] = Self.attempts(from: names, pods, common, cluster.network)
    let answers: [String: Set<Substring>] = try await fleet.each(of: names) { member in
      let name: String = member.spec.name
      let script: String = Self.script(
        attempts[name] ?? [],
        pods[name] ?? [],
        cluster.network.dnsDomain
      )
      return Set(try await member.output(of: script).split(separator: "\n"))
    }.compactMapValues { try? $0.get() }
    for name in names { result.probes += Self.probes(from: name, attempts[name] ?? [], answers) }
    let tried: Set<String> = Set(result.probes.map(\.source))
    let gaps: [(what: String, hosts: [String])] = [
      (
        "a switch, or a host that cannot run the probe",
        ready.map(\.name).filter { !tried.contains($0) }
      ),
      (
        "no pod there is exempt from network policies",
        sources.filter { $0.sample?.sandboxes.isEmpty == false && pods[$0.name]?.isEmpty == true }
          .map(\.name)
      ),
    ]
    result.unchecked += gaps.filter { !$0.hosts.isEmpty }.map {
      "pod traffic from \(NameList.of($0.hosts)) (\($0.what))"
    }
    return result
  }

  /// Returns the connections to try from each worker: `common`, and a pod on the next two workers.
  private static func attempts(
    from names: [String],
    _ pods: [String: [HostSample.Sandbox]],
    _ common: [Target],
    _ network: NetworkSpec
  ) -> [String: [Attempt]] {
    var all: [String: [Attempt]] = [:]
    for (index, name) in names.enumerated() {
      let peers: [Target] = (1..<min(3, names.count)).compactMap { offset in
        let peer: String = names[(index + offset) % names.count]
        guard let pod = pods[peer]?.first,
          let address = pod.addresses.first(where: network.podCIDR.contains)
        else { return nil }
        let title: String = "the pod \(address)"
        return Target(
          kinds: [.pod],
          address: address,
          port: 1,
          title: title,
          host: peer,
          process: pod.process
        )
      }
      let origins: [[Int]] = [[0], (pods[name] ?? []).map(\.process)].filter { !$0.isEmpty }
      all[name] = (common + peers).flatMap { target in
        target.kinds.flatMap { kind in origins.map { (target, kind, $0) } }
      }
    }
    return all
  }

  private static func script(_ attempts: [Attempt], _ pods: [HostSample.Sandbox], _ domain: String)
    -> String
  {
    let name: [UInt8] = "kubernetes.default.svc.\(domain)".split(separator: ".").flatMap {
      [UInt8(clamping: $0.utf8.count)] + $0.utf8
    }
    // RFC 1035, 4.1: a header with one question, which asks for the name's address.
    let query: [UInt8] = [0x6B, 0x77, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0] + name + [0, 0, 1, 0, 1]
    let escapes: String = query.map { "\\" + String("00\(String($0, radix: 8))".suffix(3)) }
      .joined()
    let jobs: [String] = attempts.enumerated().map { number, attempt in
      let processes: String = attempt.processes.map(String.init).joined(separator: " ")
      let words: [String] = [
        attempt.kind.rawValue, "\(attempt.target.address)", "\(attempt.target.port)",
      ]
      return Shell.command(["trial", "\(number)", processes] + words) + " &\n"
    }
    return Shell.library(PackageResources.trials_sh) + "\nquery=\(Shell.quote(escapes))\n"
      + jobs.joined() + "wait\n" + Shell.command(["running"] + pods.map { "\($0.process)" }) + "\n"
  }

  /// Returns one probe result for each target, which passes if all its attempts succeed.
  private static func probes(
    from name: String,
    _ attempts: [Attempt],
    _ answers: [String: Set<Substring>]
  )
    -> [TrafficProbe]
  {
    let own: Set<Substring> = answers[name] ?? []
    return attempts.map(\.target.title).distinct.compactMap { title -> TrafficProbe? in
      let numbers: [Int] = attempts.indices.filter { attempts[$0].target.title == title }
      guard let target = numbers.first.map({ attempts[$0].target }) else { return nil }
      let hasEnded: Bool =
        target.process.map {
          answers[target.host ?? ""]?.contains("running \($0)") != true
        } ?? false
      let fails: Bool = numbers.contains { own.contains("\($0) fails") }
      guard fails ? !hasEnded : numbers.contains(where: { own.contains("\($0) works") }) else {
        return nil
      }
      return TrafficProbe(from: name, to: title, on: target.host, at: target.address, works: !fails)
    }
  }

  private func targets(in network: NetworkSpec, on hosts: [String], withDNS: Bool) async throws
    -> [Target]
  {
    let path: String = "/api/v1/namespaces/kube-system"
    async let service: JSONValue? = withDNS ? api.get("\(path)/services/kube-dns") : nil
    let endpoints: JSONValue? = withDNS ? try await api.get("\(path)/endpoints/kube-dns") : nil
    let ready: [JSONValue] = (endpoints?["subsets"]?.array ?? []).flatMap {
      $0["addresses"]?.array ?? []
    }
    let pods: [Target] = ready.prefix(4).compactMap { pod in
      guard let address = pod["ip"]?.string.flatMap(IPAddress.init),
        let host = pod["nodeName"]?.string, hosts.contains(host)
      else { return nil }
      return Target(
        kinds: [.tcp, .dns],
        address: address,
        port: 53,
        title: "the DNS pod \(address)",
        host: host
      )
    }
    guard network.proxyMode != .none else { return pods }
    let dns: IPAddress? = try await service.map(ServiceView.init)?.clusterIP.flatMap(IPAddress.init)
    let services: [(name: String, address: IPAddress?, port: Int, kinds: [Target.Kind])] = [
      ("kubernetes", network.apiServiceAddress, 443, [.tcp]), ("kube-dns", dns, 53, [.tcp, .dns]),
    ]
    return pods
      + services.compactMap { name, address, port, kinds in
        address.map {
          Target(kinds: kinds, address: $0, port: port, title: "the service \(name) at \($0)")
        }
      }
  }
}
