// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Facts

/// The probe for file systems that do not support overlays.
@Suite(.needsRoot) struct StorageProbeTests {
  /// Superblocks of both versions, with and without the bit for file types.
  @Test(
    "the superblock shows whether directories have file types",
    arguments: Userland.allCases,
    [(4, 202, 2, true), (4, 202, 0, false), (5, 219, 1, true), (5, 219, 2, false)]
  )
  func fileTypes(
    _ userland: Userland,
    _ superblock: (version: UInt8, place: Int, byte: UInt8, hasTypes: Bool)
  ) async throws {
    var bytes = [UInt8](repeating: 0, count: 512)
    bytes.replaceSubrange(0..<4, with: Array("XFSB".utf8))
    bytes[100] = 0xb4
    bytes[101] = 0xa0 | superblock.version
    bytes[superblock.place] = superblock.byte
    let sandbox = try await Sandbox(userland)
    let octal = bytes.map { byte in
      "\\0" + String(Int(byte), radix: 8)
    }.joined()
    let script = """
      mounted_at() { mount_type=xfs; }
      \(Probe.storageFunctions)
      printf '%b' '\(octal)' >/superblock
      if lacks_file_types /superblock /; then echo lacks; else echo has; fi
      : >/superblock
      if lacks_file_types /superblock /; then echo lacks; else echo unknown; fi

      """
    let result = try await sandbox.run(script)
    #expect(result.output == (superblock.hasTypes ? "has" : "lacks") + "\nunknown\n")
    #expect(result.error.isEmpty, "\(result.error)")
  }

  @Test("only known directories are reported")
  func directoriesWithoutTypes() throws {
    let answer = """
      kubewright-probe 1
      elf 7f454c4602010100000000000000000003003e00
      no-file-types /var/lib/docker
      no-file-types /etc
      manifest
      end
      """
    #expect(try Probe.parse(answer).facts.withoutFileTypes == ["/var/lib/docker"])
  }
}
