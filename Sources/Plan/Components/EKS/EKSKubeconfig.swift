// SPDX-License-Identifier: Apache-2.0

import Catalog
import Essentials
import Spec
import Values

/// Kubeconfigs for an EKS cluster.
///
/// They contain no key, but name a credential plugin that gets tokens.
package enum EKSKubeconfig {
  /// Returns a kubeconfig for a person, which gets tokens with their AWS credentials.
  package static func text(_ eks: EKSMembership) -> String {
    let authority = Data(eks.authority.utf8).base64EncodedString()
    return document(
      eks,
      authority: ("certificate-authority-data", .string(authority)),
      user: "aws",
      // Every client from 1.11 on reads this version.
      apiVersion: "client.authentication.k8s.io/v1beta1",
      command: ("kubewright", ["eks", "token", "--cluster-name", eks.cluster]),
      environment: settings(of: eks)
    ).yaml
  }

  /// The path of the cluster's CA in the kubelet's kubeconfig.
  package static let authorityPath = "\(Layout.pki)/ca.crt"

  /// Returns the environment of the credential plugin that gets a kubelet's tokens.
  package static func environment(of eks: EKSMembership) -> [String: String] {
    var eks = eks
    // A VPC endpoint for STS is not passed on. The plugin only signs the host name into the token
    // and never connects to it, and EKS rejects tokens that are signed for a VPC endpoint.
    if eks.stsEndpoint?.contains(".vpce.") == true { eks.stsEndpoint = nil }
    return settings(of: eks).merging(eks.hybrid?.environment ?? [:]) { $1 }
  }

  /// Returns the settings that all clients use to get tokens for the cluster.
  private static func settings(of eks: EKSMembership) -> [String: String] {
    // The regional STS endpoint is closer than the global one, which some partitions lack.
    var environment = ["AWS_REGION": eks.region, "AWS_STS_REGIONAL_ENDPOINTS": "regional"]
    environment["AWS_ENDPOINT_URL_STS"] = eks.stsEndpoint
    return environment
  }

  /// Returns the kubelet's kubeconfig, which gets tokens for the instance's role.
  static func ofKubelet(_ eks: EKSMembership, at minor: Minor) -> JSONValue {
    document(
      eks,
      authority: ("certificate-authority", .string(authorityPath)),
      user: "kubelet",
      apiVersion: Catalog.standard.fact(.execCredentialAPIVersion, at: minor),
      command: eks.authenticator.command(cluster: eks.cluster),
      environment: environment(of: eks)
    )
  }

  /// Returns environment variables in the format of Kubernetes' configuration files.
  static func variables(_ environment: [String: String]) -> JSONValue {
    .array(
      environment.sorted { $0.key < $1.key }
        .map { ["name": .string($0.key), "value": .string($0.value)] }
    )
  }

  private static func document(
    _ eks: EKSMembership,
    authority: JSONValue.Entry,
    user: String,
    apiVersion: String,
    command: (command: String, arguments: [String]),
    environment: [String: String]
  ) -> JSONValue {
    let exec: JSONValue = [
      "apiVersion": .string(apiVersion), "command": .string(command.command),
      "args": .strings(command.arguments), "env": variables(environment),
    ]
    let context: JSONValue = ["cluster": .string(eks.cluster), "user": .string(user)]
    return [
      "apiVersion": "v1", "kind": "Config",
      "clusters": [
        [
          "name": .string(eks.cluster),
          "cluster": .ordered([("server", .string(eks.endpoint)), authority]),
        ]
      ],
      "contexts": [["name": .string(user), "context": context]],
      "current-context": .string(user),
      "users": [["name": .string(user), "user": ["exec": exec]]],
    ]
  }
}
