// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Resources
import Spec
import Transport
import Values

/// Uploads binaries compressed and in chunks, reusing the chunks that a host has from an earlier
/// run.
actor PackedUpload {
  private let store: ArtifactStore
  private let meter: TransferMeter
  private let events: EventSink
  /// The compression task of each binary, shared by all hosts that need it.
  private var packings: [String: Task<PackedFile, any Error>] = [:]

  /// How many binaries are uploaded to one host at once, to hide round-trip latency.
  ///
  /// sshd allows ten sessions by default.
  private static let width = 3

  init(store: ArtifactStore, meter: TransferMeter, events: @escaping EventSink) {
    self.store = store
    self.meter = meter
    self.events = events
  }

  static func pieces(on member: Fleet.Member) async throws -> CacheTransfer.Pieces {
    CacheTransfer.Pieces(
      output: try await member.run(
        CacheTransfer.listPieces,
        or: "cannot read its cache of binaries",
        remedy: Applier.continueRemedy
      )
    )
  }

  nonisolated func send(
    _ binaries: [Binary],
    to member: Fleet.Member,
    packingAbove limit: Int = PackedFile.pieceSize
  ) async throws {
    let isLarge = { (binary: Binary) in member.spec.ssh != nil && binary.size > limit }
    let present = binaries.contains(where: isLarge) ? try await Self.pieces(on: member) : nil
    try await withThrowingTaskGroup(of: Void.self) { group in
      for (index, binary) in binaries.sorted(by: { $0.size > $1.size }).enumerated() {
        if index >= Self.width { try await group.next() }
        let pieces = isLarge(binary) ? present : nil
        group.addTask {
          do { try await self.send(binary, to: member, besides: pieces) } catch let failure
            as Failure
          {
            // The script of a killed run may have completed the file, and then deleted our chunks.
            guard failure.kind != .unreachable, try await self.isCached(binary, on: member) else {
              throw failure
            }
          }
        }
      }
      try await group.waitForAll()
    }
  }

  private func isCached(_ binary: Binary, on member: Fleet.Member) async throws -> Bool {
    try await member.output(of: CacheTransfer.listPieces).split(separator: "\n").contains {
      $0 == binary.digest.hex
    }
  }

  /// Uploads one binary, skipping the chunks that are `present` on the host.
  ///
  /// If `present` is nil, the binary is uploaded whole and uncompressed.
  private func send(
    _ binary: Binary,
    to member: Fleet.Member,
    besides present: CacheTransfer.Pieces?
  )
    async throws
  {
    let host = member.spec.name
    func upload(_ file: String, _ digest: Digest, to path: String) async throws {
      try await member.transport.upload(file: file, to: path, digest: digest, mode: 0o600) { _ in }
    }
    if let present {
      let packed = try await packed(binary, compressing: present.hasGzip)
      let all = max(1, packed.pieces.map(\.size).reduce(0, +))
      for piece in packed.pieces {
        if !present.contains(piece.digest, of: binary.digest) {
          let path = CacheTransfer.path(of: piece.digest, of: binary.digest)
          try await upload(piece.path, piece.digest, to: path)
        }
        await meter.finish(binary.size * piece.size / all, of: host)
      }
      try await join(packed, into: binary, on: member)
    } else {
      try await upload(binary.source, binary.digest, to: HostScript.cachePath(binary.digest))
      await meter.finish(binary.size, of: host)
    }
    await events(.uploadDone(host: host, name: binary.uploadName))
  }

  private func packed(_ binary: Binary, compressing: Bool) async throws -> PackedFile {
    let key = "\(binary.digest) \(compressing)"
    let task =
      packings[key]
      ?? Task { [store] in
        try await store.packed(binary.source, digest: binary.digest, compressing: compressing)
      }
    packings[key] = task
    return try await task.value
  }

  private func join(_ packed: PackedFile, into binary: Binary, on member: Fleet.Member) async throws
  {
    let pieces = packed.pieces.map(\.digest)
    let result = try await member.transport.run(
      script: CacheTransfer.join(pieces, into: binary.digest, isCompressed: packed.isCompressed),
      deadline: [binary].deadline
    ) { _ in }
    guard result.exitCode != 0 else { return }
    if result.exitCode == CacheTransfer.otherDigest { store.discard(packed) }
    throw Failure(
      .step,
      "cannot unpack \(binary.path) (\(binary.size) bytes) in its cache",
      why: result.standardError,
      remedy: result.exitCode == CacheTransfer.otherDigest
        ? "the local file \(binary.source) may be damaged: fetch it again (kubewright artifacts fetch)"
        : "make sure that the host has free space in /var/lib, then run the command again"
    )
  }
}

extension Binary {
  /// The binary's name in upload messages.
  var uploadName: String { path.split(separator: "/").last.map(String.init) ?? path }
}
