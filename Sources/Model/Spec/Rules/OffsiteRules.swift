// SPDX-License-Identifier: Apache-2.0

enum OffsiteRules {
  static let all: [SpecRule] = [ownServers, sftp]

  private static let ownServers = SpecRule("`offsite` does not work with EKS.") {
    spec,
    context in
    guard spec.isEKS, spec.offsite != nil else { return }
    context.error(OffsiteModel.path, "does not work with EKS")
  }

  private static let sftp = SpecRule(
    "An `offsite.repository` on SFTP needs `credentialsFile` and `hostKey`."
  ) { spec, context in
    guard let offsite = spec.offsite, offsite.repository.isSFTP, context.isSound(OffsiteModel.path)
    else { return }
    if offsite.credentialsFile == nil {
      context.error(
        OffsiteModel.path,
        "needs credentialsFile: a private key that the server accepts"
      )
    }
    if offsite.hostKey == nil {
      context.error(OffsiteModel.path, "needs hostKey: a line of the server's /etc/ssh/*.pub")
    }
  }
}
