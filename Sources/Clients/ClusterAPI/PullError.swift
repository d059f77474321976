// SPDX-License-Identifier: Apache-2.0

import Values

/// Why a runtime could not pull an image, without the prefixes that each component adds.
struct PullError: Sendable, Equatable {
  /// `dial tcp 192.0.2.1:443: connect: connection refused`.
  let reason: String

  /// The prefixes of containerd, CRI-O, Docker and the kubelet.
  private static let prefixes = [
    "Failed to pull image ", "rpc error: code = ", "failed to pull and unpack image ",
    "failed to resolve reference ", "failed to resolve image: ", "failed to do request: ",
    "Error response from daemon: ",
  ]

  init(_ message: String) {
    var rest = message[...]
    while let prefix = Self.prefixes.first(where: rest.hasPrefix) {
      rest = rest.dropFirst(prefix.count)
      // Some prefixes continue with an image's name or a code.
      guard !prefix.hasSuffix(": ") else { continue }
      let end = prefix.hasPrefix("rpc") ? " desc = " : "\": "
      guard let range = rest.firstRange(of: end) else { break }
      rest = rest[range.upperBound...]
    }
    reason = TerminalText.escape(String(rest))
  }

  var remedy: String {
    func says(_ words: String...) -> Bool { words.contains { reason.contains($0) } }
    // Public registries block the addresses of some hosting providers, and no login helps then.
    if says("Forbidden", ": 403", " 403 ") {
      return "the registry may block the node's address: set a mirror in spec.registries, or give "
        + "the host another public address; for a private image, correct the registry's login"
    }
    if says("401", "unauthorized", "authorization", "auth credentials") {
      return "correct the registry's login in spec.registries"
    }
    if says("x509") { return "set the registry's CA: caFile in spec.registries" }
    if says("HTTP response to HTTPS") {
      return "the registry uses plain HTTP: set protocol: http in spec.registries"
    }
    if says("not found", "manifest unknown") { return "correct the image's name or tag" }
    return "allow the nodes to reach the registry, set a mirror in spec.registries, or put the "
      + "image's archive into images/ of a directory in spec.artifacts.sources"
  }
}
