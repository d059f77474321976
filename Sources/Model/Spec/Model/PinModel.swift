// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// The keys that replace the catalog's releases, digests and images.
enum PinModel {
  private static let binaries: [String] = Software.allCases.filter { !$0.hasOwnKey }.map(\.rawValue)
  private static let addons: [String] = Addon.all.map(\.name)

  static let versions: Field<ClusterSpec> = .conditional(
    "versions",
    \.artifacts.versions,
    Codec<[String: String]>.map(keys: binary, values: release),
    none: [:],
    absent: "the releases that come with Kubewright",
    change: .limited("An older minor of containerd.")
  ) { "The releases of these components: \(binaries.joined(separator: ", "))." }

  static let digests: Field<ClusterSpec> = .conditional(
    "digests",
    \.artifacts.digests,
    Codec<[String: String]>.map(keys: download, values: digest),
    none: [:],
    absent: "the digests that Kubewright pins, or else the source's",
    change: .nextRun
  ) { "The digests that downloads must have. With `source`, the source's checksum file decides." }

  static let images: Field<ClusterSpec> = .conditional(
    "images",
    \.addons.images,
    Codec<[String: String]>.map(keys: addon, values: image),
    none: [:],
    absent: "the images that come with Kubewright",
    change: .applied
  ) { "The images of these add-ons: \(addons.joined(separator: ", "))." }

  private static func require(_ word: String, among words: [String]) throws(ParseError) {
    guard !words.contains(word) else { return }
    throw ParseError(
      "is unknown",
      allowed: words,
      suggestion: NearestSpelling.of(word, among: words)
    )
  }

  private static var binary: Codec<String> {
    Codec<String>.text("a component", example: "runc", pattern: "^[a-z-]+$") {
      (text) throws(ParseError) in
      if let software = Software(rawValue: text), software.hasOwnKey {
        throw ParseError("is unknown here: use spec.\(software.key)")
      }
      try require(text, among: binaries)
      return text
    }
  }

  private static var addon: Codec<String> {
    Codec<String>.text("an add-on", example: "coredns", pattern: "^[a-z-]+$") {
      (text) throws(ParseError) in
      try require(text, among: addons)
      return text
    }
  }

  private static var download: Codec<String> {
    Codec<String>.text("BINARY or BINARY/ARCH", example: "runc", pattern: "^[a-z0-9/-]+$") {
      (text) throws(ParseError) in
      let name: String = String(text.prefix { $0 != "/" })
      try require(name, among: Software.allCases.map(\.rawValue))
      let machines: [String] = ["linux-amd64", "linux-arm64", "darwin-amd64", "darwin-arm64"]
      let hosts: [String] = Architecture.allCases.map(\.rawValue)
      let platforms: [String] =
        switch Software(rawValue: name) {
        case .helm: machines
        case .restic: hosts + machines
        default: hosts
        }
      try require(text, among: [name] + platforms.map { "\(name)/\($0)" })
      return text
    }
  }

  /// A release version; YAML parses gVisor's `DATE.N` versions as numbers.
  private static var release: Codec<String> {
    Codec<String>.text(
      "a release",
      example: "1.5.4",
      pattern: "^v?[0-9][0-9a-z.-]+$",
      mayBeNumber: true
    ) {
      (text) throws(ParseError) in
      let format = /v?([0-9]+\.[0-9]+\.[0-9]+(?:-[0-9a-z.]+)?|[0-9]{8}\.[0-9]+)/
      return text.wholeMatch(of: format).map { String($0.1) }
    }
  }

  private static var digest: Codec<String> {
    Codec<String>.word(
      "sha256:HEX or the word source",
      example: Pins.trustsSource,
      pattern: "^(\(Pins.trustsSource)|sha256:[0-9a-f]{64})$"
    )
  }

  private static var image: Codec<String> {
    Codec<String>.word(
      "an image with its tag",
      example: "registry.example.com/coredns:v1.14.7",
      pattern:
        "^([a-z0-9.-]+(:[0-9]+)?/)?[a-z0-9][a-z0-9._/-]*:[A-Za-z0-9_][A-Za-z0-9._-]*(@sha256:[0-9a-f]{64})?$",
      maximumLength: 400
    )
  }
}
