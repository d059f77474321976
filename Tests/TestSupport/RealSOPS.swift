// SPDX-License-Identifier: Apache-2.0

import Platform

/// The real sops of KUBEWRIGHT_PROGRAMS, with a new age key.
package struct RealSOPS: Sendable {
  private static let binaries = getenv("KUBEWRIGHT_PROGRAMS").map { String(cString: $0) } ?? ""
  package static var isPresent: Bool { access("\(binaries)/sops", X_OK) == 0 }

  private let directory: Scratch
  private let recipient: String

  private struct Failed: Error {
    let message: String
  }

  package init() async throws {
    let directory = try Scratch()
    let keygen = "\(Self.binaries)/age-keygen"
    let key = "\(directory.path)/key"
    try await Command.run(keygen, "-o", key)
    recipient = String(try await Command.run(keygen, "-y", key).output.dropLast())
    let script =
      "#!/bin/sh\necho >>'\(directory.path)/starts'\nexec '\(Self.binaries)/sops' \"$@\"\n"
    try directory.write(script, to: "sops", mode: 0o700)
    try directory.write("", to: "starts")
    self.directory = directory
  }

  /// An environment with this sops, and with no other key than its own.
  package var environment: [String: String] {
    [
      "PATH": "\(directory.path):/usr/bin:/bin", "HOME": directory.path,
      "SOPS_AGE_KEY_FILE": "\(directory.path)/key",
    ]
  }

  /// How often it has started in that environment.
  package var starts: Int { get throws { try directory.text(of: "starts").count } }

  package func encrypt(_ bytes: some Sequence<UInt8>, as format: String, _ flags: String...)
    async throws -> String
  {
    let words = [
      "\(Self.binaries)/sops", "--config", "/dev/null", "--encrypt", "--age", recipient,
      "--input-type", format, "--output-type", format,
    ]
    let file = try directory.write(Array(bytes), to: "clear")
    let result = try await Command.run(words + flags + [file])
    guard result.exitCode == 0 else { throw Failed(message: result.error) }
    return result.output
  }
}
