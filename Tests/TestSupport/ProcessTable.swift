// SPDX-License-Identifier: Apache-2.0

package import Platform

/// Reads processes from /proc.
package enum ProcessTable {
  package static var identifiers: [pid_t] {
    guard let directory = opendir("/proc") else { return [] }
    defer { closedir(directory) }
    var found: [pid_t] = []
    while let entry = readdir(directory) {
      let name = withUnsafeBytes(of: &entry.pointee.d_name) {
        String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
      }
      if let identifier = pid_t(name) { found.append(identifier) }
    }
    return found
  }

  package static func children(of parent: pid_t) -> [pid_t] {
    identifiers.filter { identifier in
      // `PID (NAME) STATE PARENT …`; the name may contain anything.
      let fields = read("/proc/\(identifier)/stat").split(separator: ")").last?.split(
        separator: " "
      )
      return fields?.dropFirst().first.flatMap { pid_t($0) } == parent
    }
  }

  /// Returns the processes whose arguments contain `text`.
  package static func arguments(holding text: String) -> [pid_t] {
    identifiers.filter { read("/proc/\($0)/cmdline").contains(text) }
  }

  /// Returns the processes whose arguments or environment contain `text`.
  package static func visible(_ text: String) -> [pid_t] {
    identifiers.filter {
      read("/proc/\($0)/cmdline").contains(text) || read("/proc/\($0)/environ").contains(text)
    }
  }

  package static func read(_ path: String) -> String {
    guard let file = fopen(path, "r") else { return "" }
    defer { fclose(file) }
    var text: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 65536)
    while true {
      let count = fread(&buffer, 1, buffer.count, file)
      guard count > 0 else { break }
      text += buffer[..<count]
    }
    return String(decoding: text, as: UTF8.self)
  }
}
