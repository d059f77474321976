// SPDX-License-Identifier: Apache-2.0

package import Facts
package import Spec
package import Values

/// Compares the file systems of a host's data directories with those of the last run.
package struct HostDisks {
  private let host: String
  private let directories: [DataDirectory]
  private let now: DataDisks
  private let before: DataDisks

  /// The `recorded` facts count only if they are from the same machine.
  package init(of host: HostSpec, in cluster: ClusterSpec, facts: HostFacts, recorded: HostFacts?) {
    self.host = host.name
    directories = DataDirectory.all(of: host, in: cluster, facts: facts)
    now = facts.disks ?? DataDisks()
    before = (recorded?.machineID == facts.machineID ? recorded?.disks : nil) ?? DataDisks()
  }

  /// Reports a lost mount or symlink, which would make a run write to the wrong file system.
  package var loss: Failure? { now.isAccepted ? nil : lostMounts ?? lostLinks }

  /// Reports mounts that were added after a service started, and that hide its files.
  package var lateMount: Failure? {
    var points: [String] = []
    var units: [String] = []
    // A late mount of the local volumes is ignored, because the kubelet has no files of its own
    // there.
    for directory in directories where directory.path != DataDisks.localVolumes {
      guard let unit = directory.unit else { continue }
      let late: [String] = (now.lateMounts[unit] ?? []).filter {
        now.point($0, holds: directory.path)
      }
      points += late
      if !late.isEmpty { units.append(unit) }
    }
    guard !points.isEmpty else { return nil }
    let names = Self.list(points.distinct)
    let services = units.distinct
    return Failure(
      .preflight,
      host: host,
      "\(names) \(points.distinct.count == 1 ? "was" : "were") mounted after the start of "
        + Self.list(services),
      why: "a running service keeps using the files that a later mount hides",
      remedy: "on the host, run `systemctl restart \(Shell.command(services))`\n"
        + "  if older pods then do not terminate, reboot the host"
    )
  }

  private var lostMounts: Failure? {
    // A mount that was already missing at the last run is not reported: the user has accepted that.
    let accepted: [String] = before.expected.filter { !before.isMounted($0) }
    let wanted: [String] =
      before.mounts.map(\.point) + now.expected.filter { !accepted.contains($0) }
    let points: [String] = wanted.distinct.sorted().filter { point in
      !now.isMounted(point) && directories.contains { now.point(point, holds: $0.path) }
    }
    guard !points.isEmpty else { return nil }
    let affected: [DataDirectory] = directories.filter { directory in
      points.contains { now.point($0, holds: directory.path) }
    }
    var why: [String] = points.map { point in
      before.isMounted(point)
        ? "\(point) was a mount point at the last run"
        : "/etc/fstab or a mount unit lists \(point)"
    }
    let below: [String] = affected.map(\.path).filter { !points.contains($0) }
    if !below.isEmpty { why.append("the missing data belongs to \(Self.list(below))") }
    // No run has seen these disks, so the data that is in use may never have been on them.
    let stale: String =
      points.contains(where: before.isMounted)
      ? ""
      : "if the host has always run without that disk, remove its entry: a mount would hide the "
        + "current data\n  "
    return Failure(
      .preflight,
      host: host,
      "\(Self.list(points)) \(points.count == 1 ? "is" : "are") not mounted",
      why: why.joined(separator: "\n"),
      remedy: stale + mounting(points, for: affected)
        + "\n  if the disk is permanently gone, remove it from "
        + "/etc/fstab, \(Self.accepting)"
    )
  }

  private func mounting(_ points: [String], for affected: [DataDirectory]) -> String {
    let listed: [String] = points.filter { now.listed.contains($0) }
    // `systemctl start` is preferred to `mount`, because it also starts what the mount needs, such
    // as an encrypted device.
    var commands: [String] =
      listed.isEmpty ? [] : ["systemctl daemon-reload", "systemctl start \(Shell.command(listed))"]
    for point in points where !listed.contains(point) {
      guard let device = before.mounts.first(where: { $0.point == point })?.device else {
        let units: [String] = affected.compactMap(\.unit).distinct
        return "mount \(Self.list(points)) as before, with an entry in /etc/fstab"
          + (units.isEmpty ? "" : "; then run `systemctl restart \(Shell.command(units))` there")
      }
      commands.append("mount \(Shell.command([device, point]))")
    }
    let caution: String =
      listed == points ? "" : "; check the device's name first, and add an entry to /etc/fstab"
    return Self.whileStopped(affected, run: commands) + caution
  }

  private var lostLinks: Failure? {
    let lost: [DataDirectory] = directories.filter {
      before.links[$0.path] != nil && now.links[$0.path] == nil
    }
    guard !lost.isEmpty else { return nil }
    var why: [String] = []
    var commands: [String] = []
    for directory in lost {
      let path = Shell.quote(directory.path)
      let target = before.links[directory.path] ?? ""
      why.append("\(directory.path) pointed to \(target) at the last run")
      commands.append("{ [ ! -e \(path) ] || mv \(path) \(path).without-link; }")
      commands.append("ln -s \(Shell.quote(target)) \(path)")
    }
    return Failure(
      .preflight,
      host: host,
      Self.list(lost.map(\.path))
        + (lost.count == 1 ? " is no longer a link" : " are no longer links"),
      why: why.joined(separator: "\n"),
      remedy: Self.whileStopped(lost, run: commands)
        + "\n  if the link was removed on purpose, \(Self.accepting)"
    )
  }

  private static let accepting: String =
    "run `touch \(DataDisks.acceptance)` on the host, and then `kubewright up`, which continues "
    + "without the previous data"

  private static func whileStopped(_ affected: [DataDirectory], run commands: [String]) -> String {
    let units: String = Shell.command(affected.compactMap(\.unit).distinct)
    let all: [String] =
      units.isEmpty
      ? commands : ["systemctl stop \(units)"] + commands + ["systemctl start \(units)"]
    return "on the host, run `\(all.joined(separator: " && "))`"
  }

  private static func list(_ names: [String]) -> String { names.joined(separator: ", ") }
}
