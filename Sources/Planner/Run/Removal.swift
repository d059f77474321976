// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
package import Resources
package import Spec
import Values

/// A host that is reset, and leaves the cluster.
package struct Departure: Sendable {
  package let host: HostSpec
  let facts: HostFacts
  /// The facts of an earlier run, which have the instance's name from EC2.
  let recorded: HostFacts?
  /// Everything that the cluster put on the host.
  package let manifest: [ManifestEntry]

  package init(_ host: HostSpec, facts: HostFacts, recorded: HostFacts?, manifest: [ManifestEntry])
  {
    (self.host, self.facts, self.recorded, self.manifest) = (host, facts, recorded, manifest)
  }

  /// An interrupted upload leaves a cache without a manifest.
  ///
  /// Failed user data leaves its boot script.
  fileprivate var holdsAnything: Bool {
    !manifest.isEmpty
      || [HostScript.stateFolder, HostScript.bootScript].contains(where: facts.paths.contains)
  }

  fileprivate var lines: [String] {
    let data = manifest.filter {
      $0.id.name.hasSuffix("/var/lib/etcd") && $0.fields.contains("@prior=D")
    }
    let boot = facts.paths.contains(HostScript.bootScript) ? [HostScript.bootScript] : []
    return ["\(manifest.count) items to remove, with their data"]
      + manifest.filter { $0.id.kind == Footprint.kind }.flatMap(Footprint.listing)
      + data.map { "etcd's data, which moves to \($0.id.name)/replaced-DATE" }
      + boot.map { "the boot script from user data: \($0)" }
  }
}

/// Removes hosts from a cluster that may continue without them.
///
/// Their pods move and their members leave etcd before the hosts are reset. Their nodes are deleted
/// afterwards.
struct Removal {
  private let survey: Survey
  private let hosts: [Departure]

  init(_ survey: Survey) {
    self.survey = survey
    hosts = survey.departures.filter(\.holdsAnything)
  }

  @StepList var steps: [Step] {
    let leaving = Set(survey.departures.compactMap { node(of: $0)?.name })
    for departure in hosts {
      let name = [departure.host.name]
      if survey.cluster.upgrade.pods == .move, let node = node(of: departure) {
        on(name, .drain(Drain(nodes: [node.name: .reset], leaving: leaving)))
      }
      if hasMember(departure) {
        on(name, .leaveEtcd(peerURL: Etcd.peerURL(of: departure.host), asking: staying(.etcd)))
      }
    }
    on(hosts.map(\.host.name), .reset)
    for departure in hosts {
      if let node = node(of: departure) {
        on([departure.host.name], .deleteNode(node.name, machine: node.machine))
      }
    }
    for node in survey.lostNodes { on([node], .deleteNode(node, machine: nil)) }
  }

  /// The same for hosts that have left the spec.
  ///
  /// Those that are gone may come back, and stay on record.
  @StepList var departure: [Step] {
    on(leaving.map(\.host), .begin(changes: 0))
    on(hosts.map(\.host.name), .record(.leaving))
    steps
    on(hosts.map(\.host.name), .record(.left))
  }

  /// The lines of the plan.
  var leaving: [LeavingHost] {
    hosts.map { LeavingHost(host: $0.host.name, removals: $0.lines + consequences($0)) }
      + survey.lostNodes.map {
        LeavingHost(host: $0, removals: ["its node in the cluster, which no kubelet serves"])
      }
  }

  /// A warning if the cluster loses its data.
  var loss: [String] {
    guard !survey.names(with: .etcd).isEmpty, staying(.etcd).isEmpty else { return [] }
    let isPart = survey.departures.count < survey.cluster.hosts.count
    return [
      "no other host has etcd: the cluster loses everything in its API"
        + (isPart ? ", and stops on the other hosts too" : "")
    ]
  }

  private func consequences(_ departure: Departure) -> [String] {
    var lines = hasMember(departure) ? ["its etcd member; the other members continue"] : []
    if let node = node(of: departure) {
      lines.append(
        node.machine == nil
          ? "its node in the cluster, after its pods have moved"
          : "the node \(node.name) in the cluster, if you have permission"
      )
    }
    if let own = survey.authority, let trusted = departure.facts.clusterCA, trusted != own {
      lines.append("warning: it has the CA of another cluster than \(survey.stateFolder)")
    }
    return lines
  }

  private func staying(_ role: Role) -> [String] {
    survey.names(with: role).filter { name in !survey.departures.contains { $0.host.name == name } }
  }

  private var keepsData: Bool {
    survey.etcdRecord.isFormed && !staying(.etcd).isEmpty
  }

  /// A host that has lost the role in the spec keeps its member until `up` runs.
  private func hasMember(_ departure: Departure) -> Bool {
    keepsData && (departure.host.roles.contains(.etcd) || departure.facts.holdsEtcdData)
  }

  /// Returns the node to delete, and in EKS the last part of its provider ID.
  private func node(of departure: Departure) -> (name: String, machine: String?)? {
    let (name, now, known) = (departure.host.name, departure.facts, departure.recorded)
    guard let eks = survey.cluster.controlPlane.eks else {
      let continues = keepsData && !staying(.controlPlane).isEmpty
      return continues && departure.host.roles.contains(.worker) ? (name, nil) : nil
    }
    guard eks.hybrid == nil else {
      // A host that was registered again since it joined still has the node of the earlier run.
      let node = (known?.managedInstance ?? now.managedInstance)?.id ?? name
      return (node, node)
    }
    let isSame = now.instance == nil || now.instance?.id == known?.instance?.id
    return (isSame ? known?.instance : now.instance).map { ($0.nodeName, $0.id) }
  }
}
