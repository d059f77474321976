// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Catalog
import Revision

struct VersionCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "version",
    abstract: "Show the version, its commit, and which versions of Kubernetes it supports."
  )

  func run(_ console: Console) async throws {
    let minors = Catalog.standard.supported
    let commit = String(cString: kubewright_commit())
    await console.out(
      """
      kubewright \(KubewrightCommand.configuration.version)\(commit.isEmpty ? "" : ", commit \(commit)")
      Kubernetes \(minors.lowerBound) to \(minors.upperBound)
      """
    )
  }
}
