// SPDX-License-Identifier: Apache-2.0

package import Values

/// A systemd unit that is enabled and running; a `File` installs its unit file.
package struct Unit: Sendable, Equatable {
  package var name: String
  /// The files and binaries that the unit reads when it starts; changes of them require a restart.
  ///
  /// After each start, the host stores a digest of them as the unit's configuration hash. The hash
  /// shows the next run whether an interrupted run left a restart pending.
  package var dependsOn: [ResourceID]
  /// Files that the unit reads at startup but that its component does not list in `dependsOn`:
  /// user-provided files, and files that are about to be removed.
  ///
  /// Changing them requires a restart too. They are not part of the configuration hash, so merely
  /// adding a file to this list does not restart the unit.
  package var otherFiles: [ResourceID] = []
  /// The files that the unit reads again when it reloads; changes of them need no restart.
  package var rereads: [File]
  /// The files that the service reloads automatically, such as certificates that it reads at each
  /// handshake; changes need no action.
  package var follows: [ResourceID]
  /// Another unit of the same stage; this unit restarts after each restart of that unit.
  package var restartsWith: ResourceID?
  /// Whether changes reload the unit instead of restarting it, as for oneshot units that stay
  /// active.
  package var reloads: Bool
  /// A command that, when run with the argument `check`, verifies that the unit's settings are
  /// still in effect.
  ///
  /// It exits with 0, or prints what is missing.
  package var check: String?
  /// The number of seconds in which the unit must become active, unless `--timeout` is longer.
  package var startTimeout: Int
  /// Whether the unit fails and restarts until other hosts are ready.
  ///
  /// For other units, repeated failures count as a crash loop, which ends the wait early.
  package var waitsByRestarting: Bool
  /// The mode of kube-proxy, if the unit runs it: rules of another mode are removed before it
  /// starts.
  package var proxyMode: String?
  /// Shell statements that wait for a precondition before the unit starts; restarts skip them.
  package var awaiting: String?
  /// During a certificate renewal, the host's existing configuration hash plus the original
  /// fingerprints of the renewed files.
  ///
  /// It is nil in other runs, which compute a new hash.
  package var renewedConfigHash: UnitConfigHash?
  package var reason: String

  package init(
    name: String,
    dependsOn: [ResourceID] = [],
    rereads: [File] = [],
    follows: [ResourceID] = [],
    reloads: Bool = false,
    check: String? = nil,
    startTimeout: Int = 90,
    waitsByRestarting: Bool = false,
    proxyMode: String? = nil,
    reason: String
  ) {
    self.name = name
    self.dependsOn = dependsOn
    self.rereads = rereads
    self.follows = follows
    self.reloads = reloads
    self.check = check
    self.startTimeout = startTimeout
    self.waitsByRestarting = waitsByRestarting
    self.proxyMode = proxyMode
    self.reason = reason
  }
}

