// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Spec
import Values

/// The runtime handlers in containerd's version 2 configuration.
enum ContainerdHandlers {
  /// Returns the tables, indented like the rest of the file; empty if there are no handlers.
  ///
  /// Source: containerd docs/cri/config.md of 1.6 and 2.0; kata-containers
  /// docs/how-to/containerd-kata.md; gvisor g3doc/user_guide/containerd/configuration.md.
  static func containerd(_ context: HostContext) -> String {
    context.handlerBinaries.map { table($0, context) }.joined()
  }

  private static func table(_ binary: HandlerBinary, _ context: HostContext) -> String {
    let handler = binary.handler
    let name = "[plugins.\"io.containerd.grpc.v1.cri\".containerd.runtimes.\(handler.name)"
    // Kata's binary is a shim under any name.
    let isShim = binary.shim != nil || handler.type == .kata
    let type = isShim ? shimType(binary, context) : "io.containerd.runc.v2"
    var lines = ["", "      \(name)]"]
    lines.append("        # Runs pods of the handler \(handler.name): \(handler.type.rawValue).")
    lines.append("        runtime_type = \(type.jsonQuoted)")
    if isShim, binary.path.hasPrefix("/") {
      lines.append("        runtime_path = \(binary.path.jsonQuoted)")
    }
    if handler.type == .kata {
      lines.append("        # A privileged pod is so within its machine only.")
      lines.append("        privileged_without_host_devices = true")
      lines.append("        pod_annotations = [\"io.katacontainers.*\"]")
    }
    let options = isShim ? shimOptions(binary) : runcOptions(binary, context.facts)
    if !options.isEmpty {
      lines += ["", "        \(name).options]"] + options.map { "          \($0)" }
    }
    return lines.joined(separator: "\n") + "\n"
  }

  /// Returns the `runtime_type`: `io.containerd.NAME.VERSION` for a shim in PATH, or else its path.
  ///
  /// `runtime_path` alone is not enough: containerd up to 1.6.20, which Debian 12 has, and 1.7.0
  /// ignore it. Later releases use it even for pods that started with another `runtime_type`.
  ///
  /// Source: containerd container.go of these releases; runtime/v2/README.md.
  private static func shimType(_ binary: HandlerBinary, _ context: HostContext) -> String {
    let takesPaths = Containerd.release(on: context.host, in: context.cluster, facts: context.facts)
      .map { $0.minor >= Catalog.firstContainerdWithShimPaths }
    guard let shim = binary.shim, binary.isInPATH || takesPaths == false else {
      return binary.path
    }
    return "io.containerd.\(shim.name).\(shim.version)"
  }

  /// Returns the options with which runc's shim starts the handler's OCI runtime.
  ///
  /// Handlers share no options, so each repeats the cgroup driver.
  private static func runcOptions(_ binary: HandlerBinary, _ facts: HostFacts) -> [String] {
    ["BinaryName = \(binary.path.jsonQuoted)"]
      + (CgroupDriver(facts) == .systemd ? ["SystemdCgroup = true"] : [])
  }

  private static func shimOptions(_ binary: HandlerBinary) -> [String] {
    guard let path = binary.configuration else { return [] }
    return (binary.isGVisor ? ["TypeUrl = \"io.containerd.runsc.v1.options\""] : [])
      + ["ConfigPath = \(path.jsonQuoted)"]
  }
}
