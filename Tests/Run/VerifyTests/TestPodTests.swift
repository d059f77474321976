// SPDX-License-Identifier: Apache-2.0

import Components
import Manifests
import Testing
import Values

@testable import Verify

@Suite struct TestPodTests {
  /// The names of the nodes on which the scheduler may place a pod; nil for all.
  private static func allowed(_ pod: TestPod) -> [String]? {
    let required = pod.object(image: "busybox")["spec"]?["affinity"]?["nodeAffinity"]?[
      "requiredDuringSchedulingIgnoredDuringExecution"
    ]
    return required?["nodeSelectorTerms"]?.array.compactMap { term in
      let field = term["matchFields"]?[0]
      #expect(field?["key"]?.string == "metadata.name" && field?["operator"]?.string == "In")
      #expect(field?["values"]?.array.count == 1)
      return field?["values"]?[0]?.string
    }
  }

  /// Pods tolerate the taints of nodes that do not answer, so only their names keep them away.
  @Test func theSchedulerChoosesAmongTheNodesThatWork() {
    let pod = TestPod(name: "scheduled", candidates: ["a", "b.example"], script: "true")
    #expect(Self.allowed(pod) == ["a", "b.example"])
    let names = (0..<5000).map { "node-\($0)" }
    let many = TestPod(name: "scheduled", candidates: names, script: "true")
    #expect(Self.allowed(many)?.count == 100)
  }

  private static let previous = "registry.k8s.io/e2e-test-images/busybox:1.29-4"

  /// `loaded` is what the host's runtime has, if it answers; `listed` is what its node reports.
  @Test(
    arguments: [
      ([ShellImage.delivered], [], ShellImage.delivered),
      ([], [ShellImage.delivered], ShellImage.published),
      (nil, ["other", ShellImage.delivered], ShellImage.delivered),
      (nil, [], ShellImage.published), ([previous], [], previous),
      ([previous, ShellImage.published], [], ShellImage.published),
    ] as [(Set<String>?, [String], String)]
  )
  func eachNodeUsesAnImageThatItHas(_ loaded: Set<String>?, _ listed: [String], _ image: String) {
    let names = JSONValue.array(listed.map { .string($0) })
    let node: JSONValue = ["metadata": ["name": "a"], "status": ["images": [["names": names]]]]
    let hosts: [String: Set<String>?] = ["a": loaded, "b": [ShellImage.delivered]]
    let images = TestImages(loaded: hosts.compactMapValues(\.self), nodes: [node])
    #expect(images.place(TestPod(name: "p", node: "a", script: "")).image == image)
  }

  @Test func theSchedulerChoosesAmongNodesWithTheImage() {
    let images = TestImages(loaded: ["a": [], "b": [ShellImage.delivered]])
    let (pod, image) = images.place(TestPod(name: "p", candidates: ["a", "b"], script: ""))
    #expect(pod.candidates == ["b"] && image == ShellImage.delivered)
  }

  @Test func aRepeatedErrorAppearsOnceAndShort() {
    let events = (1...4).map {
      "sandbox \($0): " + String(repeating: "failed: ", count: 60) + "no IP"
    }
    let waiting: JSONValue = ["state": ["waiting": ["reason": "ContainerCreating"]]]
    let reason = TestPods.reason(["status": ["containerStatuses": [waiting]]], events: events)
    #expect(reason.hasPrefix("ContainerCreating: sandbox 4: ") && reason.hasSuffix("no IP"))
    #expect(reason.count < 300)
  }

  @Test func aPodWithANodeNeedsNoChoice() {
    let pod = TestPod(name: "server", node: "a", script: "true")
    #expect(Self.allowed(pod) == nil)
    #expect(pod.object(image: "busybox")["spec"]?["nodeName"]?.string == "a")
  }
}
