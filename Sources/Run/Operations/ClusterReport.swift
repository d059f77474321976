// SPDX-License-Identifier: Apache-2.0

package import Findings
package import Verify

/// The state of a cluster at one time, for `kubewright report`.
package struct ClusterReport: Sendable {
  /// Hosts with the same function, and their connection to the next group.
  package struct Group: Sendable {
    package var title: String
    /// Names of hosts, or of components that Kubewright does not manage.
    package var members: [String]
    /// `TCP 6443`: how they reach the next group.
    package var connection: String?
  }

  /// A command that has run steps.
  package struct Run: Sendable {
    package enum Result: Sendable, Equatable {
      /// The command's last line of output.
      case succeeded(String)
      /// The command's last line of output, or the step that failed.
      case failed(String)
      /// The command was killed or still runs, or it is from a version that recorded no results.
      case unknown(completedSteps: Bool)
    }

    package var start: String
    package var hosts: [String] = []
    /// The number of changes on hosts.
    package var changes = 0
    /// The units that the command has started, restarted, reloaded or removed.
    package var units: Set<String> = []
    /// The API objects that the command has changed.
    package var objects: [String] = []
    package var removedHosts: [String] = []
    /// The releases before and after an upgrade.
    package var upgrade: (from: String, to: String)?
    package var result = Result.unknown(completedSteps: false)
  }

  package var name: String
  package var version: String
  /// `2026-01-31 12:00 UTC`.
  package var time: String
  package var networks: [String]
  package var groups: [Group]
  package var hosts: [HostStatus]
  package var certificates: [CertificateStatus]
  /// The plan if the cluster differs from its spec, or why there is none.
  package var difference: String?
  /// The newest comes first.
  package var runs: [Run]
  package var cisChecks: [CISCheck]
  /// The end of life of the release, and a newer patch.
  package var releaseNotes: [String] = []
  package var findings: [Finding] = []
  package var volumes = VolumeSurvey()

  /// The problems that need attention.
  package var problems: [String] {
    let drift: [String] = difference == nil ? [] : ["The cluster differs from its spec."]
    let parts: [[String]] = [
      findings.map(\.title), volumes.problems, drift, hosts.compactMap(\.rebootNote), releaseNotes,
    ]
    return parts.flatMap(\.self)
  }
}
