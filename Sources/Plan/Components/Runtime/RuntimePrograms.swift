// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
package import Spec

/// The programs that a worker's container runtime needs for its pods.
///
/// `plan` and `status` look for the same list.
package enum RuntimePrograms: Component {
  /// The shell functions that find the package of a program, and the lost files of a sandbox.
  package static let functions: String = RequiredBinary.observing + "\n" + UnpackedArchive.observing

  /// Returns the programs that packages may provide, as names in PATH or as paths.
  ///
  /// Source: cri-o/packaging templates/latest/cri-o/cri-o.spec; `HandlerBinary` for the handlers.
  package static func packaged(on host: HostSpec) -> [String] {
    let called: [String] = ["conmon", "runc", "crun"]
    let ofEngine: [String] =
      switch host.runtime.engine {
      case .containerd: ["containerd", "runc", "containerd-shim-runc-v2"]
      case .docker: ["dockerd", "runc", "containerd-shim-runc-v2"]
      case .crio: ["crio", "pinns"] + called + called.map { "/usr/libexec/crio/\($0)" }
      }
    let types: Set<HandlerType> = Set(host.runtime.handlers.map(\.type))
    return ofEngine + HandlerType.allCases.filter(types.contains).flatMap(programs)
  }

  private static func programs(of type: HandlerType) -> [String] {
    switch type {
    case .kata: ["containerd-shim-kata-v2", "kata-runtime"]
    case .gvisor: ["containerd-shim-runsc-v1", "runsc"]
    case .clearContainers: ["cc-runtime"]
    case .custom: []
    }
  }

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isWorker, let manager = context.packageManager else { return [] }
    let programs = PackagedPrograms(
      name: context.host.runtime.engine.rawValue,
      manager: manager.rawValue,
      programs: packaged(on: context.host),
      reason: "The container runtime calls these programs, if packages of the host provide them."
    )
    // A reinstallation may restart the runtime, so nodes take turns.
    return [StagedResource(.workers, .programs(programs))]
  }
}
