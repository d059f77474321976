// SPDX-License-Identifier: Apache-2.0

import Manifests
import TestSupport
import TestTraits
import Testing
import Values

@testable import Findings

struct LostVolumeTests {
  private static func volume(
    _ source: JSONValue = ["local": ["path": "/srv/db"]],
    claim: JSONValue = "data",
    nodes: [JSONValue] = []
  ) throws -> NodeVolume {
    let rule: JSONValue = ["key": "kubernetes.io/hostname", "operator": "In", "values": ["b"]]
    let spec: JSONValue = [
      "claimRef": ["namespace": "shop", "name": claim],
      "nodeAffinity": ["required": ["nodeSelectorTerms": [["matchExpressions": [rule]]]]],
    ]
    let object: JSONValue = ["metadata": ["name": "db"], "spec": spec.merging(source)]
    var volume = try #require(
      NodeVolume(VolumeView(object), among: nodes.map { NodeView(["metadata": $0]) })
    )
    volume.pods = [NodeVolume.Pod(name: "db-0", node: nil)]
    return volume
  }

  private static func evidence(_ lost: LostVolume) -> Evidence {
    var evidence = ClusterFixture().evidence
    evidence.lostVolumes = [lost]
    return evidence
  }

  @Test(arguments: [
    (LostVolume.Cause.nodeGone, "/srv/db is on b, which is not a node any more"),
    (.pathMissing(host: "b"), "/srv/db does not exist"),
    (.startedEmpty(host: "b"), "/srv/db did not exist, so its pods start with an empty one"),
  ])
  func aFindingNamesTheClaimThePodAndThePlace(cause: LostVolume.Cause, reason: String) throws {
    let findings = Self.evidence(LostVolume(try Self.volume(), cause)).findings
    #expect(findings.map(\.rule) == ["volume-lost"] && findings.isBroken)
    #expect(findings.first?.what == "the claim shop/data has lost its volume")
    #expect(findings.first?.host == (cause == .nodeGone ? nil : "b"))
    #expect(findings.first?.evidence == [reason, "used by the pod shop/db-0"])
  }

  @Test(arguments: [
    (LostVolume.Cause.nodeGone, "--from FILE --to HOST"), (.pathMissing(host: "b"), "--from FILE"),
    (.startedEmpty(host: "b"), "--from FILE"), (.released, "--to HOST"),
  ])
  func theFirstRemedyIsTheCommand(cause: LostVolume.Cause, options: String) throws {
    let findings = Self.evidence(LostVolume(try Self.volume(), cause)).findings
    let remedies: [String] = findings.flatMap(\.remedies)
    #expect(findings.isBroken)
    #expect(remedies.first?.contains("`kubewright volume shop/data \(options)`") == true)
    #expect(remedies.contains { $0.contains("delete pvc") } == (cause != .released))
  }

  @Test func noRemedyHasACommandThatWouldRefuse() throws {
    let driven = LostVolume(try Self.volume(["csi": ["driver": "x"]]), .nodeGone)
    let local = LostVolume(try Self.volume(), .pathMissing(host: "b"))
    for finding in [driven.finding(), local.finding(isManaged: false)] {
      #expect(!finding.description.contains("kubewright volume"))
    }
  }

  @Test(arguments: ["a;b", "a` `id", "a --yes", "a\n  b", "a\n", ""])
  func aHostileClaimIsNoPartOfTheCommand(name: String) throws {
    let command: String = try Self.volume(claim: .string(name)).command("--to HOST")
    #expect(command == "`kubewright volume NAMESPACE/NAME --to HOST`")
  }

  @Test func aHostileVolumeStaysText() throws {
    let volume = try Self.volume(["local": ["path": "/x\n\u{1B}[2J`id`"]], claim: "a;b")
    let lost = LostVolume(volume, .pathMissing(host: "b"))
    #expect(lost.finding().evidence.count == 2 && !"\(lost.failure)".contains("\u{1B}"))
    #expect(lost.finding().remedies.last?.contains("delete pvc 'a;b' ") == true)
    #expect(!lost.finding().remedies.contains { $0.contains("/x") })
  }

  @Test(arguments: [("Directory", true), ("DirectoryOrCreate", false), ("", false)])
  func aPathThatIsMadeOnDemandMayAwaitItsFirstPod(type: String, isExpected: Bool) throws {
    var volume = try Self.volume(["hostPath": ["path": "/srv/db", "type": .string(type)]])
    #expect(volume.expectsPath == isExpected)
    volume.pods = [NodeVolume.Pod(name: "db-0", node: "b")]
    #expect(volume.expectsPath)
  }

  @Test func theAdviceToDeleteANodeNamesItsClaims() throws {
    var evidence = ClusterFixture().evidence
    evidence.volumes = [
      try Self.volume(nodes: [["name": "b", "labels": ["kubernetes.io/hostname": "b"]]])
    ]
    #expect(Remedies.deletion(ofNode: "b", in: evidence).contains("volumes of shop/data"))
    #expect(Remedies.deletion(ofNode: "c", in: evidence) == "`kubectl delete node c`")
  }

  @Test(.needsLinux) func aHostOnlyTellsWhichPathsAreMissing() async throws {
    let paths = ["/", "/none\n0", "/$(echo tmp)", "/dev/null", "/'; echo 0 #", "/tm*", "-d"]
    let script = HostSample.script(forMissing: paths, limit: .seconds(60))
    #expect(try await Command.run(["dash", "-c", script]).output == "1\n2\n4\n5\n6\n")
  }
}
