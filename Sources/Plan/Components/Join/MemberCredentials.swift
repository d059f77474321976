// SPDX-License-Identifier: Apache-2.0

import PKI
import Resources
import Spec
import Values

/// The current API addresses, CA and token, which announce.sh prefers to those of the user data.
///
/// With these files, a member can rejoin although its user data predates a new CA or endpoint.
package enum MemberCredentials: Component {
  static let directory: String = "\(Layout.kubernetes)/join"

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard let name = context.host.membership?.group, let group = context.cluster.openGroup(name),
      let access = JoinAccess(group, of: context.cluster, pki: context.pki)
    else { return [] }
    let reason: String = "Lets the machine announce itself again if the cluster has removed it."
    let servers: String = JoinScript.servers(of: context.cluster).joined(separator: " ") + "\n"
    let authority: String = context.pki.authority(.cluster)
    let header: Sensitive = access.curlConfig
    let resources: [Resource] = [
      .directory(Directory(path: directory, mode: 0o700, reason: reason)),
      .file(File(path: "\(directory)/servers", text: servers, mode: 0o600, reason: reason)),
      .file(File(path: "\(directory)/authority", text: authority, mode: 0o600, reason: reason)),
      .file(
        File(path: "\(directory)/curlrc", content: .secret(header), mode: 0o600, reason: reason)
      ),
    ]
    return resources.staged(.workers)
  }
}
