// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// The machines of an open group, their network, and the heartbeats of all nodes.
struct SimulatedPool {
  struct Machine {
    /// The token in its user data.
    let token: String
    var defect: PoolStep.Defect?
    var isPartitioned = false
    /// When the machine has booted, or its partition has ended.
    var reachableSince = Time.now
    var nextAnnouncement = Time.now
    /// When the API has last accepted an announcement since the boot.
    var posted: Duration?
    /// The contents of /etc/kubewright-join/announced.
    var announced = ""
    /// Each address that the machine has had.
    var addresses: Set<String>
    /// The ordinals of the StatefulSet's pods whose containers run.
    var containers: Set<Int> = []
    /// Whether the machine has ended in an orderly way, while it reached the API.
    var hasShutDown = false
    /// Whether its pods may run twice, because a person has deleted its node.
    var isGivenUp = false
    /// Whether fence.sh has stopped its kubelet.
    var isFenced = false
    var boots = 0
    var brokenSince = Timestamp.now()
  }

  static let group = "pool"
  static let maximum = 4
  /// 10.0.0.0 to 10.0.0.127, which includes the listed hosts.
  static let network = CIDR(base: IPAddress(raw: 10 << 24), prefix: 25)
  /// The default of the controller manager's `--node-monitor-grace-period` in Kubernetes 1.30.
  private static let gracePeriod: Int64 = 40

  var machines: [String: Machine] = [:]
  var terminated: Set<String> = []
  /// By the name of the node.
  var heartbeats: [String: (machine: String, time: Timestamp, boot: String)] = [:]
  /// The machines that have completed a join, and are still on record.
  var joined: Set<String> = []
  /// The hosts that the current command of the operator may remove.
  var released: Set<String> = []
  var logins: [(machine: String, time: Duration)] = []
  /// When each node first was Ready with a pod subnet.
  var readyTimes: [String: Duration] = [:]
  var log: [String] = []
  /// How many lines of the log explain how many violations.
  private var explained = (lines: 0, violations: 0)
  /// The machines of all members on record.
  var recorded: Set<String> = []
  /// The machines that have ever been members.
  var admitted: Set<String> = []
  /// The names of all machines so far.
  var hostnames: Set<String> = []
  var statefulPods: [StatefulPod] = []
  /// nil while the download site is away.
  var announcedPatch: KubernetesVersion?

  /// Drops the lines that are neither recent nor from a day with one of the first violations.
  mutating func trimLog(violations: Int) {
    if violations > explained.violations, explained.violations < 5 {
      explained = (log.count, violations)
    }
    log = Array(log.prefix(explained.lines) + log.dropFirst(explained.lines).suffix(50))
  }

  static func hostKey(of machine: String) -> String {
    let point: String = String((machine + String(repeating: " ", count: 32)).prefix(32))
    return "ssh-ed25519 " + Data("\0\0\0\u{b}ssh-ed25519\0\0\0 \(point)".utf8).base64EncodedString()
  }

  /// Returns since when the node controller takes a node for silent.
  func silence(of node: String) -> Timestamp? {
    let end = heartbeats[node]?.time.advanced(bySeconds: Self.gracePeriod)
    return end.flatMap { $0 < .now() ? $0 : nil }
  }

  /// Returns the fields of the condition `Ready`.
  func condition(of node: String) -> JSONValue {
    if let since = silence(of: node) {
      return ["status": "Unknown", "lastTransitionTime": .string(since.description)]
    }
    guard let machine = heartbeats[node].flatMap({ machines[$0.machine] }),
      machine.defect == .neverReady
    else { return ["status": "True"] }
    return [
      "status": "False", "message": "container runtime is down",
      "lastTransitionTime": .string(machine.brokenSince.description),
    ]
  }

  func bootID(of machine: String) -> String { "\(machine)-\(machines[machine]?.boots ?? 0)" }
}
