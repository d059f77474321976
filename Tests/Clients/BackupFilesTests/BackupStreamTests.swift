// SPDX-License-Identifier: Apache-2.0

import BackupFiles
import Essentials
import Synchronization
import TestSupport
import TestTraits
import Testing
import Values

@Suite("Backups with volumes", .needsPackages) struct BackupStreamTests {
  private let scratch: Scratch
  private let key: EncryptedFile.Key
  private var path: String { "\(scratch.path)/backup" }

  /// By number; the second has several parts.
  private static let volumes: [Int: [UInt8]] = [
    1: Array("one".utf8),
    2: Array(String(repeating: "0123456789abcde", count: 600_000).utf8),
    12: [UInt8](repeating: 0, count: 1024),
  ]

  init() async throws {
    scratch = try Scratch()
    key = try EncryptedFile.Key(passphrase: Sensitive("horse"), work: 8)
    try scratch.write("the spec", to: "in/cluster.yaml")
    try await shell("tar -b 1 -cf cluster.tar -C in cluster.yaml")
    let writer = try BackupWriter(path, key: key, archive: "\(scratch.path)/cluster.tar")
    for (number, bytes) in Self.volumes.sorted(by: { $0.key < $1.key }) {
      for start in stride(from: 0, to: bytes.count, by: 1_000_003) {
        try await writer.append(Array(bytes[start...].prefix(1_000_003)), toVolume: number)
      }
    }
    try await writer.finish()
  }

  @discardableResult private func shell(_ script: String) async throws -> String {
    let result = try await Command.run("sh", "-ec", "cd \(Shell.quote(scratch.path)); \(script)")
    try #require(result.exitCode == 0 && result.error.isEmpty, "\(result.error)")
    return result.output
  }

  private func read(_ number: Int, from reader: BackupReader) async throws -> [UInt8] {
    let all = Mutex<[UInt8]>([])
    try await reader.read(volume: number) { bytes in all.withLock { $0 += bytes } }
    return all.withLock { $0 }
  }

  @Test func tarOpensAllOfIt() async throws {
    try EncryptedFile(path).read(to: "\(scratch.path)/plain", key: key)
    try await shell("mkdir out; tar --extract --gzip -C out <plain; cat out/volumes/2.tar.* >two")
    #expect(try scratch.text(of: "out/cluster.yaml") == "the spec")
    #expect(try Data(contentsOf: URL(filePath: "\(scratch.path)/two")) == Data(Self.volumes[2]!))
  }

  @Test(arguments: [[1, 2, 12], [2], [1, 12]])
  func eachVolumeComesBack(numbers: [Int]) async throws {
    let reader = try BackupReader(path, key: key)
    for number in numbers {
      #expect(try await Data(read(number, from: reader)) == Data(Self.volumes[number]!))
    }
  }

  @Test func theClusterComesWithoutItsVolumes() async throws {
    try await shell("head -c 200000 backup >cut")
    let reader = try BackupReader("\(scratch.path)/cut", passphrase: Sensitive("horse"))
    try await reader.readCluster(to: "\(scratch.path)/core.tar")
    #expect(try await shell("tar -tf core.tar") == "cluster.yaml\n")
    let failure = await #expect(throws: Failure.self) { try await read(2, from: reader) }
    #expect(failure?.what.hasSuffix("is damaged") == true)
  }

  @Test func aVolumeThatIsNotThereIsNoEmptyOne() async throws {
    await #expect(throws: Failure.self) { try await read(3, from: BackupReader(path, key: key)) }
  }

  @Test func anAbandonedFileLeavesNothing() async throws {
    let other = "\(scratch.path)/in/other"
    let writer = try BackupWriter(other, key: key, archive: "\(scratch.path)/cluster.tar")
    await writer.abandon()
    #expect(try await shell("ls in") == "cluster.yaml\n")
  }
}
