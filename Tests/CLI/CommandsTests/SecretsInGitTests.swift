// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing

@Suite(.needsPackages) struct SecretsInGitTests {
  private static let spec: String = """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: shop}
    spec:
      kubernetes: {version: v1.34.3}
      manifests: [apps]
      registries:
        - {name: registry.example, login: {username: shop, passwordFile: "a [1]"}}
      hosts:
        - name: node-1
          ssh: 192.0.2.11
          nodeIP: 192.0.2.11
          roles: [etcd, control-plane, worker]
          system:
            files: [{path: /etc/a, from: private, secret: true}, {path: /etc/b, from: public}]

    """
  private static let secrets: [String] = ["a [1]", "private", "apps/a.secret.yaml"]

  @Test(arguments: [
    (":", nil), ("git init -q", "git would add"), ("git init -q; echo '*' >.gitignore", nil),
    ("git init -q; git add -A; echo '*' >.gitignore", "git tracks"),
  ])
  func `validate names the secrets that git takes`(script: String, warning: String?) async throws {
    let kubewright: CLIRunner = try CLIRunner()
    try kubewright.directory.write(Self.spec, to: "cluster.yaml")
    for (index, name) in (Self.secrets + ["public", "apps/b.yaml"]).enumerated() {
      let object: String = "{apiVersion: v1, kind: Namespace, metadata: {name: a\(index)}}"
      try kubewright.directory.write(object, to: name)
    }
    try await Command.run("sh", "-c", "cd \"$0\" || exit; \(script)", kubewright.directory.path)
    let outcome: CLIRunner.Outcome = try await kubewright("validate")
    #expect(outcome.code == 0, "\(outcome.errors)")
    let lines: [Substring] = outcome.errors.split(separator: "\n").filter { $0.contains(": git ") }
    #expect(lines.count == (warning == nil ? 0 : Self.secrets.count), "\(outcome.errors)")
    for (line, name) in zip(lines, Self.secrets) {
      #expect(line.hasPrefix("warning: \(warning ?? "")") && line.contains("/\(name);"))
    }
  }
}
