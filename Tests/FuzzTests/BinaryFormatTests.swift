// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Artifacts
@testable import BackupFiles

@Suite(.needsPackages) struct BinaryFormatTests {
  /// The header for the passphrase `passphrase`.
  private static let header = """
    age-encryption.org/v1
    -> scrypt A8fArOOV2AGC2weuLDDwNA 2
    kbVRG8bJWczwEl4TGr84BTeJDWuclfyrBm+NUTDpyF8
    --- mkfztMllLc1grn+iiD1Acyk9ZSsxv1DWXb84avzhALI

    """

  @Test("an age header follows the format's grammar, and a changed one does not open")
  func age() async throws {
    let fuzzer = Fuzzer(
      name: "age",
      corpus: [Self.header.bytes + [0, 0x0a, 0xff]],
      words: ["->", "scrypt", "X25519", "---", "=", "A", "/", "20", "21", "02"],
      hasReference: true
    )
    try await fuzzer.run { input in
      let header = AgeHeader(input.bytes)
      try input.reference.demandSame(as: header?.text.hex)
      guard let header else { return false }
      // Higher work factors take too long.
      if header.text.contains(" 2\n") {
        let opens = try header.fileKey(passphrase: Sensitive("passphrase")) != nil
        try demand(opens == (header.text == Self.header), "only the original header opens")
      }
      return true
    }
  }

  @Test("a tar archive has the files that Python finds, within the limit")
  func tar() async throws {
    let archive = Tar.archive([
      .init(path: "blobs", mode: 0o755, content: .directory),
      .init(path: "blobs/1", mode: 0o644, content: .file([UInt8](repeating: 7, count: 600))),
      .init(path: "./index.json", mode: 0o644, content: .file("{}".bytes)),
      .init(path: "layer.tar", mode: 0o777, content: .link("blobs/1")),
      .init(path: "manifest.json", mode: 0o644, content: .file("[{}]".bytes)),
    ])
    let fuzzer = Fuzzer(
      name: "tar",
      corpus: [archive],
      hasReference: true,
      mutate: Self.changeField,
      finish: Self.withChecksums
    )
    try await fuzzer.run { input in
      let files: [String: [UInt8]]
      do {
        files = try TarReader.read(["manifest.json", "index.json"], of: input.path, limit: 550)
      } catch is TarReader.Fault {
        return false
      }
      try demand(files.values.allSatisfy { $0.count <= 550 }, "no file exceeds the limit")
      try input.reference.demandSame(as: Reference.table(files.mapValues { Hex.encode($0) }))
      return true
    }
  }

  /// The offsets and lengths of a header's name, size, type, magic and prefix, with values.
  private static let fields: [(offset: Int, length: Int, values: [[UInt8]])] = [
    (0, 100, ["manifest.json", "./manifest.json", "index.json", "index.json/", ""].map(\.bytes)),
    (
      124, 12,
      ["0", "1", "1000", "1047", "2000", "-1", "-2000", "+4", " 4 ", "77777777777"].map(\.bytes)
        + [[0x80] + [UInt8](repeating: 0, count: 10) + [4], [UInt8](repeating: 0xff, count: 12)]
    ),
    (156, 1, ["", "0", "1", "2", "3", "5", "6", "7", "x", "L", "Z"].map(\.bytes)),
    (257, 8, ["ustar\u{0}00", "ustar  "].map(\.bytes)),
    (345, 155, ["", ".", "blobs"].map(\.bytes)),
  ]

  private static func headers(in bytes: [UInt8]) -> [Int] {
    stride(from: 0, to: bytes.count - 511, by: 512)
      .filter { bytes[($0 + 257)...].starts(with: "ustar".utf8) }
  }

  private static func changeField(_ bytes: inout [UInt8], _ random: inout SeededGenerator) {
    guard let header = headers(in: bytes).randomElement(using: &random),
      let field = fields.randomElement(using: &random),
      var value = field.values.randomElement(using: &random)
    else { return }
    value += [UInt8](repeating: 0, count: field.length - value.count)
    if random.next() % 4 == 0 {
      value[Int(random.next() % UInt64(min(12, value.count)))] = UInt8(random.next() % 256)
    }
    let start = header + field.offset
    bytes.replaceSubrange(start..<start + field.length, with: value)
  }

  private static func withChecksums(_ archive: [UInt8]) -> [UInt8] {
    var bytes = archive
    for start in headers(in: bytes) {
      let field = start + 148..<start + 156
      bytes.replaceSubrange(field, with: "        ".utf8)
      let sum = String(bytes[start..<start + 512].reduce(0) { $0 + Int($1) }, radix: 8)
      bytes.replaceSubrange(field.prefix(sum.utf8.count), with: sum.utf8)
    }
    return bytes
  }
}
