// SPDX-License-Identifier: Apache-2.0

import TestSupport
import Testing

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

  @Test func aSecondFileGetsAWarning() async throws {
    let result = try await CLIRunner()("validate", "-f", "a.yaml", "-f", "\(Self.example)/dev.yaml")
    #expect(result.code == 0 && result.errors.contains("`extends`"))
  }

  @Test(arguments: [
    ("dev-1", "dev-2", "--serial", 64, "after `--`"), ("uptime", "--", "true", 2, "has no host"),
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
