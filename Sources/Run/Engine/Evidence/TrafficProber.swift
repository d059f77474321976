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
    var reasons: [String: String] = [:]
    for host in ready {
      guard let facts = host.facts ?? host.recordedFacts else {
        reasons[host.name] = "its addresses are unknown"
        continue
      }
      guard facts.hiddenAddresses?.contains(host.spec.nodeIP) == true else { continue }
      reasons[host.name] = "its connections do not come from its nodeIP"
    }
    let sources: [HostEvidence] = ready.filter { reasons[$0.name] == nil }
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
    let dnsPods: [Target] = triesDNS ? try await dnsPods(on: names) : []
    let common: [String: [Target]] = Dictionary(
      sources.map {
        ($0.name, dnsPods + Self.services(of: $0.spec, cluster.network, withDNS: triesDNS))
      }
    ) { $1 }
    let attempts: [String: [Attempt]] = Self.attempts(from: names, pods, common, cluster.network)
    let outcomes: Fleet.Outcomes<Set<Substring>> = try await fleet.each(of: names) { member in
      let name: String = member.spec.name
      let script: String = Self.script(
        attempts[name] ?? [],
        pods[name] ?? [],
        cluster.network.dnsDomain
      )
      return Set(try await member.output(of: script).split(separator: "\n"))
    }
    let answers: [String: Set<Substring>] = outcomes.compactMapValues { try? $0.get() }
    for host in sources {
      result.probes += Self.probes(from: host.name, attempts[host.name] ?? [], answers)
      if case .failure(let failure) = outcomes[host.name] {
        reasons[host.name] = failure.cause
      } else if let line = answers[host.name]?.first(where: { $0.hasPrefix("lacks ") }) {
        reasons[host.name] = "the host \(line.prefix(40))"
      } else if host.sample?.sandboxes.isEmpty == false, pods[host.name]?.isEmpty == true {
        reasons[host.name] = "no pod there is exempt from network policies"
      }
    }
    result.unchecked += Dictionary(grouping: reasons, by: \.value).sorted { $0.key < $1.key }.map {
      "pod traffic from \(NameList.of($0.value.map(\.key).sorted())) (\($0.key))"
    }
    return result
  }

  /// Returns the connections to try from each worker: its `common` ones, and a pod on the next two workers.
  private static func attempts(
    from names: [String],
    _ pods: [String: [HostSample.Sandbox]],
    _ common: [String: [Target]],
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
      all[name] = (common[name, default: []] + peers).flatMap { target in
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
      let failures: [Substring] = numbers.compactMap { number in
        own.first { $0.hasPrefix("\(number) fails") }?.trimmingPrefix("\(number) fails")
      }
      let works: Bool = failures.isEmpty
      guard works ? numbers.contains(where: { own.contains("\($0) works") }) : !hasEnded else {
        return nil
      }
      var probe = TrafficProbe(
        from: name,
        to: title,
        on: target.host,
        at: target.address,
        works: works
      )
      probe.error = String(failures.first?.dropFirst().prefix(200) ?? "")
      return probe
    }
  }

  private func dnsPods(on hosts: [String]) async throws -> [Target] {
    let endpoints: JSONValue? = try await api.get(
      "/api/v1/namespaces/kube-system/endpoints/kube-dns"
    )
    let ready: [JSONValue] = (endpoints?["subsets"]?.array ?? []).flatMap {
      $0["addresses"]?.array ?? []
    }
    return ready.prefix(4).compactMap { pod in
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
  }

  /// Returns the addresses that the host's kubelet gives to pods, whichever the Services now have.
  private static func services(of host: HostSpec, _ network: NetworkSpec, withDNS: Bool) -> [Target]
  {
    guard network.proxyMode != .none else { return [] }
    let api: IPAddress = network.apiServiceAddress
    let chosen: String? =
      host.kubelet.flags["cluster-dns"]?.last.map { String($0.prefix { $0 != "," }) }
      ?? host.kubelet.config["clusterDNS"]?[0]?.string
    let dns: IPAddress = chosen.flatMap(IPAddress.init) ?? network.dnsServiceAddress
    return [
      Target(kinds: [.tcp], address: api, port: 443, title: "the service kubernetes at \(api)")
    ]
      + (withDNS
        ? [
          Target(
            kinds: [.tcp, .dns],
            address: dns,
            port: 53,
            title: "the pods' DNS server at \(dns)"
          )
        ] : [])
  }
}
