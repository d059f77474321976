// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// The unattended service does not run, or cannot do one of its jobs.
enum MaintenanceStopped: Rule {
  static let name: String = "maintenance-stopped"

  /// The service reports once a minute.
  private static let longestSilence: Int64 = 300

  static func findings(in evidence: Evidence) -> [Finding] {
    guard let found = evidence.maintenance else { return [] }
    func finding(_ severity: Finding.Severity, _ what: String, _ why: String?, _ remedy: String)
      -> Finding
    {
      let lines: [String] = why.map { [$0] } ?? []
      return Finding(severity, .object(title: what), what, evidence: lines, remedies: [remedy])
    }
    let log: String = "read its log: `journalctl -u 'kubewright-maintain*'` on its machine"
    let halts: [Finding] = [found.halt].compactMap(\.self).map {
      finding(.broken, "automatic patches have halted", $0, MaintenanceEvidence.haltRemedy)
    }
    guard let seconds = found.silentSeconds else {
      guard evidence.cluster.needsMaintenance else { return halts }
      let sharing: String = evidence.cluster.maintenance.sharesState ? "up" : "state share"
      let remedy: String =
        evidence.cluster.maintenance.service == nil
        ? "start it, or set maintenance.service (docs/maintenance.md)"
        : "run `kubewright \(sharing)`; if you already did, \(log)"
      return halts + [finding(.advice, "`kubewright maintain` has never run", nil, remedy)]
    }
    guard seconds <= longestSilence else {
      let what: String = "`kubewright maintain` has not reported for \(seconds / 60) minutes"
      let remedy: String =
        "\(log)\n  if you have stopped the service on purpose, run `kubectl -n kube-system delete "
        + "configmap kubewright-maintenance`"
      return halts + [finding(.broken, what, nil, remedy)]
    }
    return halts
      + found.errors.sorted { $0.key < $1.key }.map {
        finding(.broken, "`kubewright maintain` fails at its job `\($0.key)`", $0.value, log)
      }
  }
}

/// Automatic patches are postponed, or the service cannot learn of new releases.
enum PatchesWaiting: Rule {
  static let name: String = "patches-waiting"

  static func findings(in evidence: Evidence) -> [Finding] {
    guard let found = evidence.maintenance, found.halt == nil else { return [] }
    var findings: [Finding] = []
    if let why = found.patchDelay {
      let what: String = "automatic patches or reboots are postponed"
      let remedy: String = "fix the cause if it lasts; the service tries again"
      findings.append(
        Finding(.advice, .object(title: what), what, evidence: [why], remedies: [remedy])
      )
    }
    guard found.lacksReleases else { return findings }
    let what: String =
      "no source tells the service the newest patch of Kubernetes "
      + "\(evidence.cluster.kubernetes.version.minor)"
    let remedy: String =
      "check that the service reaches the source of the kubelet, which must be 'published' or a mirror"
    return findings + [Finding(.advice, .object(title: what), what, remedies: [remedy])]
  }
}

/// Machines that start with the user data that was rendered last cannot join.
enum UserDataOutdated: Rule {
  static let name: String = "user-data-outdated"

  static func findings(in evidence: Evidence) -> [Finding] {
    let remedy: String =
      "run `kubewright render --format cloud-init -o out`, and give new machines the result"
    return (evidence.maintenance?.outdatedUserData ?? [:]).sorted { $0.key < $1.key }.map {
      let what: String = "the user data of the group \($0.key) no longer works"
      return Finding(.broken, .object(title: what), what, evidence: [$0.value], remedies: [remedy])
    }
  }
}

/// A machine is not admitted to an open group, or a member that is gone waits for manual action.
enum MachineWaiting: Rule {
  static let name: String = "machine-waiting"

  static func findings(in evidence: Evidence) -> [Finding] {
    guard let found = evidence.maintenance else { return [] }
    let remedy: String = "correct the machine or the group's `join`; the machine tries again"
    return found.refusals.map { Finding(.advice, .object(title: $0), $0, remedies: [remedy]) }
      + found.held.sorted { $0.key < $1.key }.map { name, text in
        let remedy: String =
          "if the machine is permanently gone, run \(Remedies.deletion(ofNode: name, in: evidence))"
        return Finding(.advice, .object(title: text), text, remedies: [remedy])
      }
  }
}
