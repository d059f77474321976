// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Facts

@Suite struct CloudTests {
  @Test(
    arguments: [
      ("sys_vendor Amazon EC2", .aws), ("bios_version 4.11.amazon", .aws), ("sys_vendor Xen", nil),
      ("bios_version 4.17", nil),
    ] as [(String, Cloud?)]
  )
  func theFirmwareNamesTheCloud(_ field: String, _ cloud: Cloud?) {
    #expect(Cloud(firmware: field) == cloud)
  }
}
