// SPDX-License-Identifier: Apache-2.0

package import Values

/// The scripts that measure, copy, send and replace the volumes of one host.
package struct VolumeScripts: Sendable {
  /// The paths of all volumes of the host, of which none may lie in another.
  private let known: [String]

  package init(among paths: [String]) {
    known = paths.filter { $0.hasPrefix("/") && !$0.utf8.contains(10) }
  }

  /// The functions of all scripts.
  static let library: String = [
    PackageResources.volume_paths_sh, PackageResources.volume_pods_sh,
    PackageResources.volume_copy_sh, PackageResources.volume_place_sh,
  ].map(Shell.library).joined(separator: "\n\n")

  /// Follows an archive that `receive` reads, which cannot otherwise tell a cut between two files.
  ///
  /// The zeros fill tar's last record.
  package static let trailer: [UInt8] =
    [UInt8](repeating: 0, count: 1 << 18) + Array("complete\n".utf8)

  /// Prints a `VolumeVerdict` for each path.
  package func measure(_ paths: [String]) -> String { call(["measure_volumes"] + numbered(paths)) }

  /// Makes the copies of `run`, and prints a `VolumeVerdict` for each path.
  package func copy(_ paths: [String], run: String) -> String {
    call(["copy_volumes", run] + numbered(paths))
  }

  /// Keeps the copies of `run` for two more minutes.
  package func renew(run: String) -> String { call(["renew_lease", run]) }

  /// Prints the copy of the path with this index as a tar archive.
  package func send(copy index: Int, run: String) -> String {
    call(["send_copy", run, String(index)])
  }

  /// Removes the copies of `run`, and records that the volumes at `saved` have left the host.
  package func drop(run: String, saved: [String]) -> String {
    call(["drop_copies", run], ["record_saved"] + saved)
  }

  /// Prints a volume that no pod uses as a tar archive.
  package func send(volume path: String) -> String { call(["send_volume", path]) }

  /// Fails unless the host has room for this data.
  package func checkRoom(_ volumes: [(path: String, size: DataSize)]) -> String {
    call(["check_room"] + volumes.flatMap { [String($0.size.kibibytes), $0.path] })
  }

  /// Unpacks a tar archive and the `trailer` beside the volume.
  package func receive(_ path: String) -> String { call(["receive_volume", path]) }

  /// Removes what `receive` has unpacked.
  package func discard(_ paths: [String]) -> String { call(["discard_volumes"] + paths) }

  /// Ends the containers that use the volumes, puts the received data in place, and prints where the
  /// previous data is.
  package func place(_ paths: [String], stamp: String) -> String {
    call(["place_volumes", stamp] + paths)
  }

  /// Renames a volume that has moved to another host, and prints its new path.
  package func retire(_ path: String, stamp: String) -> String {
    call(["retire_volume", stamp, path])
  }

  private func numbered(_ paths: [String]) -> [String] {
    paths.enumerated().flatMap { [String($0.offset), $0.element] }
  }

  private func call(_ commands: [String]...) -> String {
    """
    volume_paths=\(Shell.quote(known.joined(separator: "\n")))
    \(Self.library)
    \(commands.map(Shell.command).joined(separator: " && "))

    """
  }
}

/// What a host says about a volume that it has measured or copied.
package enum VolumeVerdict: Sendable, Equatable {
  /// `saved` is when its last copy left the host.
  case measured(DataSize, saved: Timestamp?)
  case copied(DataSize, pause: Duration)
  case missing
  /// The path is not one that Kubewright reads or writes, for this reason.
  case foreign(String)
  case failed(String)

  /// Returns a verdict for each of `count` paths, from the lines that the host has printed.
  package static func all(_ count: Int, in output: String) -> [Self] {
    var verdicts = [Self](repeating: .failed("the host has said nothing about it"), count: count)
    for line in output.split(separator: "\n") {
      let words: [Substring] = line.split(separator: " ", maxSplits: 2)
      guard words.count > 1, let index = Int(words[0]), verdicts.indices.contains(index),
        let verdict = Self(words[1], words.dropFirst(2).first ?? "")
      else { continue }
      verdicts[index] = verdict
    }
    return verdicts
  }

  private init?(_ word: Substring, _ rest: Substring) {
    let numbers: [Int] = rest.split(separator: " ").compactMap { Int($0) }
    let size = DataSize(kibibytes: numbers.first ?? 0)
    switch word {
    case "measured" where numbers.count == 2 && (0..<1 << 36).contains(numbers[1]):
      self = .measured(size, saved: numbers[1] > 0 ? Timestamp(seconds: Int64(numbers[1])) : nil)
    case "copied" where numbers.count == 2 && (0..<1 << 36).contains(numbers[1]):
      self = .copied(size, pause: .milliseconds(numbers[1]))
    case "missing": self = .missing
    case "foreign": self = .foreign(TerminalText.escape(String(rest)))
    case "failed": self = .failed(TerminalText.escape(String(rest)))
    default: return nil
    }
  }
}
