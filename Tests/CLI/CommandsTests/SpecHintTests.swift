// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Planner
import Resources
import TestSupport
import Testing

@testable import Commands

@Suite struct SpecHintTests {
  /// `%` marks the places that get the option.
  @Test(arguments: [
    "run `kubewright up%`, then `kubewright state pull%`.",
    "  fix: `kubewright reset% --host a`", "review it: kubewright plan% --save a",
    "(kubewright certs rotate-ca% etcd)", "error: a\n  run:\n    kubewright exec% a -- b",
    "`kubewright restore BACKUP -f NEW.yaml`, or `kubewright up%`",
    "`kubewright init > a`, `kubewright adopt`, `kubewright lab up`, `kubewright artifacts list`",
    "`kubewright restore --help`; kubewright installed it; marked 'kubewright backup'",
    "/usr/bin/kubewright up", "error: a script failed:\n    run `kubewright up`\n    b",
  ])
  func `a message repeats the spec`(text: String) {
    let plain: String = text.replacing("%", with: "")
    #expect(LineWrapper.message(plain, columns: nil) == plain)
    let shown: String = SpecHint.$file.withValue("a b") { LineWrapper.message(plain, columns: nil) }
    #expect(shown == text.replacing("%", with: " -f 'a b'"))
  }

  @Test(arguments: [("status", "a.yaml"), ("maintain", nil)])
  func `the service does not suggest its own spec`(name: String, file: String?) throws {
    #expect(SpecHint.file(of: try KubewrightCommand.parseAsRoot([name, "-f", "a.yaml"])) == file)
  }

  @Test(arguments: [nil, 80])
  func `a diff stays as it is`(columns: Int?) {
    let plan: [PlanLine] = [.heading("run `kubewright up`"), .diff(.added("run `kubewright up`"))]
    let text: String = SpecHint.$file.withValue("a") { LineWrapper.plan(plan, columns: columns) }
    #expect(text == "run `kubewright up -f a`\n        +run `kubewright up`\n")
  }

  @Test(arguments: [
    ("--file=prod.yaml", "", " -f prod.yaml"), ("prod.yaml", "", " -f prod.yaml"),
    ("--timeout=1", "prod.yaml", " -f prod.yaml"), ("--file=cluster.yaml", "", ""),
    ("--file=cluster.yaml", "prod.yaml", " -f cluster.yaml"),
  ])
  func `a hint names the spec in use`(word: String, variable: String, option: String) async throws {
    let kubewright: CLIRunner = try CLIRunner()
    let spec: String = try await kubewright("init").output
    for name in ["cluster.yaml", "prod.yaml"] { try kubewright.directory.write(spec, to: name) }
    let outcome: CLIRunner.Outcome =
      try await kubewright("verify", word, environment: ["KUBEWRIGHT_SPEC": variable])
    #expect(outcome.errors.contains("`kubewright state recover\(option)`"), "\(outcome.errors)")
  }
}
