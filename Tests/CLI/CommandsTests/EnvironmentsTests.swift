// SPDX-License-Identifier: Apache-2.0

import Spec
import TestSupport
import Testing

@testable import Commands

struct EnvironmentsTests {
  private static let example =
    "/" + #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
    + "/examples/environments"

  @Test(arguments: [("dev", 2), ("staging", 2), ("prod", 4)])
  func aPrintedSpecNeedsNoOtherSpec(name: String, hosts: Int) async throws {
    let cli = try CLIRunner()
    let printed = try await cli("validate", "--print", "\(Self.example)/\(name).yaml")
    #expect(printed.code == 0, "\(printed.errors)")
    let text = printed.output.replacing("charts/shop", with: "\(Self.example)/charts/shop")
    try cli.directory.write(text, to: "cluster.yaml")
    #expect(try await cli("validate").errors.contains("\(hosts) hosts: no errors"))
  }

  @Test(arguments: ["\n", "\r\n"], [false, true])
  func aPrintedSpecReadsBackTheSame(lineEnd: String, hasBase: Bool) async throws {
    let cli = try CLIRunner()
    let text = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: one}
      spec:
        kubernetes: {version: v1.34.3}
        hosts:
          - name: a
            ssh: a
            roles: [etcd, control-plane, worker]
            annotations: {a: 'right\u{200F}to left', b: "\\e[1m"}

      """.replacing("\n", with: lineEnd)
    try cli.directory.write(text, to: "base.yaml")
    try cli.directory.write(hasBase ? "extends: base.yaml" : text, to: "cluster.yaml")
    let printed = try await cli("validate", "--print")
    try #require(printed.code == 0, "\(printed.errors)")
    let spec = try #require(SpecReader.read(text: text, file: "").spec)
    #expect(SpecReader.read(text: printed.output, file: "").spec == spec)
  }

  @Test func anEncryptedSpecGetsOneError() async throws {
    let cli = try CLIRunner()
    let value = "ENC[AES256_GCM,data:AA==,iv:AA==,tag:AA==,type:str]"
    try cli.directory.write("kind: \(value)\nsops: {lastmodified: x}\n", to: "cluster.yaml")
    let result = try await cli("validate")
    #expect(result.code == 2 && result.errors.contains("it is encrypted"), "\(result.errors)")
  }

  @Test func aSecondFileGetsAWarning() async throws {
    let result = try await CLIRunner()("validate", "-f", "a.yaml", "-f", "\(Self.example)/dev.yaml")
    #expect(result.code == 0 && result.errors.contains("`extends`"))
  }

  @Test(arguments: [
    ("exec a df -h", "exec a -- df -h"),
    ("exec a -f b --serial ls -f", "exec a -f b --serial -- ls -f"),
    ("exec --file=b a id", "exec --file=b a -- id"), ("exec a -f b", nil), ("exec a -h", nil),
    ("exec a b -o json -- id", nil), ("logs a b", nil),
  ])
  func execTakesACommandAfterOneHost(words: String, meant: String?) {
    let found: [String] = ExecCommand.separating(words.split(separator: " ").map { String($0) })
    #expect(found.joined(separator: " ") == meant ?? words)
  }

  @Test(arguments: [
    ("dev-1", "dev-2", "--serial", 64, "after `--`"), ("uptime", "--", "true", 2, "has no host"),
    ("dev-1", "reboot", "--file=b", 64, "before the host"),
    ("dev-1", "reboot", "-fb.yaml", 64, "before the host"),
    ("--role=worker", "uptime", "--", 2, "goes after `--`"),
    ("--group=db", "--", "true", 2, "choose from: control, workers"),
    ("--identity-file=none", "--", "true", 2, "--identity-file"),
  ])
  func execRefusesBeforeItConnects(a: String, b: String, c: String, code: Int32, message: String)
    async throws
  {
    let result = try await CLIRunner()("exec", "-f", "\(Self.example)/dev.yaml", a, b, c)
    #expect(result.code == code && result.errors.contains(message), "\(result.errors)")
  }
}
