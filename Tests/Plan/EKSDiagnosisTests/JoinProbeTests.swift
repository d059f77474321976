// SPDX-License-Identifier: Apache-2.0

import Facts
import TestSupport
import TestTraits
import Testing
import Values

@testable import EKSDiagnosis

/// Runs the script in real shells, with a real curl, against servers on loopback.
@Suite(.needsLinux, .needsPackages) struct JoinProbeTests {
  /// The cases of the server's responses, with the first error and its remedy.
  static let answers: [(name: String, first: String?, remedy: String)] = [
    ("ready", nil, ""),
    (
      "unauthorized", "does not know the host's role: arn:aws:iam::123456789012:role/worker",
      "--cluster-name prod --principal-arn arn:aws:iam::123456789012:role/worker --type EC2_LINUX"
    ),
    ("xml", "does not know the host's role", "rolearn: arn:aws:iam::123456789012:role/worker\n"),
    ("expired", "credentials have expired", "the instance's role renews itself"),
    ("canonical", "the host's signature is wrong", "secret key"),
    ("other-name", "knows the host as b, and the kubelet registers node-a", "returns the name b"),
    ("absent", "has not registered the node node-a", "journalctl -u kubelet.service"),
    ("no-network", "the pod network is not set up", "does not accept this configuration"),
  ]

