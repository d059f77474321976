// SPDX-License-Identifier: Apache-2.0

import Values

/// Decides which of a file's present lines a plan may show.
///
/// Any file on a host can hold a password. So the host keeps a seal, the digest of the last text
/// without secrets that Kubewright wrote there. A plan shows only text that matches the seal.
enum PreviousText {
  private static func seal(of id: ResourceID) -> String {
    "\(HostScript.stateDirectory)/seals/text-\(Digest(of: id.description).short)"
  }

  static func observeSeal(of id: ResourceID, as label: String, in script: inout ObservationScript) {
    script.add([label, seal(of: id)], to: "text_seals", definedBy: observing)
  }

  private static let observing = Shell.library(PackageResources.observe_seals_sh)

  static func isSealed(_ observed: Observation) -> Bool {
    observed.content.map { Digest(of: $0).hex == observed["seal"] } ?? false
  }

  /// Returns the statement that updates the seal after `resource` changes; empty unless it is a
  /// file or a managed block.
  static func sealing(_ resource: Resource) -> String {
    let file = Shell.quote(seal(of: resource.id))
    func write(_ digest: Digest) -> String { "echo \(digest.hex) >|\(file) || return 1\n" }
    switch resource {
    case .file(let written):
      if case .open = written.content { return write(written.digest) }
      return "[ ! -e \(file) ] || rm \(file) || return 1\n"
    case .block(let block): return write(Digest(of: block.text))
    default: return ""
    }
  }

  /// Returns `old` with every line redacted that is not also in `new`.
  ///
  /// A redacted line keeps its setting's name if that is a command-line flag or also occurs in
  /// `new`.
  static func hiding(_ old: [UInt8], besides new: [UInt8]) -> [UInt8] {
    let known = Set(new.split(separator: 0x0A, omittingEmptySubsequences: false))
    let names = Set(known.compactMap(name))
    var lines: [[UInt8]] = []
    var hidden = 0
    for line in old.split(separator: 0x0A, omittingEmptySubsequences: false) {
      if known.contains(line) || line.isEmpty {
        lines.append(Array(line))
      } else if let name = name(in: line), names.contains(name) || isFlag(name) {
        lines.append(Array(name) + Array(" (hidden)".utf8))
      } else {
        if hidden > 0 { lines.removeLast() }
        hidden += 1
        lines.append(Array("(\(hidden.counting("hidden line")))".utf8))
        continue
      }
      hidden = 0
    }
    return Array(lines.joined(separator: [0x0A]))
  }

  /// Returns the start of a setting, with its `=` or `:`.
  private static func name(in line: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
    line.firstIndex { $0 == 0x3D || $0 == 0x3A }.map { line[...$0] }
  }

  private static func isFlag(_ name: ArraySlice<UInt8>) -> Bool {
    let word = name.dropLast().drop { $0 == 0x20 }
    return word.starts(with: "--".utf8) && word.allSatisfy { $0.isLowercaseLetter || $0 == 0x2D }
  }
}
