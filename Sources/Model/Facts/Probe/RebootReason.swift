// SPDX-License-Identifier: Apache-2.0

import Values

/// Why a host needs a reboot.
package enum RebootReason: Sendable, Hashable, Codable, CustomStringConvertible {
  /// A kernel that is newer than the running one was installed since the boot.
  case kernel(release: String)
  /// Packages were updated that take effect only with a reboot.
  case packages(names: [String])
  /// The package manager left a file that asks for a reboot, and named no package.
  case marker(path: String)

  package var description: String {
    switch self {
    case .kernel(let release): return "kernel \(release) is installed"
    case .marker(let path): return "\(path) exists"
    case .packages(let names):
      let more = names.count > 3 ? " and \(names.count - 3) more" : ""
      return names.prefix(3).joined(separator: ", ") + more
        + (names.count == 1 ? " was updated" : " were updated")
    }
  }
}

extension RebootReason {
  /// The part of the probe that detects reboot reasons, for callers that need no other facts.
  package static let script = """
    \(Shell.library(PackageResources.reboot_sh))
    printf 'kernel %s\\n' "$(uname -r)"
    reboot_reasons

    """

  /// Returns the reasons in the output of `script`, which is untrusted; nil if there are none.
  package static func all(in output: String) -> [Self]? {
    var reader = RebootReader()
    var running = ""
    for line in output.split(separator: "\n") {
      let words = line.split(separator: " ", maxSplits: 1).map { ProbeReader.printable("\($0)") }
      guard words.count == 2 else { continue }
      if words[0] == "kernel" { running = words[1] } else { reader.read(words[0], words[1]) }
    }
    return reader.reasons(running: running)
  }
}

extension HostFacts {
  package var needsReboot: Bool { rebootReasons != nil }
}

/// Parses the output of reboot.sh.
struct RebootReader {
  private var kernels: [String] = []
  private var packages: [String] = []
  private var marker: String?

  mutating func read(_ key: String, _ value: String) {
    guard !value.isEmpty else { return }
    switch key {
    case "reboot-kernel": ProbeReader.append(value, to: &kernels)
    case "reboot-package": ProbeReader.append(value, to: &packages)
    case "reboot-marker": marker = value
    default: return
    }
  }

  /// Returns why a host that runs the kernel `running` needs a reboot; nil if it needs none.
  func reasons(running: String) -> [RebootReason]? {
    var reasons: [RebootReason] = []
    if let newest = kernels.max(by: Self.precedes), Self.precedes(running, newest) {
      reasons.append(.kernel(release: newest))
    }
    if !packages.isEmpty {
      reasons.append(.packages(names: packages))
    } else if let marker {
      reasons.append(.marker(path: marker))
    }
    return reasons.isEmpty ? nil : reasons
  }

  /// Compares releases such as `6.1.0-9-amd64` and `5.14.0-427.13.1.el9_4.x86_64` by their numbers.
  private static func precedes(_ first: String, _ second: String) -> Bool {
    func numbers(_ release: String) -> [Int] {
      release.prefix { !$0.isLetter }.split { !$0.isNumber }.compactMap { Int($0) }
    }
    return numbers(first).lexicographicallyPrecedes(numbers(second))
  }
}
