// SPDX-License-Identifier: Apache-2.0

import Values

extension HostScript {
  /// Returns a script that prints the state of `resources` for `parse(observations:)`, and changes
  /// nothing.
  ///
  /// It prints a file's contents only if the file is small and differs, and the desired file is not
  /// secret.
  package static func observe(_ resources: [Resource]) -> String {
    var script = ObservationScript()
    for (index, resource) in resources.enumerated() {
      resource.body.observe(as: String(index), in: &script)
    }
    return script.text(ids: resources.map(\.id))
  }

  /// Reads the output of a script from `observe`, which is untrusted.
  ///
  /// - Throws: `Failure` (`step`) if the output is incomplete or invalid.
  package static func parse(observations text: String) throws -> [ResourceID: Observation] {
    var reader = ObservationReader()
    for line in text.byteLines {
      guard reader.read(line) else {
        // Do not quote these lines in the error: they contain a file's contents or digest.
        let verb = ["content ", "block ", "sha256 ", "stamp "].first { line.hasPrefix($0) }
        let shown = verb.map { $0 + "…" } ?? line
        throw Failure(
          .step,
          "cannot read the host's report",
          why: "unexpected line '\(TerminalText.escape(String(shown.prefix(120))))'",
          remedy: "remove commands that print text from the login scripts on the host"
        )
      }
    }
    guard reader.isWhole else {
      throw Failure(.step, "the host's report is incomplete", remedy: "run the same command again")
    }
    return reader.observations
  }
}

/// Collects the observations in the output of a script.
private struct ObservationReader {
  private var ids: [String: ResourceID] = [:]
  private(set) var observations: [ResourceID: Observation] = [:]
  private(set) var isWhole = false
  /// The labels of the units that `systemctl show` still has to print.
  private var units: [String]?

  /// Returns false for an invalid line.
  mutating func read(_ line: String) -> Bool {
    if isWhole { return line.isEmpty }
    if units != nil { return readUnit(line) }
    let words = line.words
    guard words.count > 1 else {
      isWhole = line == "end"
      return isWhole
    }
    switch words[0] {
    case "id":
      guard words.count == 3, let id = ResourceID(token: words[2]) else { return false }
      ids[words[1]] = id
      observations[id] = Observation(exists: false)
      return true
    case "units":
      units = Array(words.dropFirst())
      return true
    default: return readRecord(words[0], label: words[1], values: words.dropFirst(2), line)
    }
  }

  private mutating func readRecord(
    _ verb: String,
    label: String,
    values: ArraySlice<String>,
    _ line: String
  ) -> Bool {
    let first = values.first ?? ""
    switch verb {
    case "exists": return update(label) { $0.exists = true }
    case "stat": return readStat(Array(values), label)
    case "sha256":
      // sha256sum starts the line with a backslash if it escaped the name.
      guard let digest = Digest(hex: first.hasPrefix("\\") ? String(first.dropFirst()) : first)
      else { return false }
      return set(label, "sha256", digest.hex)
    case "content", "block":
      guard values.count <= 1, let bytes = Hex.decode(first.utf8) else { return false }
      return update(label) {
        $0.exists = true
        $0.content = bytes
      }
    case "target":
      guard let bytes = Hex.decode(first.utf8) else { return false }
      return set(label, "target", String(decoding: bytes, as: UTF8.self))
    case "value":
      let value = line.dropFirst("value \(label) ".count)
      return set(label, "value", String(value))
    case "module": return set(label, "state", first)
    case "stamp", "replaced", "seal": return set(label, verb, first)
    case "swap":
      guard values.count == 3 else { return false }
      return zip(["active", "fstab", "masked"], values).allSatisfy { set(label, $0, $1) }
    default: return false
    }
  }

  private mutating func readStat(_ values: [String], _ label: String) -> Bool {
    guard values.count >= 5, let raw = UInt32(values[0], radix: 16) else { return false }
    let names = values[4...].joined(separator: " ").split(separator: "/", maxSplits: 1)
    guard names.count == 2 else { return false }
    // The file type bits of stat(2).
    let type =
      switch raw & 0o170000 {
      case 0o100000: "file"
      case 0o040000: "directory"
      case 0o120000: "link"
      default: "other"
      }
    return update(label) {
      $0.exists = true
      $0.attributes["type"] = type
      $0.attributes["mode"] = FileMode(UInt16(raw & 0o7777)).description
      $0.attributes["size"] = values[1]
      $0.attributes["uid"] = values[2]
      $0.attributes["gid"] = values[3]
      $0.attributes["owner"] = String(names[0])
      $0.attributes["group"] = String(names[1])
    }
  }

  /// Reads a line `Key=Value`, or the empty line between two units.
  private mutating func readUnit(_ line: String) -> Bool {
    if line == "units-end" {
      units = nil
      return true
    }
    guard !line.isEmpty else {
      units = units.map { Array($0.dropFirst()) }
      return true
    }
    guard let label = units?.first, let equals = line.firstIndex(of: "=") else { return false }
    let value = String(line[line.index(after: equals)...])
    switch line[..<equals] {
    // Before systemd 205, a unit without a file has the state `error`.
    case "LoadState": return update(label) { $0.exists = value != "not-found" && value != "error" }
    case "ActiveState": return set(label, "active", value)
    case "SubState": return set(label, "sub", value)
    case "UnitFileState": return set(label, "enabled", value)
    case "NeedDaemonReload": return set(label, "reload", value)
    default: return true
    }
  }

  private mutating func set(_ label: String, _ name: String, _ value: String) -> Bool {
    // A label such as `7.dropin` refers to a secondary file of resource 7.
    if let dot = label.firstIndex(of: ".") {
      let inner = label[label.index(after: dot)...]
      return set(String(label[..<dot]), "\(inner).\(name)", value)
    }
    return update(label) { $0.attributes[name] = value }
  }

  private mutating func update(
    _ label: String,
    _ body: (inout Observation) -> Void
  ) -> Bool {
    guard let id = ids[label], var observation = observations[id] else { return false }
    body(&observation)
    observations[id] = observation
    return true
  }
}
