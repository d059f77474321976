// SPDX-License-Identifier: Apache-2.0

package import Resources
package import Spec
import Values

/// The settings that the spec cannot change because a running host's pods and data depend on them.
package struct ImmutableHostSettings: Sendable, Equatable {
  /// The runtime of the host's pods; nil if the host is not a node yet.
  package var engine: RuntimeEngine?
  package var podNetwork = CNIType.none
  /// nil if flannel's settings were not read.
  package var backend: FlannelBackend?
  /// The domain in which pods look for services; nil if the kubelet's configuration was not read.
  package var domain: String?
  /// The directory of etcd's data; nil if the host is not a member.
  package var etcdDirectory: String?
  /// The name of its node; nil if the kubelet's unit was not read.
  package var nodeName: String?
  /// The path of the kubelet's configuration, which depends on the profile.
  package var kubeletConfig: String?
  /// CRI-O's storage driver; nil if its configuration was not read.
  package var storageDriver: String?

  /// Prints the releases of a host's binaries, and its addresses for services.
  package static let installationScript = Shell.library(PackageResources.installation_sh) + "\n"

  /// Reads the settings from a host's resources and their observed state.
  ///
  /// `observed` is nil for the desired state. Otherwise the node settings count only if the kubelet
  /// has run, because the manifest of an interrupted run also lists resources that were never
  /// installed.
  package init(_ resources: [ResourceID], observed: [ResourceID: Observation]? = nil) {
    let ids = Set(resources)
    func has(_ unit: String) -> Bool { ids.contains(ResourceID(kind: Unit.kind, name: unit)) }
    // On switches, files and directories are stored on flash.
    func path(_ kind: String, _ usual: String) -> String? {
      [usual, Layout.flash + usual].first { ids.contains(ResourceID(kind: kind, name: $0)) }
    }
    if has("etcd.service") { etcdDirectory = path(Directory.kind, Layout.etcdData) }
    guard has("kubelet.service") else { return }
    let kubelet = observed?[ResourceID(kind: Unit.kind, name: "kubelet.service")]?.attributes
    let hasRun = kubelet?["active"] == "active" || kubelet?["stamp"] != nil
    guard observed == nil || hasRun else { return }
    engine =
      has("docker.service")
      ? .docker : has(CRIO.unit) ? .crio : has("containerd.service") ? .containerd : nil
    if has("flanneld.service") {
      podNetwork = .flannel
    } else if path(File.kind, InstalledPodNetwork.configuration) != nil {
      podNetwork = path(File.kind, PodTunnels.script) == nil ? .bridge : .vxlan
    }
    func content(_ usual: String) -> [UInt8]? {
      path(File.kind, usual).flatMap { observed?[ResourceID(kind: File.kind, name: $0)]?.content }
    }
    backend = content(Flannel.settings).flatMap(Flannel.backend)
    domain = content(Layout.kubeletConfig).flatMap(KubeletConfiguration.domain)
    nodeName = content("\(UnitFile.directory)/kubelet.service").flatMap(Self.nodeName)
    kubeletConfig = path(File.kind, Layout.kubeletConfig)
    storageDriver =
      [CRIOConfiguration.dropIn, CRIOConfiguration.mainFile].lazy.compactMap(content)
      .compactMap { Self.value(after: "storage_driver =", in: $0) }.first
  }

  private static func value(after key: String, in file: [UInt8]) -> String? {
    String(decoding: file, as: UTF8.self).split(separator: "\n").first { $0.hasPrefix(key) }
      .map { $0.dropFirst(key.count).filter { !" \"'".contains($0) } }
  }

  /// Reads the node name from a unit that Kubewright wrote; adopted hosts' units may use variables.
  private static func nodeName(in unit: [UInt8]) -> String? {
    guard unit.starts(with: "# Written by kubewright.".utf8) else { return nil }
    let flag = "--hostname-override="
    return String(decoding: unit, as: UTF8.self).split(whereSeparator: \.isWhitespace)
      .first { $0.hasPrefix(flag) }.map { String($0.dropFirst(flag.count)) }
  }
}
