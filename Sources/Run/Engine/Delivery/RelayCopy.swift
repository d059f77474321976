// SPDX-License-Identifier: Apache-2.0

import Resources
import Spec
import Transport
import Values

/// Lets hosts copy binaries from each other.
///
/// A failure is only a warning, because the binaries are then uploaded instead.
struct RelayCopy: Sendable {
  let cluster: ClusterSpec
  let fleet: Fleet
  let events: EventSink

  /// How long a relay may serve, even if the run continues.
  private static let lifetime = Duration.seconds(6 * 3600)

  /// Returns the digests that have arrived on each host.
  /// - Throws: only cancellation.
  func copy(_ wanted: BinaryDelivery.Binaries, from sources: BinaryDelivery.Binaries) async throws
    -> [String: Set<Digest>]
  {
    let meter = TransferMeter(.copy, wanted.mapValues(\.size), events: events)
    let hosts = cluster.hosts.filter { sources[$0.name] != nil }
    return try await withThrowingTaskGroup(of: [String: Set<Digest>].self) { group in
      for host in hosts {
        let digests = Set(sources[host.name, default: []].map(\.digest))
        let part = wanted.mapValues { $0.filter { digests.contains($0.digest) } }
          .filter { !$0.value.isEmpty }
        if !part.isEmpty { group.addTask { try await relay(part, from: host, meter) } }
      }
      return try await group.reduce(into: [:]) { $0.merge($1) { $0.union($1) } }
    }
  }

  private enum Start {
    case listens(BinaryRelay)
    case failed(String)
  }

  /// Lets `source` serve binaries while other hosts copy them.
  private func relay(
    _ wanted: BinaryDelivery.Binaries,
    from source: HostSpec,
    _ meter: TransferMeter
  ) async throws -> [String: Set<Digest>] {
    guard let transport = fleet[source.name]?.transport else { return [:] }
    let ports = cluster.artifacts.relayPort.map { $0...$0 } ?? BinaryRelay.defaultPorts
    var seen: Set<Digest> = []
    let binaries = wanted.values.joined().filter { seen.insert($0.digest).inserted }
    let (starts, start) = AsyncStream<Start>.makeStream(bufferingPolicy: .bufferingOldest(1))
    return try await withThrowingTaskGroup(of: Void.self) { group in
      // Cancelling the tasks also stops the relay script on the source host.
      defer { group.cancelAll() }
      group.addTask {
        let script = BinaryRelay.serve(binaries, at: source.nodeIP, ports: ports)
        // Discard the error: it may quote the script's output, which contains the relay's key.
        let result = try? await transport.run(script: script, deadline: Self.lifetime) { line in
          guard let relay = BinaryRelay(line: line, address: source.nodeIP, ports: ports) else {
            return
          }
          start.yield(.listens(relay))
        }
        start.yield(.failed(result?.standardError ?? "the connection was closed"))
      }
      group.addTask {
        try await Task.sleep(for: .seconds(120))
        start.yield(.failed("its sshd did not start in two minutes"))
      }
      switch await starts.first(where: { @Sendable _ in true }) {
      case .listens(let relay): return try await copy(wanted, from: source.name, relay, meter)
      case .failed(let why):
        await warn("\(source.name) cannot serve binaries at port \(ports.lowerBound)", why)
        return [:]
      case nil: throw CancellationError()
      }
    }
  }

  private func copy(
    _ wanted: BinaryDelivery.Binaries,
    from source: String,
    _ relay: BinaryRelay,
    _ meter: TransferMeter
  ) async throws -> [String: Set<Digest>] {
    let outcomes = try await fleet.each(of: Array(wanted.keys)) { member in
      let binaries = wanted[member.spec.name] ?? []
      let result = try await member.transport.run(
        script: relay.receive(binaries),
        deadline: binaries.deadline
      ) { _ in }
      await meter.finish(binaries.size, of: member.spec.name)
      return result
    }
    let reasons = outcomes.sorted { $0.key < $1.key }.compactMap { host, outcome -> String? in
      switch outcome {
      case .success(let result): result.exitCode == 0 ? nil : "\(host): \(result.standardError)"
      case .failure(let failure): "\(host): \(failure.what)"
      }
    }
    let copied =
      "\(wanted.count - reasons.count) of \(wanted.count) hosts copied binaries from \(source)"
    if let first = reasons.first {
      await warn(copied, first)
    } else {
      await events(.note("  \(copied)"))
    }
    return outcomes.compactMapValues { try? HostScript.parse(digests: $0.get().standardOutput) }
  }

  private func warn(_ what: String, _ why: String) async {
    let line = TerminalText.escape(String(why.prefix(200).prefix { !$0.isNewline }))
    await events(.note("warning: \(what), so this machine uploads the rest (\(line))"))
  }
}
