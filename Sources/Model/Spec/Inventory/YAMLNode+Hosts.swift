// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// Builds values for a host's keys, so that errors point to their source position in the file.
extension YAMLNode {
  func holding(_ text: String, _ style: YAMLScalar.Style = .doubleQuoted) -> YAMLNode {
    YAMLNode(position: position, content: .scalar(YAMLScalar(text, style)))
  }

  /// Omits the keys without a value.
  func holding(keys: KeyValuePairs<String, YAMLNode?>) -> YAMLNode {
    let entries: [YAMLEntry] = keys.compactMap { key, value in value.map { YAMLEntry(key, $0) } }
    return YAMLNode(position: position, content: .mapping(entries))
  }

  /// Returns this value with all its parts at one position.
  func moved(to position: SourcePosition) -> YAMLNode {
    var content: Content = mapChildren { $0.moved(to: position) }.content
    if case .mapping(let entries) = content {
      content = .mapping(entries.map { YAMLEntry($0.key, $0.value) })
    }
    return YAMLNode(position: position, content: content)
  }
}
