// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Conversion
import Engine
import Essentials
import Operations
import Platform
import Spec
import Values

struct AdoptCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "adopt",
    abstract: "Take over a cluster built with kubeadm, with kubespray or by hand.",
    discussion: """
      Name all its hosts. This writes a spec that describes the cluster, and copies its keys to the \
      state directory; the hosts stay as they are. `kubewright plan` then shows what `up` would change: \
      static pods and services are replaced, one host at a time, and pods keep running.

        kubewright adopt --name production admin@192.0.2.11 admin@192.0.2.12
      """
  )

  @OptionGroup var spec: SpecOptions

  @Option(help: "The cluster's name, which you choose.")
  var name: String

  @Argument(help: HostArguments.help)
  var hosts: [String]

  func validate() throws { _ = try HostArguments.parse(hosts) }

  func run(_ console: Console) async throws {
    guard access(spec.path, F_OK) != 0 else {
      throw Failure(
        .invalidInput,
        "\(spec.path) exists already",
        remedy: "name another file with --file"
      )
    }
    let progress = Progress(console: console)
    let members = try HostArguments.parse(hosts)
    let fleet = spec.fleet(members, SudoPasswords(of: members))
    let operation = AdoptOperation(
      name: name,
      file: spec.path,
      fleet: fleet,
      events: { await progress.show($0) }
    )
    let found: (spec: ClusterSpec, settings: ClusterAdoption)
    do {
      found = try await operation.run()
    } catch {
      await fleet.close()
      throw error
    }
    await fleet.close()
    try AtomicFile.write(Array(found.settings.text.utf8), to: spec.path)
    _ = try await spec.read(console)
    if !found.settings.files.isEmpty {
      let names: String = found.settings.files.keys.sorted().joined(separator: ", ")
      await console.say("note: the spec names these copies of the hosts' files: \(names)")
    }
    await console.say(
      "\(spec.path) describes \(name) with \(found.spec.hosts.count) hosts; `kubewright plan` shows "
        + "what would change"
    )
  }
}
