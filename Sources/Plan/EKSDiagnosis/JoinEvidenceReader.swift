// SPDX-License-Identifier: Apache-2.0

import Values

extension JoinEvidence {
  /// Parses the output of a `JoinProbe`, which is untrusted.
  ///
  /// - Throws: `Failure` (`preflight`) if the text is incomplete.
  package static func parse(_ text: String) throws -> JoinEvidence {
    let lines = text.utf8.split(separator: UInt8(ascii: "\n")).map {
      String(decoding: $0, as: UTF8.self)
    }
    guard let start = lines.firstIndex(of: "kubewright-join 1"),
      let end = lines.lastIndex(of: "end"),
      start < end
    else {
      throw Failure(
        .preflight,
        "the host's check of its connection to the cluster returned incomplete output",
        why: lines.last.map { TerminalText.escape(String($0.prefix(120))) },
        remedy:
          "run the command again; check that the login shell runs sh, and that nothing stops it early"
      )
    }
    var reader = JoinEvidenceReader()
    for line in lines[(start + 1)..<end] { reader.read(line) }
    return reader.found
  }
}

/// Collects the lines of a join probe; each has a key, a space and a value.
private struct JoinEvidenceReader {
  private(set) var found = JoinEvidence()

  /// The maximum number of items in a list, which limits hostile output.
  private static let listLimit = 64

  mutating func read(_ line: String) {
    let words = line.split(separator: " ").map(String.init)
    guard let key = words.first else { return }
    let value = words.count > 1 ? words[1] : ""
    switch key {
    case "curl": found.hasCurl = value == "yes"
    case "nameserver": append(Self.line(value), to: &found.nameservers)
    case "resolve": found.resolution = value == "address" ? .notNeeded : .failed
    case "address": readAddress(Self.line(value))
    case "authority": found.authority = .init(rawValue: value) ?? .missing
    case "clock": found.clock = Int(value)
    case "date": readDate(value)
    case "connect": readConnection(Self.text(value))
    case "connect-message": found.connection?.message = Self.line(Self.text(value))
    case "cni-folder": found.hasCNIDirectory = true
    case "cni": append(Self.line(Self.text(value)), to: &found.cniFiles)
    case "unit": readUnit(value, words.dropFirst(2))
    case "log-kubelet": found.kubelet.log = Self.lines(value)
    case "log-runtime": found.runtime.log = Self.lines(value)
    case "node": found.node = Self.answer(words)
    case "whoami": found.whoami = Self.answer(words)
    default: readIdentity(key, value, words)
    }
  }

  private mutating func readIdentity(_ key: String, _ value: String, _ words: [String]) {
    switch key {
    case "credential": found.credential = Int(value).map { .init(exitCode: $0) }
    case "credential-message": found.credential?.message = Self.line(Self.text(value))
    case "expiration": found.credential?.expiration = Timestamp(rfc3339: Self.text(value))
    case "token": found.credential?.token = .init(rawValue: value) ?? .none
    case "metadata":
      guard let exit = Int(value) else { return }
      found.metadata = .init(exitCode: exit, status: words.count > 2 ? Int(words[2]) ?? 0 : 0)
    case "metadata-role": found.metadata?.role = Self.line(Self.text(value))
    case "credential-service":
      found.credentialService = Int(value).map { .init(exitCode: $0, status: 0) }
    case "credential-service-message":
      found.credentialService?.message = Self.line(Self.text(value))
    case "sts-host": found.stsHost = Self.line(Self.text(value))
    case "signed-region": found.signedRegion = Self.line(Self.text(value))
    case "sts":
      guard let exit = Int(value) else { return }
      let status = words.count > 2 ? Int(words[2]) ?? 0 : 0
      let body = words.count > 3 ? Self.text(words[3]) : ""
      found.identity = Self.identity(exitCode: exit, status: status, body: body)
    default: return
    }
  }

  private mutating func readAddress(_ address: String) {
    var addresses: [String] = []
    if case .addresses(let known) = found.resolution { addresses = known }
    append(address, to: &addresses)
    found.resolution = .addresses(addresses)
  }

  private mutating func readDate(_ value: String) {
    let text = Self.text(value).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    guard let clock = found.clock, let date = Timestamp(httpDate: text) else { return }
    found.serverSkew = clock &- Int(clamping: date.seconds)
  }

