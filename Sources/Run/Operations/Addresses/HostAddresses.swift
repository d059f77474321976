// SPDX-License-Identifier: Apache-2.0

import Engine
import Facts
import Planner
import Spec
import Values

/// Where a command gets the addresses of hosts that have no `nodeIP`.
package enum AddressLookup: Sendable, Equatable {
  /// From the record; hosts that are new, or whose SSH login or interface has changed, are queried.
  case usual
  /// Like `usual`, but a new host that cannot be asked stays without an address.
  case available
  /// From the record only; new hosts stay without an address.
  case recorded
  /// Like `recorded`, but a new host gets its SSH address if that is an IP address.
  case assumed
  /// Queries all hosts, which may be new machines that reuse the previous names.
  ///
  /// The unpacked backup in this directory is the fallback for a lost state directory.
  case restoring(backup: String?)
  /// The command needs no addresses, and cannot plan or render.
  case unneeded

  var asksHosts: Bool { ![.recorded, .assumed, .unneeded].contains(self) }
}

/// The one place where hosts without `nodeIP` get their addresses.
///
/// It writes nothing: `SpecHistory` records the addresses with the spec, after the user has agreed.
struct HostAddresses: Sendable {
  /// The spec with the addresses that were found.
  private(set) var spec: ClusterSpec
  /// nil if the spec file sets all addresses.
  private(set) var chosen: [String: ChosenAddress]?
  /// The warnings for the plan.
  private(set) var warnings: [String] = []

  /// - Throws: `Failure` or `Failures` if an address is unknown, or does not fit the spec.
  static func find(
    for spec: ClusterSpec,
    _ lookup: AddressLookup,
    state: StateDirectory,
    fleet: Fleet,
    events: EventSink
  ) async throws -> Self {
    guard spec.lacksAddresses, lookup != .unneeded else { return Self(spec: spec) }
    var record = try state.read()
    if case .restoring(let backup?) = lookup, !state.hasAuthorities {
      record = try StateDirectory(unpackedIn: backup).read()
    }
    let open = spec.hosts.filter { $0.nodeIP == .unspecified }
    let previous = try recorded(open, in: record)
    let asked = open.filter { host in
      switch lookup {
      case .usual, .available: return previous[host.name]?.source != ChosenAddress.Source(host)
      case .restoring: return true
      case .recorded, .assumed, .unneeded: return false
      }
    }
    let answers = try await fleet.each(of: asked.map(\.name)) { try await $0.networks() }
    let failures = answers.failures()
    // A run can skip an unreachable new worker of a running cluster, but no other new host.
    let isRunning: Bool = lookup == .usual && (record.etcd.isFormed || record.eks != nil)
    let faults = asked.compactMap { host in
      fault(
        failures[host.name],
        isRecorded: previous[host.name] != nil,
        isOptional: isRunning && host.roles == [.worker]
      )
    }
    guard faults.isEmpty || lookup == .available else { throw Failures(faults) }

    let networks = answers.compactMapValues { try? $0.get() }
    let found = try choose(from: networks, spec, previous, record)
    var chosen = previous
    var moves: [String] = []
    for host in asked {
      guard let new = found[host.name] else { continue }
      chosen[host.name] = ChosenAddress(new, from: ChosenAddress.Source(host))
      let old = previous[host.name]?.nodeIP
      guard old?.all.allSatisfy({ new.all.contains($0) }) != true else { continue }
      await events(.note("\(host.name) gets the nodeIP \(new)"))
      if let old { moves.append("the nodeIP of \(host.name) changes from \(old) to \(new)") }
    }
    for host in open where lookup == .assumed && chosen[host.name] == nil {
      guard host.nodeInterface == nil, let login = IPAddress(host.ssh?.address ?? "") else {
        continue
      }
      chosen[host.name] = ChosenAddress(PerFamily(login), from: nil)
      await events(
        .note("warning: assuming the nodeIP \(login) for \(host.name); `up` queries the host")
      )
    }
    let result = try spec.completed(with: chosen.mapValues(\.nodeIP))
    return Self(spec: result.spec, chosen: chosen, warnings: moves + result.warnings)
  }

