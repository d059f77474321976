// SPDX-License-Identifier: Apache-2.0

import Testing

@testable import Artifacts

/// How a machine whose apt knows no mirror of Debian finds one.
@Suite struct DebianMirrorTests {
  @Test(arguments: [
    ("#!/bin/sh\nDEF_MIRROR=\"http://a.example/debian\"\nB=\"b\"\n", "http://a.example/debian"),
    ("DEF_HTTPS_MIRROR=\"https://a.example\"\n\tMIRRORS=\"$DEF_MIRROR\"\n", nil), ("", nil),
  ])
  func debootstrapNamesOne(script: String, mirror: String?) {
    #expect(DebianArchive.mirror(inDebootstrap: script) == mirror)
  }
}
