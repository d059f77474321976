// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import TestSupport
import TestTraits
import Testing

/// The spec of examples/terraform, with its file of hosts as people save it.
@Suite(.needsPackages) struct HostsFromCommandTests {
  static let hosts = """
    {"hosts": {"sensitive": false, "value": [\r
      {"group": "control", "name": "control-1", "ssh": {"address": "192.0.2.11"}},\r
      {"group": "workers", "name": "worker-1", "ssh": {"address": "192.0.2.21"}}]}}
    """

  private func cli() throws -> CLIRunner {
    let root = "/" + #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
    let spec = try Data(contentsOf: URL(filePath: "\(root)/examples/terraform/cluster.yaml"))
    let cli = try CLIRunner()
    try cli.directory.write(Array(spec), to: "cluster.yaml")
    return cli
  }

  /// PowerShell's `>` writes UTF-16.
  @Test(arguments: [[], [0xEF, 0xBB, 0xBF], [0xFF, 0xFE]] as [[UInt8]])
  func readsEachEncoding(mark: [UInt8]) async throws {
    let kubewright = try cli()
    let padding: [UInt8] = mark.count == 2 ? [0] : []
    let bytes: [UInt8] = Self.hosts.utf8.flatMap { [$0] + padding }
    try kubewright.directory.write(mark + bytes, to: "hosts.json")
    let outcome = try await kubewright("validate")
    #expect(outcome.code == 0)
    #expect(outcome.errors.hasSuffix("2 hosts: no errors\n"))
  }

  @Test func onlyCommandsThatReadDoWithoutTheKey() async throws {
    let kubewright = try cli()
    let directory = kubewright.directory
    let start = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: one}
      spec:
        kubernetes: {version: v1.34.3}

      """
    let value = "ENC[AES256_GCM,data:AA==,iv:AA==,tag:AA==,type:str]"
    try directory.write(start + "  hostsFrom: {file: hosts.json}", to: "cluster.yaml")
    try directory.write(
      #"{"hosts": "\#(value)", "sops": {"mac": "\#(value)", "lastmodified": "2026-01-01T00:00:00Z"}}"#,
      to: "hosts.json"
    )
    let state = StateDirectory(besideSpec: "\(directory.path)/cluster.yaml", cluster: "one")
    let hosts = "  hosts: [{name: a, ssh: '127.0.0.1:1', roles: [etcd, control-plane, worker]}]"
    try state.create()
    try state.update { $0.agreedSpec = start + hosts }
    let reader = try await kubewright("kubeconfig")
    #expect(reader.errors.contains("applied last") && reader.errors.contains("no credentials"))
    let planner = try await kubewright("plan")
    #expect(planner.code == 2 && !planner.errors.contains("applied last"))
  }

  @Test func aMissingFileIsAnErrorUnlessItIsAllowed() async throws {
    let kubewright = try cli()
    let strict = try await kubewright("validate")
    #expect(strict.code == 2)
    #expect(strict.errors.contains("cannot read the file of hosts"))
    let lenient = try await kubewright("validate", "--allow-missing")
    #expect(lenient.code == 0)
    #expect(lenient.errors.contains("hosts.json does not exist"))
    #expect(lenient.errors.contains("hosts not checked: no errors"))
  }
}
