// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// `ssh: USER@ADDRESS:PORT`, the short form of a host's SSH settings.
enum SSHShorthand {
  /// Returns the host with its `ssh` shorthand expanded to a mapping, which merges like any other.
  static func expanded(in host: YAMLNode) -> YAMLNode {
    guard let node = host["ssh"], let text = text(of: node), let ssh = SSHSpec(argument: text)
    else { return host }
    func value(_ text: String?, _ style: YAMLScalar.Style) -> YAMLNode? {
      text.map { YAMLNode(position: node.position, content: .scalar(YAMLScalar($0, style))) }
    }
    var mapping = YAMLNode(position: node.position, content: .mapping([]))
    mapping["address"] = value(ssh.address, .doubleQuoted)
    mapping["port"] = value(ssh.port?.description, .plain)
    mapping["user"] = value(ssh.user, .doubleQuoted)
    var host = host
    host["ssh"] = mapping
    return host
  }

  /// Returns the key `ssh` with a schema that allows text, and an error for text that is not an SSH
  /// destination.
  static func allowed(in field: Field<HostSpec>) -> Field<HostSpec> {
    Field<HostSpec>(
      key: field.key,
      isRequired: field.isRequired,
      shape: { start in
        var shape = field.shape(start)
        shape.mayBeText = true
        return shape
      },
      read: { node, path, host, context in
        guard Self.text(of: node) != nil else { return field.read(node, path, &host, &context) }
        // The error omits the text, because users may write `user:password@host`.
        context.reject(path, "is not [USER@]ADDRESS[:PORT], such as ubuntu@192.0.2.11")
      },
      write: field.write
    )
  }

  private static func text(of node: YAMLNode) -> String? {
    guard case .scalar(let scalar) = node.content, scalar.kind == .text,
      KeySynonyms.gluedKey(scalar.text, among: ["address", "port"]) == nil
    else { return nil }
    return scalar.text
  }
}
