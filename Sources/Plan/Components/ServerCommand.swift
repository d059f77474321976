// SPDX-License-Identifier: Apache-2.0

package import Catalog
import Resources

/// How a host starts one of Kubernetes' server components.
package struct ServerCommand: Sendable, Equatable {
  package var component: KubernetesComponent
  /// The path of the binary on this machine.
  package var file: String
  package var arguments: [String]
  /// The content of the configuration file of the kubelet or of kube-proxy.
  package var configuration: String?

  /// The server commands of a host with these resources.
  package static func all(in resources: [StagedResource]) -> [Self] {
    var texts: [String: String] = [:]
    var files: [String: String] = [:]
    for item in resources {
      switch item.resource {
      case .file(let file): texts[file.path] = String(decoding: file.bytes, as: UTF8.self)
      case .binary(let binary): files[binary.path] = binary.source
      default: continue
      }
    }
    let configurations = [
      KubernetesComponent.kubelet: Layout.kubeletConfig, .proxy: Layout.proxyConfig,
    ]
    return KubernetesComponent.allCases.compactMap { component in
      let command = UnitFile.command(
        in: texts["\(UnitFile.directory)/\(component.rawValue).service"] ?? ""
      )
      guard let path = command.first, let file = files[path] else { return nil }
      return Self(
        component: component,
        file: file,
        arguments: Array(command.dropFirst()),
        configuration: configurations[component].flatMap { texts[$0] }
      )
    }
  }
}