extension Unit: HostResource {
  package static let kind = "unit"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: name) }
  package var prior: PriorState { .unit(name) }
  package var fingerprint: Digest { Digest(of: name) }

  /// Returns the configuration hash to store after a successful start.
  ///
  /// It has one digest for the files that the unit reads only at startup, and another for the files
  /// that it reads again on reload. A dependency that is not among the host's resources contributes
  /// only its name.
  package func configHash(_ fingerprints: [ResourceID: Digest]) -> String {
    guard var renewed = renewedConfigHash else {
      return startConfigHash(of: dependsOn, fingerprints) + rereadConfigHash
    }
    renewed.isPending = false
    return renewed.text
  }

  /// Whether the unit was last started or reloaded with files that have these fingerprints.
  package func hasRead(_ fingerprints: [ResourceID: Digest], by configHash: UnitConfigHash) -> Bool
  {
    let before = configHash.beforeRenewals(fingerprints, of: dependsOn)
    return configHash.start == startConfigHash(of: dependsOn, before) + rereadConfigHash
  }

  private func startConfigHash(of ids: [ResourceID], _ fingerprints: [ResourceID: Digest]) -> String
  {
    Digest(of: ids.sorted().map { "\($0)\0\(fingerprints[$0]?.hex ?? "")\n" }.joined()).hex
  }

  /// The hash suffix for the files in `rereads`: `-` and their digest, or empty if there are none.
  private var rereadConfigHash: String {
    rereads.isEmpty
      ? "" : "-\(Digest(of: rereads.map { "\($0.path)\0\(Digest(of: $0.bytes))\n" }.joined()))"
  }

  /// The dependencies whose changes require a restart.
  package var restartsFor: [ResourceID] {
    let reread = rereads.map(\.id)
    return dependsOn.filter { !reread.contains($0) } + otherFiles.filter { !dependsOn.contains($0) }
  }

  /// Returns the file with the configuration hash of the unit's last successful start.
  static func configHashFile(of name: String) -> String {
    "\(HostScript.stateDirectory)/stamps/\(Token.encode(name))"
  }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add(
      [label, name, Self.configHashFile(of: name)],
      to: "units",
      definedBy: Self.observing
    )
    if let check { script.add([label, name, check], to: "units_held", definedBy: Self.checking) }
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    let changed = restartsFor.filter { context.changed.contains($0) }
    let dueTo = changed.isEmpty ? "" : "for " + Self.list(changed)
    guard observed["active"] == "active" else {
      let state = observed.exists ? "now \(observed["active"] ?? "unknown")" : "new"
      return change(.start, dueTo.isEmpty ? state : "\(state), \(dueTo)")
    }
    let action = reloads ? Change.Action.reload : .restart
    guard changed.isEmpty else { return change(action, dueTo) }
    // A unit that reads no managed files needs no restart after somebody else started it.
    let found = UnitConfigHash(observed["stamp"])
    let configHash = found.start
    let before = found.beforeRenewals(context.fingerprints, of: dependsOn + follows)
    // After a restart for an expired certificate, the hash also covers the files in `follows`.
    let isStarted =
      hasRead(context.fingerprints, by: found)
      || !rereads.isEmpty && configHash?.hasPrefix(startConfigHash(of: dependsOn, before)) == true
      || !follows.isEmpty && configHash == startConfigHash(of: dependsOn + follows, before)
    if !dependsOn.isEmpty, !isStarted || found.isPending {
      let never = configHash == nil
      return change(
        action,
        never
          ? "started by other software, or an interrupted run left a restart pending"
          : "not restarted since its files changed"
      )
    }
    if observed["reload"] == "yes" { return change(action, "its unit file changed") }
    if let found = observed["value"], found != "held" {
      return change(action, "no longer in force: \(TerminalText.escape(String(found.prefix(120))))")
    }
    let reread = rereads.map(\.id)
    let isReread =
      configHash?.hasSuffix(rereadConfigHash) == true
      && !reread.contains(where: context.changed.contains)
    guard reread.isEmpty || isReread else { return change(.reload, "for " + Self.list(reread)) }
    // An old systemd loads an init script without a unit file, and reports no state for it.
    let isInitScript = observed.exists && observed["enabled"] == ""
    guard isInitScript || Self.enabled.contains(observed["enabled"] ?? "") else {
      return change(
        .update,
        "\(TerminalText.escape(observed["enabled"] ?? "not enabled")) -> enabled"
      )
    }
    return nil
  }

  /// The output of `systemctl is-enabled` for units that start at boot or cannot be enabled.
  private static let enabled: Set = [
    "enabled", "static", "alias", "indirect", "generated", "linked",
  ]

  /// `/etc/a, /etc/b and 3 more`.
  private static func list(_ ids: [ResourceID]) -> String {
    let names = ids.prefix(2).map(\.name).joined(separator: ", ")
    return ids.count > 2 ? "\(names) and \(ids.count - 2) more" : names
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    let verb =
      switch change.action {
      case .restart: "restart"
      case .reload: "reload-or-restart"
      // Restart instead: a unit that is still activating may have read the previous certificates.
      case .start where renewedConfigHash != nil: "restart"
      case .create, .update, .start, .remove: "start"
      }
    let words =
      [
        name, verb, String(startTimeout), Self.configHashFile(of: name),
        configHash(context.fingerprints),
      ]
      + (waitsByRestarting ? ["patient"] : [])
    let closing = change.action == .restart ? "end_localnet\n" : ""
    // Only this step needs the functions, so the step defines them.
    let ending = proxyMode.map {
      "\(Self.proxyRules)\n\(closing)end_other_mode \(Shell.command([$0, name])) || return 1\n"
    }
    let waiting = change.action == .start ? awaiting : nil
    return (ending ?? "") + (waiting ?? "") + "unit \(Shell.command(words)) || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String {
    let prior = returns(entry) ? entry["@prior"] : nil
    let words = [entry.id.name, configHashFile(of: entry.id.name), prior ?? "-"]
    let ending = entry.id.name == "kube-proxy.service" ? "\(proxyRules)\nend_proxy\n" : ""
    return "remove_unit \(Shell.command(words)) || return 1\n" + ending
  }

  /// Returns the command that starts the unit again; nil unless it ran before Kubewright.
  static func resumption(of entry: ManifestEntry) -> String? {
    guard entry.id.kind == kind, returns(entry), entry["@prior"]?.contains("a") == true else {
      return nil
    }
    return Shell.command(["resume_unit", entry.id.name, configHashFile(of: entry.id.name)])
  }

  /// Whether a unit that was there before Kubewright may run again after its removal.
  ///
  /// The units of a cluster that `kubewright adopt` took over may not: they would rejoin the node
  /// to that cluster, or start the cluster without its data.
  private static func returns(_ entry: ManifestEntry) -> Bool { !adopted.contains(entry.id.name) }

  private static let adopted: Set = [
    "etcd.service", "kube-apiserver.service", "kube-controller-manager.service",
    "kube-scheduler.service", "kubelet.service", "kube-proxy.service",
  ]

  package static let functions = [Shell.library(PackageResources.units_sh)]

  static let proxyRules = Shell.library(PackageResources.proxy_rules_sh)

  private static let observing = Shell.library(PackageResources.observe_units_sh)

  private static let checking = Shell.library(PackageResources.check_units_sh)
}
