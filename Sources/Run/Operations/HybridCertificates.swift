// SPDX-License-Identifier: Apache-2.0

package import Essentials
import PKI
package import Spec

extension [CertificateStatus] {
  /// Reads the user-supplied certificates of hybrid nodes that are available on this machine.
  package init(ofHybridNodes cluster: ClusterSpec, now: Date = Date()) {
    guard let directory = cluster.controlPlane.eks?.hybrid?.certificates else {
      self = []
      return
    }
    self = cluster.hosts.compactMap { host in
      let path = "\(directory)/\(host.name).crt"
      guard let text = try? Data(contentsOf: URL(filePath: path)),
        let facts = CertificateFacts(pem: [UInt8](text))
      else { return nil }
      let daysLeft = Int((facts.notAfter.timeIntervalSince(now) / 86_400).rounded(.down))
      return CertificateStatus(
        name: path,
        signedBy: "",
        daysLeft: daysLeft,
        daysToRenewal: CertificateStatus.daysToRenewal(
          from: facts.notBefore,
          to: facts.notAfter,
          at: now
        )
      )
    }
  }
}
