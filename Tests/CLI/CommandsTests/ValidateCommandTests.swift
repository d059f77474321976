// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing

@Suite(.needsPackages) struct ValidateCommandTests {
  private static let spec = """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: shop}
    spec:
      kubernetes: {version: v1.34.3}
      manifests: [apps]
      pki: {userAuthorities: authorities}
      artifacts: {sources: [{directory: programs}, {bundle: bundle.tar}]}
      registries:
        - {name: registry.example, login: {username: shop, passwordFile: password}}
      hosts:
        - name: node-1
          ssh: {address: 192.0.2.11, identityFile: key}
          nodeIP: 192.0.2.11
          roles: [etcd, control-plane, worker]

    """
  private static let outsideOfGit = ["authorities", "programs", "bundle.tar", "password", "key"]

  /// Returns what `>` writes in Windows PowerShell.
  private static func utf16(_ text: String) -> [UInt8] {
    ("\u{FEFF}" + text.replacing("\n", with: "\r\n")).utf16.flatMap {
      [UInt8($0 & 0xFF), UInt8($0 >> 8)]
    }
  }

  @Test func namesEveryMissingFile() async throws {
    let kubewright = try CLIRunner()
    try kubewright.directory.write(Self.spec, to: "cluster.yaml")
    let outcome = try await kubewright("validate")
    #expect(outcome.code == 2)
    for name in Self.outsideOfGit + ["apps"] { #expect(outcome.errors.contains("/\(name)")) }
  }

  @Test(arguments: [("", true), ("\r\n", true), ("secret\n", false)])
  func warnsOfAnEmptyPasswordForTheProxy(password: String, warns: Bool) async throws {
    let kubewright = try CLIRunner()
    let spec = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: a}
      spec:
        kubernetes: {version: v1.34.3}
        network:
          httpProxy: {url: "http://proxy.example:3128", login: {username: a, passwordFile: p}}
        hosts: [{name: a, ssh: 192.0.2.11, roles: [etcd, control-plane, worker]}]
      """
    try kubewright.directory.write(spec, to: "cluster.yaml")
    try kubewright.directory.write(password, to: "p")
    let outcome = try await kubewright("validate")
    #expect(outcome.code == 0, "\(outcome.errors)")
    #expect(outcome.errors.contains("the proxy gets no password") == warns)
  }

  @Test func checksAPullRequestWithoutSecrets() async throws {
    let kubewright = try CLIRunner()
    try kubewright.directory.write(Self.utf16(Self.spec), to: "cluster.yaml")
    #expect(try await kubewright("validate", "--allow-missing").code == 2)
    let manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"
    try kubewright.directory.write(Self.utf16(manifest), to: "apps/a.yaml")
    let passed = try await kubewright("validate", "--allow-missing")
    #expect(passed.code == 0, "\(passed.errors)")
    for name in Self.outsideOfGit { #expect(passed.errors.contains("/\(name) is not checked")) }
    try kubewright.directory.write("kind: ConfigMap\n", to: "apps/b.yaml")
    try kubewright.directory.write(Self.utf16("secret \n"), to: "password")
    let failed = try await kubewright("validate", "--allow-missing")
    #expect(failed.code == 2)
    #expect(failed.errors.contains("registry.example ends with a space"))
    #expect(failed.errors.contains("apps/b.yaml:1:1: error: apiVersion: is missing"))
  }

  @Test(arguments: ["\n", " \n", "\n\n"])
  func readsAuthoritiesAsPeopleSaveThem(lineEnd: String) async throws {
    let kubewright = try CLIRunner()
    let directory = kubewright.directory
    try directory.write(Self.spec.replacing("[apps]", with: "[]"), to: "cluster.yaml")
    try await Command.run([
      "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=shop",
      "-keyout", "\(directory.path)/ca.key", "-out", "\(directory.path)/ca.crt",
    ])
    for name in ["ca.crt", "ca.key"] {
      let text = try directory.text(of: name).replacing("\n", with: lineEnd)
      try directory.write(Self.utf16(text), to: "authorities/\(name)")
    }
    let outcome = try await kubewright("validate", "--allow-missing")
    #expect(outcome.code == 0, "\(outcome.errors)")
    #expect(!outcome.errors.contains("authorities"))
  }
}
