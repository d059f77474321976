// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import EKSDiagnosis
@testable import Facts

/// The connection to a cluster, checked before the host has any files.
@Suite(.needsLinux, .needsPackages) struct LinkTests {
  private static func findings(
    _ host: JoiningHost,
    _ probe: JoinProbe,
    authority: String = "ca.crt",
    _ userland: Userland = .dash
  ) async throws -> [Failure] {
    let pem = try host.server.read(authority)
    let result = try await host.run(probe.links(authority: pem), userland)
    #expect(result.exitCode == 0 && result.error.isEmpty, "\(result.error)")
    return JoinDiagnosis.links(
      try JoinEvidence.parse(result.output),
      JoinExpectations(host: "one", probe: probe, region: "us-west-2")
    )
  }

  @Test("each broken link is recognized", arguments: Userland.allCases)
  func walks(_ userland: Userland) async throws {
    try await JoiningHost.with { host in
      #expect(try await Self.findings(host, host.probe, userland) == [])
      let port = host.server.port
      let faults: [(endpoint: String, authority: String, says: String)] = [
        ("https://nothing.invalid", "ca.crt", "does not resolve: nothing.invalid"),
        ("https://127.0.0.2:1", "ca.crt", "refuses connections"),
        (
          "https://127.0.0.2:\(port)", "other-ca.crt",
          "is not signed by the cluster's certificate authority"
        ),
        ("https://127.0.0.1:\(port)/", "ca.crt", "not valid for"),
        ("https://127.0.0.3:\(port)", "ca.crt", "certificate has expired"),
      ]
      for fault in faults {
        var probe = host.probe
        probe.endpoint = fault.endpoint
        let found = try await Self.findings(host, probe, authority: fault.authority, userland)
        #expect(found.count == 1 && found[0].what.contains(fault.says), "\(fault): \(found)")
        #expect(found.first?.host == "one" && found.first?.remedy?.isEmpty == false, "\(fault)")
      }
    }
  }

  @Test("a hybrid node needs IAM Roles Anywhere too", arguments: Userland.allCases)
  func credentialService(_ userland: Userland) async throws {
    try await JoiningHost.with { host in
      var probe = host.probe
      probe.credentialService = "https://127.0.0.2:1"
      let found = try await Self.findings(host, probe, userland)
      #expect(found.count == 1, "\(found)")
      #expect(found.first?.what.contains("does not reach IAM Roles Anywhere") == true, "\(found)")
      // It refuses requests without a signature, which is an answer.
      probe.credentialService = host.probe.endpoint
      let evidence = try JoinEvidence.parse(try await host.run(probe, userland).output)
      #expect(evidence.credentialService?.exitCode == 0)
    }
  }

  @Test("a wrong clock is compared with the endpoint's", arguments: Userland.wrappable)
  func clock(_ userland: Userland) async throws {
    try await JoiningHost.with { host in
      try host.scratch.write(
        "#!/bin/sh\necho $(($(/usr/bin/date +%s) - 4000))\n",
        to: "bin/date",
        mode: 0o755
      )
      let found = try await Self.findings(host, host.probe, userland)
      #expect(found.count == 1 && found[0].what.hasSuffix("behind the cluster's"), "\(found)")
    }
  }

  @Test("the script removes its files, and does not retry without an answer")
  func brief() async throws {
    try await JoiningHost.with { host in
      let path = host.scratch.path
      try host.scratch.write(
        "#!/bin/sh\nprintf '%s\\n' \"$*\" >>\(path)/asked\necho 'curl: (28) timed out'\nexit 28\n",
        to: "bin/curl",
        mode: 0o755
      )
      try host.scratch.write(
        "#!/bin/sh\n/usr/bin/mktemp -d | tee -a \(path)/folders\n",
        to: "bin/mktemp",
        mode: 0o755
      )
      let found = try await Self.findings(host, host.probe)
      #expect(found.count == 1 && found[0].what.contains("does not answer"), "\(found)")
      let asked = try host.scratch.text(of: "asked").split(separator: "\n")
      #expect(asked.count == 1 && asked[0].contains("-m 5 "), "\(asked)")
      let directory = try host.scratch.text(of: "folders").split(separator: "\n")[0]
      #expect(try await Command.run("test", "-e", String(directory)).exitCode != 0)
    }
  }

  @Test("a host without curl has no errors")
  func nothing() throws {
    let probe = JoinDiagnosisTests.expected.probe
    let evidence = try JoinEvidence.parse("kubewright-join 1\nend\n")
    #expect(JoinDiagnosis.links(evidence, JoinDiagnosisTests.expected) == [])
    #expect(probe.links(authority: "it's").contains("'it'\\''s'"))
  }

  @Test("shellcheck accepts the script")
  func shellcheck() async throws {
    let script = JoinDiagnosisTests.expected.probe.links(authority: "a\nb\n")
    #expect(try await ShellText.complaints(about: script) == [])
  }
}
