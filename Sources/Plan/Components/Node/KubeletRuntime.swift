// SPDX-License-Identifier: Apache-2.0

import Spec

/// How the kubelet connects to the container runtime.
struct KubeletRuntime {
  /// The unit that must start before the kubelet.
  let unit: String
  /// The CRI socket; nil if the kubelet uses Docker directly.
  let socket: String?

  init(_ context: HostContext) {
    switch context.host.runtime.engine {
    case .containerd:
      unit = RuntimeEngine.containerd.unit
      socket = Layout.containerdSocket
    case .crio:
      unit = RuntimeEngine.crio.unit
      socket = CRIO.socket
    case .docker where Docker.usesShim(context):
      unit = RuntimeEngine.docker.unit
      socket = nil
    case .docker:
      unit = CRIDockerd.unit
      socket = Layout.criDockerSocket
    }
  }

  /// The CNI flags of a kubelet that uses Docker directly.
  ///
  /// Other runtimes configure CNI themselves.
  var shimFlags: [Flag] {
    socket == nil
      ? [
        .set("network-plugin", "cni"),
        .set("cni-conf-dir", Layout.cniConfigurations),
        .set("cni-bin-dir", Layout.cniPlugins),
      ] : []
  }
}