  /// Returns the addresses that `hosts` have had so far, whether chosen or written in a spec.
  private static func recorded(_ hosts: [HostSpec], in record: StateRecord) throws
    -> [String: ChosenAddress]
  {
    var known = record.chosenAddresses ?? [:]
    if hosts.contains(where: { known[$0.name] == nil }) {
      let agreed: ClusterSpec? = try record.appliedSpec()
      for host in agreed?.hosts ?? [] where host.nodeIP != .unspecified {
        let source = ChosenAddress.Source(ssh: host.ssh, interface: nil)
        known[host.name] = ChosenAddress(host.nodeIPs, from: source)
      }
      // Use the host records only as a last resort, because they lack the second IP family.
      for host in record.hosts where known[host.name] == nil {
        known[host.name] = ChosenAddress(PerFamily(host.nodeIP), from: nil)
      }
    }
    var found: [String: ChosenAddress] = [:]
    for host in hosts {
      let source = ChosenAddress.Source(host)
      if let own = known[host.name] {
        found[host.name] = own
      } else if let renamed = known.values.first(where: { $0.source == source }) {
        // Same SSH settings under a new name: carry the address over, because the planner
        // recognizes a renamed host by it. Clear the source to ask the host again, since it may be
        // a new machine.
        found[host.name] = ChosenAddress(renamed.nodeIP, from: nil)
      }
    }
    return found
  }

  /// Returns the error to report for a failed lookup; nil for a down host with a recorded address.
  private static func fault(_ failure: Failure?, isRecorded: Bool, isOptional: Bool) -> Failure? {
    guard var silence = failure, silence.isSilence else { return failure }
    if isRecorded { return nil }
    guard isOptional else { return silence }
    let other = "to continue without an answer, set its nodeIP in the spec"
    silence.remedy = silence.remedy.map { "\($0); \(other)" } ?? other
    return silence
  }

  /// Returns the addresses of the hosts that have reported their `networks`.
  private static func choose(
    from networks: [String: HostNetworks],
    _ spec: ClusterSpec,
    _ previous: [String: ChosenAddress],
    _ record: StateRecord
  ) throws -> [String: PerFamily<IPAddress>] {
    var hosts: [NodeAddresses.Host] = []
    var peers: Set<IPAddress> = []
    for host in spec.hosts {
      guard let own = networks[host.name] else {
        peers.formUnion((previous[host.name]?.nodeIP ?? host.nodeIPs).all)
        continue
      }
      hosts.append(
        NodeAddresses.Host(
          name: host.name,
          named: host.ssh.flatMap { IPAddress($0.address) },
          addresses: own.addresses.filter { $0.address != spec.controlPlane.virtualIP },
          interface: host.nodeInterface,
          previous: previous[host.name]?.nodeIP.all ?? [],
          isSwitch: host.profile == .eos
        )
      )
    }
    let ofPods = record.podSubnets.values.first?.all.map(\.family)
    let ofHosts = previous.values.first?.nodeIP.all.map(\.family)
    let families = spec.ipFamilies ?? ofPods ?? ofHosts ?? [NodeAddresses.family(of: hosts)]
    var found: [String: PerFamily<IPAddress>] = [:]
    for family in families {
      for (name, address) in try NodeAddresses.choose(family, for: hosts, beside: peers) {
        found[name] = found[name].map { PerFamily($0.first, address) } ?? PerFamily(address)
      }
    }
    return found
  }
}

extension Fleet.Member {
  /// Reads the host's addresses and routes.
  func networks() async throws -> HostNetworks {
    let output = try await run(
      HostNetworks.script,
      or: "cannot list its addresses and routes",
      remedy: "install the ip command on the host (package iproute2 or iproute)"
    )
    return try HostNetworks(output)
  }
}
