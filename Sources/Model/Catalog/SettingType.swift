// SPDX-License-Identifier: Apache-2.0

/// The type as which a component parses a flag or a field.
package enum SettingType: String, Sendable {
  case boolean
  case int32
  case int64
  case uint32
  case uint64
  case number
  case duration
  /// A Kubernetes quantity string, usually a bare number.
  case quantity
  /// A string with a byte quantity.
  case size
  /// A string with a quantity or a percentage.
  case threshold
  case text
  case list
  case mapping
}

extension SettingNames {
  /// Returns the type of a flag, or of a field with the names of all its levels.
  ///
  /// The level `*` stands for the items of a list. Returns nil for a flag that takes text, and for a
  /// setting whose type is unknown or differs between releases.
  package func type(of levels: [String]) -> SettingType? {
    let types = types
    return types[levels.joined(separator: ".")]
      ?? types[(Array(levels.dropLast()) + ["*"]).joined(separator: ".")]
  }

  var types: [String: SettingType] {
    switch self {
    case .flags(let component): TypeTable.standard.sections[component.rawValue] ?? [:]
    case .etcdFlags: TypeTable.standard.sections["etcd"] ?? [:]
    case .fields(let kind): TypeTable.standard.sections[kind.rawValue] ?? [:]
    case .featureGates: [:]
    }
  }
}

/// The types of settings, below the name of their component or file and its source.
///
///     KubeletConfiguration # config/v1beta1/types.go
///       systemReserved mapping
///       systemReserved.* size
///
/// `*` stands for the items of a list, and for the keys that have no line of their own.
struct TypeTable: Sendable {
  static let standard = Self(PackageResources.setting_types_txt)

  private(set) var sections: [String: [String: SettingType]] = [:]
  /// Lines that cannot be parsed; a test checks that there are none.
  private(set) var malformed: [String] = []

  init(_ text: [UInt8]) {
    var section = ""
    for line in text.split(separator: UInt8(ascii: "\n")) where line.first != UInt8(ascii: "#") {
      let words = line.split(separator: UInt8(ascii: " ")).map {
        String(decoding: $0, as: UTF8.self)
      }
      if words.count > 2, words[1] == "#" {
        section = words[0]
      } else if words.count == 2, let type = SettingType(rawValue: words[1]) {
        sections[section, default: [:]][words[0]] = type
      } else {
        malformed.append(String(decoding: line, as: UTF8.self))
      }
    }
  }
}
