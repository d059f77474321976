// SPDX-License-Identifier: Apache-2.0

/// The changes that `up` would make.
package struct PlannedChanges: Sendable {
  let hosts: Set<String>
  /// The hosts that the plan leaves out.
  let skipped: Set<String>
  let hasObjects: Bool
  /// What differs from the applied spec, without the restarts that follow from it.
  package var differences: [Difference] = []
  /// Whether a run has stopped halfway, so that most differences are only work that is left.
  package var continuesRun: Bool = false

  package init(hosts: [String], skipped: [String], hasObjects: Bool) {
    self.hosts = Set(hosts)
    self.skipped = Set(skipped)
    self.hasObjects = hasObjects
  }

  func reach(_ part: Subsystem) -> Bool {
    guard let host = part.host else { return hasObjects || !hosts.isEmpty }
    switch part {
    // Nodes also depend on objects such as role bindings and Services.
    case .node, .pods, .link: return hosts.contains(host) || hasObjects && !skipped.contains(host)
    default: return hosts.contains(host)
    }
  }
}

/// A resource of a host, or one of Kubewright's own API objects, that differs from the spec.
package struct Difference: Sendable {
  /// What a resource is needed for.
  package enum Use: Sendable, Hashable {
    /// A service reads it: `kubelet`.
    case service(String)
    /// The host's connections: its firewall, routes, names and kernel settings.
    case traffic
    /// The start of pods: the runtime's programs, images and plugins.
    case pods
    /// The rights of the cluster's components.
    case access
    case addon
  }

  /// nil for an API object.
  let host: String?
  /// `file:/etc/hosts`, `service/kube-dns -n kube-system`.
  let name: String
  let summary: String
  let uses: Set<Use>

  package init(on host: String?, _ name: String, summary: String, uses: Set<Use>) {
    self.host = host
    self.name = name
    self.summary = summary
    self.uses = uses
  }

  var line: String { Finding.line("`up` would change \(name): \(summary)") }
}
