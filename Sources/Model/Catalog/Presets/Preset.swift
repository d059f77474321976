// SPDX-License-Identifier: Apache-2.0

package import Values

/// Software that one key of the spec installs from its upstream charts.
///
/// `Tables/facts.txt` has the versions, and `Tables/preset-values.yaml` the values.
package struct Preset: Sendable {
  package let title: String
  package let repository: String
  /// The GitHub repository whose tags give the chart versions of the last entry in `releases`.
  package let project: String
  package let namespace: String
  /// Whether its namespace must admit privileged pods.
  package var isPrivileged = false
  /// The Helm releases, in installation order.
  package var releases: [Release]
  /// The worker ports that hosts and pods connect to.
  package var ports: [Port] = []
  /// Whether the preset can replace kube-proxy.
  package var replacesProxy = false
  /// The required kube-proxy configuration, by proxy mode.
  package var proxyConfig: [String: JSONValue] = [:]
  package var oldestKernel: Minor?
  /// Whether its BPF programs need the kernel's type information.
  package var needsBTF = false
  /// The supported architectures; nil if no restriction is known.
  package var architectures: [Architecture]?
  /// Patterns for the interfaces that NetworkManager must not manage.
  package var unmanagedInterfaces: [String] = []
  package var remains = NodeLeftovers()
  package var outages: [Outage] = []

  /// The API path, relative to `namespaces/`, of the workload that the running version is read
  /// from, if no chart creates that workload.
  package var agent: String?
  /// The path of the chart value that overrides the version of `agent`.
  package var agentVersionValue: [String] = []
  /// Whether packets that the preset redirects to its proxies go through the host's firewall.
  package var redirectsToProxies: Bool = false

  package var signer: Signer?

  /// A CronJob that renews certificates with a CA, but never renews the CA itself.
  package struct Signer: Sendable {
    package let job: String
    package let secret: String
    /// The lifetime of the certificates; the job rejects a CA that expires sooner.
    package let leafDays: Int
    /// The days between runs; the last certificates may expire this long before the CA.
    package let renewalDays: Int
  }

  /// Returns the evidence for one of its charts; nil if there is none.
  package func publication(ofChart chart: String, version: String) -> PublishedArtifact? {
    Catalog.standard.publication(of: "\(repository)/\(chart)-\(version).tgz")
  }

  /// The impact of deleting one of the preset's workloads.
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
    /// Whether the release is installed before all other charts, which need its network or its
    /// CRDs.
    package var comesFirst = false
    /// The workload that the running version is read from.
    package var workload: (kind: String, name: String)?
    /// Whether an upgrade must not skip a minor.
    package var needsEveryMinor = false
    /// The chart value that keeps the defaults of the minor that was installed first.
    package var compatibilityValue: String?
    /// The upstream project's advice for a minor version upgrade.
    package var minorAdvice: String?
    /// The labels that identify `workload` in any other installation, if a cluster can have only
    /// one installation.
    package var uniqueLabels: [(key: String, value: String)] = []
    /// The first version of the chart, if the project has older releases without a chart.
    package var existsSince: Minor?

    /// The oldest minor of Kubernetes for which the catalog has a version.
    package var firstMinor: Minor {
      Minor(1, version.steps.first { !$0.value.isEmpty }?.since ?? 0)
    }
  }

  package enum Port: Sendable {
    case tcp(Int, String)
    case udp(Int, String)
    /// An unauthenticated UDP port, open only to hosts.
    case tunnel(Int, String)
    /// TCP for clients outside the cluster.
    case exposed(Int, String)
  }

  /// The leftovers of the preset's pods on a node, which `reset` removes.
  package struct NodeLeftovers: Sendable {
    package var interfaces: [String] = []
    package var chainPrefixes: [String] = []
    package var nftTables: [String] = []
    package var paths: [String] = []
  }

  /// The values and extra objects of all releases, as YAML.
  package static var values: String {
    String(decoding: PackageResources.preset_values_yaml, as: UTF8.self)
  }
}
