// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Planner
import Resources
import Testing
import Values

@testable import Engine
@testable import Objects

@Suite struct SharedKeysTests {
  /// Returns an API whose bindings have `users`, and that records the subjects that patches leave.
  private func api(_ users: [String], _ record: Recording = Recording()) -> KubernetesAPI {
    let subjects: [JSONValue] = users.map { ["name": .string($0)] }
    let binding: JSONValue = ["subjects": .array(subjects)]
    let client = SecureClient(base: "a") { _, _, body in
      for subject in JSONValue.parse(body ?? [])?["subjects"]?.array ?? [] {
        await record.add(subject["name"]?.string ?? "")
      }
      return SecureClient.Reply(status: 200, body: binding.encoded)
    }
    return KubernetesAPI(client: client)
  }

  @Test(
    arguments: [
      (true, [], ["kubewright:flannel", "other", "system:node-proxier"]),
      (false, [], ["kubewright:flannel", "other"]), (true, ["dead"], ["other"]),
      (true, nil, ["other"]),
    ] as [(Bool, [String]?, [String])]
  )
  func rightsEndWhenNobodyUsesTheKeys(_ wereIssued: Bool, _ users: [String]?, _ names: [String])
    async throws
  {
    var removals: [ObjectRemoval] = ["kubewright:flannel", "other"].map { (name: String) in
      let change = ObjectChange(
        action: .remove,
        name: "clusterrolebinding/\(name)",
        summary: "",
        reason: ""
      )
      return ObjectRemoval(path: WorkerRBAC.bindingPath(name), change: change)
    }
    let others = try await api(["system:kube-proxy"])
      .subjects(at: SharedKeys.proxyPath, without: SharedKeys.proxyUser)
    let warnings = SharedKeys(wereIssued: wereIssued, users: users)
      .adjust(&removals, otherSubjects: others)
    let expected: [String] = names.map(WorkerRBAC.bindingPath)
    #expect(removals.map(\.path) == expected)
    #expect(warnings.isEmpty == (names.count > 1))
  }

  @Test func onlyTheLeavingNodeLosesItsRights() async throws {
    let record = Recording()
    try await api(["system:node:a", "system:node:ab"], record).revokeRights(of: "a")
    let left = await record.entries
    #expect(left == Array(repeating: "system:node:ab", count: 4))
  }
}
