// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Spec

/// The binary that a host's runtime calls for a handler.
struct HandlerBinary {
  let handler: HandlerSpec
  /// The archive that contains the binary; nil if the user provides the binary.
  let archive: HandlerArchive?
  /// An absolute path, or a name that containerd finds in PATH.
  let path: String

  init(_ handler: HandlerSpec, _ context: HostContext) {
    self.handler = handler
    archive = HandlerArchive(handler, on: context.host, in: context.cluster, facts: context.facts)
    path = handler.runtime ?? archive?.shim ?? Self.packaged(handler, context)
  }

  /// Returns the binary that the packages of the handler's type install.
  ///
  /// Source: kata-containers docs/how-to/how-to-use-k8s-with-crio-and-kata.md; the how-to of Kata
  /// 1; gvisor debian/BUILD.
  private static func packaged(_ handler: HandlerSpec, _ context: HostContext) -> String {
    let isCRIO = context.host.runtime.engine == .crio
    let hasShims =
      !isCRIO
      || Catalog.standard.has(
        field: "runtime.runtimes.runtime_type",
        of: .crio,
        at: context.crioMinor
      )
    let name =
      switch handler.type {
      case .kata: hasShims ? "containerd-shim-kata-v2" : "kata-runtime"
      case .gvisor: "containerd-shim-runsc-v1"
      case .clearContainers: "cc-runtime"
      // Spec validation requires a path for a custom handler.
      case .custom: handler.name
      }
    return isCRIO ? "/usr/bin/\(name)" : name
  }

  /// nil for an OCI runtime.
  var shim: ShimName? { ShimName(path: path) }

  /// Whether services find the binary by its name.
  var isInPATH: Bool {
    guard let slash = path.lastIndex(of: "/") else { return true }
    return ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin"].contains(path[..<slash])
  }

  var isGVisor: Bool { handler.type == .gvisor || shim?.name == "runsc" }

  /// The configuration file that its shim reads; nil for the shim's default.
  var configuration: String? {
    handler.configuration ?? (handler.type == .gvisor ? Self.gvisorConfiguration : nil)
  }

  /// The shim reads `grouping` only at this path, whichever file the runtime names.
  ///
  /// Source: gvisor pkg/shim/v1/runsc/options.go.
  static let gvisorConfiguration = "/etc/containerd/runsc/config.toml"
}

extension HostContext {
  var handlerBinaries: [HandlerBinary] { host.runtime.handlers.map { HandlerBinary($0, self) } }
}
