// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Values

/// The binaries and configuration files of handlers.
package enum Handlers: Component {
  /// Returns the label of hosts with a handler, which its RuntimeClass selects.
  static func label(_ name: String) -> String { "handler.kubewright.io/\(name)" }

  /// The runtime of Clear Containers' packages, which Kubewright does not install.
  package static let clearContainersRuntime = "/usr/bin/cc-runtime"

  /// Returns the directories under which sandbox runtimes mount pod volumes.
  static func mountDirectories(_ context: HostContext) -> [String] {
    let hasKata = context.handlerBinaries.contains {
      $0.handler.type == .kata || $0.shim?.name == "kata"
    }
    // gVisor's shim uses containerd's directory with any runtime.
    let hasGVisor =
      context.host.runtime.engine == .crio && context.handlerBinaries.contains(where: \.isGVisor)
    return (hasKata ? ["/run/kata-containers"] : []) + (hasGVisor ? ["/run/containerd/runsc"] : [])
  }

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isWorker else { return [] }
    let handlers = context.host.runtime.handlers
    let archives = HandlerArchive.all(on: context.host, in: context.cluster, facts: context.facts)
    let binaries =
      try packages(handlers, context) + unpackers(of: archives, context)
      + archives.flatMap { try $0.resources(context) } + required(context)
    return binaries.staged(.prepare)
      + (clearContainers(handlers) + legacyKata(context) + gvisor(handlers, context))
      .staged(.workers)
  }

  /// Returns the packages that unpack the archives.
  ///
  /// Systems without a package manager, such as Flatcar, come with zstd and tar. Hosts with apt
  /// always have tar, because dpkg needs it, but minimal installations of RHEL and its relatives do
  /// not.
  private static func unpackers(of archives: [HandlerArchive], _ context: HostContext) -> [Resource]
  {
    guard !archives.isEmpty, let manager = context.packageManager else { return [] }
    let named = context.host.runtime.handlers.flatMap(\.packages)
    let binaries = Set(archives.map(\.decompressor)).sorted() + (manager == .apt ? [] : ["tar"])
    let reason = "Unpacks the archives of sandboxes."
    return binaries.compactMap { binary -> Resource? in
      let name: String = binary == "xz" && manager == .apt ? "xz-utils" : binary
      guard !named.contains(name) else { return nil }
      return .package(
        Package(name: name, manager: manager.rawValue, binary: binary, reason: reason)
      )
    }
  }

  /// Returns the binaries that the user provides, each once.
  private static func required(_ context: HostContext) -> [Resource] {
    let runtime = context.host.runtime
    var seen: Set<String> = []
    return context.handlerBinaries.filter { $0.archive == nil && seen.insert($0.path).inserted }
      .map { binary in
        .requiredBinary(
          RequiredBinary(
            path: binary.path,
            packages: runtime.handlers.flatMap(\.packages),
            configuration: runtime.engine == .crio
              ? CRIOConfiguration.path(at: context.crioMinor) : Layout.containerdConfig,
            reason: "Runs pods of the handler \(binary.handler.name)."
          )
        )
      }
  }

  private static func packages(
    _ handlers: [HandlerSpec],
    _ context: HostContext
  ) throws -> [Resource] {
    var seen: Set<String> = []
    let wanted = handlers.flatMap { handler in
      handler.packages.filter { seen.insert($0).inserted }.map { (name: $0, handler: handler) }
    }
    guard !wanted.isEmpty else { return [] }
    guard let manager = context.facts.packageManager else {
      throw Failure(
        .preflight,
        host: context.host.name,
        "has no package manager to install \(wanted.map(\.name).joined(separator: ", ")) with",
        remedy: "install the handlers on the host, and remove their packages from the spec"
      )
    }
    return wanted.map { name, handler in
      .package(
        Package(
          name: name,
          manager: manager.rawValue,
          reason: "Runs pods of the handler \(handler.name)."
        )
      )
    }
  }

  private static func clearContainers(_ handlers: [HandlerSpec]) -> [Resource] {
    guard handlers.contains(where: { $0.type == .clearContainers && $0.configuration == nil })
    else { return [] }
    return [
      .file(
        File(
          path: "/etc/clear-containers/configuration.toml",
          text: Shell.library(PackageResources.clear_containers_toml) + "\n",
          reason:
            "Settings for Clear Containers with their own packages and bridged pods; cc-runtime "
            + "prefers this file to its own."
        )
      )
    ]
  }

  /// Returns the file that Kata's shim prefers to the one in its archive.
  private static func legacyKata(_ context: HostContext) -> [Resource] {
    let isNeeded = context.handlerBinaries.contains {
      $0.archive == .legacyKata && $0.handler.configuration == nil
    }
    guard isNeeded else { return [] }
    return [
      .file(
        File(
          path: "/etc/kata-containers/configuration.toml",
          text: Shell.library(PackageResources.legacy_kata_toml) + "\n",
          reason: "Kata Containers shares files over 9p, because virtiofsd needs a newer kernel."
        )
      )
    ]
  }

  /// Source: gvisor g3doc/user_guide/containerd/configuration.md and crio.md.
  private static func gvisor(_ handlers: [HandlerSpec], _ context: HostContext) -> [Resource] {
    guard handlers.contains(where: { $0.type == .gvisor && $0.configuration == nil })
    else { return [] }
    // runsc uses systemd only with cgroup version 2.
    let systemd = CgroupDriver(context.facts) == .systemd && context.facts.cgroup == .v2
    let text = """
      # Written by kubewright.
      # One shim for all containers of a pod, which CRI-O needs.
      grouping = \(context.host.runtime.engine == .crio)

      [runsc_config]
        # As the kubelet's cgroupDriver.
        systemd-cgroup = "\(systemd)"

      """
    let reason = "Makes gVisor agree with the kubelet and the runtime."
    return [.file(File(path: HandlerBinary.gvisorConfiguration, text: text, reason: reason))]
  }
}
