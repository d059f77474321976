// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Facts
import Resources
package import Spec
package import Values

/// A sandbox that Kubewright installs from the archive that its project publishes.
///
/// Source: kata-containers docs/installation.md; gvisor g3doc/user_guide/install.md.
package enum HandlerArchive: String, Sendable, CaseIterable {
  case kata = "kata-static.tar.zst"
  /// An older Kata Containers, for kernels on which the current one does not start.
  case legacyKata = "kata-static.tar.xz"
  case gvisor = "gvisor.tar.zstd"

  /// Returns the archives that the handlers of a host need.
  ///
  /// Without `facts`, the kernel is unknown. The result then has `legacyKata` only if the spec
  /// names its release, to keep it out of artifact bundles that do not need it.
  package static func all(on host: HostSpec, in cluster: ClusterSpec, facts: HostFacts?) -> [Self] {
    guard host.roles.contains(.worker) else { return [] }
    var used = host.runtime.handlers.compactMap { Self($0, on: host, in: cluster, facts: facts) }
    if facts == nil, used.contains(.kata),
      cluster.artifacts.versions[Software.legacyKata.rawValue] != nil
    {
      used.append(.legacyKata)
    }
    return allCases.filter(used.contains)
  }

  /// Returns nil if the handler's binary comes from elsewhere.
  init?(_ handler: HandlerSpec, on host: HostSpec, in cluster: ClusterSpec, facts: HostFacts?) {
    // The packages of one handler serve all handlers of the same type.
    guard handler.runtime == nil,
      host.runtime.handlers.allSatisfy({ $0.type != handler.type || $0.packages.isEmpty })
    else { return nil }
    switch handler.type {
    case .gvisor: self = .gvisor
    case .kata:
      let minor = cluster.kubernetes.version.minor
      let oldest = min(minor, host.runtime.version ?? minor)
      // A Kata that the host's owner has installed stays in use.
      guard facts?.tools["containerd-shim-kata-v2"] == nil,
        !Catalog.standard.fact(.kataVersion, at: oldest).isEmpty
      else { return nil }
      let kernel = facts?.kernelVersion.map { Minor($0.major, $0.minor) }
      self = kernel.map { $0 <= Catalog.lastKernelForLegacyKata } == true ? .legacyKata : .kata
    case .clearContainers, .custom: return nil
    }
  }

  package var title: String { self == .gvisor ? "gVisor" : "Kata Containers" }

  /// The architectures on which Kubewright installs it.
  package var architectures: [Architecture] {
    self == .legacyKata ? [.amd64] : Catalog.publishedArchitectures
  }

  /// The binary that decompresses it on hosts.
  var decompressor: String { self == .legacyKata ? "xz" : "zstd" }

  /// The path of its shim on hosts.
  var shim: String { "\(layout.directory)/\(layout.binaries[0])" }

  /// Where the archive is unpacked, its top directory, and its binaries, of which the first is the
  /// shim.
  ///
  /// Kata's configuration files expect it in /opt/kata.
  private var layout: (directory: String, top: String, binaries: [String]) {
    switch self {
    case .kata: ("/opt/kata", "opt/kata", ["runtime-rs/bin/containerd-shim-kata-v2"])
    case .legacyKata: ("/opt/kata", "opt/kata", ["bin/containerd-shim-kata-v2"])
    case .gvisor: ("/opt/gvisor", ".", ["containerd-shim-runsc-v1", "runsc"])
    }
  }

  /// The directory in which hosts keep the archives, so that `up` can unpack them again for a
  /// repair.
  private static let store = "/var/lib/kubewright/archives"

  /// Returns the archive, its directory, and the dependencies of its binaries.
  /// - Throws: `Failure` (`artifact`) if the store does not have it.
  func resources(_ context: HostContext) throws -> [Resource] {
    let file = try context.binary(
      rawValue,
      in: Self.store,
      mode: 0o644,
      reason: "\(title), packed."
    )
    guard case .binary(let archive) = file else { return [] }
    let unpacked = UnpackedArchive(
      directory: layout.directory,
      archive: archive.path,
      digest: archive.digest,
      top: layout.top,
      binaries: layout.binaries,
      reason: "\(title) runs pods in sandboxes."
    )
    let store = Directory(path: Self.store, ownsContents: true, reason: "Archives of sandboxes.")
    return needs + [.directory(store), file, .unpacked(unpacked)] + links
  }

  private var needs: [Resource] {
    guard self != .gvisor else { return [] }
    return ["vhost_vsock", "vhost_net"].map { name in
      .kernelModule(
        KernelModule(
          name: name,
          shownBy: "/dev/" + name.replacing("_", with: "-"),
          reason: "Connects Kata's virtual machines to the host."
        )
      )
    }
  }

  private var links: [Resource] {
    guard self == .gvisor else { return [] }
    let reason = "gVisor's shim looks for runsc in PATH."
    return [
      .link(
        Link(path: "\(Layout.binaries)/runsc", target: "\(layout.directory)/runsc", reason: reason)
      )
    ]
  }
}
