// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Operations
import Spec
import Values

struct MaintainCommand: ConsoleCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "maintain",
    abstract: "Admit and remove machines, renew certificates and install patches, until stopped.",
    discussion: """
      It works from the spec that was applied last, never prompts, and ignores later spec changes. \
      It takes the operators' lock while it changes something, and for its hourly check of \
      certificates.
      """
  )

  @OptionGroup var spec: SpecOptions
  @OptionGroup var passphrase: PassphraseOptions

  @Flag(help: "Run each job once and exit, with 1 if a job fails.")
  var once: Bool = false

  @Flag(help: "Allow automatic patches again after they have halted, and exit.")
  var resume: Bool = false

  func validate() throws {
    if once, resume { throw ValidationError("--once cannot be combined with --resume") }
  }

  func run(_ console: Console) async throws {
    guard !resume else {
      let wasHalted: Bool = try await spec.agreedSession(console) {
        try await PatchOperation($0, timeout: spec.healthLimit).resume()
      }
      return await console.out(
        wasHalted ? "Patches are allowed again." : "Patches have not halted."
      )
    }
    let secret: Sensitive? = passphrase.passphraseFile == nil ? nil : try passphrase.existing()
    let state: StateDirectory = try await spec.state(console)
    let loop: MaintenanceLoop = MaintenanceLoop(
      timeout: spec.healthLimit,
      passphrase: secret,
      connect: spec.connect(console)
    )
    var served: String?
    while true {
      do {
        if let secret, try state.read().agreedSpec == nil { try await pull(secret, console) }
        let text: String? = try state.read().agreedSpec
        if text != served { await loop.reset() }
        served = text
        let isDone: Bool = try await spec.agreedSession(console, isUnattended: true) {
          try await loop.serve($0, once: once)
        }
        guard isDone else { continue }
        if await loop.hasErrors { throw ExitCode(1) }
        return
      } catch {
        // Keep retrying, unless there is neither state nor a passphrase to pull the shared state
        // with: only an operator can fix that.
        guard !once, !Task.isCancelled, secret != nil || served != nil else { throw error }
        await console.log("error: \(error)")
        try await Task.sleep(for: .seconds(10))
      }
    }
  }

  private func pull(_ secret: Sensitive, _ console: Console) async throws {
    _ = try await spec.session(console, needsRelease: false, addresses: .unneeded, diagnoses: false)
    {
      try await SharedState($0).pull(passphrase: secret)
    }
  }
}
