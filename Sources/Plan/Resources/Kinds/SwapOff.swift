// SPDX-License-Identifier: Apache-2.0

package import Values

/// No swap, now and after a reboot.
///
/// Kubewright comments out the swap areas in /etc/fstab. It also masks swap.target, which activates
/// all swap units, such as those for partitions and zram.
package struct SwapOff: Sendable, Equatable {
  package var reason: String

  package init(reason: String) {
    self.reason = reason
  }
}

extension SwapOff: HostResource {
  package static let kind = "swap"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: "off") }
  package var prior: PriorState { .mask("swap.target") }
  package var fingerprint: Digest { Digest(of: "off") }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add([label], to: "swap_state", definedBy: Self.observing)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    var differences = Differences()
    if let active = observed["active"].flatMap(Int.init), active != 0 {
      differences.add("turn off \(active.counting("active swap area"))")
    }
    if let lines = observed["fstab"].flatMap(Int.init), lines != 0 {
      differences.add("comment out \(lines.counting("line")) of /etc/fstab")
    }
    if observed["masked"] == "no" { differences.add("mask swap.target") }
    guard !differences.isEmpty else { return nil }
    return change(context.entry == nil ? .create : .update, differences.summary)
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    ManagedPath("/etc/fstab").fresh + "set +C\nswap_off || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String {
    ManagedPath("/etc/fstab").fresh + "set +C\nswap_back \(Shell.quote(entry["@prior"] ?? "N")) "
      + "|| return 1\n"
  }

  private static let observing = Shell.library(PackageResources.observe_swap_sh)

  package static let functions = [
    ManagedPath.functions, ManagedBlock.editing,
    Shell.library(PackageResources.swap_sh),
  ]
}
