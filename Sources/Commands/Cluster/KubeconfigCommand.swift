// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import FoundationEssentials
import Operations
import Spec
import Values

struct KubeconfigCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "kubeconfig",
    abstract: "Print the administrator's kubeconfig, or add it to kubectl's.",
    discussion: """
      No host is contacted: the credentials are in the state folder. For an EKS cluster the file \
      names this program, which gets tokens for your AWS credentials.

        kubewright kubeconfig --merge             # adds a context to ~/.kube/config
        kubewright kubeconfig > my-cluster.conf   # a file of its own, for KUBECONFIG
      """
  )

  @OptionGroup var arguments: SpecArguments

  @Flag(
    help: """
      Add the cluster to the file that kubectl uses ($KUBECONFIG or ~/.kube/config), and make it \
      the current context. Other clusters stay: if one has the same name, this one becomes NAME-2.
      """
  )
  var merge = false

  func run(_ console: Console) async throws {
    try await arguments.spec.session(console, needsRelease: false) { session in
      let kubeconfig = try await KubeconfigOperation(session).run()
      guard merge else { return await console.out(kubeconfig.revealText()) }
      let environment = ProcessInfo.processInfo.environment
      let file = KubeconfigFile(environment: environment, state: session.state.path)
      let name = try file.add(kubeconfig, as: session.cluster.name)
      let why = name == session.cluster.name ? "" : ", because \(session.cluster.name) was taken"
      await console.say("\(file.path): the current context is \(name)\(why)")
    }
  }
}
