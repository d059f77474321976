// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Resources
import Spec
import Transport
import Values

/// Fills the caches of hosts with the binaries that they lack.
///
/// First, hosts download what they can. Each remaining binary is uploaded to one host (the relay),
/// and the others copy it from there. Anything still missing is uploaded to each host. Hosts verify
/// every file by its digest. For copies and uploads, the digest always comes from this machine.
struct BinaryDelivery: Sendable {
  let cluster: ClusterSpec
  let fleet: Fleet
  let store: ArtifactStore
  let storeEvents: ArtifactEventSink
  let events: EventSink
  /// Returns all resources of a host.
  let desired: @Sendable (String) -> [Resource]
  /// The binaries of the next upgrade, which the caches keep too.
  var next: Binaries = [:]
  /// The network switches, which cannot use relays because their packet filter drops the traffic.
  var switches: Set<String> = []

  /// The binaries of each host.
  typealias Binaries = [String: [Binary]]

  /// Below this many bytes, further uploads take less time than starting a relay.
  private static let worthCopying = 16 << 20

  /// The binaries that hosts have downloaded, and those that are still missing.
  struct Downloads: Sendable {
    var arrived: Binaries = [:]
    var missing: Binaries
  }

  /// Returns the binaries that the hosts' caches lack.
  func missing(_ binaries: [String: [ResourceID]]) async throws -> Binaries {
    var wanted: Binaries = [:]
    for (host, ids) in binaries {
      var distinct: [Digest: Binary] = [:]
      for case .binary(let binary) in desired(host) where ids.contains(binary.id) {
        distinct[binary.digest] = binary
      }
      wanted[host] = distinct.values.sorted { $0.path < $1.path }
    }
    return try await missing(among: wanted)
  }

  func missing(among wanted: Binaries) async throws -> Binaries {
    try await fleet.all(of: Array(wanted.keys)) { member -> [Binary] in
      let host = member.spec.name
      let kept: [Resource] = desired(host) + next[host, default: []].map(Resource.binary)
      return try await member.access.missing(wanted[host] ?? [], desired: kept)
    }.filter { !$0.value.isEmpty }
  }

  /// Lets hosts download, if the spec allows it.
  /// - Throws: only cancellation.
  func download(_ wanted: Binaries) async throws -> Downloads {
    guard cluster.artifacts.delivery == .download else { return Downloads(missing: wanted) }
    return try await runDownloads(wanted)
  }

  /// Sends the binaries that are still missing, and returns all binaries with their digests on each
  /// host.
  /// - Throws: `Failure` if this machine cannot fetch a file, and `Failures` if an upload fails.
  @discardableResult
  func complete(_ downloads: Downloads) async throws -> Binaries {
    let known = try await store.unpack(
      Array(downloads.missing.values.joined()),
      progress: storeEvents
    )
    let missing: Binaries = downloads.missing.mapValues { all in all.map { $0.resolved(by: known) }
    }
    try await send(Downloads(arrived: downloads.arrived, missing: missing))
    return downloads.arrived.merging(missing) { $0 + $1 }
  }

  private func send(_ before: Downloads) async throws {
    let downloads = try await uploadIfFast(before)
    var missing = downloads.missing
    if cluster.artifacts.delivery != .upload {
      let copying: Binaries = missing.filter { !switches.contains($0.key) }
      let sources = sources(
        of: copying,
        having: downloads.arrived.filter { !switches.contains($0.key) }
      )
      let repeated = copying.without(sources.digests)
      if Array(repeated.values.joined()).size >= Self.worthCopying {
        try await upload(missing.without(repeated.digests))
        let relays = RelayCopy(cluster: cluster, fleet: fleet, events: events)
        missing = repeated.without(try await relays.copy(repeated, from: sources))
      }
    }
    try await upload(missing)
  }

  /// Uploads the binaries that no host has, as long as the link is fast.
  ///
  /// With `copy`, each binary is uploaded only once.
  private func uploadIfFast(_ before: Downloads) async throws -> Downloads {
    let copyable = Set(before.arrived.values.joined().map(\.digest))
    var wanted = before.missing.without(before.missing.mapValues { _ in copyable })
    if cluster.artifacts.delivery == .copy { wanted = sources(of: wanted, having: [:]) }
    try await store.fetchRemote(wanted.values.joined().map(\.source), progress: storeEvents)
    let sent = try await FastUpload(fleet: fleet, store: store, events: events).send(wanted)
    return Downloads(
      arrived: before.arrived.merging(sent) { $0 + $1 },
      missing: before.missing.without(sent.digests)
    )
  }

