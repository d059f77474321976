// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import Spec
import Values

/// The files that CRI-O and its tools read.
package enum CRIOFiles {
  static let policy = "/etc/crio/policy.json"

  /// Example pod networks in packages of CRI-O.
  ///
  /// Some of their file names sort before ours, and any of them makes a node Ready before the
  /// cluster's pod network exists.
  ///
  /// Source: contrib/cni of cri-o v1.11.0, v1.20.9, v1.36.0; the packages' file lists.
  package static let packagedNetworks = [
    "10-crio-bridge.conf", "10-crio-bridge.conflist", "11-crio-ipv4-bridge.conf",
    "11-crio-ipv4-bridge.conflist", "100-crio-bridge.conf", "100-crio-bridge.conflist",
    "200-loopback.conf",
  ]

  static let absences: [Resource] = packagedNetworks.map { name in
    .absence(
      AbsentFile(
        path: "\(Layout.cniConfigurations)/\(name)",
        reason: "The package's example of a pod network: the cluster has its own."
      )
    )
  }

  static func resources(_ context: HostContext) throws -> [Resource] {
    let hasDropIns = Catalog.standard.has(.crioDropIns, at: context.crioMinor)
    let directory = Resource.directory(
      Directory(path: "/etc/crio/crio.conf.d", reason: "Parts of CRI-O's configuration.")
    )
    return (hasDropIns ? [directory] : [])
      + [
        .file(
          File(
            path: CRIOConfiguration.path(at: context.crioMinor),
            text: try CRIOConfiguration(context).text(),
            reason: "Makes CRI-O agree with the kubelet: cgroups, CNI, pause image, handlers."
          )
        ),
        .file(
          File(
            path: policy,
            text: "{\"default\": [{\"type\": \"insecureAcceptAnything\"}]}\n",
            reason: "CRI-O needs a policy to pull images; this one accepts unsigned images, as "
              + "other runtimes do."
          )
        ),
        .file(
          File(
            path: Crictl.configuration,
            text: "runtime-endpoint: \(CRIO.socket)\nimage-endpoint: \(CRIO.socket)\n",
            reason: "crictl connects to CRI-O by default."
          )
        ),
      ] + registries(context) + mainRegistries(context) + unit(context) + (try runc(context))
  }

  /// Returns the drop-in that selects the packaged runc on cgroup v1, for which crun is deprecated.
  ///
  /// An existing node keeps its OCI runtime, because another one would not know its containers.
  ///
  /// Source: cri-o/packaging templates/latest/cri-o/bundle/10-crio.conf; cri-o/cri-o#6581.
  private static func runc(_ context: HostContext) throws -> [Resource] {
    let paths = context.facts.paths
    // Only the project has such packages for RHEL 7, so any mirror has the project's layout.
    let isProjects: Bool =
      context.crio.followsMinor
      || context.crio.source == .repository && context.facts.rhel7KernelBuild != nil
    let isBetter =
      context.facts.cgroup != .v2 && isProjects
      && !Catalog.standard.fact(.crioRepository, at: context.crioMinor).isEmpty
    guard paths.contains(Probe.crioRuntime) || isBetter && !paths.contains("\(Layout.kubelet)/pods")
    else { return [] }
    let reason = "The host had cgroup version 1 when it became a node."
    var keys = CRIOKeys(minor: context.crioMinor)
    try keys.set("runtime.default_runtime", .text("runc"), reason)
    return [.file(File(path: Probe.crioRuntime, text: keys.text, reason: reason))]
  }

  /// Returns the drop-in that pins these images, so that the kubelet's garbage collection keeps
  /// them.
  static func pins(_ images: [Resource], at minor: Minor) throws -> [File] {
    var names: [String] = []
    for case .image(let image) in images { names += [image.reference] + image.aliases }
    let reason =
      "Images from archives stay when the disk gets full, because no registry may have them."
    var keys = CRIOKeys(minor: minor)
    guard !names.isEmpty, try keys.setIfKnown("image.pinned_images", .texts(names), reason)
    else { return [] }
    return [
      File(path: "/etc/crio/crio.conf.d/51-kubewright-images.conf", text: keys.text, reason: reason)
    ]
  }

  /// Returns the file with the search registries; none for older releases, which list them in
  /// crio.conf.
  private static func registries(_ context: HostContext) -> [Resource] {
    let registries = context.imageRegistries
    guard Catalog.standard.has(.crioSearchRegistries, at: context.crioMinor) else { return [] }
    // The last drop-in wins, so `zz-` sorts this one after the crio.conf from CRI-O's packages.
    let path =
      Catalog.standard.has(.crioRegistriesDropIns, at: context.crioMinor)
      ? "/etc/containers/registries.conf.d/zz-kubewright.conf" : "/etc/containers/registries.conf"
    var text = TOMLText()
    text.set(
      "unqualified-search-registries",
      in: "",
      to: .texts(registries),
      reason: "Where images without a registry in their name are looked for."
    )
    return [
      .file(
        File(
          path: path,
          text: text.text + CRIORegistries(context).inMainFile,
          reason: "The registries of images whose name has none."
        )
      )
    ]
  }

  /// Returns a replacement for the registries.conf that skopeo's packages bring on hosts with yum.
  ///
  /// That file has the first format, with which newer releases of CRI-O do not start.
  private static func mainRegistries(_ context: HostContext) -> [Resource] {
    guard context.facts.packageManager == .yum || context.facts.rhel7KernelBuild != nil,
      !Catalog.standard.has(.crioFirstRegistriesFormat, at: context.crioMinor)
    else { return [] }
    return [
      .file(
        File(
          path: "/etc/containers/registries.conf",
          text: "# Written by kubewright.\n# The settings are in registries.conf.d.\n",
          reason: "CRI-O rejects the format of the distribution's file."
        )
      )
    ]
  }

  /// Returns the drop-in with which containers outlive a restart of a packaged CRI-O.
  ///
  /// With the driver cgroupfs, each conmon and shim stays in CRI-O's cgroup, and the packaged unit
  /// has no `KillMode`. The unit does not depend on this file: systemd must have loaded it before
  /// the next restart, and needs no restart to do so.
  ///
  /// Source: cri-o internal/config/cgmgr/cgroupfs_linux.go, applyWorkloadSettings; cri-o/packaging
  /// templates/latest/cri-o/bundle/crio.service.
  static func killMode(_ context: HostContext) -> [Resource] {
    guard context.crio.source != .host else { return [] }
    return [
      .file(
        File(
          path: "\(UnitFile.directory)/\(CRIO.unit).d/80-kubewright-pods.conf",
          text: "# Written by kubewright.\n[Service]\nKillMode=process\n",
          reason: "Containers and their logs continue when CRI-O restarts."
        )
      )
    ]
  }

  /// Returns a unit file if the host provides CRI-O itself; packages come with their own unit.
  private static func unit(_ context: HostContext) -> [Resource] {
    guard context.crio.source == .host else { return [] }
    let unit = UnitFile(
      name: CRIO.unit,
      description: "CRI-O, runs containers for Kubernetes",
      after: ["network-online.target"],
      wants: ["network-online.target"],
      command: [context.facts.tools["crio"] ?? "/usr/local/bin/crio"],
      service: [
        ("Type", "notify"), ("Environment", "GOTRACEBACK=crash"), ("TasksMax", "infinity"),
        ("LimitNPROC", "1048576"), ("LimitCORE", "infinity"),
        ("TimeoutStartSec", UnitFile.noLimit),
      ] + UnitFile.alwaysRestarted
        + (context.facts.mayLowerOOMScore ? [("OOMScoreAdjust", "-999")] : [])
        // Containers and their monitors keep running when CRI-O restarts.
        + [("KillMode", "process"), ("Delegate", "yes")]
    )
    return [.file(unit.file(reason: "Starts CRI-O, which was installed without a package."))]
  }
}
