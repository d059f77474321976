// SPDX-License-Identifier: Apache-2.0

import Essentials
import PKI
import Planner
import Spec
import Values

/// A sequence in progress: the spec as it is now, and the operator.
struct SequenceRunner {
  var world: World
  var clock: SimulatedClock
  var directory: String
  var owner: SimulatedOperator
  var roles: [String: Set<Role>] = [:]
  /// The roles with which the first run began.
  var first: [String: Set<Role>] = [:]
  /// The roles that the cluster had last.
  var applied: [String: Set<Role>] = [:]
  var minor = 30
  var pki = PKISpec()
  var settings = Settings()
  let files: SpecDirectory
  var review: Review?
  /// The last parts of the hosts' addresses.
  var numbers = Dictionary(
    uniqueKeysWithValues: Simulation.hosts.enumerated().map { ($0.element, $0.offset + 1) }
  )
  var strangers = 0
  /// The CAs whose keys were in a state directory that is lost.
  var lostAuthorities: Set<Int> = []
  /// The CAs for which a revoked holder has a key.
  var revokedAuthorities: Set<Int> = []
  /// The specs of all runs so far.
  var specs: [ClusterSpec] = []
  /// The writes that a backup or a restore has made sure of.
  var kept: Set<Int> = []
  /// Hosts outside the spec when a restore ran, which may run the original cluster for `up`.
  var forgotten: Set<String> = []
  /// A restore that has not come to its end.
  var interrupted: Command?
  /// The writes that the last restore brings back.
  var restoring: Set<Int> = []
  /// Whether the state directory is from a backup, and may be older than the running cluster.
  var hasOldKeys = false
  /// The owner's last run if it wrote nothing: in the same state, `up` ends in the same way.
  var last: (state: World.State, cluster: ClusterSpec, outcome: SimulatedOperator.Outcome)?
  /// How much the first run did since this was last set to nil.
  var extent: CrashInjector.Extent?
  /// All copies of a play share it.
  private(set) var settled = SettledStates()
  var result = Simulation.Result()

  init(directory: String) {
    self.directory = directory
    clock = SimulatedClock()
    files = SpecDirectory("\(directory)/files")
    world = World(hosts: Simulation.hosts, clock: clock)
    owner = SimulatedOperator(world: world, directory: "\(directory)/owner", clock: clock)
  }

  /// Returns a copy that goes its own way.
  func copy(in directory: String) async -> SequenceRunner {
    await SequenceRunner(self, directory: directory)
  }

  private init(_ play: SequenceRunner, directory: String) async {
    self = play
    self.directory = directory
    clock = SimulatedClock(play.clock)
    world = await play.world.copy(with: clock)
    owner = play.owner.copy(in: "\(directory)/owner", with: world, clock)
  }

  /// Brings all machines back, and `up` to an end.
  func end() async -> Simulation.Result {
    var play = self
    play.result.script.append("mend")
    for host in Simulation.hosts {
      await play.world.fill(host, false)
      await play.world.mount(host, true)
      await play.world.setPower(of: host, on: true)
    }
    if await world.sources != .complete { await play.take(.sources(.complete)) }
    await play.world.deleteBudgets()
    await play.world.schedule()
    await play.finish()
    play.result.violations += await play.world.violations
    return play.result
  }

