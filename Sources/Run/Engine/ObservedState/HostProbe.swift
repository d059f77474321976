// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
import PKI
import Planner
import Resources
import Spec
import Transport
import Values

/// Reads the facts of hosts.
package struct HostProbe: Sendable {
  let cluster: ClusterSpec
  let state: StateDirectory
  let fleet: Fleet
  let events: EventSink

  /// - Throws: `Failures` if a host does not answer.
  package func all(_ hosts: [String]? = nil) async throws -> [String: ProbeResult] {
    await events(.connecting)
    return try await fleet.all(of: hosts, read)
  }

  package func each(_ hosts: [String]? = nil) async throws -> Fleet.Outcomes<ProbeResult> {
    await events(.connecting)
    return try await fleet.each(of: hosts, read)
  }

  /// Probes the other hosts that the machines in `facts` claim to be, skipping unreachable ones.
  func originals(of facts: [String: HostFacts]) async throws -> [String: HostFacts] {
    let names: [String] = facts.values.compactMap(\.identity?.host).filter { facts[$0] == nil }
    return try await fleet.each(of: names) { try await $0.access.probe().facts }
      .compactMapValues { try? $0.get() }
  }

  /// Returns the hosts that a run skips, with the reason.
  ///
  /// A broken host must not block certificate renewal on other hosts. New clusters need all their
  /// hosts, and the planner decides which changes are safe without a server.
  /// - Throws: `Failures` if another host does not answer, or has lost a disk.
  func skipped(by probed: Fleet.Outcomes<ProbeResult>, for intent: Intent = .up) throws -> [String:
    Failure]
  {
    // A backup only reads, so a lost disk must not block it.
    let losses: [String: Failure] = intent.differences == .ignored ? [:] : lostDisks(probed)
    var answers: Fleet.Outcomes<ProbeResult> = probed
    for (host, loss) in losses { answers[host] = .failure(loss) }
    let isRunning = answers.values.contains {
      (try? $0.get())?.facts.manifestCluster == cluster.name
    }
    let servers = isRunning ? try optionalServers(answers) : []
    var skipped: [String: Failure] = [:]
    var others: [Failure] = []
    for host in cluster.hosts {
      let isOptional = isRunning && host.roles == [.worker] || host.kind.isDisposable
      // A restore needs every server, so it fails with the lost disk's error instead of skipping.
      let isSpared =
        isOptional || servers.contains(host.name) && intent.skipsDamagedServers
      switch answers[host.name] {
      case .failure(let failure) where host.kind.isDisposable: skipped[host.name] = failure
      case .failure(let failure) where losses[host.name] != nil && isSpared:
        skipped[host.name] = failure
      case .failure(let failure) where failure.isSilence && isOptional: skipped[host.name] = failure
      case .failure(let failure) where failure.isSilence && servers.contains(host.name):
        skipped[host.name] = Outage.leavingOut(failure)
      case .failure(let failure): others.append(failure)
      // A renewal does not skip a nearly full host, because certificates need very little space.
      case .success(let probe) where intent.reading == .credentials && probe.facts.freeMiB > 16:
        continue
      case .success(let probe) where try isOptional && isOnlyWorker(host.name, probe):
        skipped[host.name] =
          MachineChecks.spaceFault(of: host, facts: probe.facts) ?? certificateFault(host)
      default: continue
      }
    }
    guard others.isEmpty else { throw Failures(others) }
    return skipped
  }

  /// Returns the hosts on which the file system of a data directory is missing.
  private func lostDisks(_ answers: Fleet.Outcomes<ProbeResult>) -> [String: Failure] {
    // Ignore damaged recorded facts, which a run will replace. fstab still lists the expected
    // mounts.
    let recorded: [String: HostFacts] = (try? state.facts()) ?? [:]
    var losses: [String: Failure] = [:]
    for host in cluster.hosts {
      guard let facts = try? answers[host.name]?.get().facts else { continue }
      losses[host.name] =
        HostDisks(of: host, in: cluster, facts: facts, recorded: recorded[host.name]).loss
    }
    return losses
  }

  /// Returns the hosts that a run may skip, because their address is unchanged and they gain no
  /// server role.
  ///
  /// The result is empty if no control plane host answers.
  private func optionalServers(_ answers: Fleet.Outcomes<ProbeResult>) throws -> [String] {
    guard
      cluster.hosts(with: .controlPlane).contains(where: { (try? answers[$0.name]?.get()) != nil }),
      try state.etcd().phase == .running
    else { return [] }
    let known = try state.knownHosts()
    return cluster.hosts.filter { host in
      known.contains {
        $0.name == host.name && $0.nodeIP == host.nodeIP
          && host.roles.isSubset(of: $0.roles + [.worker])
      }
    }.map(\.name)
  }

  /// Returns why a hybrid node would get no AWS credentials for its certificate.
  private func certificateFault(_ host: HostSpec) -> Failure? {
    guard let directory = cluster.controlPlane.eks?.hybrid?.certificates else { return nil }
    do {
      _ = try HostCertificate(of: host.name, in: directory)
      return nil
    } catch { return error as? Failure }
  }

  /// Whether a host has been only a worker of this cluster.
  ///
  /// A host that loses another role may have the only copy of etcd's data.
  private func isOnlyWorker(_ host: String, _ probe: ProbeResult) throws -> Bool {
    guard probe.facts.manifestCluster == cluster.name, !probe.facts.holdsEtcdData else {
      return false
    }
    let server = ResourceID(kind: Resources.Unit.kind, name: "\(APIServer.name).service")
    return try !probe.entries(of: host).contains { $0.id == server }
  }

  /// Probes a host, and corrects its facts with the records in the state directory.
  private func read(_ member: Fleet.Member) async throws -> ProbeResult {
    var probe = try await member.access.probe()
    try await findAdoptedData(of: member, &probe.facts)
    // Ignore server units on a host that the record does not allow to be a server, because other
    // hosts would open their firewalls for it. `try?` keeps a damaged record from blocking a reset.
    if (try? state.read())?.mayServe(member.spec) == false { probe.facts.serverUnits = nil }
    // Ignore a service account key file that we did not write: in an adopted cluster, it may have
    // another format.
    if probe.facts.tokenKey != nil,
      probe.manifest.firstRange(of: APIServer.tokenKeysPath) == nil
    {
      probe.facts.tokenKey = nil
    }
    if let eks = cluster.controlPlane.eks, eks.hybrid == nil {
      try await member.addInstance(to: &probe, eks, at: cluster.kubernetes.version.minor)
    }
    try await addProviderID(of: member, to: &probe)
    // Any host may be registered in AWS Systems Manager, but that ID is the node name only for
    // hybrid nodes that authenticate with it.
    if cluster.controlPlane.eks?.hybrid?.usesSystemsManager != true {
      probe.facts.managedInstance = nil
    }
    // Recognize hosts that `kubewright adopt` took over, which have no manifest yet, by this
    // cluster's CA. An etcd-only host lacks that CA, so it is recognized by the etcd data that
    // `adopt` recorded.
    if probe.facts.manifestCluster == nil, !probe.facts.foreign.isEmpty,
      let authority = state.authority,
      probe.facts.clusterCA == authority
        || probe.facts.clusterCA == nil && probe.facts.etcdData != nil
    {
      probe.facts.manifestCluster = cluster.name
      probe.facts.foreign = []
    }
    await events(.hostDone(phase: "probe", host: member.spec.name))
    return probe
  }

  /// Asks a host for its provider ID; a missing ID stops only the runs that need it.
  private func addProviderID(of member: Fleet.Member, to probe: inout ProbeResult) async throws {
    guard let query = ProviderIDQuery(of: member.spec, in: cluster) else { return }
    let result: ScriptResult = try await member.transport.run(
      script: query.script,
      deadline: .seconds(60),
      onLine: { _ in }
    )
    let cloud: Cloud? = probe.facts.cloud
    do {
      probe.facts.providerID = try query.id(
        output: result.standardOutput,
        errors: result.standardError,
        exitCode: result.exitCode,
        cloud: cloud
      )
    } catch {
      probe.instanceProblem = cluster.redacting(error.what)
    }
  }

  /// Sets `facts.etcdData` to the directory with an adopted cluster's etcd data, if the host has
  /// it.
  ///
  /// Rebooting a switch deletes the service that names the directory, while the data survives on
  /// flash.
  private func findAdoptedData(of member: Fleet.Member, _ facts: inout HostFacts) async throws {
    let record = try state.etcd()
    if let found = facts.etcdData {
      // Do not adopt foreign data, or the previous data of a host that was reset.
      if record.adoptedData(of: member.spec.name) != found { facts.etcdData = nil }
      return
    }
    guard facts.foreign.isEmpty, !facts.holdsEtcdData,
      let directory = record.adoptedData(of: member.spec.name)
    else { return }
    // A switch may have the data on flash already, and have lost the link to it.
    let directories = [directory, "/mnt/flash/kubernetes\(directory)"]
    let answer = try await member.run(
      """
      for folder in \(Shell.command(directories)); do
        [ ! -d "$folder/member" ] || printf '%s\\n' "$folder"
      done

      """,
      or: "cannot look for etcd's data in \(directory)",
      remedy: "run the same command again"
    )
    let found = answer.split(separator: "\n").map(String.init)
    facts.etcdData = directories.first(where: found.contains)
  }
}

extension ProbeResult {
  /// Parses the manifest, and names `host` if it is damaged.
  func entries(of host: String) throws -> [ManifestEntry] {
    do { return try Manifest.parse(manifest).entries } catch {
      guard var failure = Failures(in: error).failures.first else { throw error }
      failure.host = host
      throw failure
    }
  }
}
