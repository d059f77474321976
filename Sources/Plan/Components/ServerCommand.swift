// SPDX-License-Identifier: Apache-2.0

package import Catalog
import Resources

/// How a host starts one of Kubernetes' server components.
package struct ServerCommand: Sendable, Equatable {
  package var program: ServerProgram
  /// The path of the binary on this machine.
  package var file: String
  package var arguments: [String]
  /// The content of the configuration file of the kubelet or of kube-proxy.
  package var configuration: String?

  package init(
    program: ServerProgram,
    file: String,
    arguments: [String],
    configuration: String? = nil
  ) {
    self.program = program
    self.file = file
    self.arguments = arguments
    self.configuration = configuration
  }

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
    let configurations = [ServerProgram.kubelet: Layout.kubeletConfig, .proxy: Layout.proxyConfig]
    return ServerProgram.allCases.compactMap { program in
      let command = UnitFile.command(
        in: texts["\(UnitFile.directory)/\(program.rawValue).service"] ?? ""
      )
      guard let path = command.first, let file = files[path] else { return nil }
      return Self(
        program: program,
        file: file,
        arguments: Array(command.dropFirst()),
        configuration: configurations[program].flatMap { texts[$0] }
      )
    }
  }
}