  mutating func take(_ step: Step) async {
    if let event = step.labEvent { result.script.append(event) }
    let faults = World.Faults(of: step, minor: minor)
    switch step.uncut {
    case .roles(let host, let new): roles[host] = new.isEmpty ? nil : new
    case .minor(let new): minor = new
    case .lifetime(let days): pki.leafHours = days * 24
    case .handOver(let role, let host):
      roles = roles.mapValues { $0.subtracting([role]) }.filter { !$0.value.isEmpty }
      roles[host, default: []].insert(role)
    case .edit(let edit):
      settings.make(edit)
      last = nil
    case .firewalls(let hosts): await world.setFirewalls(on: hosts)
    case .pods(let count, let budget): await world.deploy(count, budget: budget)
    case .localVolume(let host): await world.addVolume(on: host)
    case .sources(let sources):
      await world.setSources(sources)
      last = nil
    case .loseDirectory: await loseDirectory()
    case .savePlan: await savePlan()
    case .powerOff(let host): await world.setPower(of: host, on: false)
    case .powerOn(let host): await world.setPower(of: host, on: true)
    case .replace(let host): await world.replace(host)
    case .move(let host):
      guard let number = numbers[host] else { break }
      numbers[host] = number > 10 ? number - 10 : number + 10
      await world.move(host, to: numbers[host] ?? number)
    case .machine(let event): await take(event)
    case .fill(let host): await world.fill(host, true)
    case .empty(let host): await world.fill(host, false)
    case .unmount(let host): await world.mount(host, false)
    case .mount(let host): await world.mount(host, true)
    case .pass(let days): clock.pass(hours: days * 24)
    case .up, .upKilled, .upWithPowerCut, .upWithCutConnection, .upWithBrokenKubelet, .cutOff:
      await up(step, faults)
    case .upWith(let mistake, let host): await up(with: mistake, host: host, as: step)
    case .upByStranger:
      strangers += 1
      let stranger = SimulatedOperator(
        world: world,
        directory: "\(directory)/stranger-\(strangers)",
        clock: clock
      )
      // A stranger may create a cluster, but never change that of the owner. Only hosts that work
      // and are in the spec tell of it.
      let isRunning = await world.hosts.values.contains {
        roles[$0.name] != nil && $0.isUp && $0.disk.cluster != nil
      }
      if isRunning { await up(step, faults, by: stranger) }
    case .run(let command, _): await run(command, faults, as: step)
    case .succeeds(let command): await require(command, as: step)
    case .restoreElsewhere:
      guard let backup = owner.backup else { break }
      strangers += 1
      owner = SimulatedOperator(
        world: world,
        directory: "\(directory)/restorer-\(strangers)",
        clock: clock,
        credentials: backup.credentials,
        backup: backup
      )
      last = nil
      hasOldKeys = true
      if await restore(.restoreBackup, faults, as: step) != .applied {
        interrupted = .restoreBackup
      }
    }
    await world.schedule()
  }

  mutating func run(_ command: Command, _ faults: World.Faults, as step: Step) async {
    switch command {
    case .upWithPlan: await applySavedPlan(faults, as: step)
    case .up, .upWithoutDestroying, .rebuild, .replaceAuthority, .replaceSecretsKey,
      .replaceTokenKey:
      await up(step, faults, command)
    case .revoke(let hosts): await revoke(hosts, faults, as: step)
    case .recover: await recover(faults, as: step)
    case .reboot: await reboot(faults, as: step)
    case .renew: await renew(faults, as: step)
    case .backUp, .saveSnapshots: await save(command, faults, as: step)
    case .restoreBackup where owner.backup == nil: break
    case .restoreBackup, .restoreFrom, .again: await restore(command, faults, as: step)
    case .dryRun, .undoRestore: await withoutRestoring(command, faults, as: step)
    }
  }

  @discardableResult
  mutating func up(
    _ step: Step,
    _ faults: World.Faults,
    _ command: Command = .up,
    by person: SimulatedOperator? = nil
  ) async -> SimulatedOperator.Outcome? {
    guard let cluster else { return nil }
    if first.isEmpty { first = roles }
    let outcome: SimulatedOperator.Outcome
    if person == nil, command == .up, let last, last.cluster == cluster,
      await last.state == world.state
    {
      outcome = last.outcome
    } else {
      await world.begin(with: faults, spec: cluster.hosts)
      outcome = await run(command, cluster, by: person)
      await world.begin(with: World.Faults())
    }
    result.log.append("\(step) \(description(of: cluster)): \(outcome)")
    result.script.append(step.labRun(of: cluster, outcome))
    if outcome == .applied || outcome == .unchanged {
      applied = roles
      forgotten.subtract(roles.keys)
      await world.endWell(for: cluster.hosts)
      let members = cluster.hosts(with: .etcd).map(\.name)
      // `up` has ended the restore, or continued without it.
      if !command.isRestore, unfinished == nil {
        interrupted = nil
      }
      // A new machine that replaces the only member begins without data.
      if await world.etcds.contains(where: { $0.isDestroyed && !$0.isReplaced }) { kept = [] }
      await world.checkData(on: members, has: kept)
    }
    if person == nil, faults == World.Faults(), outcome == .applied, recovery != .lockedOut,
      await settled.isNew(self, cluster)
    {
      // A restore deletes no object that the spec has lost, and leaves that to the next `up`.
      let hadObjects = specs.contains {
        !$0.manifests.isEmpty || !$0.charts.isEmpty || $0.showsMetrics
      }
      if command.isRestore, hadObjects { _ = await run(.up, cluster) }
      let again = await run(.up, cluster)
      if again != .unchanged, !settings.hasStuckRollout { violate(.idempotent, "\(again)") }
    }
    return outcome
  }

