// SPDX-License-Identifier: Apache-2.0

package import Resources

/// The settings by which a kubelet assigns CPUs, memory and cgroups to its pods.
///
/// If they change, the kubelet does not start with its previous state, or rejects or restarts
/// running pods. Source: kubernetes.io, "Control CPU Management Policies on the Node";
/// validateState of the static policies in pkg/kubelet/cm.
package struct ResourceManagers: Sendable, Equatable {
  package static let configuration: String = Layout.kubeletConfig

  package static let state = StaleState(
    of: "\(Kubelet.name).service",
    files: ["cpu_manager_state", "memory_manager_state"].map { "\(Layout.kubelet)/\($0)" }
  )

  private let values: [[String]]
  /// In the form of `HostSetup.managerPolicies`.
  package let policies: Set<String>

  /// Returns nil if Kubewright has not written the unit.
  package init?(config: [UInt8], unit: [UInt8]) {
    guard let flags = UnitFlags(unit) else { return nil }
    self.init(config: String(decoding: config, as: UTF8.self)) { flags[$0] }
  }

  package init(config: String, flags: (String) -> [String]) {
    let lines: [Substring] = config.split(separator: "\n")
    func value(_ field: String, _ flag: String, _ usual: String? = nil) -> [String] {
      let written: [String] = flags(flag).isEmpty ? Self.value(of: field, in: lines) : flags(flag)
      return written.filter { $0 != usual }
    }
    let cpu: [String] = value("cpuManagerPolicy", "cpu-manager-policy", "none")
    let memory: [String] = value("memoryManagerPolicy", "memory-manager-policy", "None")
    let topology: [String] = value("topologyManagerPolicy", "topology-manager-policy", "none")
    var values: [[String]] = [
      cpu, memory, topology, value("cgroupRoot", "cgroup-root"),
      value("cgroupsPerQOS", "cgroups-per-qos", "true"),
    ]
    if !cpu.isEmpty {
      values += [
        value("cpuManagerPolicyOptions", "cpu-manager-policy-options"),
        value("reservedSystemCPUs", "reserved-cpus"), value("kubeReserved", "kube-reserved"),
        value("systemReserved", "system-reserved"),
      ]
    }
    if !memory.isEmpty { values.append(value("reservedMemory", "reserved-memory")) }
    if !topology.isEmpty {
      values += [
        value("topologyManagerScope", "topology-manager-scope", "container"),
        value("topologyManagerPolicyOptions", "topology-manager-policy-options"),
      ]
    }
    self.values = values
    policies = ["cpu=\(cpu.last ?? "none")", "memory=\(memory.last ?? "None")"]
  }

  /// Returns the lines of a top-level field, without quotes and whitespace.
  private static func value(of field: String, in lines: [Substring]) -> [String] {
    let rest: ArraySlice<Substring> = lines.drop { !$0.hasPrefix("\(field):") }
    guard let first = rest.first else { return [] }
    let block: [Substring] =
      [first.dropFirst(field.count + 1)] + rest.dropFirst().prefix { $0.hasPrefix(" ") }
    let bare: [String] = block.map { String($0).filter { $0 != " " && $0 != "\"" } }
    // Sort the lines of a mapping, whose order is irrelevant, but not those of a list, whose items
    // may span several lines.
    let filled: [String] = bare.filter { !$0.isEmpty }
    return filled.first?.hasPrefix("-") == true ? filled : filled.sorted()
  }
}
