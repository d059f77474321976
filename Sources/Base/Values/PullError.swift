// SPDX-License-Identifier: Apache-2.0

/// Why a runtime could not pull an image, without the prefixes that each component adds.
package struct PullError: Sendable, Equatable {
  /// `dial tcp 192.0.2.1:443: connect: connection refused`.
  package let reason: String

  /// The prefixes of containerd, CRI-O, Docker and the kubelet.
  private static let prefixes = [
    "Failed to pull image ", "rpc error: code = ", "failed to pull and unpack image ",
    "failed to resolve reference ", "failed to resolve image: ", "failed to do request: ",
    "Error response from daemon: ",
  ]

  package init(_ message: String) {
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

  /// Returns the image if a line of the kubelet or the runtime reports a failed pull.
  package static func image(inLog line: String) -> String? {
    let isFault =
      line.contains("ailed to pull") || line.contains("ErrImagePull")
      || line.contains("ImagePullBackOff") || line.contains("failed to get sandbox image")
      || line.contains("PullImage") && line.contains("failed")
    guard isFault else { return nil }
    let text = line.replacing("\\", with: "")
    let places = [
      "get sandbox image \"", "pulling image \"", "pull image \"", "image=\"", "PullImage \"",
      "unpack image \"", "resolve reference \"",
    ]
    for place in places {
      guard let range = text.ranges(of: place).first else { continue }
      let name = String(text[range.upperBound...].prefix { $0 != "\"" })
      if !name.isEmpty, name.utf8.count < 256, !name.contains(" ") { return name }
    }
    return nil
  }

  package enum Cause {
    case throttled, blocked, login, authority, plainHTTP, missing
    /// The registry did not answer, or had an error of its own.
    case other
  }

  package var cause: Cause {
    // Only whole words count, because digests, ports and image names contain any text.
    let words: [Substring] = reason.lowercased().split { " ,;()".contains($0) }.map {
      $0.hasSuffix(":") ? $0.dropLast() : $0
    }
    let text: String = " \(words.joined(separator: " ")) "
    func says(_ phrases: String...) -> Bool { phrases.contains { text.contains(" \($0) ") } }
    if says("429", "toomanyrequests", "too many requests") { return .throttled }
    if says("403", "forbidden") { return .blocked }
    if says("401", "unauthorized", "authorization", "auth credentials") { return .login }
    if says("x509") { return .authority }
    if says("http response to https") { return .plainHTTP }
    return says("not found", "manifest unknown") ? .missing : .other
  }

  package var remedy: String {
    switch cause {
    case .throttled:
      "the registry limits the rate of pulls: wait, or set a login or a mirror in spec.registries"
    // Public registries block the addresses of some hosting providers, and no login helps then.
    case .blocked:
      "the registry may block the node's address: set a mirror in spec.registries, or give "
        + "the host another public address; for a private image, correct the registry's login"
    case .login: "correct the registry's login in spec.registries"
    case .authority: "set the registry's CA: caFile in spec.registries"
    case .plainHTTP: "the registry uses plain HTTP: set protocol: http in spec.registries"
    case .missing: "correct the image's name or tag"
    case .other:
      "allow the nodes to reach the registry, set a mirror in spec.registries, or put the "
        + "image's archive into images/ of a directory in spec.artifacts.sources"
    }
  }
}
