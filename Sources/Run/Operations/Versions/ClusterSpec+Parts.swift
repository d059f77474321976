// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Catalog
import Engine
import Spec
import Values

extension ClusterSpec {
  /// The binaries, add-ons and presets that the cluster gets from Kubewright.
  var versionedParts: [VersionedPart] {
    let binaries: [VersionedPart] = software.map { part(of: $0) }
    // EKS provides its own CoreDNS.
    let enabled: [Addon] = Addon.all.filter {
      $0.isEnabled(self) && !(isEKS && $0.kind == .coreDNS)
    }
    return binaries + enabled.map { part(of: $0) } + presets.compactMap { part(ofPreset: $0) }
  }

  private func part(of software: Software) -> VersionedPart {
    let catalog = Catalog.standard
    let release: String = version(of: software)
    var part = VersionedPart(
      name: software.rawValue,
      version: software.hasOwnKey ? "v\(release)" : release,
      known: software.upstream.fact.map { catalog.values($0) } ?? [],
      line: "\(software.key): VERSION"
    )
    if let project = software.upstream.project {
      part.list = Self.tags(of: project, like: software.upstream.tagPrefix + release)
    } else if software == .kubernetes {
      let firsts: [String] = catalog.minors.map { "\($0).0" }
      part.known = firsts + [catalog.proven.description, catalog.newest.description]
      part.list = .kubernetes(kubernetes.version)
      part.endOfLife = ReleaseStatus(kubernetes.version).endOfLife
    }
    return part
  }

  private func part(of addon: Addon) -> VersionedPart {
    func tag(_ image: String) -> String { String(image.split(separator: ":").last ?? "") }
    let own: String = String(image(of: addon).prefix { $0 != "@" })
    let repository: String = String(own.dropLast(tag(own).count))
    return VersionedPart(
      name: addon.name,
      version: tag(own),
      known: Catalog.standard.values(addon.image).filter { $0.hasPrefix(repository) }.map(tag),
      list: .image(own),
      line: "addons.images.\(addon.name): \(repository)VERSION",
      workload: addon.workload
    )
  }

  /// Returns nil if its chart is a path, which has no version in the spec.
  private func part(ofPreset preset: Preset) -> VersionedPart? {
    guard let release = preset.releases.last, let workload = release.workload,
      let chosen = allCharts.first(where: { $0.name == release.name })?.version
    else { return nil }
    return VersionedPart(
      name: release.name,
      version: chosen,
      known: Catalog.standard.values(release.version),
      list: Self.tags(of: preset.project, like: "v" + VersionedPart.bare(chosen)),
      line: "charts: [{name: \(release.name), version: VERSION}]",
      workload: preset.agent
        ?? "\(preset.namespace)/\(workload.kind.lowercased())s/\(workload.name)"
    )
  }

  /// Returns the tag list for one major release.
  private static func tags(of project: String, like tag: String) -> ReleaseList {
    .gitHub(project: project, prefix: String(tag.prefix { $0 != "." }))
  }
}
