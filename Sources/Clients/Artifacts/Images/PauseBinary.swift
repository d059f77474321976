// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// A pause binary that needs neither a compiler nor a download, for hosts that may reach no public
/// registry.
///
/// It ignores SIGCHLD, so that the kernel reaps its children. Then it blocks SIGINT and SIGTERM,
/// waits for one of them, and exits with 0.
enum PauseBinary {
  /// Returns the ELF file; nil for architectures that EKS does not have.
  static func bytes(for architecture: Architecture) -> [UInt8]? {
    if architecture == .amd64 { return executable(machine: 62, code: amd64.flatMap(\.self)) }
    guard architecture == .arm64 else { return nil }
    return executable(machine: 183, code: arm64.flatMap { littleEndian($0, size: 4) })
  }

  private static let amd64: [[UInt8]] = [
    // rt_sigaction(SIGCHLD, {SIG_IGN}, NULL, 8)
    [0x6A, 0, 0x6A, 0, 0x6A, 0, 0x6A, 1],  // push 0; push 0; push 0; push 1
    [0xBF, 17, 0, 0, 0],  // mov edi, 17
    [0x48, 0x89, 0xE6],  // mov rsi, rsp
    [0x31, 0xD2],  // xor edx, edx
    [0x41, 0xBA, 8, 0, 0, 0],  // mov r10d, 8
    [0xB8, 13, 0, 0, 0, 0x0F, 0x05],  // mov eax, 13; syscall
    // rt_sigprocmask(SIG_BLOCK, {SIGINT, SIGTERM}, NULL, 8)
    [0x68, 0x02, 0x40, 0, 0],  // push 0x4002
    [0x31, 0xFF],  // xor edi, edi
    [0x48, 0x89, 0xE6],  // mov rsi, rsp
    [0xB8, 14, 0, 0, 0, 0x0F, 0x05],  // mov eax, 14; syscall
    // while (rt_sigtimedwait({SIGINT, SIGTERM}, NULL, NULL, 8) < 0)
    [0x48, 0x89, 0xE7],  // 1: mov rdi, rsp
    [0x31, 0xF6],  // xor esi, esi
    [0xB8, 128, 0, 0, 0, 0x0F, 0x05],  // mov eax, 128; syscall
    [0x85, 0xC0, 0x78, 0xF0],  // test eax, eax; js 1b
    // exit_group(0)
    [0x31, 0xFF],  // xor edi, edi
    [0xB8, 231, 0, 0, 0, 0x0F, 0x05],  // mov eax, 231; syscall
  ]

  /// The same system calls.
  private static let arm64: [UInt64] = [
    0xD280_0024,  // mov x4, #1
    0xA9BF_7FFF,  // stp xzr, xzr, [sp, #-16]!
    0xA9BF_7FE4,  // stp x4, xzr, [sp, #-16]!
    0xD280_0220,  // mov x0, #17
    0x9100_03E1,  // mov x1, sp
    0xD280_0002,  // mov x2, #0
    0xD280_0103,  // mov x3, #8
    0xD280_10C8, 0xD400_0001,  // mov x8, #134; svc #0
    0xD288_0044,  // mov x4, #0x4002
    0xF900_03E4,  // str x4, [sp]
    0xD280_0000,  // mov x0, #0
    0xD280_10E8, 0xD400_0001,  // mov x8, #135; svc #0
    0x9100_03E0,  // 1: mov x0, sp
    0xD280_0001,  // mov x1, #0
    0xD280_1128, 0xD400_0001,  // mov x8, #137; svc #0
    0xB7FF_FF80,  // tbnz x0, #63, 1b
    0xD280_0000,  // mov x0, #0
    0xD280_0BC8, 0xD400_0001,  // mov x8, #94; svc #0
  ]

  /// Returns a 64-bit executable whose only segment is the whole file.
  ///
  /// Source: elf(5).
  private static func executable(machine: UInt64, code: [UInt8]) -> [UInt8] {
    let base: UInt64 = 0x40_0000
    let headers: UInt64 = 64 + 2 * 56
    let size = headers + UInt64(code.count)
    func fields(_ size: Int, _ values: UInt64...) -> [UInt8] {
      values.flatMap { littleEndian($0, size: size) }
    }
    let parts: [[UInt8]] = [
      [0x7F, 0x45, 0x4C, 0x46, 2, 1, 1, 0], fields(8, 0),  // e_ident
      fields(2, 2, machine), fields(4, 1),  // e_type, e_machine, e_version
      fields(8, base + headers, 64, 0), fields(4, 0),  // e_entry, e_phoff, e_shoff, e_flags
      fields(2, 64, 56, 2, 0, 0, 0),  // e_ehsize, e_phentsize, e_phnum, and no sections
      fields(4, 1, 5), fields(8, 0, base, base, size, size, 0x1_0000),  // PT_LOAD, r-x
      // SELinux does not let containers have an executable stack.
      fields(4, 0x6474_E551, 6), fields(8, 0, 0, 0, 0, 0, 16),  // PT_GNU_STACK, rw-
      code,
    ]
    return parts.flatMap(\.self)
  }

  private static func littleEndian(_ value: UInt64, size: Int) -> [UInt8] {
    (0..<size).map { UInt8(truncatingIfNeeded: value >> UInt64(8 * $0)) }
  }
}

extension ArtifactStore {
  /// Writes the archive of a pause image with Kubewright's own binary to the cache; returns nil if
  /// there is none for the architecture.
  /// - Throws: `Failure(.state)` if it cannot write the file.
  package func builtInPauseImage(for request: ArtifactRequest) throws -> StoredArtifact? {
    guard let binary = PauseBinary.bytes(for: request.architecture) else { return nil }
    let archive = try PauseImage.archive(
      binary: binary,
      reference: request.pauseReference,
      architecture: request.architecture
    )
    let digest = Digest(of: archive)
    let path = "\(cache)/images/pause-\(digest.short).tar"
    if (try? Files.digest(of: path)) != digest {
      try Files.makeDirectory(path.parentDirectory)
      try Files.write(archive, to: path)
    }
    return StoredArtifact(
      name: .pause,
      version: request.pauseReference,
      architecture: request.architecture,
      digest: digest,
      size: archive.count,
      path: path,
      source: ArtifactSource.own(path).label
    )
  }
}
