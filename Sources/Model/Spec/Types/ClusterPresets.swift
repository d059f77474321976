// SPDX-License-Identifier: Apache-2.0

package import Catalog
import Values

extension CNIType {
  package var preset: Preset? {
    switch self {
    case .bridge, .vxlan, .none, .flannel: nil
    case .cilium: Preset.cilium
    case .calico: Preset.calico
    }
  }
}

extension SpecPath {
  static let cniType = SpecPath("spec", "network", "cni", "type")
  static let loadBalancer = SpecPath("spec", "addons", "loadBalancer")
  static let ingress = SpecPath("spec", "addons", "ingress")
}

extension ClusterSpec {
  package var presets: [Preset] { chosenPresets.map(\.preset) }

  /// Each preset with the key that turns it on.
  var chosenPresets: [(path: SpecPath, preset: Preset)] {
    guard !isEKS else { return [] }
    var chosen: [(path: SpecPath, preset: Preset)] = []
    if let preset = network.cni.preset { chosen.append((.cniType, preset)) }
    if addons.loadBalancer != nil { chosen.append((.loadBalancer, .metalLB)) }
    switch addons.ingress {
    case .none: break
    case .traefik: chosen.append((.ingress, .traefik))
    case .traefikOnHostPorts: chosen.append((.ingress, .traefikOnHostPorts))
    }
    return chosen
  }

  /// Returns the preset that has a release of this name.
  package func preset(ofChart name: String) -> Preset? {
    presets.first { $0.releases.contains { $0.name == name } }
  }

  /// Whether the spec, rather than the catalog, sets the version of a preset's release.
  package func choosesVersion(of release: Preset.Release, in preset: Preset) -> Bool {
    entry(of: release)?.isPath == true || writtenVersion(of: release, in: preset) != nil
  }

  /// The charts to install, in order, including the presets' charts.
  ///
  /// A preset's release that does not come first is installed at the position of its entry in
  /// `charts`. Without an entry it comes last, because its pods may need the user's pod network or
  /// cloud controller.
  package var allCharts: [ChartSpec] {
    guard usesCharts else { return [] }
    var first: [ChartSpec] = charts.filter(\.precedesPresets)
    var others = charts.filter { !$0.precedesPresets }
    for preset in presets {
      for release in preset.releases {
        let complete = chart(of: release, in: preset)
        if release.comesFirst {
          first.append(complete)
          others.removeAll { $0.name == release.name }
        } else if let index = others.firstIndex(where: { $0.name == release.name }) {
          others[index] = complete
        } else {
          others.append(complete)
        }
      }
    }
    return first + others
  }

  /// The credentials for the charts that Kubewright fetches.
  package var chartLogins: [RegistryCredentials] {
    charts.filter { !$0.isHandedOver }.compactMap(\.login)
  }

  func entry(of release: Preset.Release) -> ChartSpec? { charts.first { $0.name == release.name } }

  /// Returns the version that the spec sets; releases that share a version in the catalog also
  /// share it in the spec.
  private func writtenVersion(of release: Preset.Release, in preset: Preset) -> String? {
    let related = preset.releases.filter { $0.version == release.version }
    return ([release] + related).compactMap { entry(of: $0)?.version }.first
  }

  private func chart(of release: Preset.Release, in preset: Preset) -> ChartSpec {
    var chart = entry(of: release) ?? ChartSpec(name: release.name)
    chart.namespace = preset.namespace
    if preset.isPrivileged, chart.podSecurity == nil { chart.podSecurity = .privileged }
    guard !chart.isPath else { return chart }
    if chart.chart.isEmpty { chart.chart = release.chart }
    chart.repository = chart.repository ?? preset.repository
    // An upgrade may begin with an older minor, for which no chart is applied.
    let minor = max(kubernetes.version.minor, release.firstMinor)
    chart.version =
      writtenVersion(of: release, in: preset) ?? Catalog.standard.fact(release.version, at: minor)
    return chart
  }

  /// The ports that the presets' pods open on workers.
  package var presetPorts: [OpenPort] {
    presets.flatMap { preset in preset.ports.map { OpenPort($0, of: preset.title) } }
  }
}

extension OpenPort {
  fileprivate init(_ port: Preset.Port, of title: String) {
    switch port {
    case .tcp(let number, let use):
      self.init(ports: number...number, clients: .members, use: "\(title)'s \(use)")
    case .udp(let number, let use):
      self.init(ports: number...number, isUDP: true, clients: .members, use: "\(title)'s \(use)")
    case .exposed(let number, let use):
      self.init(ports: number...number, use: "\(title)'s \(use), from its clients")
    case .tunnel(let number, let use):
      self.init(ports: number...number, isUDP: true, clients: .tunnelEnds, use: "\(title)'s \(use)")
    }
  }
}
