// SPDX-License-Identifier: Apache-2.0

package import Values

/// The versions and digests with which a spec overrides the catalog.
package struct Pins: Sendable, Equatable {
  /// The versions by software name, without a leading v.
  package var versions: [String: String]
  /// `sha256:HEX` or `source`, by `NAME` or `NAME/PLATFORM`.
  package var digests: [String: String]

  /// The keyword that selects the digest from the source's checksum file.
  package static let trustsSource: String = "source"

  package init(versions: [String: String] = [:], digests: [String: String] = [:]) {
    self.versions = versions
    self.digests = digests
  }

  /// Returns the release for a minor of Kubernetes; empty if there is none.
  package func version(of software: Software, at minor: Minor) -> String {
    if let chosen = versions[software.rawValue] { return chosen }
    return software.upstream.fact.map { Catalog.standard.fact($0, at: minor) } ?? ""
  }

  /// Returns the digest that the file at the publisher's `url` must have; nil if the source's
  /// checksum applies.
  package func pin(of software: Software, on platform: String, url: String) -> Pin? {
    let exact: String = "\(software.rawValue)/\(platform)"
    for key in [exact, software.rawValue] {
      guard let text = digests[key] else { continue }
      if text == Self.trustsSource { return nil }
      return Digest(hex: String(text.dropFirst("sha256:".count)))
        .map { Pin(digest: $0, key: key, isChosen: true) }
    }
    guard let known = Catalog.standard.publication(of: url)?.digest else { return nil }
    return Pin(digest: known, key: exact, isChosen: false)
  }
}

/// The digest that a download must have, regardless of the checksum that its source publishes.
package struct Pin: Sendable, Equatable {
  package let digest: Digest
  /// The key in `artifacts.digests` that sets or would override the digest.
  let key: String
  /// Whether the digest comes from the spec rather than the catalog.
  package let isChosen: Bool

  /// Returns the error for a `file` with the digest `found`.
  package func mismatch(of file: String, found: String, repair: String = "use another source")
    -> Failure
  {
    let origin: String = isChosen ? "its digest in the spec" : "the digest that Kubewright pins"
    return Failure(
      .artifact,
      "\(file) does not match \(origin)",
      why: "expected: \(digest)\nfound:    \(found)",
      remedy: "\(repair); or, if you trust this file, set \(key) in spec.artifacts.digests to its "
        + "digest (and name its release in the spec), or to `\(Pins.trustsSource)`"
    )
  }
}
