// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Engine
import Spec
import Synchronization
import Transport
import Values

/// The inputs of a command, from which it makes a new session whenever the state has changed.
///
/// All these sessions share their connections.
final class SessionSource: Sendable {
  /// What a session takes from the record; it is outdated if any of this differs.
  struct Basis: Sendable, Equatable {
    private let hosts: [KnownHost]
    private let addresses: [String: ChosenAddress]?
    private let patch: KubernetesVersion?
    let keptDefaults: [SafeDefault]

    init(_ state: StateDirectory) throws {
      let record: StateRecord = try state.read()
      hosts = record.hosts
      addresses = record.chosenAddresses
      patch = record.patching?.release
      keptDefaults = record.keptDefaults ?? []
    }
  }

  /// The spec as the user wrote it, with its release.
  let spec: ClusterSpec
  let text: String?
  let state: StateDirectory
  let lookup: AddressLookup
  let minimumTimeout: MinimumTimeout
  let lockTimeout: Duration
  /// Returns new connections, which open at first use; the caller closes them.
  let connect: @Sendable ([HostSpec]) -> Fleet
  let events: EventSink
  /// A reader without hosts.
  let reader: StateReader
  private let connections = Mutex<[String: [Fleet.Member]]>([:])
  private let directories = Mutex<[SecretDirectory]>([])

  init(
    _ spec: ClusterSpec,
    text: String?,
    lookup: AddressLookup,
    minimumTimeout: MinimumTimeout,
    lockTimeout: Duration,
    connect: @escaping @Sendable ([HostSpec]) -> Fleet,
    reader: StateReader,
    events: @escaping EventSink
  ) {
    self.spec = spec
    self.text = text
    state = reader.state
    self.lookup = lookup
    self.minimumTimeout = minimumTimeout
    self.lockTimeout = lockTimeout
    self.connect = connect
    self.reader = reader
    self.events = events
  }

  /// Returns the connections to `hosts`, and reuses those with the same name and login.
  func fleet(of hosts: [HostSpec]) -> Fleet {
    connections.withLock { known in
      let new: Fleet = connect(
        hosts.filter { host in known[host.name]?.contains { $0.spec.ssh == host.ssh } != true }
      )
      for member in new.members { known[member.spec.name, default: []].append(member) }
      let members: [Fleet.Member] = hosts.compactMap { host in
        known[host.name]?.first { $0.spec.ssh == host.ssh }
      }
      return Fleet(members: members, width: new.width).updating(hosts)
    }
  }

  /// Returns a directory for secrets that lasts as long as the command.
  func makeDirectory() throws -> String {
    let directory: SecretDirectory = try SecretDirectory(beside: state)
    directories.withLock { $0.append(directory) }
    return directory.path
  }

  func close() async {
    let members: [Fleet.Member] = connections.withLock { known in
      known.sorted { $0.key < $1.key }.flatMap(\.value)
    }
    await Fleet(members: members, width: connect([]).width).close()
    for directory in directories.withLock({ $0 }) { directory.remove() }
  }
}
