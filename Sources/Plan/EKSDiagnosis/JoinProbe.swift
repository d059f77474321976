// SPDX-License-Identifier: Apache-2.0

package import Values

/// A read-only script that finds out why a host does not join its EKS cluster.
///
/// The script checks each link that a kubelet needs: the endpoint's name, port and certificate, the
/// clock, the credential command, the responses of STS and the API to its token, and the node's
/// services. `JoinEvidence.parse` reads the output, and `JoinDiagnosis.findings` explains it.
package struct JoinProbe: Sendable, Equatable {
  /// The name of the EKS cluster, which is part of the token's signature.
  package var cluster: String
  /// `https://HASH.gr7.us-west-2.eks.amazonaws.com`.
  package var endpoint: String
  /// The file with the cluster's certificate authority.
  package var authorityPath: String
  /// The exec credential plugin and its arguments in the kubelet's kubeconfig.
  package var credentialCommand: [String]
  /// The plugin's environment from the kubelet's unit and kubeconfig; it may have secrets.
  package var credentialEnvironment: [String: String]
  /// The URL of the service that gives hybrid nodes their AWS credentials; nil: the host is an EC2
  /// instance.
  package var credentialService: String?
  /// Whether that service is AWS Systems Manager, not IAM Roles Anywhere.
  package var usesSystemsManager: Bool
  /// The name that the kubelet should register.
  package var nodeName: String
  package var kubeletUnit: String = "kubelet.service"
  /// Such as `containerd.service`.
  package var runtimeUnit: String
  package var cniDirectory: String

  package init(
    cluster: String,
    endpoint: String,
    authorityPath: String,
    credentialCommand: [String],
    credentialEnvironment: [String: String] = [:],
    credentialService: String? = nil,
    usesSystemsManager: Bool = false,
    nodeName: String,
    runtimeUnit: String,
    cniDirectory: String = "/etc/cni/net.d"
  ) {
    self.cluster = cluster
    self.endpoint = endpoint
    self.authorityPath = authorityPath
    self.credentialCommand = credentialCommand
    self.credentialEnvironment = credentialEnvironment
    self.credentialService = credentialService
    self.usesSystemsManager = usesSystemsManager
    self.nodeName = nodeName
    self.runtimeUnit = runtimeUnit
    self.cniDirectory = cniDirectory
  }

  /// The maximum duration of the script: the sum of its timeouts.
  package static let longest = Duration.seconds(150)

  /// An API path that does not exist; the API's access error contains the user's name, in all
  /// versions.
  static let nowhere = "/kubewright-join"

  /// The endpoint's host without port and brackets.
  package var endpointHost: String {
    let rest = endpoint.hasPrefix("https://") ? endpoint.dropFirst(8) : endpoint[...]
    let authority = rest.prefix { $0 != "/" }
    if authority.hasPrefix("[") { return String(authority.dropFirst().prefix { $0 != "]" }) }
    return String(authority.prefix { $0 != ":" })
  }

  /// The endpoint without trailing slashes.
  var base: String {
    String(endpoint.reversed().drop { $0 == "/" }.reversed())
  }

  /// The script for the host's sh; run it as root over standard input, because it may have secrets.
  package var script: String {
    let exports = credentialEnvironment.filter { Self.isName($0.key) }.sorted { $0.key < $1.key }
      .map { "  \($0.key)=\(Shell.quote($0.value))\n  export \($0.key)\n" }.joined()
    return """
      #!/bin/sh
      # kubewright: finds out why this host does not join its cluster, and changes nothing.
      \(Self.tools)
      patience=8
      endpoint=\(Shell.quote(base))
      host=\(Shell.quote(endpointHost))
      authority=\(Shell.quote(authorityPath))
      cluster=\(Shell.quote(cluster))
      credential_service=\(Shell.quote(credentialService ?? ""))
      node=\(Shell.quote(nodeName.percentEncoded))
      nowhere=\(Self.nowhere)
      cni=\(Shell.quote(cniDirectory))
      kubelet=\(Shell.quote(kubeletUnit))
      runtime=\(Shell.quote(runtimeUnit))
      # Sets the kubelet's environment. Call it in a subshell.
      environment() {
        :
      \(exports)}
      credential_command() {
        limit 10 \(Shell.command(credentialCommand.isEmpty ? [""] : credentialCommand))
      }

      \(Self.network)

      \(Shell.library(PackageResources.identity_sh))

      \(Shell.library(PackageResources.services_sh))

      \(Shell.library(PackageResources.join_sh))

      """
  }

  static let tools = Shell.library(PackageResources.tools_sh)
  static let network = Shell.library(PackageResources.network_sh)

  /// Validates an environment variable name, because the script uses it in an assignment.
  private static func isName(_ text: String) -> Bool {
    guard let first = text.utf8.first, !(48...57).contains(first) else { return false }
    return text.utf8.allSatisfy {
      (65...90).contains($0) || (97...122).contains($0) || (48...57).contains($0) || $0 == 95
    }
  }
}

extension JoinProbe {
  /// Returns a script that checks the links which need no files on the host: name, port,
  /// certificate and clock.
  ///
  /// It takes 5 seconds at most if the endpoint does not answer, and removes its temporary files.
  /// Without curl it checks nothing.
  ///
  /// - Parameter pem: the cluster's certificate authority.
  /// - Returns: a script whose output `JoinEvidence.parse` reads.
  package func links(authority pem: String) -> String {
    """
    #!/bin/sh
    # kubewright: checks this host's connection to its cluster, and leaves nothing behind.
    # shellcheck disable=SC2034,SC2317,SC2329 # another script uses the same functions
    \(Self.tools)
    environment() { :; }
    endpoint=\(Shell.quote(base))
    host=\(Shell.quote(endpointHost))
    pem=\(Shell.quote(pem))
    credential_service=\(Shell.quote(credentialService ?? ""))
    authority='' patience=5

    \(Self.network)

    \(Shell.library(PackageResources.links_sh))

    """
  }

  /// Returns a script that asks the cluster whose token this is, and needs no files on the host.
  ///
  /// Run it over standard input. The answer is `JoinEvidence.knownNode`.
  package func user(of token: Sensitive, authority pem: String) -> Sensitive {
    Sensitive(
      """
      #!/bin/sh
      # kubewright: asks the cluster for this host's name, and leaves nothing behind.
      \(Self.tools)
      environment() { :; }
      endpoint=\(Shell.quote(base))
      pem=\(Shell.quote(pem))
      token=\(Shell.quote(token.revealText()))
      nowhere=\(Self.nowhere) patience=5

      \(Shell.library(PackageResources.identity_sh))

      \(Shell.library(PackageResources.user_sh))

      """
    )
  }

  /// A script whose output `joinedName(in:)` reads.
  package static let joinedNameScript: String =
    Shell.library(PackageResources.joined_name_sh) + "\n"

  /// Returns the name under which a host has joined its cluster; nil if it has not.
  package static func joinedName(in output: String) -> String? {
    output.split(separator: "\n").first { $0.hasPrefix("joined ") }.map { String($0.dropFirst(7)) }
  }
}
