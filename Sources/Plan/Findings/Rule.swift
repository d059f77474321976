// SPDX-License-Identifier: Apache-2.0

/// Finds one kind of fault in the evidence.
protocol Rule {
  /// The rule's name, which must stay stable because it appears in JSON and metrics.
  static var name: String { get }
  static func findings(in evidence: Evidence) -> [Finding]
}

/// A rule that is evaluated for each reachable host.
protocol HostRule: Rule {
  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
}

extension HostRule {
  static func findings(in evidence: Evidence) -> [Finding] {
    evidence.hosts.flatMap { host in host.sample.map { findings(on: host, $0, in: evidence) } ?? []
    }
  }
}

extension Evidence {
  /// Causes come before their consequences.
  static var rules: [any Rule.Type] {
    [
      StateMissing.self, CertificatesDue.self, DiskMissing.self, HostUnreachable.self,
      MemberGone.self,
      AddressLost.self,
      ClockSkew.self, DiskFull.self, MemoryLow.self, MachineError.self, DiskStalled.self,
      MountHung.self, ProgramBroken.self, HostConflicts.self, ServiceMissing.self,
      CertificateExpired.self, EtcdStaleMember.self, EtcdDataMissing.self,
      EtcdDamaged.self, EtcdSlow.self, EtcdDown.self, EtcdQuorum.self, EtcdIsolated.self,
      EtcdAlarm.self, EtcdFull.self, EtcdMembers.self, SnapshotFailed.self, ServiceStarting.self,
      ServerDown.self, APIUnreachable.self, ServiceDown.self, PermissionsMissing.self,
      NodeCannotReachAPI.self, TokenKeyChanged.self,
      LeaderMissing.self, ControllerIdle.self, SpecDiffers.self, ConntrackFull.self,
      EKSAuthorityOutdated.self, NodeNotJoined.self, RemovedHostRuns.self,
      NodeMissing.self, NodeUninitialized.self, AgentDown.self, NodeNotReady.self,
      NodePressure.self,
      NetworkUnavailable.self, RouteDiverted.self, ProxyUnsynced.self,
      KubeletUnreachable.self,
      SandboxFails.self, PodsNotStarted.self, SystemPodDown.self, PodsStuck.self,
      PodsNotEnding.self, PodNotSandboxed.self, NodeCordoned.self, WebhookDown.self,
      PodsRejected.self, ServiceNetworkDeleted.self, AddonDown.self,
      ExtensionDown.self, TrafficFails.self,
      ChecksFail.self, VolumeLost.self, OffsiteLate.self, PolicyUnenforced.self,
      NamespaceStuck.self, NodeStuck.self,
      InputChanged.self,
      HostDrift.self,
      MaintenanceStopped.self, PatchesWaiting.self, UserDataOutdated.self, MachineWaiting.self,
    ]
  }

  /// The findings in order: this machine's clock, broken parts, then advice.
  var faults: [Finding] {
    guard let (clock, rest) = ClockSkew.ofOperator(in: self) else { return completing(causes) }
    return [clock] + rest.completing(rest.causes)
  }

  /// The findings about broken parts, then advice, without the consequences of earlier findings.
  var causes: [Finding] {
    var shown: [Finding] = []
    var broken = Set<Subsystem>()
    func mark(_ part: Subsystem) {
      guard broken.insert(part).inserted else { return }
      for dependent in part.dependents(in: cluster) { mark(dependent) }
    }
    let gone: Set<String?> = Set(hosts.filter(\.isGone).map(\.name))
    for rule in Self.rules {
      for var finding in rule.findings(in: self)
      where rule.name == MemberGone.name
        || !gone.contains(finding.host) && !gone.contains(finding.cause?.host)
      {
        let isExplained =
          broken.contains(finding.subject) || finding.cause.map(broken.contains) == true
        if finding.severity == .broken || finding.isPassing {
          for part in [finding.subject] + finding.explains { mark(part) }
        }
        guard !isExplained else { continue }
        let log = finding.log.flatMap { unit in hosts.first { $0.name == finding.host }?.logs[unit]
        }
        if finding.rule.isEmpty { finding.rule = rule.name }
        finding.evidence += UnitLog.essence(of: log ?? []).map(Finding.line)
        if KnownError.remedies(for: finding).isEmpty {
          let known: [String] = UnitLog.recentErrors(in: log ?? []).filter {
            KnownError.isKnown($0, of: finding.log)
          }
          finding.evidence += known.suffix(1).map(Finding.line)
        }
        finding.evidence += KnownError.damage(in: finding)
        finding.remedies = KnownError.remedies(for: finding) + finding.remedies
        shown.append(finding)
      }
    }
    return Finding.Severity.allCases.flatMap { severity in shown.filter { $0.severity == severity }
    }
  }
}
