// SPDX-License-Identifier: Apache-2.0

import Values

/// One row of `cis.txt`, which describes its columns.
struct CISRule: Sendable {
  let component: String
  let number: String
  let description: String
  let fix: String
  let exception: String?
  private let subjects: [String]
  private let passesUnset: Bool
  private let test: String
  private let operands: [String]

  private static let sections: [String: String] = [
    "kube-apiserver": "spec.controlPlane.apiServer", "etcd": "spec.etcd",
    "kube-controller-manager": "spec.controlPlane.controllerManager",
    "kube-scheduler": "spec.controlPlane.scheduler", "kubelet": "spec.hosts[].kubelet",
  ]

  /// In the order of their numbers.
  static let all: [Self] = {
    var rules: [Self] = []
    var component: String = ""
    for line in String(decoding: PackageResources.cis_txt, as: UTF8.self).split(separator: "\n")
    where !line.hasPrefix("#") {
      if line.hasPrefix("  ") {
        rules.append(
          Self(line.dropFirst(2).split(separator: " | ").map(String.init), of: component)
        )
      } else {
        component = String(line)
      }
    }
    func parts(_ rule: Self) -> [Int] { rule.number.split(separator: ".").compactMap { Int($0) } }
    return rules.sorted { parts($0).lexicographicallyPrecedes(parts($1)) }
  }()

  private init(_ columns: [String], of component: String) {
    self.component = component
    number = columns[0]
    description = columns[1]
    subjects = columns[2].split(separator: " ").map(String.init)
    let words: [Substring] = columns[3].split(separator: " ").filter { $0 != "?" }
    passesUnset = columns[3].hasPrefix("?")
    test = String(words[0])
    operands = words.dropFirst().flatMap { $0.split(separator: ",") }.map(String.init)
    let section: String = Self.sections[component] ?? ""
    let names: [Substring] = subjects[0].split(separator: "/")
    fix =
      switch columns[4] {
      case "flags": "\(section).flags.\(names[0])"
      case "config": "\(section).config.\(names[names.count - 1])"
      case "up": "kubewright up"
      default: columns[4]
      }
    exception = columns.dropFirst(5).first
  }

  /// The flags that the host must print for this check.
  var flags: [String] {
    subjects.compactMap { subject in
      subject.hasPrefix("gate:")
        ? "feature-gates" : subject.contains(":") ? nil : String(subject.prefix { $0 != "/" })
    }
  }

  /// Returns whether the check passes, and the values that decide it.
  func apply(to host: CISHost) -> (passes: Bool, seen: String) {
    let all: [(value: String?, text: String)] = subjects.flatMap { values(of: $0, on: host) }
    let wrong: [(value: String?, text: String)] = all.filter { !holds(for: $0.value) }
    let texts: [String] = (wrong.isEmpty ? all : wrong).map {
      TerminalText.escape(String($0.text.prefix(400)))
    }
    let more: String = texts.count > 2 ? "; and \(texts.count - 2) more" : ""
    return (wrong.isEmpty, texts.prefix(2).joined(separator: "; ") + more)
  }

  private func values(of subject: String, on host: CISHost) -> [(value: String?, text: String)] {
    func setting(_ name: String, _ value: String?) -> [(value: String?, text: String)] {
      [(value, value.map { "\(name)=\($0)" } ?? "\(name) is not set")]
    }
    let parts: [String] = subject.split { $0 == ":" || $0 == "/" }.map(String.init)
    switch parts[0] {
    case "provider": return setting("provider", host.provider)
    case "gate": return setting(parts[1], host.gate(parts[1], of: component))
    case "mode", "owner":
      guard let paths = host.paths[parts[1]] else { return [(nil, "no such file")] }
      return paths.map { path in
        let value: String = parts[0] == "mode" ? path.mode : path.owner
        return (value, "\(value) \(path.name)")
      }
    default:
      let isList: Bool = ["has", "lacks", "within"].contains(test)
      let flag: String? = host.flag(parts[0], of: component, isList: isList)
      guard flag == nil, parts.count > 1 else { return setting("--\(parts[0])", flag) }
      return setting(parts[1], host.field(parts[1], of: component))
    }
  }

  private func holds(for value: String?) -> Bool {
    guard let value else { return passesUnset || test == "unset" }
    let items: [String] = value.split(separator: ",").map(String.init)
    switch test {
    case "set": return !value.isEmpty
    case "is": return operands.contains(value)
    case "not": return !operands.contains(value)
    case "has": return items.contains(operands[0])
    case "lacks": return !items.contains(operands[0])
    case "within": return !items.isEmpty && items.allSatisfy(operands.contains)
    case "loopback": return value.hasPrefix("127.0.0.1") || value.hasPrefix("[::1]")
    case "atLeast": return Int(value).map { $0 >= Int(operands[0]) ?? .max } == true
    case "atMost":
      return Int(value, radix: 8).map { $0 & ~(Int(operands[0], radix: 8) ?? 0) == 0 } == true
    default: return false
    }
  }
}