  @Test("responses of STS and the API are recognized", arguments: Userland.allCases)
  func asks(_ userland: Userland) async throws {
    try await JoiningHost.with { host in
      for (name, first, remedy) in Self.answers {
        try host.give(case: name)
        let result = try await host.run(host.probe, userland)
        #expect(result.exitCode == 0 && result.error.isEmpty, "\(name): \(result.error)")
        let evidence = try JoinEvidence.parse(result.output)
        #expect(evidence.signedRegion == "us-west-2", "\(name)")
        #expect(evidence.stsHost == "127.0.0.2:\(host.server.port)", "\(name)")
        let findings = JoinDiagnosis.findings(
          evidence,
          JoinExpectations(host: "one", probe: host.probe, region: "us-west-2")
        )
        #expect(
          findings.first?.what.contains(first ?? "") == (first == nil ? nil : true),
          "\(name): \(findings)"
        )
        #expect(findings.first?.remedy?.contains(remedy) ?? true, "\(name): \(findings)")
        for secret in JoiningHost.secrets {
          let digits = secret.utf8.map { String($0, radix: 16) }.joined()
          #expect(!result.output.contains(secret) && !result.output.contains(digits), "\(name)")
        }
      }
      let arguments = try host.scratch.text(of: "arguments")
      let words = try host.scratch.text(of: "token.json").split(separator: "\"")
      let token = try #require(words.first { $0.hasPrefix("k8s-aws-v1.") })
      #expect(arguments.contains("x-k8s-aws-id: prod") && arguments.contains("--cacert"))
      #expect(!arguments.contains("Bearer") && !arguments.contains(token))
      #expect(!arguments.contains("SIGNATURE") && !arguments.contains("META-"))
    }
  }

  @Test(
    "the cluster's name for a host is read from its refusal",
    arguments: [("system:node:i-0abc", "i-0abc"), ("admin", nil)] as [(String, String?)]
  )
  func knownNode(_ user: String, _ node: String?) {
    var evidence = JoinEvidence()
    evidence.whoami = .init(exitCode: 0, status: 403, message: "forbidden: User \"\(user)\" cannot")
    #expect(evidence.knownNode == node)
  }

  @Test("each error on the way to the endpoint is recognized", arguments: Userland.allCases)
  func walks(_ userland: Userland) async throws {
    try await JoiningHost.with { host in
      let port = host.server.port
      let empty = try host.scratch.write("no certificate\n", to: "empty.crt")
      let faults: [(String, String, (inout JoinProbe) -> Void)] = [
        ("name", "does not resolve: nothing.invalid", { $0.endpoint = "https://nothing.invalid" }),
        ("port", "refuses connections", { $0.endpoint = "https://127.0.0.2:1" }),
        (
          "authority", "is not signed by the cluster's certificate authority",
          { $0.authorityPath = "\(host.server.directory)/other-ca.crt" }
        ),
        (
          "no authority", "certificate authority file is missing",
          { $0.authorityPath = "/nonexistent" }
        ),
        ("no text", "has no certificate", { $0.authorityPath = empty }),
        ("alias", "not valid for", { $0.endpoint = "https://127.0.0.1:\(port)/" }),
        ("old", "certificate has expired", { $0.endpoint = "https://127.0.0.3:\(port)" }),
      ]
      for (name, what, change) in faults {
        var probe = host.probe
        change(&probe)
        let findings = try await host.findings(probe, userland)
        #expect(findings.count == 1 && findings[0].what.contains(what), "\(name): \(findings)")
      }
    }
  }

  @Test("the errors of the credential command are recognized", arguments: Userland.allCases)
  func commands(_ userland: Userland) async throws {
    try await JoiningHost.with { host in
      let path = host.scratch.path
      try host.scratch.write(
        "echo 'Unable to locate credentials' >&2\necho >&2\nexit 253\n",
        to: "fails"
      )
      try host.scratch.write("echo 'no token here'\n", to: "says-nothing")
      try host.scratch.write("echo '{\"status\": {\"token\": \"k8s-aws-v1.!\"}}'\n", to: "says-odd")
      try host.scratch.write(
        "echo '{\"status\": {\"token\": \"k8s-aws-v1.eHg\"}}'\n",
        to: "says-text"
      )
      try host.scratch.write("seq 300000 >&2; exec cat /dev/zero\n", to: "floods")
      let faults: [([String], String, String)] = [
        (["kubewright-no-such-command"], "is not on the host", ""),
        (["\(path)/token.json"], "cannot be executed", ""),
        (["sh", "\(path)/fails"], "fails with exit code 253", "instance metadata has no role"),
        (["sh", "\(path)/says-nothing"], "returned no token", ""),
        (["sh", "\(path)/says-odd"], "returned no token", ""),
        (["sh", "\(path)/says-text"], "is not for EKS", "no URL"),
        (["sh", "\(path)/floods"], "fails with exit code", ""),
        ([], "is not on the host", ""),
      ]
      for (command, what, why) in faults {
        var probe = host.probe
        probe.credentialCommand = command
        let findings = try await host.findings(probe, userland)
        #expect(findings.count == 1 && findings[0].what.contains(what), "\(command): \(findings)")
        #expect(findings.first?.why?.contains(why) ?? why.isEmpty, "\(command): \(findings)")
      }
      try host.give(case: "unauthorized", expiration: "2020-01-01T00:00:00Z")
      let expired = try await host.findings(host.probe, userland)
      #expect(
        expired.first?.what.contains("a token that expired at 2020-01-01T00:00:00Z") == true
      )
    }
  }

  @Test("a credential command that hangs is stopped")
  func hangs() async throws {
    try await JoiningHost.with { host in
      var probe = host.probe
      probe.credentialCommand = ["sh", "-c", "\(host.daemon); sleep 1000 & sleep 1000"]
      let findings = try await host.findings(probe, .dash)
      #expect(findings.first?.what.contains("does not finish") == true, "\(findings)")
      #expect(try await host.endDaemon())
    }
  }

  @Test(
    "a daemon of the credential command does not delay the probe",
    arguments: Userland.allCases
  )
  func daemons(_ userland: Userland) async throws {
    try await JoiningHost.with { host in
      var probe = host.probe
      probe.credentialCommand = [
        "sh", "-c", "\(host.daemon); exec cat \(host.scratch.path)/token.json",
      ]
      try host.give(case: "unauthorized")
      let findings = try await host.findings(probe, userland)
      #expect(findings.first?.what.contains("does not know the host's role") == true, "\(findings)")
      #expect(try await host.endDaemon())
    }
  }

  @Test("a wrong clock is the first error", arguments: Userland.wrappable)
  func clocks(_ userland: Userland) async throws {
    try await JoiningHost.with { host in
      try host.scratch.write(
        "#!/bin/sh\necho $(($(/usr/bin/date +%s) - 4000))\n",
        to: "bin/date",
        mode: 0o755
      )
      try host.give(case: "unauthorized")
      let findings = try await host.findings(host.probe, userland)
      #expect(findings.first?.what.hasPrefix("its clock is ") == true, "\(findings)")
      #expect(findings.first?.what.hasSuffix("behind the cluster's") == true, "\(findings)")
      // The server's time counts even if its certificate is not trusted.
      var probe = host.probe
      probe.endpoint = "https://127.0.0.3:\(host.server.port)"
      let old = try await host.findings(probe, userland)
      #expect(old.map { $0.what.contains("clock") } == [true, true], "\(old)")
    }
  }

  @Test("units that fail are reported with their logs", arguments: Userland.allCases)
  func services(_ userland: Userland) async throws {
    try await JoiningHost.with { host in
      try host.give(case: "absent")
      let secret = "E0102 token k8s-aws-v1.SIGNATURESECRET"
      let noise = String(
        repeating: "E0102 kubelet.go:2448] \"Error getting node\" err=\"x\"\n",
        count: 300
      )
      try host.scratch.write(
        "E0102 03:04:05.1 1 run.go:74] \"command failed\" err=\"unknown flag: --cni\"\n\(secret)\n\(noise)",
        to: "journal"
      )
      try host.scratch.write(
        "#!/bin/sh\nprintf 'LoadState=loaded\\nActiveState=activating\\nExecMainStatus=1\\nNRestarts=7\\n'\n",
        to: "bin/systemctl",
        mode: 0o755
      )
      let result = try await host.run(host.probe, userland)
      let evidence = try JoinEvidence.parse(result.output)
      #expect(evidence.kubelet.log.count == 1 && evidence.cniFiles == ["10-aws.conflist"])
      let findings = JoinDiagnosis.findings(evidence, .init(host: "one", probe: host.probe))
      #expect(
        findings.map(\.what) == [
          "crio.service keeps restarting: exit code 1, 7 restarts",
          "kubelet.service keeps restarting: exit code 1, 7 restarts",
        ]
      )
      #expect(findings.last?.why?.contains("unknown flag: --cni") == true)
    }
  }

  @Test("shellcheck accepts the script")
  func shellcheck() async throws {
    let probe = JoinProbe(
      cluster: "it's",
      endpoint: "https://a.gr7.us-west-2.eks.amazonaws.com/",
      authorityPath: "/etc/kubernetes/pki/a b.crt",
      credentialCommand: ["aws", "eks", "get-token", "--cluster-name", "it's"],
      credentialEnvironment: ["AWS_REGION": "us-west-2"],
      nodeName: "a/../b",
      runtimeUnit: "crio.service"
    )
    #expect(probe.endpointHost == "a.gr7.us-west-2.eks.amazonaws.com")
    #expect(probe.script.contains("node=a%2F..%2Fb\n"))
    #expect(try await ShellText.complaints(about: probe.script) == [])
  }

  @Test("incomplete output is an error, and the parser survives random changes")
  func hostile() async throws {
    try await JoiningHost.with { host in
      try host.give(case: "unauthorized")
      let answer = Array(try await host.run(host.probe, .dash).output.utf8)
      let whole = try JoinEvidence.parse("motd\n" + String(decoding: answer, as: UTF8.self))
      #expect(whole.identity?.arn != nil && whole.node?.status == 401 && whole.connection != nil)
      for cut in stride(from: 0, to: answer.count - 4, by: 37) {
        #expect(throws: Failure.self) {
          try JoinEvidence.parse(String(decoding: answer[..<cut], as: UTF8.self))
        }
      }
      var generator = SeededGenerator(seed: 5)
      for _ in 0..<2000 {
        var bytes = answer
        for _ in 0..<6 {
          bytes[Int.random(in: bytes.indices, using: &generator)] = UInt8.random(
            in: 0...255,
            using: &generator
          )
        }
        if let evidence = try? JoinEvidence.parse(String(decoding: bytes, as: UTF8.self)) {
          let findings = JoinDiagnosis.findings(
            evidence,
            .init(host: "one", probe: host.probe, clock: 0)
          )
          let text = findings.map(\.description).joined()
          #expect(!text.unicodeScalars.contains { $0.value < 0x20 && $0 != "\n" && $0 != "\t" })
        }
      }
    }
  }
}
