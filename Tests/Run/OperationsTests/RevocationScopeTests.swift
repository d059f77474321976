// SPDX-License-Identifier: Apache-2.0

import Engine
import PKI
import Planner
import Spec
import Testing
import Values

@testable import Operations

@Suite struct RevocationScopeTests {
  @Test(arguments: [
    (Role.worker, true, false, false), (.etcd, true, false, true),
    (.controlPlane, false, false, true), (.controlPlane, true, true, true),
  ])
  func `a host that may have run the service counts as an operator`(
    role: Role,
    hasService: Bool,
    isOperator: Bool,
    replacesAllKeys: Bool
  ) {
    let record = RevocationRecord(
      hosts: ["a"],
      roles: [role],
      includesOperator: false,
      hasService: hasService
    )
    #expect(record.includesOperator == isOperator)
    #expect(record.replacesAllKeys == replacesAllKeys)
  }

  @Test func `a summary of the steps names each disruption`() {
    let cluster: ClusterSpec = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: []
    )
    let plan: RotationPlan = RotationPlan(Self.revocation(of: .controlPlane), of: cluster)
    let text: String = plan.lines().text
    for words in ["delete all pods of", "7 times: update", "restart all Dep", "delete the node"] {
      #expect(text.contains(words))
    }
    #expect(
      !text.contains("trust a new") && plan.lines(isVerbose: true).text.contains("trust a new")
    )
    let expired = RotationPlan(.authority(.cluster), of: cluster, at: .none, expired: [.etcd])
    #expect(expired.lines().text.contains("these CAs have expired: etcd"))
  }

  private static func revocation(
    of role: Role,
    service: MaintenanceServiceSpec? = MaintenanceServiceSpec(),
    hasServiceKey: Bool = true,
    continues: Bool = false
  ) -> Revocation {
    var cluster: ClusterSpec = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(),
      hosts: []
    )
    cluster.maintenance.service = service
    let record: RevocationRecord = RevocationRecord(
      hosts: ["a"],
      roles: [role],
      includesOperator: false,
      hasService: service != nil
    )
    return Revocation(
      record,
      unfinished: continues ? record : nil,
      of: cluster,
      isShared: true,
      hasServiceKey: hasServiceKey
    ) { _ in RotationPhase.none }
  }

  @Test(arguments: [
    (Role.controlPlane, true, false, true), (.worker, true, false, false),
    (.controlPlane, false, false, false), (.controlPlane, true, true, false),
  ])
  func `a generated key is replaced once, even if the spec no longer uses it`(
    role: Role,
    hasKey: Bool,
    continues: Bool,
    isReplaced: Bool
  ) {
    for service in [MaintenanceServiceSpec(), nil] {
      let steps: [RotationStep] =
        Self.revocation(of: role, service: service, hasServiceKey: hasKey, continues: continues)
        .steps
      #expect(steps.contains(.replaceServiceKey) == isReplaced)
    }
  }

  @Test func `the holder loses the shared state and SSH before there are new CAs`() {
    let wanted: [RotationStep] = [
      .replaceSharedKey, .replaceServiceKey, .rollOut(.usual), .trust(.cluster),
    ]
    let steps: [RotationStep] = Self.revocation(of: .controlPlane).steps.filter(wanted.contains)
    #expect(Array(steps.prefix(4)) == wanted)
  }

  @Test func `the holder is locked out before all Secrets are rewritten`() {
    let steps: [RotationStep] = Self.revocation(of: .controlPlane).steps
    let wanted: [RotationStep] = [
      .distrust([.cluster]), .rollOut(.usual), .withdrawAuthorities, .rewriteSecrets,
      .removeSecretsKey, .rollOut(.usual),
    ]
    let end: [RotationStep] = steps.drop { $0 != wanted[0] }.filter(wanted.contains)
    #expect(end.starts(with: wanted) && steps.count { $0 == .rewriteSecrets } == 1)
  }

  @Test(arguments: [nil, "identityFile", "passphraseFile", "--passphrase-file"])
  func `the plan names the files of a service that it locks out`(file: String?) {
    var service: MaintenanceServiceSpec = MaintenanceServiceSpec()
    if file == "identityFile" { service.identityFile = "id" }
    if file == "passphraseFile" { service.passphraseFile = "words" }
    var revocation: Revocation = Self.revocation(of: .controlPlane, service: service)
    revocation.hasOtherService = file == "--passphrase-file"
    let text: String = revocation.manualSteps.joined()
    let named: [String] = ["identityFile", "passphraseFile", "--passphrase-file"].filter {
      text.contains($0)
    }
    #expect(named == [file].compactMap(\.self))
  }
}