  mutating func run(
    _ command: Command,
    _ cluster: ClusterSpec,
    by person: SimulatedOperator? = nil
  ) async -> SimulatedOperator.Outcome {
    let credentials = (person ?? owner).credentials
    let before = credentials.present.secrets
    files.write(settings)
    let text = text(of: cluster)
    let (outcome, wroteNothing, extent) = await (person ?? owner).run(
      command,
      cluster,
      text: text,
      review
    )
    self.extent = self.extent ?? extent
    if outcome != .killed, command != .renew {
      if command.isRestore {
        forgotten.formUnion(Simulation.hosts.filter { roles[$0] == nil && outcome == .applied })
      }
      await world.checkMatch(with: cluster, forgotten: forgotten)
    }
    if case .broken(let invariant, let error) = outcome {
      violate(invariant, "\(command): \(error)")
    }
    // Only the first run of the owner makes keys by itself.
    if command.isUp, person != nil || !before.isEmpty, credentials.present.secrets != before {
      violate(.noUnaskedKeys, "\(outcome)")
    }
    // Each run clears the warnings, so `up` has to run again after another operator's run.
    let repeats = person == nil && command == .up && wroteNothing && outcome != .killed
    last = repeats ? (await world.state, cluster, outcome) : nil
    return outcome
  }

  /// The spec; nil if its roles are not valid.
  var cluster: ClusterSpec? {
    guard roles.values.contains(where: { $0.contains(.etcd) }),
      roles.values.contains(where: { $0.contains(.controlPlane) })
    else { return nil }
    var cluster = ClusterSpec(
      name: "simulated",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, minor, 1)),
      controlPlane: ControlPlaneSpec(),
      pki: pki,
      addons: AddonsSpec(dns: DNSSpec(type: DNSType.none)),
      hosts: Simulation.hosts.compactMap { name in
        roles[name].map {
          HostSpec(
            name: name,
            ssh: SSHSpec(address: name),
            nodeIP: IPAddress(raw: 10 << 24 + UInt32(numbers[name] ?? 0)),
            roles: $0
          )
        }
      }
    )
    settings.add(to: &cluster, files)
    return cluster
  }

  private func description(of cluster: ClusterSpec) -> String {
    "(1.\(minor)"
      + cluster.hosts.map { host in
        " \(host.name)=" + host.roles.map { String($0.rawValue.prefix(1)) }.sorted().joined()
      }.joined() + ")"
  }
}

extension Step {
  fileprivate var uncut: Step { if case .cutOff(let step, _) = self { step } else { self } }
}

extension World.Faults {
  fileprivate init(of step: Step, minor: Int) {
    self.init()
    switch step {
    case .upKilled(let count): killsAfter = count
    case .run(_, let count), .restoreElsewhere(let count): killsAfter = count
    case .cutOff(_, .kill(let number)): killsBeforeEffect = number
    case .upWithPowerCut(let number), .cutOff(_, .power(let number)): cutsPowerAt = number
    case .upWithCutConnection(let number): cutsConnectionAt = number
    case .cutOff(_, .worker(let host, let number)): failingWorkers[number] = host
    case .upWithBrokenKubelet: brokenKubelet = minor
    default: break
    }
  }
}
