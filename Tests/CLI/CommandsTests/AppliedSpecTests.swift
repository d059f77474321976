// SPDX-License-Identifier: Apache-2.0

import Engine
import Spec
import TestSupport
import TestTraits
import Testing

/// Commands that do not apply the spec, while somebody edits its file.
///
/// No command here connects to a host: each stops at the name of an unknown one.
@Suite(.needsPackages) struct AppliedSpecTests {
  private static let applied: String = """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: one}
    spec:
      kubernetes: {version: v1.34.3}
      hosts:
        - {name: a, ssh: '127.0.0.1:1', nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}

    """
  private static let host: String =
    "    - {name: b, ssh: '127.0.0.1:2', nodeIP: 192.0.2.2, roles: [worker]}\n"

  /// Returns a runner in a directory whose cluster.yaml has `text`.
  private func cli(_ text: String, knowsHosts: Bool = true) throws -> CLIRunner {
    let cli: CLIRunner = try CLIRunner()
    try cli.directory.write(text, to: "cluster.yaml")
    let state = StateDirectory(besideSpec: "\(cli.directory.path)/cluster.yaml", cluster: "one")
    let spec: ClusterSpec = try #require(SpecReader.read(text: Self.applied, file: "c").spec)
    try state.create()
    try state.update { record in
      record.agreedSpec = Self.applied
      if knowsHosts { record.hosts = spec.hosts.compactMap { KnownHost($0) } }
    }
    return cli
  }

  @Test(arguments: ["  typo: 1\n", "  pki: {\n"])
  func anInvalidFileStopsOnlyCommandsThatApplyIt(edit: String) async throws {
    let kubewright = try cli(Self.applied + edit)
    let reader = try await kubewright("exec", "c", "--", "true")
    #expect(reader.errors.contains("continuing with the spec that was applied last to one"))
    #expect(reader.errors.contains("its hosts are a"))
    let planner = try await kubewright("plan")
    #expect(planner.code == 2 && !planner.errors.contains("applied last"))
  }

  @Test func aPendingEditDoesNotCount() async throws {
    let kubewright = try cli(Self.applied + Self.host)
    let reader = try await kubewright("exec", "c", "--", "true")
    #expect(
      reader.errors.contains("is not applied; continuing with the spec that was applied last")
    )
    #expect(reader.errors.contains("its hosts are a") && !reader.errors.contains("are a, b"))
  }

  @Test(arguments: ["# new\n", "  upgrade: {between: {command: 'false'}}\n"])
  func commentsLoginsAndRulesOfRolloutsAreNoPendingEdits(edit: String) async throws {
    let kubewright = try cli(Self.applied.replacing("127.0.0.1:1", with: "127.0.0.1:3") + edit)
    let reader = try await kubewright("exec", "c", "--", "true")
    #expect(reader.errors.contains("its hosts are a") && !reader.errors.contains("applied last"))
  }

  @Test func aFileWithoutTheAppliedChecksDoesNotSkipThem() async throws {
    let kubewright = try cli(Self.applied)
    let path = "\(kubewright.directory.path)/cluster.yaml"
    try StateDirectory(besideSpec: path, cluster: "one").update {
      $0.agreedSpec = Self.applied + "  upgrade: {between: {command: 'false'}}\n"
    }
    let reader = try await kubewright("exec", "c", "--", "true")
    #expect(reader.errors.contains("is not applied; continuing with the spec"))
  }

  @Test func theSpecInABackupsRecordDoesNotReplaceTheFile() async throws {
    let kubewright = try cli(Self.applied + Self.host, knowsHosts: false)
    let reader = try await kubewright("exec", "c", "--", "true")
    #expect(reader.errors.contains("its hosts are a, b") && !reader.errors.contains("applied last"))
  }

  @Test func aRestoreDoesNotReturnToHostsThatTheFileHasReplaced() async throws {
    let moved: String = Self.applied.replacing("127.0.0.1:1", with: "127.0.0.1:3")
    let kubewright = try cli(moved + "  typo: 1\n")
    let outcome = try await kubewright("restore", "--from", "a", "--yes")
    #expect(outcome.code == 2 && outcome.errors.contains("typo"))
    #expect(!outcome.errors.contains("applied last"))
  }
}
