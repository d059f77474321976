// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Engine
import Essentials
import Operations
import PKI
import Platform
import Spec
import Values

struct KubeconfigCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "kubeconfig",
    abstract: "Print a kubeconfig, or merge the admin kubeconfig into kubectl's configuration.",
    discussion: """
      No host is contacted: the credentials are in the state directory. For an EKS cluster the \
      file names this binary, which gets tokens for your AWS credentials. If you redirect a key to \
      a file, only you can read that file, and git ignores it.

        kubewright kubeconfig --merge                  # adds a context to ~/.kube/config
        kubewright kubeconfig > my-cluster.kubeconfig  # a file for KUBECONFIG
        kubewright kubeconfig --user ada --group dev > ada.kubeconfig
        kubewright kubeconfig --oidc > team.conf       # has no credentials
      """
  )

  private static let usualHours = 24
  private static let allowedHours = 1...8760

  @OptionGroup var arguments: SpecArguments

  @Flag(
    help: """
      Add the cluster to the file that kubectl uses ($KUBECONFIG or ~/.kube/config), and make it \
      the current context. Other clusters stay: if one has the same name, this one becomes NAME-2.
      """
  )
  var merge = false

  @Option(
    help: ArgumentHelp(
      "Issue a certificate for this user, who has only the permissions that you bind to the name "
        + "or its groups. It cannot be revoked.",
      valueName: "name"
    )
  )
  var user: String?

  @Option(name: .customLong("group"), help: "Add the user to this group; can be repeated.")
  var groups: [String] = []

  @Option(help: "Let the user's certificate expire after this many hours (default: \(usualHours)).")
  var hours: Int?

  @Flag(help: "Log in at the spec's OIDC provider, with the kubectl plugin oidc-login.")
  var oidc = false

  @Option(help: "Log in at the provider with this issuerURL (default: the spec's first).")
  var issuer: String?

  @Option(name: .customLong("scope"), help: "Ask the provider for this scope too; can be repeated.")
  var scopes: [String] = []

  func validate() throws {
    let names = [user].compactMap(\.self) + groups + scopes
    let rules: [(Bool, String)] = [
      (user != nil || groups.isEmpty && hours == nil, "--group and --hours need --user"),
      (oidc || scopes.isEmpty, "--scope needs --oidc"),
      (oidc || issuer == nil, "--issuer needs --oidc"),
      (user == nil || !oidc, "--user cannot be combined with --oidc"),
      (
        !merge || user == nil && !oidc,
        "--merge would replace the administrator's entry: write this kubeconfig to a file"
      ),
      (
        Self.allowedHours.contains(hours ?? Self.usualHours),
        "--hours must be from 1 to \(Self.allowedHours.upperBound)"
      ),
      (names.allSatisfy(LeafSubject.isName), "a name is empty or has a control character"),
    ]
    if let broken = rules.first(where: { !$0.0 }) { throw ValidationError(broken.1) }
  }

  func run(_ console: Console) async throws {
    try await arguments.spec.session(
      console,
      needsRelease: false,
      addresses: .recorded,
      from: .applied
    ) {
      session in
      let operation = KubeconfigOperation(session)
      if let user { return try await print(of: user, operation, console) }
      let kubeconfig =
        try await oidc ? operation.runForOIDC(issuer: issuer, scopes: scopes) : operation.run()
      guard merge else {
        if !oidc, session.cluster.manages(.keys) { try await protectOutput(console) }
        return await console.out(kubeconfig.revealText())
      }
      let environment = ProcessInfo.processInfo.environment
      let file = KubeconfigFile(environment: environment, state: session.state.path)
      let name = try file.add(kubeconfig, as: session.cluster.name)
      let why = name == session.cluster.name ? "" : ", because \(session.cluster.name) was taken"
      await console.say("\(file.path): the current context is \(name)\(why)")
    }
  }

  private func protectOutput(_ console: Console) async throws {
    guard let list = try await SecretOutput.protect(STDOUT_FILENO) else { return }
    await console.say("note: added the file to \(list), because it holds a key")
  }

  private func print(of user: String, _ operation: KubeconfigOperation, _ console: Console)
    async throws
  {
    let (kubeconfig, certificate) = try await operation.run(
      for: LeafSubject(user, organizations: groups),
      hours: hours ?? Self.usualHours
    )
    try await protectOutput(console)
    await console.out(kubeconfig.revealText())
    for name in [user] + groups where name.hasPrefix("system:") {
      await console.say(
        "warning: \(name) is reserved by Kubernetes, and may have broad permissions"
      )
    }
    guard let end = certificate?.notAfter.ISO8601Format() else { return }
    await console.say(
      "the certificate of \(user) expires at \(end), and cannot be revoked before then"
    )
  }
}
