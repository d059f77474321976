// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

/// Messages of containerd 1.6 and 2.3 and of Docker 20.10.
@Suite struct PullErrorTests {
  private static let containerd =
    "rpc error: code = Unknown desc = failed to pull and unpack image \"r.example/a:1\": "
    + "failed to resolve reference \"r.example/a:1\": "

  @Test(arguments: [
    (
      "pulling from host r.example failed with status code [manifests 1]: 401 Unauthorized",
      "spec.registries"
    ),
    ("unexpected status from HEAD request to https://r.example/v2/: 401 Unauthorized", "login"),
    (
      "unexpected status from HEAD request to https://r.example/v2/: 403 Forbidden",
      "public address"
    ),
    ("r.example/a:1: not found", "name or tag"),
    ("dial tcp 192.0.2.1:443: connect: connection refused", "spec.artifacts.sources"),
    ("unexpected status from GET request to https://r.example/v2/: 429 Too Many Requests", "rate"),
    ("toomanyrequests: You have reached your unauthenticated pull rate limit", "rate"),
    ("r.example/a@sha256:e401f403a429: not found", "name or tag"),
    ("dial tcp 192.0.2.1:4031: i/o timeout", "spec.artifacts.sources"),
    ("x509: certificate signed by unknown authority", "caFile"),
    ("http: server gave HTTP response to HTTPS client", "protocol: http"),
  ])
  func findsTheReasonAndRemedy(reason: String, remedy: String) {
    for message in [
      Self.containerd + reason,
      "Failed to pull image \"r.example/a:1\": " + Self.containerd + reason,
      "rpc error: code = Unknown desc = Error response from daemon: " + reason, reason,
    ] {
      let error = PullError(message)
      #expect(error.reason == reason)
      #expect(error.remedy.contains(remedy))
    }
  }
}
