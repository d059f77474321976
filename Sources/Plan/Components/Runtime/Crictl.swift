// SPDX-License-Identifier: Apache-2.0

import Resources
import Spec

/// The command line client of container runtimes, for the host's administrator.
enum Crictl: Component {
  static let configuration: String = "/etc/crictl.yaml"

  static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isWorker, context.host.runtime.hasCrictl else { return [] }
    var resources: [Resource] = [
      try context.binary("crictl", reason: "Lists and inspects the containers of this node.")
    ]
    // Hosts with CRI-O always have the file.
    if context.host.runtime.engine != .crio {
      let socket: String = KubeletRuntime(context).socket ?? "unix:///var/run/dockershim.sock"
      let text: String = "runtime-endpoint: \(socket)\nimage-endpoint: \(socket)\n"
      let reason: String = "crictl connects to the kubelet's runtime by default."
      resources.append(.file(File(path: configuration, text: text, reason: reason)))
    }
    return resources.staged(.prepare)
  }
}
