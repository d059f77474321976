// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// A sequence in progress, in which the service, an operator and machines act at the same time.
package actor PoolPlay {
  let world: World
  private(set) var commands: PoolCommands
  private var service: (task: Task<Void, Never>, fuse: CrashInjector)?
  private var runningCommands = 0
  /// The token in the launch template.
  private var token = ""
  /// How often the service was killed.
  package private(set) var kills = 0

  /// The cluster has the control planes `servers`, and the listed worker `d`.
  init?(servers: [String], directory: String) {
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
    world = play.world
    commands = PoolCommands(owner: play.owner, spec: spec)
  }

  // MARK: Observations

  /// The members whose join is complete.
  package var members: [String] {
    commands.cluster.members.filter { $0.membership?.phase == .joined }.map(\.name).sorted()
  }

  /// The first difference from a settled group.
  package var unsettled: String? { get async { await world.unsettled(commands.cluster) } }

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
      case .wait(let seconds): await wait(seconds)
      default: await world.take(step, token: token)
      }
    }
  }

  private func wait(_ seconds: Int) async {
    for elapsed in stride(from: 0, to: seconds, by: 5) {
      await world.runTimers()
      try? await SerialScheduler.current?.sleep(exactly: .seconds(min(5, seconds - elapsed)))
      await world.check(members: commands.cluster.members)
      guard service?.fuse.isBlown == true else { continue }
      kills += 1
      await world.log("the service was killed")
      await startService()
    }
  }

  private func startService(killedBefore effect: Int? = nil) async {
    await stopService()
    let fuse = CrashInjector(killsBefore: effect)
    let task = Task(executorPreference: SerialScheduler.current) { [commands] in
      _ = await CrashInjector.$current.withValue(fuse) { await commands.maintain(once: false) }
    }
    service = (task, fuse)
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
  package func up() async -> [String]? { await finish { await $0.up() } }

  /// Returns whether `maintain --once` succeeds.
  package func maintainOnce() async -> Bool { await finish { await $0.maintain(once: true) } }

  /// Resets `hosts`, or all hosts, and returns the wiped hosts; nil if the command fails.
  package func reset(_ hosts: [String] = []) async -> [String]? {
    let released = hosts.isEmpty ? commands.cluster.hosts.map(\.name) : hosts
    return await finish(releasing: released) { await $0.reset(hosts)?.sorted() }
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

  private func start<Value: Sendable>(_ command: @escaping @Sendable (PoolCommands) async -> Value)
    -> Task<Value, Never>
  {
    runningCommands += 1
    return Task(executorPreference: SerialScheduler.current) {
      let value = await command(self.commands)
      await self.endCommand()
      return value
    }
  }

  private func endCommand() { runningCommands -= 1 }

  private func finish<Value: Sendable>(
    releasing hosts: [String] = [],
    _ command: @escaping @Sendable (PoolCommands) async -> Value
  ) async -> Value {
    await world.release(hosts)
    let task = start(command)
    while runningCommands > 0 { await wait(5) }
    await world.release([])
    return await task.value
  }

  // MARK: Beginning and end

  func begin() async {
    await world.openPool()
    if await up() == nil { await world.violate(.finishes, "the first `up` fails") }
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
    }
    return await Simulation.Result(violations: world.violations, log: world.pool?.log ?? [])
  }
}
