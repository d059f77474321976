// SPDX-License-Identifier: Apache-2.0

import Facts
import Spec
import Values

/// Compares a host with its state after the last `up`.
extension HostEvidence {
  /// The differences that can break the cluster later, and that `up` reverts or adapts to.
  var drift: [String] {
    let found: Drift = sample?.drift ?? Drift()
    let stopped: [String] = found.stoppedUnits.filter { sample?.units[$0] == nil }
    let lists: [(title: String, items: [String])] = [
      ("gone since the last `up`", found.goneFiles + lostPaths),
      ("stopped since the last `up`", stopped),
    ]
    let lines: [String?] = [
      change("its swap") { $0.swaps.isEmpty ? "off" : "on" }.flatMap {
        facts?.swaps.isEmpty == false ? $0 : nil
      },
      change("its MTU") {
        $0.smallMTUs?[spec.nodeIP.description].map(String.init) ?? "1500 or more"
      },
      change("its default route") { $0.hasDefaultRoute ? "set" : "missing" }.flatMap {
        facts?.hasDefaultRoute == false ? $0 : nil
      },
    ]
    return lists.filter { !$0.items.isEmpty }.map { "\($0.title): \($0.items.brief)" }
      + lines.compactMap(\.self)
  }

  /// Everything that may explain a broken part: drift, routine changes, and other failures on the
  /// host.
  var differences: [String] {
    let hasBooted: Bool = change("its boot", \.bootID) != nil
    let routine: [String?] = [
      change("its kernel") { $0.kernel },
      change("its system") { "\($0.osID) \($0.osVersion)" },
      change("its containerd", \.containerdVersion),
      change("its cgroup version") { $0.cgroup.rawValue },
      change("its host name") { $0.hostname },
      change("its number of CPUs") { String($0.cpus) },
      change("its firewall") { $0.firewalld != nil || $0.filtersInput ? "on" : "off" },
      change("its name server") { $0.setup?.podResolvers.first?.description },
      hasBooted ? "it has booted since the last `up`" : nil,
    ]
    let units: [String] = Array((sample?.units ?? [:]).keys) + (sample?.drift.stoppedUnits ?? [])
    return drift + [sample?.networkGap].compactMap(\.self) + changes.lines(without: units)
      + routine.compactMap(\.self)
      + (node?.warnings ?? []).prefix(2).map { "its node reports \($0)" }
  }

  /// Returns the remedy that restores the files of packages.
  func reinstalling(_ packages: [String]) -> String {
    let names: String = Shell.command(packages.distinct)
    let command: String? = (facts ?? recordedFacts)?.packageManager.map { manager in
      switch manager {
      case .apt: "apt-get update; apt-get install -y --reinstall \(names)"
      case .dnf, .yum: "\(manager.rawValue) reinstall -y \(names)"
      case .zypper: "zypper --non-interactive install --force \(names)"
      }
    }
    return "reinstall \(names)" + (command.map { " with `\($0)`" } ?? "")
  }

  /// The missing system paths that the kubelet is configured to use.
  private var lostPaths: [String] {
    guard let facts, let recordedFacts, spec.roles.contains(.worker) else { return [] }
    return ["/run/systemd/resolve/resolv.conf", "/dev/kmsg"].filter {
      recordedFacts.paths.contains($0) && !facts.paths.contains($0)
    }
  }

  /// Returns nil if the value is the same, or if one of the two is unknown.
  private func change(_ name: String, _ value: (HostFacts) -> String?) -> String? {
    guard let now = facts.flatMap(value), let before = recordedFacts.flatMap(value), now != before
    else { return nil }
    return "\(name) is \(now), and was \(before) at the last `up`"
  }
}
