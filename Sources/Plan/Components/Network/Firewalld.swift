// SPDX-License-Identifier: Apache-2.0

package import Facts
import Resources
import Spec
import Values

/// Adds the rules of the network script to firewalld, if it runs.
///
/// Otherwise its nftables table would block the traffic, or its next reload would delete the rules
/// from iptables.
///
/// From firewalld 0.9 on, the rules are policies in files of our own. With the iptables backend
/// (CentOS 7), they are direct rules, which come before all others.
package enum Firewalld: Component {
  /// How to add rules to firewalld.
  package enum Method: Sendable {
    case policies
    case direct
  }

  /// Returns the method for a host; nil if firewalld does not run, or if it uses nftables but has
  /// no policies yet.
  package static func method(_ facts: HostFacts) -> Method? {
    guard let firewalld = facts.firewalld else { return nil }
    if firewalld.usesIPTables { return .direct }
    return firewalld.release >= (0, 9) ? .policies : nil
  }

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    switch method(context.facts) {
    case .policies:
      let files = policies(context).map { policy in
        File(
          path: "\(directory)/\(policy.name).xml",
          text: policy.text,
          reason: policy.reason
        )
      }
      return (files.map { .file($0) } + [resource(context)].compactMap { $0 }).staged(.prepare)
    case .direct: return [resource(context)].compactMap { $0 }.staged(.prepare)
    case nil: return []
    }
  }

  /// The resource that reloads firewalld.
  ///
  /// A reload flushes all iptables rules, so units that create rules depend on this resource.
  static func reloading(_ context: HostContext) -> [Resource] {
    resource(context).map { [$0] } ?? []
  }

  /// Returns a service that runs the network script after each reload of firewalld.
  ///
  /// A reload may flush iptables. Until the script runs, etcd and the kubelet are open to all, and
  /// the node has no rules for Services.
  static func follower(_ context: HostContext) -> [Resource] {
    guard let method = method(context.facts) else { return [] }
    // On hosts as old as CentOS 7, busctl may buffer its output.
    let prefix: [String] = method == .direct ? ["/usr/bin/stdbuf", "-oL"] : []
    let reason = "Puts back the filter rules that a reload of firewalld deletes."
    let path = "/usr/local/libexec/kubewright-firewalld"
    let script = Shell.library(PackageResources.firewalld_reloads_sh)
    let unit = UnitFile(
      name: "kubewright-firewalld.service",
      description: "Filter rules after reloads of firewalld",
      after: ["dbus.service"],
      command: prefix + [path, PodRoutes.unit],
      service: UnitFile.alwaysRestarted
    )
    let text = "#!/bin/sh\n# Written by kubewright.\n\(script)\n"
    let files: [Resource] = [
      .file(File(path: path, text: text, mode: 0o755, reason: reason)),
      .file(unit.file(reason: reason)),
    ]
    return files + [.unit(Unit(name: unit.name, dependsOn: files.dependencies, reason: reason))]
  }

  /// The resource that activates our rules.
  static func resource(_ context: HostContext) -> Resource? {
    switch method(context.facts) {
    case .policies:
      let names = policies(context).map(\.name)
      return names.isEmpty
        ? nil
        : .firewalld(
          FirewalldPolicies(
            names: names,
            reason: "Activates the policies in firewalld."
          )
        )
    case .direct:
      let rules = direct(context)
      return rules.isEmpty
        ? nil
        : .firewalldDirect(
          FirewalldDirect(
            mark: NetworkScript.mark,
            rules: rules,
            reason:
              "Rules that must come before firewalld's own and survive its reloads."
          )
        )
    case nil: return nil
    }
  }

  static let directory = FirewalldPolicies.directory

  private struct Policy {
    /// No longer than 17 characters.
    var name: String
    var text: String
    var reason: String
  }

  private static func policies(_ context: HostContext) -> [Policy] {
    let families = context.byFamily.map(NetworkScript.filters)
    func rules(_ parent: String, _ filters: [FilterTable]) -> [FilterRule] {
      filters.first { $0.parent == parent }?.rules ?? []
    }
    var policies: [Policy] = []
    // A firewalld port entry covers both IP families, so ports are taken from the first family
    // only.
    let input =
      rules("INPUT", families[0])
      + families.dropFirst().flatMap { rules("INPUT", $0).filter { $0.opened == nil } }
    if !input.isEmpty {
      policies.append(
        Policy(
          name: "\(NetworkScript.mark)-in",
          text: document(
            to: "HOST",
            body: input.compactMap(\.opened).map {
              "  <port port=\"\($0.range())\" protocol=\"\($0.transport)\"/>\n"
            } + input.filter { $0.opened == nil }.map { $0.rich(exempt: nil) }
          ),
          reason: "firewalld accepts connections to the services of this host."
        )
      )
    }
    var forward: [String] = families.flatMap { filters in
      let masqueraded = rules("POSTROUTING", filters)
      let exempt = masqueraded.first { $0.verdict == .leave }?.destination
      return (rules("FORWARD", filters) + masqueraded.filter { $0.verdict == .masquerade })
        .map { $0.rich(exempt: exempt) }
    }
    forward += context.byFamily.flatMap(PodForwarding.addressRules).map { $0.rich(exempt: nil) }
    if context.isWorker {
      policies.append(
        Policy(
          name: "\(NetworkScript.mark)-pods",
          text: document(
            to: "ANY",
            target: forward.isEmpty ? "ACCEPT" : "CONTINUE",
            body: forward
          ),
          reason: "firewalld forwards the traffic of pods."
        )
      )
    }
    return policies
  }

  /// Returns a policy that applies before zones, and before policies with the default priority.
  private static func document(
    to egress: String,
    target: String = "CONTINUE",
    body: [String]
  ) -> String {
    """
    <?xml version="1.0" encoding="utf-8"?>
    <policy priority="-100" target="\(target)">
      <short>Kubernetes</short>
      <description>Written by kubewright.</description>
      <ingress-zone name="ANY"/>
      <egress-zone name="\(egress)"/>
    \(body.joined())</policy>

    """
  }

  /// Returns the rules in firewalld's format.
  ///
  /// Their priority numbers preserve their order within a chain.
  private static func direct(_ context: HostContext) -> [String] {
    context.byFamily.flatMap { context in
      let family = context.cluster.network.isIPv6 ? "ipv6" : "ipv4"
      return NetworkScript.filters(context).flatMap { filter in
        filter.rules.enumerated().map { number, rule in
          "\(family) \(filter.table) \(filter.parent) \(number) \(rule.marked)"
        }
      } + PodForwarding.rules(context).map { "\(family) filter FORWARD 0 \($0.marked)" }
    }
  }
}
