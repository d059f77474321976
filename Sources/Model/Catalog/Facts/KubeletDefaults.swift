// SPDX-License-Identifier: Apache-2.0

package import Values

extension Catalog {
  /// The default values of the kubelet's configuration fields.
  package var kubeletDefaults: JSONValue { Self.kubeletDefaults }

  private static let kubeletDefaults: JSONValue = .ordered(
    String(decoding: PackageResources.kubelet_defaults_txt, as: UTF8.self).split(separator: "\n")
      .compactMap { line -> JSONValue.Entry? in
        let field: Substring = line.prefix { $0 != " " }
        return JSONValue.parse(Array(line.dropFirst(field.count).utf8)).map { (String(field), $0) }
      }
  )
}
