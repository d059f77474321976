// SPDX-License-Identifier: Apache-2.0

/// An additional runtime handler: a RuntimeClass in the cluster, and a table in the runtime's
/// configuration.
package struct HandlerSpec: Sendable, Equatable {
  /// The name that pods use in `runtimeClassName`.
  package var name: String
  package var type: HandlerType
  /// The path of the runtime binary; nil: the packaged binary, or the binary that Kubewright
  /// installs.
  package var runtime: String?
  /// The configuration file of that binary; nil: its default.
  package var configuration: String?
  package var packages: [String] = []
  /// The resources that a pod uses in addition to its containers; nil: the type's defaults.
  package var overhead: OverheadSpec?
  package var kernel: HandlerKernel = .own
}

/// The kernel that the pods of a handler run on.
package enum HandlerKernel: String, Sendable, CaseIterable, Codable {
  case own
  case host
}

package enum HandlerType: String, Sendable, CaseIterable, Codable {
  case kata
  case gvisor
  case clearContainers = "clear-containers"
  case custom

  /// Whether pods run in virtual machines, which need hardware virtualization.
  package var needsVirtualization: Bool { self == .kata || self == .clearContainers }
}

/// The parts of a shim's name: `containerd-shim-NAME-VERSION`.
package struct ShimName: Sendable, Equatable {
  /// `runsc`.
  package let name: String
  /// The shim's own version, `v1` or `v2`; both use the same interface.
  package let version: String

  /// Returns nil if the file at `path` is not named like a shim.
  package init?(path: String) {
    let prefix = "containerd-shim-"
    guard let file = path.split(separator: "/").last, file.hasPrefix(prefix),
      file.hasSuffix("-v1") || file.hasSuffix("-v2")
    else { return nil }
    name = String(file.dropFirst(prefix.count).dropLast("-v1".count))
    version = String(file.suffix(2))
    if name.isEmpty { return nil }
  }
}

/// Quantities as Kubernetes writes them: `250m`, `160Mi`.
package struct OverheadSpec: Sendable, Equatable {
  package var cpu: String?
  package var memory: String?

  package init(cpu: String? = nil, memory: String? = nil) {
    self.cpu = cpu
    self.memory = memory
  }
}
