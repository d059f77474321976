// SPDX-License-Identifier: Apache-2.0

package import Values

/// The results of a join probe; each text is one line and safe to print.
package struct JoinEvidence: Sendable, Equatable {
  package enum Resolution: Sendable, Equatable {
    /// The host has no DNS lookup tool.
    case unknown
    /// The endpoint is an IP address.
    case notNeeded
    case failed
    case addresses([String])
  }

  package enum AuthorityFile: String, Sendable {
    case missing
    /// The file exists, but has no certificate.
    case empty
    case ok
  }

  /// A connection to the endpoint that trusts only the cluster's certificate authority.
  package struct Connection: Sendable, Equatable {
    /// curl's exit code.
    package var exitCode: Int
    package var status: Int
    /// Whether the TCP connection was established.
    package var connected: Bool
    package var address: String
    /// curl's error message.
    package var message: String
  }

  /// The result of the credential command.
  package struct Credential: Sendable, Equatable {
    package enum Token: String, Sendable {
      case none
      /// `k8s-aws-v1.` and a URL.
      case eks
      /// `k8s-aws-v1.` without a valid URL.
      case malformed
      /// Another kind of bearer token.
      case other
    }
    package var exitCode: Int
    /// The last line of standard error.
    package var message = ""
    package var expiration: Timestamp?
    package var token = Token.none

    /// Whether the command timed out.
    package var timedOut: Bool { [124, 137, 143].contains(exitCode) }
  }

  /// The STS response to the presigned request in the token.
  package struct Identity: Sendable, Equatable {
    package var exitCode: Int
    package var status: Int
    package var arn: CallerARN?
    /// The STS error code, such as ExpiredToken.
    package var code = ""
    package var message = ""
  }

  /// Whether instance metadata has credentials; checked if the credential command returned none.
  package struct Metadata: Sendable, Equatable {
    package var exitCode: Int
    package var status: Int
    package var role = ""
  }

  /// A response of the Kubernetes API, or of the service that gives hybrid nodes their credentials.
  package struct Response: Sendable, Equatable {
    package var exitCode: Int
    package var status: Int
    /// The message of the Status object, or of curl.
    package var message = ""
    /// The conditions of a Node.
    package var conditions: [Condition] = []
  }

  /// A condition of a node.
  package struct Condition: Sendable, Equatable {
    package var type: String
    /// `True`, `False` or `Unknown`.
    package var status: String
    package var reason = ""
    package var message = ""
  }

  /// The properties of a systemd unit, and the end of its log.
  package struct Service: Sendable, Equatable {
    /// `LoadState`, `ActiveState` and others; empty if the host has no systemd.
    package var properties: [String: String] = [:]
    package var log: [String] = []
  }

  package var hasCurl = false
  package var nameservers: [String] = []
  package var resolution = Resolution.unknown
  package var authority = AuthorityFile.missing
  package var connection: Connection?
  /// The host's clock when it connected to the endpoint, in seconds since 1970.
  package var clock: Int?
  /// The host's clock minus the endpoint's, in seconds.
  package var serverSkew: Int?
  package var credential: Credential?
  package var metadata: Metadata?
  /// Whether a hybrid node reaches the service that gives it credentials.
  package var credentialService: Response?
  /// The host in the token's URL.
  package var stsHost = ""
  /// The region in the token's signature.
  package var signedRegion = ""
  package var identity: Identity?
  package var node: Response?
  package var whoami: Response?
  package var kubelet = Service()
  package var runtime = Service()
  package var hasCNIDirectory = false
  package var cniFiles: [String] = []

  package init() {}

  /// The user name in the API's access errors.
  package var user: String? {
    for answer in [whoami, node] {
      guard let message = answer?.message, message.contains("forbidden"),
        let start = message.ranges(of: "User \"").first
      else { continue }
      let name = message[start.upperBound...].prefix { $0 != "\"" }
      if !name.isEmpty { return String(name) }
    }
    return nil
  }

  /// The name of the node as which the cluster knows the host; nil if it knows it as none.
  package var knownNode: String? {
    guard let user, user.hasPrefix(AccessMapping.nodePrefix) else { return nil }
    return String(user.dropFirst(AccessMapping.nodePrefix.count))
  }

  /// Whether the API accepted the token, even if it refused the request.
  var isAuthenticated: Bool {
    [node, whoami].contains { answer in
      answer.map { $0.exitCode == 0 && $0.status != 401 && (200..<500).contains($0.status) }
        ?? false
    }
  }
}

extension JoinEvidence {
  /// Whether the node is Ready.
  package var isReady: Bool {
    node?.status == 200
      && node?.conditions.contains { $0.type == "Ready" && $0.status == "True" } == true
  }
}
