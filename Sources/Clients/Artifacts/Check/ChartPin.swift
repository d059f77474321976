// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// A preset's chart whose digest is in the catalog.
struct ChartPin: Sendable, Equatable {
  let repository: String
  let chart: String
  /// The name of the archive: `CHART-VERSION.tgz`.
  let file: String
  let digest: Digest

  /// The pinned charts of all supported minors, including previous defaults, each once.
  static var all: [Self] {
    let catalog = Catalog.standard
    return Preset.all.flatMap { preset in
      preset.releases.flatMap { release -> [Self] in
        let previous = catalog.minors.flatMap { catalog.previousValues(release.version, at: $0) }
        return Set(catalog.values(release.version) + previous).sorted().compactMap { version in
          preset.publication(ofChart: release.chart, version: version)?.digest.map {
            Self(
              repository: preset.repository,
              chart: release.chart,
              file: "\(release.chart)-\(version).tgz",
              digest: $0
            )
          }
        }
      }
    }
  }

  var indexURL: String { "\(repository)/index.yaml" }

  /// Returns the archive's URL in the repository's index; nil if the index does not list it.
  ///
  /// A URL in an index is either absolute or relative to the repository.
  func url(inIndex index: [UInt8]) -> String? {
    let name: [UInt8] = Array("/\(file)".utf8)
    let words: [ArraySlice<UInt8>] = index.split { $0 <= UInt8(ascii: " ") }
    let word: ArraySlice<UInt8>? =
      words
      .first { $0.elementsEqual(name.dropFirst()) || $0.suffix(name.count).elementsEqual(name) }
    guard let link = word.map({ String(decoding: $0, as: UTF8.self) }) else { return nil }
    return link.contains("://") ? link : "\(repository)/\(link)"
  }
}