  /// Reads curl's exit code and its output for `%{http_code} %{time_connect} %{remote_ip}`.
  private mutating func readConnection(_ text: String) {
    let words = text.split(separator: " ").map(String.init)
    guard let first = words.first, let exit = Int(first) else { return }
    found.connection = .init(
      exitCode: exit,
      status: words.count > 1 ? Int(words[1]) ?? 0 : 0,
      connected: words.count > 2 && words[2].contains { ("1"..."9").contains($0) },
      address: words.count > 3 ? Self.line(words[3]) : "",
      message: ""
    )
  }

  private mutating func readUnit(_ key: String, _ words: ArraySlice<String>) {
    var properties: [String: String] = [:]
    for word in words.prefix(Self.listLimit) {
      let parts = word.split(separator: "=", maxSplits: 1).map { Self.line(String($0)) }
      if parts.count == 2 { properties[parts[0]] = parts[1] }
    }
    if key == "kubelet" { found.kubelet.properties = properties }
    if key == "runtime" { found.runtime.properties = properties }
  }

  private func append(_ item: String, to list: inout [String]) {
    if list.count < Self.listLimit, !item.isEmpty { list.append(item) }
  }

  // MARK: Texts

  private static func text(_ digits: String) -> String {
    Hex.decode(digits.utf8).map { String(decoding: $0, as: UTF8.self) } ?? ""
  }

  /// Returns one line without terminal control characters.
  private static func line(_ text: String) -> String {
    let words = String(text.unicodeScalars.prefix(1000)).split(whereSeparator: \.isWhitespace)
    return TerminalText.escape(words.joined(separator: " "))
  }

  private static func lines(_ digits: String) -> [String] {
    (Hex.decode(digits.utf8) ?? []).split(separator: UInt8(ascii: "\n"))
      .suffix(80).map { line(String(decoding: $0, as: UTF8.self)) }.filter { !$0.isEmpty }
  }

  // MARK: Answers

  private static func answer(_ words: [String]) -> JoinEvidence.Response? {
    guard words.count > 1, let exit = Int(words[1]) else { return nil }
    var answer = JoinEvidence.Response(
      exitCode: exit,
      status: words.count > 2 ? Int(words[2]) ?? 0 : 0
    )
    let body = words.count > 3 ? text(words[3]) : ""
    guard let object = JSONValue.parse(Array(body.utf8)), case .object = object else {
      answer.message = line(body)
      return answer
    }
    answer.message = line(object["message"]?.string ?? "")
    answer.conditions = (object["status"]?["conditions"]?.array ?? []).prefix(listLimit).map {
      item in
      func field(_ name: String) -> String { line(item[name]?.string ?? "") }
      return .init(
        type: field("type"),
        status: field("status"),
        reason: field("reason"),
        message: field("message")
      )
    }
    return answer
  }

  /// Parses the STS response, which is JSON if the request asks for JSON, and XML otherwise.
  ///
  /// A proxy may return either.
  private static func identity(
    exitCode: Int,
    status: Int,
    body: String
  ) -> JoinEvidence.Identity {
    var identity = JoinEvidence.Identity(exitCode: exitCode, status: status)
    if let answer = JSONValue.parse(Array(body.utf8)), case .object = answer {
      let result: JSONValue? = answer["GetCallerIdentityResponse"]?["GetCallerIdentityResult"]
      identity.arn = result?["Arn"]?.string.flatMap { CallerARN($0) }
      identity.code = line(answer["Error"]?["Code"]?.string ?? "")
      identity.message = line(answer["Error"]?["Message"]?.string ?? "")
    } else {
      identity.arn = element("Arn", of: body).flatMap { CallerARN($0) }
      identity.code = line(element("Code", of: body) ?? jsonMember("Code", of: body) ?? "")
      let message = element("Message", of: body) ?? jsonMember("Message", of: body)
      identity.message = line(message ?? (exitCode == 0 ? "" : body))
    }
    return identity
  }

  private static func element(_ name: String, of body: String) -> String? {
    guard let start = body.ranges(of: "<\(name)>").first else { return nil }
    return String(body[start.upperBound...].prefix { $0 != "<" })
  }

  /// Extracts a member from JSON that the probe has truncated to drop a secret.
  private static func jsonMember(_ name: String, of body: String) -> String? {
    guard let start = body.ranges(of: "\"\(name)\":").first else { return nil }
    let rest = body[start.upperBound...].drop { $0 != "\"" }.dropFirst()
    return String(rest.prefix { $0 != "\"" })
  }
}
