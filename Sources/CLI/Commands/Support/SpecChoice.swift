// SPDX-License-Identifier: Apache-2.0

import Engine
import Spec

/// Which spec a command works from, if the file is not the spec that was applied last.
enum SpecChoice: Sendable {
  /// The file, for a command that applies it.
  case file
  /// The file; the applied spec if the file is invalid.
  case validFile
  /// Like `validFile`, but the invalid file must still list the applied hosts.
  ///
  /// A command that destroys data must not return to hosts that the user has replaced in the file.
  case validFileOrSameHosts
  /// The applied spec, unless the file has no other effect.
  case applied
}

extension SpecSource {
  /// Returns the applied spec instead of the invalid `text`; nil if there is none for `choice`.
  func applied(insteadOfInvalid text: String, for choice: SpecChoice) throws -> Loaded? {
    guard choice != .file, let name = likelyName(in: text) else { return nil }
    let record: StateRecord = try StateDirectory(besideSpec: path, cluster: name).read()
    guard let stored = record.agreedSpec, let spec = try record.appliedSpec() else { return nil }
    if choice == .validFileOrSameHosts {
      let listed: [HostSpec] = parse(text).unchecked?.hosts ?? []
      guard listed.map(\.name) == spec.hosts.map(\.name), listed.map(\.ssh) == spec.hosts.map(\.ssh)
      else { return nil }
    }
    let absolute: ClusterSpec = spec.resolvingPaths { resolved($0) }
    return (absolute, stored)
  }

  /// Returns the applied spec of `record`; nil if the valid `file` has no pending edits.
  ///
  /// The file still says how this machine reaches the hosts and the binaries, because that differs
  /// between operators, and may have changed since the last run. It also says how hosts may be
  /// disrupted: `upgrade` installs nothing, and a new check must hold for the very next reboot.
  func applied(in record: StateRecord, insteadOf file: Loaded) throws -> Loaded? {
    guard record.agreedSpec != file.text, let running = try record.runningSpec() else { return nil }
    var spec: ClusterSpec = running.spec.resolvingPaths { resolved($0) }
    spec.artifacts.sources = file.spec.artifacts.sources
    let checks: RolloutChecksSpec = spec.upgrade.between
    spec.upgrade = file.spec.upgrade
    // An outdated checkout must not skip the checks that a colleague has applied.
    if spec.upgrade.between == UpgradeSpec().between { spec.upgrade.between = checks }
    let listed: [String: [HostSpec]] = Dictionary(grouping: file.spec.hosts) { $0.name }
    for index in spec.hosts.indices {
      guard let own = listed[spec.hosts[index].name]?.first else { continue }
      spec.hosts[index].ssh = own.ssh
    }
    guard spec != file.spec.keeping(record.keptDefaults ?? []) else { return nil }
    return (spec, running.text)
  }
}
