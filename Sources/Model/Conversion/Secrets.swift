// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Keeps passwords out of the spec and the notes, also where no tool expects one.
enum Secrets {
  /// Returns a text without the logins in its URLs.
  static func hiding(_ text: String) -> String {
    guard text.contains("@") else { return text }
    return text.replacing(#/://[^/\s]+@/#, with: "://\(Redactor.mark)@")
  }

  static func isSecret(_ value: JSONValue, at path: SpecPath) -> Bool {
    let text = value.flow
    if text.contains("PRIVATE KEY") || hiding(text) != text { return true }
    // These headers are the login for the URL of static pods.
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
}

extension Draft {
  /// Sets the `login` of a registry or the proxy at `path`, with the password in `NAME.password`.
  mutating func set(
    login path: SpecPath,
    name: String,
    user: String,
    password: String,
    from sources: [Source?]
  ) {
    let passwordFile = file("\(name).password", password)
    set(
      path["login"],
      ["username": .string(user), "passwordFile": passwordFile],
      from: sources,
      .kept
    )
  }

  /// Sets the HTTP proxy from a URL, which may hold a login.
  mutating func set(proxy source: Source?) {
    guard let url = source?.text else { return }
    let path = Self.network["httpProxy"]
    let start = url.firstRange(of: "://")?.upperBound ?? url.startIndex
    let scheme = start == url.startIndex ? "http://" : String(url[..<start])
    let at = url[start...].lastIndex(of: "@")
    let host = url[(at.map { url.index(after: $0) } ?? start)...]
    let address = JSONValue.string("\(scheme)\(host)")
    // The login of one proxy must not go to another.
    if let first = value(at: path["url"]), first != address {
      return leaveOut(source, "the cluster has one proxy, for HTTP and HTTPS")
    }
    set(path["url"], address, from: source, .kept)
    guard let at else { return }
    let user = url[start..<at].prefix { $0 != ":" }
    let password = url[start..<at].dropFirst(user.count + 1)
    set(
      login: path,
      name: "proxy",
      user: Self.unescaped(user),
      password: Self.unescaped(password),
      from: [source]
    )
  }

  /// Adds what hosts reach without the proxy, if one is set.
  mutating func add(noProxy source: Source?) {
    let path = Self.network["httpProxy"]
    guard has(path["url"]) else { return leaveOut(source, "there is no proxy") }
    for name in names(in: source) { add(path["noProxy"], .string(name.text ?? ""), from: name) }
  }

  private static func unescaped(_ text: Substring) -> String {
    var rest = Array(text.utf8)[...]
    var bytes: [UInt8] = []
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "%"), rest.count > 1,
        let meant = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16)
      {
        bytes.append(meant)
        rest.removeFirst(2)
      } else {
        bytes.append(byte)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}
