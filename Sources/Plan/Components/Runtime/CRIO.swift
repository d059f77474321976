// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import Spec
import Values

/// The container runtime CRI-O with our configuration, from packages or already on the host.
package enum CRIO: Component {
  static let unit = "crio.service"
  /// Kubelets up to about 1.25 recognize CRI-O by this exact path, and then read its statistics
  /// from cAdvisor.
  ///
  /// Source: kubernetes/kubernetes pkg/kubelet/cadvisor/util.go, UsingLegacyCadvisorStats.
  static let socket = "unix:///var/run/crio/crio.sock"
  static let store = "/var/lib/containers"
  /// The package with CRI-O itself, in the project's repository.
  package static let packageName = "cri-o"

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isWorker, context.host.runtime.engine == .crio else { return [] }
    let repository = try CRIOPackages.repository(context)
    let packages = try CRIOPackages.packages(context)
    let files = try CRIOFiles.resources(context) + HTTPProxy.runtimeFiles(context)
    let registries = CRIORegistries(context)
    let delivered = try PreloadedImages(context, engine: ContainerImage.crio)
    let skopeo = delivered.archives.isEmpty ? [] : CRIOPackages.skopeo(context)
    let pins = try CRIOFiles.pins(delivered.images, at: context.crioMinor)
    let rereadsPins = Catalog.standard.has(.crioRereadsPins, at: context.crioMinor)
    let service = Resource.unit(
      Unit(
        name: unit,
        dependsOn: (packages + files).dependencies + (rereadsPins ? [] : pins.map(\.id)),
        rereads: registries.reread + (rereadsPins ? pins : []),
        reason: "CRI-O runs, now and after a reboot."
      )
    )
    let prepared: [Resource] =
      directories + CRIOFiles.killMode(context) + CRIOPackages.selinuxPolicy(context) + skopeo
    return (prepared + delivered.archives).staged(.prepare)
      // The repository changes only in the workers stage, so that not even a package update outside
      // Kubewright moves CRI-O to another minor before the kubelet.
      + (repository + packages + CRIOFiles.absences + files + registries.resources
      + pins.map(Resource.file) + delivered.images + [service]).staged(.workers)
  }

  /// Created before the packages, which would create them too: `reset` keeps directories that
  /// existed before Kubewright ran.
  private static let directories: [Resource] = [
    .directory(
      Directory(path: store, ownsContents: true, reason: "Images and containers' layers.")
    ),
    .directory(Directory(path: "/etc/crio", ownsContents: true, reason: "CRI-O's configuration.")),
    .directory(
      Directory(
        path: "/var/lib/crio",
        ownsContents: true,
        reason: "The last version of CRI-O that ran."
      )
    ),
  ]
}

extension HostContext {
  /// The minor of CRI-O.
  var crioMinor: Minor { host.runtime.version ?? minor }

  /// The registries to search for unqualified image names; on EKS, its own registry comes first.
  var imageRegistries: [String] {
    [eks.flatMap { EKSRegistry.host(in: $0.region) }].compactMap(\.self) + crio.registries
  }

  var crio: CRIOSpec { host.runtime.crio ?? CRIOSpec() }
}
