// SPDX-License-Identifier: Apache-2.0

/// The log of a test pod: a line for each result, then `end`.
///
/// A line has two words for the test, then `ok` or `failed`, then the answer or the error.
struct PodReport {
  /// A test that the pod runs.
  enum Query: Equatable {
    /// Connects to the server pod on a node.
    case pod(node: String)
    /// Asks the server pod on a node which address this pod has.
    case source(node: String)
    /// Downloads many full-sized packets from the server pod on a node.
    case large(node: String)
    /// Lists the addresses of this pod.
    case addresses
    /// Connects to the servers' service.
    case service
    /// Resolves a name with the cluster's DNS.
    case name(NameQuery)
    /// Connects to the servers by the name of their service.
    case serviceName
    /// Resolves a name outside the cluster.
    case outside
    /// Connects to an open port, to prove that the next test works.
    case dial
    /// Connects to etcd on a host, which must fail.
    case etcd(host: String)
    /// Sends ARP requests for a LoadBalancer address on the host's network.
    case arp
    /// Sends a request to the ingress controller; the answer is its HTTP status.
    case ingress

    /// The node at the other end.
    var node: String? { if case .pod(let node) = self { node } else { nil } }

    /// Whether the test runs for each IP family.
    var isOfFamily: Bool {
      switch self {
      case .pod, .service: true
      default: false
      }
    }

    /// The first words of its line.
    var words: [String] {
      switch self {
      case .pod(let node): ["pod", node]
      case .source(let node): ["source", node]
      case .large(let node): ["large", node]
      case .addresses: ["own", "addresses"]
      case .service: ["service", "servers"]
      case .name(let query): ["dns", query.word]
      case .serviceName: ["http", "servers"]
      case .outside: ["outside", NameQuery.outside]
      case .dial: ["dial", "itself"]
      case .etcd(let host): ["etcd", host]
      case .arp: ["arp", "balancer"]
      case .ingress: ["http", "ingress"]
      }
    }
  }

  /// The result of a test.
  struct Response: Equatable {
    var succeeded: Bool
    /// The words of its output, or of its error.
    var words: [String]

    var text: String { Check.brief(words.joined(separator: " ")) }
  }

  /// The line prefixes: nothing for the first IP family, and a word for the second.
  static let marks = ["", "second "]

  private var lines: [[String]]

  init(log: String) {
    lines = log.split(separator: "\n").map { $0.split(separator: " ").map(String.init) }
  }

  /// Returns the report with the results of another pod before its own.
  func adding(_ other: Self) -> Self {
    var report: Self = self
    report.lines = other.lines.filter { $0 != ["end"] } + lines
    return report
  }

  /// The results for the second IP family.
  var ofSecondFamily: Self {
    var report = self
    report.lines = lines.filter { $0.first == "second" }.map { Array($0.dropFirst()) }
    return report
  }

  /// Whether the log is complete.
  var isWhole: Bool { lines.last == ["end"] }

  var lineCount: Int { lines.count }

  /// The last line.
  var end: String { lines.last.map { Check.brief($0.joined(separator: " ")) } ?? "nothing" }

  /// Returns the result of a test; nil if the log has none.
  func answer(to query: Query) -> Response? {
    lines.first {
      $0.count >= 3 && $0.starts(with: query.words) && ["ok", "failed"].contains($0[2])
    }
    .map { Response(succeeded: $0[2] == "ok", words: Array($0.dropFirst(3))) }
  }

  /// Returns a check for each query; a missing result is a failure.
  ///
  /// `tunnel` has the ports that carry pod traffic between nodes.
  func checks(of queries: [Query], from source: String, tunnel: [String] = []) -> [Check] {
    queries.compactMap { query in
      let answer = answer(to: query)
      func check(
        _ area: String,
        _ subject: String,
        succeeds: Bool = true,
        good: String = "answered",
        bad: String = "no answer"
      ) -> Check {
        let passed = answer?.succeeded == succeeds
        let error = answer.flatMap { $0.words.isEmpty ? nil : ": \($0.text)" } ?? ""
        let detail =
          answer == nil ? "not tried: the pod ended too early" : passed ? good : bad + error
        return Check(area: area, subject: subject, passed: passed, detail: detail)
      }
      return switch query {
      case .pod(let node) where self.answer(to: .large(node: node))?.succeeded == false:
        Check(
          area: "pod",
          subject: "\(source) to pod on \(node)",
          passed: false,
          detail:
            "only small packets arrive, so the pods' MTU is too large; lower network.mtu, or that of your own pod network"
        )
      case .large, .arp, .ingress: nil
      case .pod(let node) where !tunnel.isEmpty:
        check(
          "pod",
          "\(source) to pod on \(node)",
          bad: "no answer (firewalls between workers must allow \(tunnel.joined(separator: ", ")))"
        )
      case .pod(let node): check("pod", "\(source) to pod on \(node)")
      // `SourceAddressCheck` evaluates these results together.
      case .source, .addresses: nil
      case .service:
        check("service", "ClusterIP from \(source)", good: "answered by \(answer?.text ?? "")")
      case .name(let query):
        check(
          "dns",
          "\(source) finds \(query.subject) over \(query.transport.rawValue.uppercased())"
        )
      case .serviceName: check("dns", "\(source) to http://servers/")
      case .outside:
        check(
          "dns",
          "\(source) finds \(NameQuery.outside)",
          bad: "no answer, though its node gets an answer (see addons.dns.upstreams)"
        )
      case .dial:
        check(
          "isolation",
          "\(source) to an open port",
          good: "reachable",
          bad: "not reachable, so the checks of etcd are inconclusive"
        )
      case .etcd(let host):
        check(
          "isolation",
          "\(source) to etcd on \(host)",
          succeeds: false,
          good: "not reachable",
          bad: "the port is open to pods"
        )
      }
    }
  }
}
