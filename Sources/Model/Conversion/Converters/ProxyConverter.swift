// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Converts HTTP proxy variables to `network.httpProxy`.
enum ProxyConverter {
  /// Sets the HTTP proxy from a URL, which may hold credentials.
  static func set(proxy source: Source?, in draft: inout SpecDraft) {
    guard let url = source?.text else { return }
    let path = SpecDraft.network["httpProxy"]
    let start = url.firstRange(of: "://")?.upperBound ?? url.startIndex
    let scheme = start == url.startIndex ? "http://" : String(url[..<start])
    let at = url[start...].lastIndex(of: "@")
    let host = url[(at.map { url.index(after: $0) } ?? start)...]
    let address = JSONValue.string("\(scheme)\(host)")
    // The credentials of one proxy must not go to another.
    if let first = draft.value(at: path["url"]), first != address {
      return draft.leaveOut(source, "the cluster has one proxy, for HTTP and HTTPS")
    }
    draft.set(path["url"], address, from: source, .kept)
    guard let at else { return }
    let user = url[start..<at].prefix { $0 != ":" }
    let password = url[start..<at].dropFirst(user.count + 1)
    Secrets.set(
      login: path,
      name: "proxy",
      user: unescaped(user),
      password: unescaped(password),
      from: [source],
      in: &draft
    )
  }

  /// Adds the destinations that bypass the proxy, if one is set.
  static func add(noProxy source: Source?, in draft: inout SpecDraft) {
    let path = SpecDraft.network["httpProxy"]
    guard draft.has(path["url"]) else { return draft.leaveOut(source, "there is no proxy") }
    for name in FlagReader.names(in: source, &draft) {
      draft.add(path["noProxy"], .string(name.text ?? ""), from: name)
    }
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
