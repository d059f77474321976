// SPDX-License-Identifier: Apache-2.0

import Catalog
package import Facts
import Resources
package import Spec
package import Values

/// The container runtime containerd, with our configuration and preloaded images.
package enum Containerd: Component {
  package static let name = "containerd"

  /// Returns the release that a worker will run; nil if it is unknown, or the worker uses another
  /// runtime.
  package static func release(on host: HostSpec, in cluster: ClusterSpec, facts: HostFacts)
    -> KubernetesVersion?
  {
    guard host.runtime.engine == .containerd else { return nil }
    return switch host.runtime.containerd.source {
    case .project: cluster.containerdRelease
    case .distribution: KubernetesVersion(facts.containerdVersion ?? facts.offeredContainerd ?? "")
    }
  }

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isWorker, context.host.runtime.engine == .containerd else { return [] }
    let package = try package(context)
    let settings = File(
      path: Layout.containerdConfig,
      text: try patched(Self.configuration(context), context),
      reason: "Makes containerd agree with the kubelet: cgroup driver, CNI, pause image."
    )
    let configuration = Resource.file(ContainerdRegistries.addingLogins(to: settings, context))
    let files =
      try [configuration] + place(context) + [openFiles(context)]
      + HTTPProxy.runtimeFiles(context) + UpstreamContainerd.resources(context)
    let delivered = try PreloadedImages(context, engine: name)
    let withoutRestart: [Resource] =
      ContainerdRegistries.resources(context) + SELinux.containerdLabel(context)
    return
      (directories + package + client(context, for: delivered) + delivered.archives)
      .staged(.prepare)
      + (withoutRestart + files + [
        .unit(
          Unit(
            name: "containerd.service",
            dependsOn: files.dependencies,
            reason: "containerd runs, now and after a reboot."
          )
        )
      ] + delivered.first).staged(.workers)
  }

  /// Returns the drop-in that sets the limit of open files, which containers inherit from
  /// containerd.
  ///
  /// The unit of containerd 2 leaves the limit at 1024, and a package update may install that unit
  /// at any time. The value is the hard limit of AWS's nodes, and what `infinity` means on Debian
  /// 12.
  private static func openFiles(_ context: HostContext) -> Resource {
    // The prefix `00-` lets other drop-ins override this one. EKS workers keep their existing file
    // name.
    let (name, mode): (String, FileMode) =
      context.eks == nil ? ("00-kubewright-files", 0o600) : ("81-kubewright-eks", 0o644)
    return .file(
      File(
        path: "\(UnitFile.directory)/containerd.service.d/\(name).conf",
        text: "# Written by kubewright.\n[Service]\nLimitNOFILE=1048576\n",
        mode: mode,
        reason: "Containers may open as many files with any release of containerd."
      )
    )
  }

  /// Tells Flatcar's containerd where our configuration is; it reads one in /usr/share otherwise.
  ///
  /// Source: flatcar/scripts, app-containers/containerd/files/containerd.service.
  private static func place(_ context: HostContext) -> [Resource] {
    guard context.facts.osID == "flatcar" else { return [] }
    return [
      .file(
        File(
          path: "\(UnitFile.directory)/containerd.service.d/80-kubewright.conf",
          text: """
            # Written by kubewright.
            [Service]
            Environment=CONTAINERD_CONFIG=\(Layout.containerdConfig)

            """,
          reason: "containerd reads our configuration, not the system's."
        )
      )
    ]
  }

  /// Created before the package, which would create them too: `reset` keeps directories that
  /// existed before Kubewright ran.
  private static let directories: [Resource] = [
    .directory(
      Directory(
        path: "/var/lib/containerd",
        mode: 0o700,
        ownsContents: true,
        reason: "Images and containers' layers."
      )
    ),
    .directory(
      Directory(path: "/etc/containerd", ownsContents: true, reason: "containerd's configuration.")
    ),
  ]

  /// Returns the package, even if the host already has it: otherwise the next run would remove what
  /// the first one installed.
  ///
  /// The package also stays installed alongside upstream containerd, because running pods need its
  /// shim and runc.
  /// - Throws: `Failure` (`preflight`) if there is neither containerd nor a package manager.
  private static func package(_ context: HostContext) throws -> [Resource] {
    // The manifest is checked too, because a damaged containerd reports no version.
    let isInstalled: Bool = context.installed.contains(ResourceID(kind: Package.kind, name: name))
    if UpstreamContainerd.isUsed(on: context.host), context.facts.containerdVersion == nil,
      !isInstalled
    {
      return []
    }
    if let manager = context.packageManager {
      return [
        .package(
          Package(
            name: "containerd",
            manager: manager.rawValue,
            // A containerd from Docker's own package stays unchanged.
            binary: "containerd",
            reason: "Runs containers; the distribution provides security updates."
          )
        )
      ]
    }
    guard context.facts.containerdVersion != nil else {
      throw Failure(
        .preflight,
        host: context.host.name,
        "has no containerd, and no package manager to install it with",
        remedy: "set runtime.containerd.source to project, or install containerd on the host"
      )
    }
    return []
  }

  /// Returns the package with `ctr`, which SUSE's containerd lacks, if there are archives to load.
  private static func client(_ context: HostContext, for delivered: PreloadedImages) -> [Resource] {
    guard context.packageManager == .zypper, !delivered.images.isEmpty,
      !UpstreamContainerd.isUsed(on: context.host)
    else { return [] }
    return [
      .package(
        Package(
          name: "containerd-ctr",
          manager: PackageManager.zypper.rawValue,
          binary: "ctr",
          reason: "Loads images from archives into containerd."
        )
      )
    ]
  }

  /// Returns the `root` and `state` settings if the host's containerd uses non-default directories.
  ///
  /// They hold its images and running containers. The next probe reads the settings from
  /// Kubewright's file, so later runs keep them. It will find the spec's `root` there too, so the
  /// first run already writes that in the same way.
  private static func directorySettings(_ context: HostContext) -> String {
    var directories: [String: String] = context.facts.setup?.containerdFolders ?? [:]
    directories["root"] = context.host.runtime.containerd.root ?? directories["root"]
    return [("root", "/var/lib/containerd"), ("state", "/run/containerd")].map { key, usual in
      guard let directory = directories[key], directory != usual else { return "" }
      return "# Kept from this host's former file.\n\(key) = \(directory.jsonQuoted)\n"
    }.joined()
  }

  /// Returns the file with the settings of the spec.
  /// - Throws: `Failure` (`preflight`) if containerd would lose track of running containers.
  private static func patched(_ text: String, _ context: HostContext) throws -> String {
    let wanted = context.host.runtime.containerd
    let facts = context.facts
    var file = TOMLPatch(text)
    if wanted.source == .project, let kernel = facts.kernelVersion,
      Minor(kernel.major, kernel.minor) < Catalog.firstKernelWithUnprivilegedPorts
    {
      for key in ["enable_unprivileged_ports", "enable_unprivileged_icmp"] {
        file.set(["plugins", "io.containerd.grpc.v1.cri", key], to: false)
      }
    }
    for (keys, value) in wanted.settings where OwnedContainerdSettings.values[keys] == nil {
      file.set(keys, to: value)
    }
    guard let root = wanted.root else { return file.text }
    let current = facts.setup?.containerdFolders["root"] ?? "/var/lib/containerd"
    let users = facts.paths.filter(["\(Layout.kubelet)/pods", "/var/run/docker.sock"].contains)
    guard root == current || users.isEmpty else {
      throw Failure(
        .preflight,
        host: context.host.name,
        "containerd cannot move from \(TerminalText.escape(current)) to \(root) while it has containers",
        why: "it would lose track of them, and they would keep running",
        remedy: "remove \(context.host.source(of: ["runtime", "containerd", "root"])), or run "
          + "`kubewright reset --host \(context.host.name)` first; Docker must be stopped too"
          + context.cluster.caution(beforeResetOf: context.host.name)
      )
    }
    file.set(["root"], to: .string(root))
    return file.text
  }

  /// Version 2 of the file's format: containerd 1.3 to 1.7 read it, and 2.x migrates it when it
  /// starts.
  ///
  /// With one format for all versions, the file does not depend on the version that the first run
  /// installs.
  private static func configuration(_ context: HostContext) -> String {
    let pause = context.pauseImage
    // On a switch, the OOM killer must choose pods before EOS's routing agents.
    let restricted = !context.facts.mayLowerOOMScore || context.isEOS
    let systemd = CgroupDriver(context.facts) == .systemd
    return """
      # Written by kubewright.
      version = 2
      \(directorySettings(context))
      [plugins."io.containerd.grpc.v1.cri"]
        sandbox_image = "\(pause)"\(EKSPodSettings.containerdLines(context))
        # Where nothing may lower an oom_score_adj, runc would die of trying.
        restrict_oom_score_adj = \(restricted)

        [plugins."io.containerd.grpc.v1.cri".cni]
          bin_dir = "\(Layout.cniPlugins)"
          conf_dir = "\(Layout.cniConfigurations)"

        [plugins."io.containerd.grpc.v1.cri".containerd]
          snapshotter = "overlayfs"
          default_runtime_name = "runc"

          [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
            runtime_type = "io.containerd.runc.v2"

            [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
              # As the kubelet's cgroupDriver.
              SystemdCgroup = \(systemd)

      # Not in /opt, where it would be made at every start and found by no reset.
      [plugins."io.containerd.internal.v1.opt"]
        path = "/var/lib/containerd"

      """ + ContainerdHandlers.containerd(context)
        + ContainerdRegistries.table(context)
  }
}
