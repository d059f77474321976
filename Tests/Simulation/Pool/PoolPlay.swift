// SPDX-License-Identifier: Apache-2.0

import Engine
import Operations
import Spec
import Synchronization
import Values

/// A sequence in progress, in which the service, operators and machines act at the same time.
package actor PoolPlay {
  let world: World
  private(set) var commands: PoolCommands
  /// With shared state, the service and a second operator have directories of their own.
  private let others: (service: PoolCommands, idle: PoolCommands)?
  private var service: (task: Task<Void, Never>, fuse: CrashInjector, loop: MaintenanceLoop)?
  /// The memory of a service that has only paused.
  private var pausedLoop: MaintenanceLoop?
  private var runningCommands = 0
  /// The token in the launch template.
  private var token = ""
  /// How often the service was killed.
  package private(set) var kills = 0

  /// The cluster has the control planes `servers`, and the listed worker `d`.
  init?(servers: [String], sharesState: Bool, directory: String, edit: (inout ClusterSpec) -> Void)
  {
    var play = SequenceRunner(directory: directory)
    for name in servers { play.roles[name] = [.etcd, .controlPlane] }
    play.roles["d"] = [.worker]
    guard var spec = play.cluster else { return nil }
    var group = OpenGroup()
    group.name = SimulatedPool.group
    group.networks = [SimulatedPool.network]
    group.maximum = SimulatedPool.maximum
    group.removeAfter = 2
    spec.openGroups = [group]
    edit(&spec)
    world = play.world
    let keyring: SimulatedKeyring? = sharesState ? SimulatedKeyring() : nil
    let all: [PoolCommands] = ["owner", "service", "idle"].map { [play, spec] name in
      let person: SimulatedOperator = SimulatedOperator(
        world: play.world,
        directory: "\(directory)/\(name)",
        clock: play.clock,
        keyring: keyring
      )
      return PoolCommands(owner: person, spec: spec)
    }
    commands = all[0]
    others = sharesState ? (all[1], all[2]) : nil
  }

  private var idle: PoolCommands { others?.idle ?? commands }

  // MARK: Observations

  /// The spec with the members on record; with shared state, those of its newest version.
  var cluster: ClusterSpec {
    get async { await world.sharing?.newest?.record.completing(commands.spec) ?? commands.cluster }
  }

  var directories: [SimulatedOperator] {
    [commands.owner, others?.service.owner, others?.idle.owner].compactMap(\.self)
  }

  var isPatching: Bool {
    (try? (others?.service ?? commands).owner.state.read())?.patching?.phase == .upgrading
  }

  /// The members whose join is complete.
  package var members: [String] {
    get async {
      await cluster.members.filter { $0.membership?.phase == .joined }.map(\.name).sorted()
    }
  }

  /// By how many versions the idle operator's directory is behind.
  package var idleLag: Int {
    get async { await (world.sharing?.newest?.version ?? 0) - idle.owner.sharedVersion }
  }

  package var serviceHasUnsharedChanges: Bool { others?.service.owner.hasUnsharedChanges == true }

  /// The first difference from a settled group.
  package var unsettled: String? { get async { await world.unsettled(cluster) } }

  package var log: String { get async { await world.pool?.log.joined(separator: "\n") ?? "" } }

  package func readyTime(of node: String) async -> Duration? { await world.pool?.readyTimes[node] }

  package func logins(during period: Range<Duration>) async -> [String] {
    await world.pool?.logins.filter { period.contains($0.time) }.map(\.machine) ?? []
  }

  // MARK: Events

  package func take(_ steps: [PoolStep]) async {
    for step in steps {
      await world.log("> \(step)")
      switch step {
      case .startService(let effect): await startService(killedBefore: effect)
      case .stopService: await stopService()
      case .startUp: _ = start { await $0.up() }
      case .startIdleUp: _ = start(by: idle) { await $0.up() }
      case .startIdleBackup: _ = start(by: idle) { await $0.backUp() }
      case .wait(let seconds): await wait(seconds)
      default: await world.take(step, token: token)
      }
    }
  }

  private func wait(_ seconds: Int) async {
    for elapsed in stride(from: 0, to: seconds, by: 5) {
      await world.runTimers()
      try? await SerialScheduler.current?.sleep(exactly: .seconds(min(5, seconds - elapsed)))
      await world.check(members: cluster.members)
      if let others {
        for each in [commands, others.service, others.idle] {
          await world.checkVersion(of: each.owner)
        }
      }
      guard service?.fuse.isBlown == true else { continue }
      kills += 1
      await world.log("the service was killed")
      await startService()
    }
  }

  private func startService(killedBefore effect: Int? = nil) async {
    await stopService()
    let fuse = CrashInjector(killsBefore: effect)
    let unattended: PoolCommands = others?.service ?? commands
    let loop: MaintenanceLoop = pausedLoop ?? PoolCommands.newLoop()
    pausedLoop = nil
    let task = Task(executorPreference: SerialScheduler.current) {
      _ = await CrashInjector.$current.withValue(fuse) {
        await unattended.maintain(once: false, with: loop)
      }
    }
    service = (task, fuse, loop)
  }

  /// Pauses the service when it is between two runs, and sets the clock.
  ///
  /// The next start continues with the memory of the service.
  func jump(to time: Duration) async {
    for _ in 0..<720 where directories.contains(where: \.state.isLocked) { await wait(5) }
    pausedLoop = service?.loop
    await stopService()
    try? await SerialScheduler.current?.sleep(exactly: time - Time.now)
    await world.passNight(hours: Int(Time.now.components.seconds / 3600) - world.clock.hour)
    await world.runTimers()
  }

  private func stopService() async {
    service?.task.cancel()
    await service?.task.value
    service = nil
  }

  // MARK: Commands

  /// Puts new user data into the launch template.
  package func render() async { token = await commands.token() }

  /// Returns the changes in the plans of `up`; nil if it fails.
  package func up(byIdle: Bool = false) async -> [String]? {
    await finish(by: byIdle ? idle : commands) { await $0.up() }
  }

  /// Returns why the idle operator's `up` exits with an error, unless that is only about `host`.
  package func faultOfIdleUp(except host: String?) async -> String? {
    await finish(by: idle) { await $0.faultOfUp(except: host) }
  }

  func faultsByIdle(except host: String?) async -> [String] {
    await finish(by: idle) { await $0.faults(except: host) }
  }

  /// Returns whether the idle operator's backup succeeds.
  package func backUpByIdle() async -> Bool { await finish(by: idle) { await $0.backUp() } }

  /// Runs the owner's `command` after the idle operator's backup has read the state, and before its
  /// snapshot; returns whether both succeed.
  package func backUpByIdle(during command: Command) async -> Bool {
    await stopService()
    let outcome: Mutex<SimulatedOperator.Outcome?> = Mutex(nil)
    let other = SimulatedOperator.Interlude { [commands, world] in
      let end = await commands.owner.run(command, commands.spec, text: PoolCommands.specText).0
      outcome.withLock { $0 = end }
      await world.writeSecret(through: commands.spec.hosts[0].name)
    }
    let isMade: Bool = await finish(by: idle) { person in
      await SimulatedOperator.$interlude.withValue(other) { await person.backUp() }
    }
    await startService()
    return isMade && outcome.withLock { $0 } == .applied
  }

  /// Returns whether `maintain --once` succeeds.
  package func maintainOnce() async -> Bool { await finish { await $0.maintain(once: true) } }

  /// Resets `hosts`, or all hosts, and returns the wiped hosts; nil if the command fails.
  package func reset(_ hosts: [String] = [], byIdle: Bool = false) async -> [String]? {
    let released = await hosts.isEmpty ? cluster.hosts.map(\.name) : hosts
    let machines: Set<String> = await world.clusterMachines
    let person: PoolCommands = byIdle ? idle : commands
    let wiped: [String]? = await finish(by: person, releasing: released) {
      await $0.reset(hosts)?.sorted()
    }
    if hosts.isEmpty, wiped != nil { await world.checkReset(of: machines, by: person.owner) }
    return wiped
  }

  /// Runs a command, and returns its outcome.
  ///
  /// The service stops meanwhile: it watches the files of keys, and simulated keys have no files.
  package func run(_ command: Command) async -> String {
    await stopService()
    let released = if case .revoke(let hosts) = command { hosts } else { [String]() }
    let outcome = await finish(releasing: released) {
      await $0.owner.run(command, $0.spec, text: PoolCommands.specText).0
    }
    await world.log("\(command): \(outcome)")
    if command == .backUp { commands.owner = commands.owner.keepingBackup(with: [], world.clock) }
    await startService()
    return outcome.description
  }

  private func start<Value: Sendable>(
    by person: PoolCommands? = nil,
    _ command: @escaping @Sendable (PoolCommands) async -> Value
  ) -> Task<Value, Never> {
    runningCommands += 1
    let chosen: PoolCommands = person ?? commands
    return Task(executorPreference: SerialScheduler.current) {
      let value = await command(chosen)
      await self.endCommand()
      return value
    }
  }

  private func endCommand() { runningCommands -= 1 }

  private func finish<Value: Sendable>(
    by person: PoolCommands? = nil,
    releasing hosts: [String] = [],
    _ command: @escaping @Sendable (PoolCommands) async -> Value
  ) async -> Value {
    await world.release(hosts)
    let task = start(by: person, command)
    while runningCommands > 0 { await wait(5) }
    await world.release([])
    return await task.value
  }

  // MARK: Beginning and end

  func begin() async {
    await world.openPool()
    if await up() == nil { await world.violate(.finishes, "the first `up` fails") }
    if let others {
      await world.startSharing(on: commands.spec.hosts(with: .controlPlane).map(\.name))
      let isShared: Bool = await finish { first in
        guard await first.share(), await others.service.pull() else { return false }
        return await others.idle.pull()
      }
      if !isShared { await world.violate(.finishes, "the state cannot be shared") }
    }
    await render()
    await startService()
  }

  /// Repairs everything, and gives the service an hour; a person only deletes held nodes.
  func end() async -> Simulation.Result {
    await world.log("all machines work again")
    await world.repairPool()
    if service == nil { await startService() }
    while runningCommands > 0 { await wait(5) }
    for _ in 0..<60 {
      await wait(60)
      if await unsettled == nil { break }
      for name in await world.heldMembers { await take([.deleteNode(name)]) }
    }
    await stopService()
    if let difference = await unsettled {
      await world.violate(.groupsSettle, difference)
    } else if case let changes = await up(), changes != [] {
      await world.violate(.idempotent, changes?.joined(separator: "\n") ?? "`up` fails")
    } else if others != nil, await reset(byIdle: true) == nil {
      await world.violate(.finishes, "the idle operator's `reset` fails")
    }
    return await Simulation.Result(violations: world.violations, log: world.pool?.log ?? [])
  }
}
