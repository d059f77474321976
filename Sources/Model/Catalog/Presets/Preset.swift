// SPDX-License-Identifier: Apache-2.0

package import Values

/// Software that one key of the spec installs from its maker's charts.
///
/// `Tables/facts.txt` has the versions, and `Tables/preset-values.yaml` the values.
package struct Preset: Sendable {
  package let title: String
  package let repository: String
  /// The repository at GitHub whose tags are the versions of its last release's chart.
  package let project: String
  package let namespace: String
  /// Whether its namespace must admit privileged pods.
  package var isPrivileged = false
  /// In the order of their installation.
  package var releases: [Release]
  /// The ports of workers that hosts and pods connect to.
  package var ports: [Port] = []
  /// Whether it can take the place of kube-proxy.
  package var replacesProxy = false
  /// What kube-proxy's configuration needs, by its mode.
  package var proxyConfig: [String: JSONValue] = [:]
  package var oldestKernel: Minor?
  /// Whether its BPF programs need the kernel's type information.
  package var needsBTF = false
  /// nil: no limit is known.
  package var architectures: [Architecture]?
  /// The interfaces that NetworkManager must leave alone, as patterns.
  package var unmanagedInterfaces: [String] = []
  package var remains = Remains()
  package var outages: [Outage] = []

  /// The path below `namespaces` of the workload that shows its version, if no chart brings that.
  package var agent: String?
  /// The path of the value with which users choose another version of `agent` than the chart's.
  package var agentVersionValue: [String] = []
  /// Whether the host's firewall sees the packets that it redirects to its proxies.
  package var redirectsToProxies: Bool = false

  package var signer: Signer?

  /// A CronJob that renews certificates with a CA, and never the CA.
  package struct Signer: Sendable {
    package let job: String
    package let secret: String
    /// How long its certificates last; it refuses a CA that ends earlier.
    package let leafDays: Int
    /// The days between its runs, so that the last certificates may end this long before the CA.
    package let renewalDays: Int
  }

  /// Returns the evidence for one of its charts; nil if there is none.
  package func publication(ofChart chart: String, version: String) -> Publication? {
    Catalog.standard.publication(of: "\(repository)/\(chart)-\(version).tgz")
  }

  /// What stops working when one of its workloads is deleted.
  package struct Outage: Sendable {
    package let kind: String
    package let name: String
    package let effect: String
    package var remedy = "restore its key or its entry in spec.charts"
  }

  package struct Release: Sendable {
    package let name: String
    package let chart: String
    package let version: FactKey
    /// Whether it precedes all other charts, which need its network or its kinds.
    package var comesFirst = false
    /// The object that tells which version runs.
    package var workload: (kind: String, name: String)?
    /// Whether an upgrade must not skip a minor.
    package var needsEveryMinor = false
    /// The value that keeps the defaults of the minor that was installed first.
    package var compatibilityValue: String?
    /// What its makers ask for before another minor.
    package var minorAdvice: String?
    /// The labels of `workload` in any other installation, if a cluster cannot have two of them.
    package var uniqueLabels: [(key: String, value: String)] = []
    /// The first version of the chart, if the project has older ones without it.
    package var existsSince: Minor?

    /// The oldest minor of Kubernetes for which the catalog has a version.
    package var firstMinor: Minor {
      Minor(1, version.steps.first { !$0.value.isEmpty }?.since ?? 0)
    }
  }

  package enum Port: Sendable {
    case tcp(Int, String)
    case udp(Int, String)
    /// UDP without authentication, which only hosts may send.
    case tunnel(Int, String)
    /// TCP for clients outside the cluster.
    case exposed(Int, String)
  }

  /// What its pods leave on a node, for `reset` to remove.
  package struct Remains: Sendable {
    package var interfaces: [String] = []
    package var chainPrefixes: [String] = []
    package var nftTables: [String] = []
    package var paths: [String] = []
  }

  /// The values and further objects of all releases, as YAML.
  package static var values: String {
    String(decoding: PackageResources.preset_values_yaml, as: UTF8.self)
  }
}
