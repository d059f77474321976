// SPDX-License-Identifier: Apache-2.0

/// Parses the output of disks.sh.
struct DiskReader {
  /// A line of /proc/self/mountinfo.
  private struct Entry: Equatable {
    let id: String
    let parent: String
    /// The major and minor number of the file system.
    let number: String
    let point: String
    /// The directory of the file system that is visible at `point`.
    let root: String
    let source: String
  }

  private var found = DataDisks()
  private var entries: [Entry] = []
  /// Microseconds from boot to each running service's start, by unit, and to each mount, by mount
  /// point.
  private var starts: [String: Int] = [:]
  private var mountTimes: [String: Int] = [:]

  /// systemd may take a second to notice a mount that it did not create.
  private static let tolerance = 2_000_000

  /// Reads a line of disks.sh, and ignores other lines.
  mutating func read(_ key: String, _ words: [String]) {
    switch (key, words.count) {
    case ("data-link", 2) where found.links.count < 64: found.links[words[0]] = words[1]
    case ("docker-root", 1): found.dockerRoot = words[0]
    case ("disks-accepted", _): found.isAccepted = true
    case ("listed-mount", 2):
      ProbeReader.append(words[0], to: &found.listed)
      if words[1] == "boot" { ProbeReader.append(words[0], to: &found.expected) }
    // With a long root path, the line is truncated before the mount source.
    case ("data-mount", 5...6):
      let entry = Entry(
        id: words[0],
        parent: words[1],
        number: words[2],
        point: words[3],
        root: words[4],
        source: words.dropFirst(5).joined()
      )
      ProbeReader.append(entry, to: &entries)
    case ("start-time", _) where mountTimes.count < 256: readTime(words)
    default: return
    }
  }

  private mutating func readTime(_ words: [String]) {
    func value(_ name: String) -> String? {
      words.first { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
    }
    func number(_ name: String) -> Int { max(0, value(name).flatMap { Int($0) } ?? 0) }
    let start: Int = number("ExecMainStartTimestampMonotonic")
    if let point = value("Where") {
      mountTimes[point] = number("ActiveEnterTimestampMonotonic")
    } else if let unit = value("Id"), DataDisks.services.contains(unit), number("MainPID") > 0,
      start > 0
    {
      starts[unit] = start
    }
  }

  /// Whether a directory is bind-mounted on itself.
  ///
  /// The kubelet and Docker do this to change mount propagation; such mounts do not survive a
  /// reboot.
  private func isSelfMount(_ entry: Entry) -> Bool {
    guard let parent = entries.first(where: { $0.id == entry.parent }),
      parent.number == entry.number
    else { return false }
    func parts(_ path: String) -> [Substring] { path.split(separator: "/") }
    let below = Array(parts(entry.point).dropFirst(parts(parent.point).count))
    return parts(entry.root) == parts(parent.root) + below
  }

  /// nil if all data is on the root file system.
  var result: DataDisks? {
    var disks: DataDisks = found
    for entry in entries where entry.point != "/" && !disks.isMounted(entry.point) {
      // The administrator may want such a mount, for example for its options.
      guard !isSelfMount(entry) || disks.listed.contains(entry.point) else { continue }
      let isWhole: Bool = entry.root == "/" && entry.source.hasPrefix("/dev/")
      disks.mounts.append(DataDisks.Mount(entry.point, device: isWhole ? entry.source : nil))
    }
    disks.mounts.sort { $0.point < $1.point }
    let hiding: [String] = entries.filter { !isSelfMount($0) }.map(\.point)
    for (unit, start) in starts {
      let late: [String] = disks.mounts.map(\.point).filter {
        hiding.contains($0) && (mountTimes[$0] ?? 0) - start > Self.tolerance
      }
      if !late.isEmpty { disks.lateMounts[unit] = late }
    }
    return disks == DataDisks() ? nil : disks
  }
}
