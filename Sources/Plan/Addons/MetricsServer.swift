// SPDX-License-Identifier: Apache-2.0

import Essentials
import PKI
import Spec
import Values

/// Computes the values for metrics-server.yaml: certificates, address types and resource requests.
enum MetricsServer {
  static func values(_ context: AddonContext) throws -> [String: JSONValue] {
    guard let credential = context.pki.leaves[.metricsServer], let key = credential.key else {
      throw Failure(.internalError, "the certificate \(LeafName.metricsServer) is missing")
    }
    // 1 millicore and 2 MiB per node, in steps of 100 nodes. Source: metrics-server's README.md.
    let size: Int = max(1, (context.cluster.hosts(with: .worker).count + 99) / 100) * 100
    // Without a cloud's controller, the address of a node is always an InternalIP.
    let types: [String] =
      context.cluster.kubernetes.cloudProvider == .none
      ? ["InternalIP"] : context.cluster.kubeletAddressTypes
    return [
      "addressFlag": .string("--kubelet-preferred-address-types=" + types.joined(separator: ",")),
      "certificate": base64(credential.certificate.utf8),
      "key": base64(key.reveal()),
      "caBundle": base64(context.pki.authority(.cluster).utf8),
      "cpu": "\(size)m",
      "memory": "\(2 * size)Mi",
    ]
  }

  private static func base64(_ bytes: some Sequence<UInt8>) -> JSONValue {
    .string(Data(bytes).base64EncodedString())
  }
}
