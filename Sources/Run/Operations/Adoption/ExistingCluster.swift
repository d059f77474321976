// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Conversion
import Engine
import Facts
import Manifests
package import Spec
import Values

/// A kubeadm or hand-built cluster, as its hosts and its API describe it.
package struct ExistingCluster: Sendable {
  package typealias Host = ExistingHost

  /// The components of a control plane.
  static let components = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"]

  let name: String
  let hosts: [Host]
  /// The first control plane host, which reports the cluster-wide state.
  let first: Host
  let apiServer: RunningComponent
  let controllers: RunningComponent
  /// Whether its control plane runs as services, and not as kubeadm's static pods.
  let isByHand: Bool
  let encryption: AdoptedEncryption

  /// - Throws: `Failure` (`preflight`) if none of the hosts runs a control plane.
  package init(name: String, hosts: [Host]) throws {
    self.name = name
    self.hosts = hosts
    guard let first = hosts.first(where: { $0.flags(of: "kube-apiserver") != nil }),
      let apiServer = first.flags(of: "kube-apiserver")
    else {
      throw Failure(
        .preflight,
        "none of these hosts runs a control plane from kubeadm or as systemd services",
        remedy: "name the cluster's control-plane hosts too"
      )
    }
    guard let controllers = first.flags(of: "kube-controller-manager") else {
      throw Failure(
        .preflight,
        host: first.facts.hostname,
        "runs an API server, and no kube-controller-manager",
        remedy: "start it, and run this command again"
      )
    }
    self.first = first
    self.apiServer = apiServer
    self.controllers = controllers
    isByHand = first.isService("kube-apiserver")
    encryption = AdoptedEncryption(first.files["encryption"])
  }

  /// Describes the cluster as it is.
  /// - Throws: `Failures` (`preflight`) with everything that a spec cannot express.
  package func takeover() throws -> (spec: ClusterSpec, settings: ClusterAdoption) {
    let stopped: [Failure] = hosts.flatMap(\.stoppedServices)
    guard stopped.isEmpty else { throw Failures(stopped) }
    guard first.failedRequest == nil else { throw silent() }
    let outline: ClusterSpec = try SpecOutline(cluster: self).spec()
    let settings: ClusterAdoption = ClusterAdoption(
      of: RunningHosts(cluster: self).all(in: outline),
      outline: outline
    )
    let faults: [Failure] = AdoptionBlockers(cluster: self).all(outline) + settings.faults
    guard faults.isEmpty else { throw Failures(faults) }
    let read = SpecReader.read(text: settings.text, file: "cluster.yaml")
    guard let spec = read.spec else {
      throw Failure(
        .preflight,
        "the cluster cannot be described by a valid spec",
        why: read.diagnostics.filter { $0.severity == .error }.map(\.explanation)
          .joined(separator: "\n"),
        remedy: "change the cluster first, or choose another --name"
      )
    }
    return (spec.keeping(SafeDefault.allCases), settings)
  }

  package func losses(_ spec: ClusterSpec) -> [String] { AdoptionWarnings(cluster: self).all(spec) }

  /// Whether the API servers allow unauthenticated health checks from load balancers.
  var answersHealthChecks: Bool {
    version.map { Catalog.standard.has(.anonymousPaths, at: $0.minor) } ?? false
  }

  func silent() -> Failure {
    Failure(
      .preflight,
      host: first.facts.hostname,
      "the cluster's API does not answer",
      why: first.failedRequest,
      remedy: isByHand
        ? "check that kubectl is there, in the API server's directory or in PATH, and that "
          + "kube-controller-manager reaches the API, for which its certificate must be valid"
        : "check that `kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes` works there, and run this "
          + "command again; `kubeadm certs renew all` renews expired certificates"
    )
  }

  // MARK: API responses

  var version: KubernetesVersion? {
    answer("version")?["gitVersion"]?.string.flatMap(KubernetesVersion.reported)
  }

  var nodeNames: [String] {
    nodeObjects.map(\.name)
  }

  var nodeObjects: [NodeView] { (answer("nodes")?["items"]?.array ?? []).map(NodeView.init) }

  func answer(_ name: String) -> JSONValue? {
    first.files[name].flatMap { JSONValue.parse($0.reveal()) }
  }

  func configMap(_ name: String, _ key: String) -> JSONValue? {
    answer(name)?["data"]?[key]?.string.flatMap(ManifestReader.document)
  }
}
