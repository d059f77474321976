// SPDX-License-Identifier: Apache-2.0

import Values

/// A program that the node's services call for each pod cannot be executed.
enum ProgramBroken: HostRule {
  static let name: String = "program-broken"

  static func findings(on host: HostEvidence, _ sample: HostSample, in evidence: Evidence)
    -> [Finding]
  {
    let programs: [HostProbes.Program] = sample.probes.programs
    guard let first = programs.first else { return [] }
    let packages: [String] = programs.compactMap(\.package)
    let owned: [String] = programs.filter { $0.origin == .owner }.map(\.file)
    let hasOurs: Bool = programs.contains { $0.origin == .kubewright }
    // Preflight checks run the same programs, and misread their failure. Without systemctl, all
    // services look stopped.
    let misread: [Subsystem] =
      host.conflicts.map { .machine(host.name, what: $0.failure.what) }
      + (programs.contains { $0.name == "systemctl" } ? [.host(host.name)] : [])
    return [
      Finding(
        .broken,
        .pods(host.name),
        "cannot run \(programs.map(\.name).brief)"
          + (first.file == first.name ? "" : ", because of \(first.file)"),
        evidence: programs.prefix(3).map { "\($0.file): \($0.error)" }.distinct,
        explains: misread,
        repair: hasOurs ? Remedies.up + ", which restores its files" : nil,
        remedies: [
          packages.isEmpty ? nil : "on the host, " + host.reinstalling(packages),
          owned.isEmpty
            ? nil : "install \(owned.brief) on the host, or correct the handler's runtime",
        ]
      )
    ]
  }
}
