// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Keeps passwords out of the spec and the notes, even in fields where no tool expects a password.
enum Secrets {
  /// Strips the credentials from the URLs in a string.
  static func hiding(_ text: String) -> String {
    guard text.contains("@") else { return text }
    return text.replacing(#/://[^/\s]+@/#, with: "://\(Redactor.mark)@")
  }

  static func isSecret(_ value: JSONValue, at path: SpecPath) -> Bool {
    let text = value.flow
    if text.contains("PRIVATE KEY") || hiding(text) != text { return true }
    // These headers are the credentials for the static pod URL.
    if path.steps.contains(.key("manifest-url-header")) { return true }
    if path.steps.contains(.key("staticPodURLHeader")) { return true }
    guard value.bool == nil,
      path.steps.contains(.key("flags")) || path.steps.contains(.key("config")),
      case .key(let key)? = path.steps.last
    else { return false }
    return ["password", "secret", "token", "authorization"].contains {
      key.lowercased().hasSuffix($0)
    }
  }

  /// Sets the `login` of a registry or the proxy at `path`, with the password in `NAME.password`.
  static func set(
    login path: SpecPath,
    name: String,
    user: String,
    password: String,
    from sources: [Source?],
    in draft: inout SpecDraft
  ) {
    let passwordFile = draft.file("\(name).password", password)
    draft.set(
      path["login"],
      ["username": .string(user), "passwordFile": passwordFile],
      from: sources,
      .kept
    )
  }
}