  /// Returns the host that relays each missing binary: a host that has it, or else a host that
  /// needs it.
  ///
  /// etcd members come last, because a busy network delays their heartbeats.
  private func sources(of missing: Binaries, having arrived: Binaries) -> Binaries {
    var open = Set(missing.values.joined().map(\.digest))
    var sources: Binaries = [:]
    let hosts = cluster.hosts.filter { !$0.roles.contains(.etcd) } + cluster.hosts(with: .etcd)
    for binaries in [arrived, missing] {
      for host in hosts.map(\.name) {
        sources[host, default: []] += binaries[host, default: []].filter {
          open.remove($0.digest) != nil
        }
      }
    }
    return sources.filter { !$0.value.isEmpty }
  }

  private func runDownloads(_ missing: Binaries) async throws -> Downloads {
    let wanted = missing.mapValues { $0.filter(CacheTransfer.canDownload) }
      .filter { !$0.value.isEmpty }
    let meter = TransferMeter(.download, wanted.mapValues(\.size), events: events)
    let outcomes = try await fleet.each(of: Array(wanted.keys)) { member in
      let host = member.spec.name
      let binaries = wanted[member.spec.name] ?? []
      let result = try await member.transport.run(
        script: CacheTransfer.download(binaries, desired: desired(host)),
        deadline: binaries.deadline
      ) { line in
        switch CacheTransfer.Report(line: line) {
        case .received(let bytes): await meter.set(unfinished: bytes, of: host)
        case .verified(let digest):
          await meter.finish(binaries.first { $0.digest == digest }?.size ?? 0, of: host)
        case .unpacked(let key, _, _, _):
          await meter.finish(binaries.first { $0.member?.key == key }?.size ?? 0, of: host)
        case .failed, nil: break
        }
      }
      return result.standardOutput.split(separator: "\n").compactMap {
        CacheTransfer.Report(line: String($0))
      }
    }
    var arrived: Binaries = [:]
    var done: [String: Set<Digest>] = [:]
    var reasons: [String: String] = [:]
    for (host, outcome) in outcomes {
      if case .failure(let failure) = outcome { reasons[host] = failure.what }
      let reports: [CacheTransfer.Report] = (try? outcome.get()) ?? []
      for case .failed(let reason) in reports { reasons[host] = reason }
      for binary in wanted[host, default: []] {
        guard let found = binary.downloaded(by: reports) else { continue }
        arrived[host, default: []].append(found)
        done[host, default: []].insert(binary.digest)
      }
    }
    let failed = wanted.without(done).keys.sorted()
    if wanted.count > failed.count {
      let hosts = wanted.keys.sorted().filter { !failed.contains($0) }
      await events(.note("  \(NameList.of(hosts)): downloaded the binaries"))
    }
    if let first = failed.first {
      let reason = reasons[first].map { " (\(first): \($0))" } ?? ""
      await events(.note("  \(NameList.of(failed)): cannot download; copying instead\(reason)"))
    }
    return Downloads(arrived: arrived, missing: missing.without(done))
  }

  private func upload(_ binaries: Binaries) async throws {
    try await store.fetchRemote(binaries.values.joined().map(\.source), progress: storeEvents)
    let upload = PackedUpload(
      store: store,
      meter: TransferMeter(.upload, binaries.mapValues(\.size), events: events),
      events: events
    )
    _ = try await fleet.all(of: Array(binaries.keys)) { member in
      try await upload.send(binaries[member.spec.name] ?? [], to: member)
    }
  }
}

extension Binary {
  /// Returns the binary as described by a host's download reports; nil if the host did not download
  /// it.
  fileprivate func downloaded(by reports: [CacheTransfer.Report]) -> Binary? {
    guard let member else { return reports.contains(.verified(digest)) ? self : nil }
    for case .unpacked(let key, let found, let bytes, let start) in reports where key == member.key
    {
      if member.isKnown { return found == digest ? self : nil }
      // Treat a wrong architecture as a failed download. This machine then fetches the archive
      // itself and reports what is wrong with the file.
      guard ArtifactStore.architecture(ofBinary: start) == member.architecture else { return nil }
      var binary = self
      binary.digest = found
      binary.size = bytes
      return binary
    }
    return nil
  }
}

extension [Binary] {
  /// The total size of the binaries in bytes.
  var size: Int { reduce(0) { $0 + $1.size } }

  /// The timeout for transferring all binaries, based on a minimum rate of 100 kB/s.
  var deadline: Duration { .seconds(60 + size / 100_000) }
}

extension [String: [Binary]] {
  fileprivate var digests: [String: Set<Digest>] { mapValues { Set($0.map(\.digest)) } }

  /// Returns the binaries that are not in `digests`, omitting hosts that have none left.
  fileprivate func without(_ digests: [String: Set<Digest>]) -> Self {
    var rest = self
    for (host, some) in digests { rest[host]?.removeAll { some.contains($0.digest) } }
    return rest.filter { !$0.value.isEmpty }
  }
}
