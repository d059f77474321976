// SPDX-License-Identifier: Apache-2.0

import Engine
import Findings
import PKI
import Spec
import Testing
import Values

@testable import Operations

/// The last phase of a rotation, in which only the hosts still have the old key.
@Suite struct RotationEndTests {
  private static let cluster = ClusterSpec(
    name: "demo",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
    controlPlane: ControlPlaneSpec(),
    hosts: []
  )
  private static let rotations: [(Rotation, RotatedKey)] =
    AuthorityName.allCases.map { (.authority($0), .authority($0)) }
    + [(.secretsKey, .secrets), (.tokenKey, .tokens)]
  private static let end: [RotationStep] = [
    .rollOut(.usual), .withdrawAuthorities, .recordEnd, .saveEtcd,
  ]

  @Test(arguments: rotations)
  func `the record covers the removal of the old key and its rollout`(
    rotation: Rotation,
    key: RotatedKey
  ) {
    let removal: RotationStep =
      switch key {
      case .authority(let name): .distrust([name])
      case .secrets: .removeSecretsKey
      case .tokens: .removeTokenKey
      }
    for phase in [RotationPhase.none, .trusted, .signing] {
      let steps: [RotationStep] = RotationPlan(rotation, of: Self.cluster, at: phase).steps
      #expect(Array(steps.suffix(6)) == [.recordEnding([key]), removal] + Self.end)
    }
  }

  @Test(arguments: rotations)
  func `the same command finishes it without another key`(rotation: Rotation, key: RotatedKey) {
    let plan = RotationPlan(rotation, of: Self.cluster, at: .none, removed: [key])
    #expect(plan.continues && !plan.restartsWorkloads)
    #expect(Array(plan.steps.suffix(4)) == Self.end)
    let starts: [RotationStep] =
      AuthorityName.allCases.map(RotationStep.trust) + [.addSecretsKey, .addTokenKey]
    #expect(!plan.steps.contains(where: starts.contains))
  }

  @Test func `one command finishes all CAs that had expired`() {
    let all: [RotatedKey] = AuthorityName.allCases.map(RotatedKey.authority)
    let plan = RotationPlan(.authority(.etcd), of: Self.cluster, at: .none, removed: all)
    #expect(plan.steps == [.recordEnding(all), .distrust(AuthorityName.allCases)] + Self.end)
  }

  @Test func `the stored names stay`() {
    let names: [String] = ["cluster-ca", "etcd-ca", "front-proxy-ca", "secrets", "tokens"]
    #expect(names.map(RotatedKey.init(rawValue:)) == Self.rotations.map(\.1))
  }
}
