// SPDX-License-Identifier: Apache-2.0

import Engine
import Spec
import Testing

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
}
