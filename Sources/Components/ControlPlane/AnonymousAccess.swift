// SPDX-License-Identifier: Apache-2.0

import Catalog
import Resources
import Values

/// The access of clients without a certificate or token.
///
/// They can read only the health of the API server, so load balancers need no credentials. Before
/// Kubernetes 1.32, access cannot be limited to that, so they have none.
enum AnonymousAccess {
  private static func isLimited(_ context: HostContext) -> Bool {
    Catalog.standard.has(.anonymousPaths, at: context.minor)
  }

  /// The API server accepts only one of the two flags.
  static func flag(_ context: HostContext) -> Flag {
    isLimited(context)
      ? .set("authentication-config", Layout.authentication) : .set("anonymous-auth", "false")
  }

  static func files(_ context: HostContext) -> [Resource] {
    guard isLimited(context) else { return [] }
    let version = Catalog.standard.fact(.authenticationConfigAPIVersion, at: context.minor)
    let document: JSONValue = [
      "apiVersion": .string(version), "kind": "AuthenticationConfiguration",
      "anonymous": [
        "enabled": true,
        "conditions": [["path": "/livez"], ["path": "/readyz"], ["path": "/healthz"]],
      ],
    ]
    return [
      .file(
        File(
          path: Layout.authentication,
          text: document.yaml,
          mode: 0o600,
          reason:
            "Lets load balancers read the API server's health without credentials, and nothing else."
        )
      )
    ]
  }
}
