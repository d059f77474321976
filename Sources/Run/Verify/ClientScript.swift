// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// The script of a pod that runs its tests at the same time, and prints a line for each.
///
/// `PodReport` reads these lines.
struct ClientScript {
  /// The functions of client.sh.
  static let functions = Shell.library(PackageResources.client_sh) + "\n"

  /// How many times a test is tried; new Services and their DNS names need some seconds to work.
  private let tries: Int
  /// How long those tests are tried at least, for slow hosts.
  private let seconds: Int
  private var tests: [String] = []
  /// The capabilities that the tests need, and that not every runtime gives to pods.
  private(set) var capabilities: [String] = []

  init(tries: Int = 20, seconds: Int = 0) {
    self.tries = tries
    self.seconds = seconds
  }

  var text: String { Self.functions + tests.map { "{ \($0); } &\n" }.joined() + "wait\necho end\n" }

  /// Returns the script of a server that answers with the name of its node.
  static func server(on node: String, directory: String = "/tmp/www") -> String {
    Shell.library(PackageResources.server_sh) + "\nserve \(Shell.command([directory, node]))\n"
  }

  private func report(
    _ query: PodReport.Query,
    mark: String = "",
    tries: Int? = nil,
    seconds: Int? = nil,
    _ command: String...
  ) -> String {
    let label = mark + query.words.joined(separator: " ")
    // A test with its own number of tries may be expected to fail.
    let seconds: Int = seconds ?? (tries == nil ? self.seconds : 0)
    return Shell.command(["report", label, String(tries ?? self.tries), String(seconds)] + command)
  }

  private static func url(_ address: String, _ rest: String) -> String {
    "http://\(IPAddress(address)?.host ?? address)\(rest)"
  }

  /// Connects to the server pod on `node`, and asks it for this pod's address and for a large page.
  mutating func reach(_ node: String, at addresses: PerFamily<String>) {
    for (mark, address) in zip(PodReport.marks, addresses.all) {
      let page = Self.url(address, ":8080/")
      let peer = Self.url(address, ":8080/cgi-bin/peer")
      tests.append(
        report(.pod(node: node), mark: mark, "fetch", page, node) + " && { "
          + report(
            .source(node: node),
            mark: mark,
            tries: min(tries, 5),
            seconds: seconds / 4,
            "fetch",
            peer
          ) + "; "
          + report(
            .large(node: node),
            mark: mark,
            tries: min(tries, 3),
            seconds: seconds / 4,
            "download",
            Self.url(address, ":8080/large")
          ) + "; }"
      )
    }
  }

  /// Prints the addresses of this pod.
  mutating func listAddresses() { tests.append(report(.addresses, tries: 1, "addresses")) }

  mutating func reachService(at addresses: PerFamily<String>) {
    for (mark, address) in zip(PodReport.marks, addresses.all) {
      tests.append(report(.service, mark: mark, "fetch", Self.url(address, ":80/")))
    }
  }

  /// Gets `page` from a LoadBalancer address.
  ///
  /// With `neighbor`, the host's own address in that subnet, it also sends ARP requests.
  mutating func reachLoadBalancer(at address: IPAddress, page: String, neighbor: IPAddress?) {
    tests.append(report(.service, "fetch", "http://\(address.host):80/", page))
    guard let neighbor else { return }
    capabilities.append("NET_RAW")
    tests.append(report(.arp, tries: 1, "ask_arp", address.description, neighbor.description))
  }

  /// Asks an ingress controller for the `page` of the site `name`.
  mutating func request(_ name: String, at address: IPAddress, port: Int, page: String) {
    tests.append(report(.ingress, "request", address.description, String(port), name, page))
  }

  /// Connects to etcd on `members`, which takes 3 s if a filter drops the packets.
  ///
  /// A closed port proves something only after the same test has found an open port, at `server`.
  mutating func dial(_ members: [HostSpec], after server: IPAddress, port: Int) {
    let closed: [String] = members.map {
      report(.etcd(host: $0.name), tries: 1, "dial", $0.nodeIP.description, "2379") + " & "
    }
    let open: String = report(.dial, "dial", server.description, String(port))
    tests.append("\(open); \(closed.joined())wait")
  }

  /// Resolves an external name, without retries, because many clusters cannot resolve external
  /// names.
  ///
  /// Without a `server`, the pod uses its default name server.
  mutating func resolveOutside(at server: IPAddress? = nil) {
    let query = report(.outside, tries: 1, "ask_udp", NameQuery.outside)
    tests.append(query + (server.map { " \($0)" } ?? ""))
  }

  /// Queries the cluster's DNS, and connects to the servers by the name of their Service.
  ///
  /// A query may arrive before the new record exists. The server then caches the negative answer
  /// for `cacheSeconds`.
  mutating func resolve(
    _ queries: [NameQuery],
    in network: NetworkSpec,
    cacheSeconds: Int = DNSSpec.cacheSeconds
  ) {
    // Allow the cache time plus the retry time of the other tests, which is half a second per
    // attempt.
    let seconds: Int = max(self.seconds, tries / 2 + cacheSeconds)
    let server = network.dnsServiceAddress.description
    // AAAA and A in octal (RFC 3596, 2.1).
    let type = network.isIPv6 ? "034" : "001"
    tests += queries.map { query in
      switch query.transport {
      case .udp: report(.name(query), seconds: seconds, "ask_udp", query.name, server)
      case .tcp: report(.name(query), seconds: seconds, "ask_tcp", query.name, server, type)
      }
    }
    tests.append(report(.serviceName, seconds: seconds, "fetch", "http://servers/"))
  }
}
