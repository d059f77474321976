// SPDX-License-Identifier: Apache-2.0

import Essentials
import Facts
import Testing
import Values

@testable import Findings

/// Remedies that are commands.
struct RemedyTests {
  private static func lines(of path: String) throws -> [String] {
    let root = URL(filePath: #filePath).deletingLastPathComponent().appending(
      path: "../../EndToEnd"
    )
    let text = String(decoding: try Data(contentsOf: root.appending(path: path)), as: UTF8.self)
    return text.split(separator: "\n").map(String.init).filter { !$0.hasPrefix("#") }
  }

  /// Whether a scenario causes the rule's fault, and follows a remedy before the next fault.
  private static func follows(_ rule: String, in scenario: String) throws -> Bool {
    let words: [Substring] = try lines(of: scenario).flatMap { line in
      line.split { !$0.isLetter && !"-_$".contains($0) }
    }
    return words.split(separator: "fault").contains { fault in
      fault.drop { $0 != rule }.contains { $0 == "follow" || $0 == "follow_all" }
    }
  }

  @Test func aScenarioRunsTheCommandsOfEachRule() throws {
    let rows: [[String]] = try Self.lines(of: "Support/remedies.txt").map {
      $0.split(separator: " | ").map(String.init)
    }
    let printed: [Finding] = (RuleTests.cases + RuleTests.general + RuleTests.operations).flatMap {
      var fixture = ClusterFixture()
      $0.injectFault(&fixture)
      return fixture.findings
    }
    // These rules have no type of their own.
    let others =
      ["left-over", "operation-stopped", "traffic-blocked"] + Array(MachineError.names)
      + printed.map(\.rule)
    #expect(rows.map { $0[0] } == Set(Evidence.rules.map { $0.name } + others).sorted())
    for row in rows {
      let (rule, proof) = (row[0], row.last ?? "")
      if proof == "no command" {
        // `completing` adds the support bundle and the rebuild to the findings of any rule.
        let own = printed.filter { $0.rule == rule }.flatMap(\.remedies).filter {
          $0 != Remedies.bundle && !$0.contains("--rebuild") && !$0.contains("last resort")
        }
        #expect(!own.contains { $0.contains("`") }, "\(rule) prints a command")
      } else if !proof.hasPrefix("not run: ") {
        #expect(try Self.follows(rule, in: proof), "\(proof) does not follow \(rule)")
      }
    }
  }

  @Test(arguments: RuleTests.cases + RuleTests.general)
  func noCommandHasAPlaceholderForAHost(_ faultCase: RuleTests.Case) {
    var fixture = ClusterFixture()
    faultCase.injectFault(&fixture)
    #expect(!fixture.findings.text.contains("HOST"))
  }

  @Test(arguments: [
    ("", true), ("edited containerd.service /etc/containerd/config.toml", false),
    ("gone /etc/containerd/config.toml", false),
  ])
  func aServiceRestartsOnlyWithKnownInputs(line: String, restarts: Bool) {
    var fixture = ClusterFixture()
    fixture.say("b", "replaced containerd.service /opt/containerd\n\(line)")
    let text: String = fixture.findings.text
    #expect(text.contains("systemctl restart") == restarts)
    #expect(text.contains("`/opt/containerd --version && ") == restarts)
  }

  /// The DNS pod runs on b, and its successor may start on c.
  @Test(arguments: [
    ("10.0.0.53", "10.0.0.54", true), ("127.0.0.53", "10.0.0.54", false),
    ("10.0.0.53", "127.0.0.53", false),
  ])
  func dnsRestartsOnlyWithServersThatPodsCanUse(b: String, c: String, restarts: Bool) {
    var fixture = ClusterFixture()
    fixture.say("b", "dns-upstream 10.0.0.9")
    for (host, server) in [("b", b), ("c", c)] {
      var setup = HostSetup()
      setup.podResolvers = [server].compactMap { IPAddress($0) }
      var facts = HostFacts(hostname: host, manifestCluster: "test")
      facts.setup = setup
      fixture[host].facts = facts
    }
    let text: String = fixture.findings.filter { $0.rule == InputChanged.name }.text
    #expect(text.contains("addons.dns.upstreams") && text.contains("rollout restart") == restarts)
    #expect(text.contains("</dev/tcp/\(b)/53 && </dev/tcp/\(c)/53") == restarts)
  }

  @Test func damagedRecordsOfThePodNetworkNeedARebuild() {
    var fixture = ClusterFixture()
    fixture.api?.overduePods = ["b": ["shop/db-0"]]
    fixture["b"].logs["kubelet.service"] = ["failed to get network cached result: decoding version"]
    #expect(fixture.findings.first?.remedies.first?.contains("--rebuild b") == true)
  }

  @Test(arguments: [(true, "pods-not-ending"), (false, "node-not-ready")])
  func podsThatDoNotEndAreOneFindingOfAWorkingNode(isReady: Bool, rule: String) {
    var fixture = ClusterFixture()
    fixture.api?.overduePods = ["b": ["shop/db-0", "shop/db-1"]]
    fixture["b"].node?.isReady = isReady
    #expect(fixture.findings.map(\.rule) == [rule])
  }
}
