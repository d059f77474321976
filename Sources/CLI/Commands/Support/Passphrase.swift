// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Essentials
import Platform
import Values

/// The passphrase of a backup or of the shared state, from a file or from the terminal.
struct PassphraseOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "Read the passphrase from the first line of this file.",
      valueName: "file"
    )
  )
  var passphraseFile: String?

  private static let shortest = 8

  /// Returns a new passphrase, which the user types twice.
  func new() throws -> Sensitive {
    let passphrase = try read("new passphrase (\(Self.shortest) or more characters): ")
    guard passphrase.revealText().count >= Self.shortest else {
      throw Failure(.invalidInput, "the passphrase has fewer than \(Self.shortest) characters")
    }
    // A passphrase with a NUL byte could not be typed later.
    guard !passphrase.reveal().contains(0) else {
      throw Failure(.invalidInput, "the passphrase has a NUL character", remedy: UserText.nulAdvice)
    }
    guard try passphraseFile != nil || read("repeat the passphrase: ") == passphrase else {
      throw Failure(.invalidInput, "the two passphrases differ")
    }
    return passphrase
  }

  /// Returns the passphrase of an existing backup or shared state.
  func existing() throws -> Sensitive { try read("passphrase: ") }

  private func read(_ prompt: String) throws -> Sensitive {
    if let passphraseFile {
      // Read raw bytes without validating them, because existing backups can have any bytes in
      // their passphrase.
      let bytes = try UserFile.bytes(
        passphraseFile,
        limit: .smallFile,
        what: "passphrase",
        remedy: "check the path"
      )
      let line = UserText.string(bytes).prefix { !$0.isNewline }
      guard !line.isEmpty else {
        throw Failure(
          .invalidInput,
          "the first line of \(passphraseFile) is empty",
          remedy: "write the passphrase on that line"
        )
      }
      return Sensitive(String(line))
    }
    guard let passphrase = try Terminal.secret(prompt) else {
      throw Failure(
        .invalidInput,
        "a passphrase is required, but standard input is not a terminal",
        remedy: "pass --passphrase-file"
      )
    }
    return passphrase
  }
}
