// SPDX-License-Identifier: Apache-2.0

package import Planner
import Spec
import Values

/// The text that `state recover` shows before the confirmation prompt and at the end.
package struct RecoveryPlan: Sendable {
  let cluster: ClusterSpec
  let phase: RecoveryPhase
  /// The hosts that do not answer.
  let absent: [String]
  /// The control planes that agree on the keys.
  var witnesses: [String] = []
  /// The servers with an expired certificate.
  var expired: [String] = []
  /// The names in the API's certificates that the spec does not have.
  var droppedNames: [String] = []
  var endsSharing: Bool = false

  private static let outline: [(phase: RecoveryPhase, text: String)] = [
    (.lockedOut, "Store the token signing and encryption keys here, and create new CAs."),
    (.lockedOut, "Save an etcd snapshot, if its hosts keep snapshots."),
    (.lockedOut, "Restart etcd and the API servers in turn, so that they accept your credentials."),
    (.trusting, "Compare the cluster with the spec, and stop if they differ."),
    (.trusting, "Give all hosts the new CAs; their services restart in turn."),
    (.trusting, "Restart all Deployments, DaemonSets and StatefulSets."),
    (.signing, "Give all hosts new keys and certificates."),
    (.distrusting, "Remove the lost CAs; services restart once more."),
  ]

  package var lines: [PlanLine] {
    let steps: [String] = Self.outline.enumerated().drop { $1.phase != phase }
      .map { "\($0 + 1). \($1.text)" }
    let source: String =
      phase == .lockedOut
      ? "The keys come from \(witnesses.joined(separator: ", "))."
      : "This continues an interrupted run."
    let command: String? = RotationSteps.commandNotice(cluster)
    let facts: [String?] = [source, "Data and volumes stay, and no node is drained.", command]
    let notices: [String] = warnings + cluster.keptDefaultWarnings + cluster.userDataNotice
    let losses: [String?] = [
      "Every kubeconfig and certificate of the lost CAs stops working.",
      endsSharing ? "The shared state is discarded, and other operators lose their access." : nil,
    ]
    let sections: [[PlanLine]] = [
      [.heading("Recovery of \(cluster.name)")],
      facts.compactMap { $0.map(PlanLine.heading) },
      .section("In this order", steps),
      notices.map(PlanLine.warning),
      .section("Cannot be undone", losses.compactMap(\.self)),
    ]
    return [PlanLine](sections: sections)
  }

  private var warnings: [String] {
    func working(_ role: Role) -> Int {
      cluster.hosts(with: role).count { !absent.contains($0.name) }
    }
    let quorum = Quorum(of: cluster.hosts(with: .etcd).count)
    var warnings: [String] = []
    if !expired.isEmpty {
      warnings.append(
        "certificates have expired on \(expired.joined(separator: ", ")), so the snapshot may "
          + "have to wait until etcd has restarted"
      )
    }
    if working(.controlPlane) < 2 || !quorum.isReached(by: working(.etcd) - 1) {
      warnings.append("the API pauses while a server restarts; pods keep running")
    }
    if !droppedNames.isEmpty {
      let names: String = TerminalText.escape(droppedNames.joined(separator: ", "))
      warnings.append("API certificates lose the names \(names); controlPlane.extraSANs keeps them")
    }
    if cluster.pki.userAuthorities != nil {
      warnings.append("your own CAs stay, and so do the lost certificates that they have signed")
    }
    return warnings + absent.map { "\($0) does not answer; when it returns, run `kubewright up`" }
      + stranded
  }

  private var stranded: [String] {
    guard cluster.hosts(with: .worker).contains(where: { absent.contains($0.name) }) else {
      return []
    }
    return [
      "StatefulSets with a pod there cannot restart until that host is back or replaced."
    ]
  }

  /// The user's remaining tasks after the recovery.
  package var advice: String {
    let own: [String] =
      cluster.pki.userAuthorities == nil
      ? []
      : ["  certificates of your own CAs, which stay: `kubewright certs rotate-ca NAME`"]
    let sharing: String =
      cluster.maintenance.sharesState
      ? "`kubewright up`, which shares the state with maintenance.service"
      : "`kubewright state share` or a backup"
    let lines: [String] =
      [
        "\(cluster.name) is recovered, and rejects the certificates of the lost CAs.", "",
        "Anyone with the lost directory still has these keys. Replace them, with all servers up:",
        "  the token signing key, which can act as any pod: `kubewright tokens rotate-key`",
        "  the encryption key, which decrypts snapshots: `kubewright secrets rotate-key`",
      ] + own + [
        "  that machine's SSH key: remove it from authorized_keys on every host", "",
        "Next: `kubewright kubeconfig --merge`, and \(sharing).",
      ] + absent.map { "\($0) still has the lost CAs: when it returns, run `kubewright up`." }
    let copies: [String] =
      cluster.offsite.map {
        ["Name a new offsite.repository: the hosts' new passwords do not open \($0.repository)."]
      } ?? []
    return (lines + copies + stranded).joined(separator: "\n")
  }
}
