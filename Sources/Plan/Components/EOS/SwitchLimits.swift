// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Facts
package import Spec
import Values

/// The limits that keep enough memory and flash free for EOS itself.
///
/// The settings of the spec's `kubelet.config` and `network.proxy.config` take precedence.
package enum SwitchLimits {
  /// The OOM score of Kubernetes' services: the kernel kills them before the agents of EOS.
  static let oomScore: Int = 500

  /// The maximum number of etcd snapshots that are kept on flash.
  static let snapshots: Int = 2

  /// The memory in MiB that pods cannot use.
  package struct Reservation: Sendable {
    let system: Int
    /// It includes the runtime's tmpfs.
    ///
    /// The files that pods write count as their own memory.
    var kubernetes: Int
    let eviction: Int

    package var total: Int { system + kubernetes + eviction }
  }

  /// Returns the memory to reserve on a switch.
  ///
  /// It is nil if the spec has its own reservations, because both together could exceed the memory.
  ///
  /// EOS itself uses 1.6 to 2.4 GiB on switches with 4 and 8 GB, and has its root file system and
  /// its logs in memory too. Source: `show version` in public snapshots of EOS 4.29 and 4.31.
  package static func reservation(on host: HostSpec, _ facts: HostFacts) -> Reservation? {
    var reserved: Reservation? = reservationForServices(on: host, facts)
    if SwitchStorage(of: host, facts: facts).images != nil {
      reserved?.kubernetes += storageMiB(on: host, facts)
    }
    return reserved
  }

  /// Returns the reservation without the runtime's tmpfs.
  static func reservationForServices(on host: HostSpec, _ facts: HostFacts) -> Reservation? {
    let isStated: Bool =
      ["systemReserved", "kubeReserved"].contains { host.kubelet.config[$0]?["memory"] != nil }
      || ["system-reserved", "kube-reserved"].contains { host.kubelet.flags[$0] != nil }
    return isStated ? nil : defaults(on: host, facts)
  }

  /// Returns the size of each tmpfs: a third of the memory that the services leave.
  static func storageMiB(on host: HostSpec, _ facts: HostFacts) -> Int {
    let left: Int = roundedMemory(facts) - defaults(on: host, facts).total
    return min(max(192, left / 3 / 64 * 64), 2048)
  }

  /// EOS releases report slightly different totals, which must not restart the kubelet.
  private static func roundedMemory(_ facts: HostFacts) -> Int {
    max(512, (facts.memoryMiB + 256) / 512 * 512)
  }

  private static func defaults(on host: HostSpec, _ facts: HostFacts) -> Reservation {
    let total: Int = roundedMemory(facts)
    return Reservation(
      system: min(3072, total * 17 / 32),
      kubernetes: min(host.roles == [.worker] ? 192 : 768, total * 3 / 16),
      eviction: min(256, total / 16)
    )
  }

  /// Returns the kubelet's fields for a switch.
  static func kubeletFields(_ context: HostContext) -> JSONValue {
    guard context.isEOS else { return [:] }
    func memory(_ mebibytes: Int) -> JSONValue { .string("\(mebibytes)Mi") }
    var fields: [JSONValue.Entry] = []
    if let reserved = reservation(on: context.host, context.facts) {
      fields = [
        ("systemReserved", ["memory": memory(reserved.system)]),
        ("kubeReserved", ["memory": memory(reserved.kubernetes)]),
        ("evictionHard", ["memory.available": memory(reserved.eviction)]),
      ]
    }
    fields.append(("oomScoreAdj", .integer(oomScore)))
    fields.append(("containerLogMaxSize", "1Mi"))
    fields.append(("containerLogMaxFiles", 2))
    return .ordered(fields)
  }

  /// Returns the settings of the kubelet's unit that keep an old kubelet from lowering its OOM score.
  ///
  /// Without CAP_SYS_RESOURCE, no process can go below the score that systemd has set (proc(5)).
  static func kubeletService(_ context: HostContext) -> [(key: String, value: String)] {
    guard context.isEOS, !Catalog.standard.has(.kubeletKeepsOOMScore, at: context.minor) else {
      return []
    }
    return [("OOMScoreAdjust", String(oomScore)), ("CapabilityBoundingSet", "~CAP_SYS_RESOURCE")]
  }

  /// Returns the limits of the audit log; the defaults of the spec would take 1.1 GiB of flash.
  static func audit(_ context: HostContext) -> AuditSpec {
    var audit: AuditSpec = context.cluster.audit
    let usual = AuditSpec()
    guard context.isEOS else { return audit }
    if audit.maxSize == usual.maxSize { audit.maxSize = 10 }
    if audit.maxBackup == usual.maxBackup { audit.maxBackup = 2 }
    return audit
  }
}
