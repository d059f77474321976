// SPDX-License-Identifier: Apache-2.0

import Conversion
import Operations
import TestSupport
import Testing
import Values

struct ConvertOperationTests {
  @Test func pathsBelowTheSpecStayRelative() async throws {
    let directory = try Scratch()
    defer { directory.remove() }
    let text = """
      apiVersion: k0sctl.k0sproject.io/v1beta1
      spec:
        hosts:
          - {role: single, ssh: {address: a, keyPath: ./keys/id}, files: [{src: b, dst: /etc/b}]}
      """
    let source = try directory.write(text, to: "k0s/k0sctl.yaml")
    let operation = ConvertOperation(from: [source], to: "\(directory.path)/c.yaml")
    let spec = try await operation.run(Conversion.Choices()).0.text
    #expect(spec.contains("identityFile: k0s/keys/id") && spec.contains("from: k0s/b"))
  }

  @Test(arguments: [
    ("c.yaml", "c.yaml", "exists already"), ("c.yaml", "r.example.password", "another directory"),
    ("r.example.password", "other", "one of its files"),
  ])
  func overwritesNothing(spec: String, existing: String, reason: String) async throws {
    let directory = try Scratch()
    defer { directory.remove() }
    _ = try directory.write(
      "configs: {r.example: {auth: {username: u, password: p}}}",
      to: "r.yaml"
    )
    _ = try directory.write("mine", to: existing)
    let operation = ConvertOperation(
      from: ["\(directory.path)/r.yaml"],
      to: "\(directory.path)/\(spec)"
    )
    let failure = await #expect(throws: Failure.self) {
      _ = try await operation.run(Conversion.Choices())
    }
    #expect(String(describing: failure).contains(reason))
  }
}
