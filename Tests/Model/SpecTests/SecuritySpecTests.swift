// SPDX-License-Identifier: Apache-2.0

import Spec
import Testing
import Values

@Suite struct SecuritySpecTests {
  private func messages(adding line: String, after parent: String) -> [String] {
    let text = SpecFixture.text.replacing("\(parent)\n", with: "\(parent)\n\(line)\n")
    return SpecFixture.read(text).diagnostics.map(\.description)
  }

  @Test(arguments: [
    ("staticPodPath: /tmp", "error: spec.controlPlane.staticPodPath: is a system directory"),
    ("staticPodPath: //var/./lib/", "is a system directory"),
    ("staticPodPath: /etc/kubernetes/../..", "has `..`"),
    ("apiServer: {flags: {token-auth-file: /etc/tokens}}", "never expire"),
    ("disabledAdmissionPlugins: [NodeRestriction]", "each worker can change all nodes"),
    ("podSecurity: baseline\n    disabledAdmissionPlugins: [PodSecurity]", "has no effect"),
  ])
  func dangerousSettingsAreNamed(line: String, text: String) {
    let found = messages(adding: "    " + line, after: "  controlPlane:")
    #expect(found.contains { $0.contains(text) }, "\(found)")
  }

  @Test func trustingEverybodyCausesAWarning() {
    let found = messages(adding: "    trustedSources: [10.0.0.0/8, 0.0.0.0/0]", after: "  network:")
    #expect(
      found.count == 1 && found[0].contains("warning: spec.network.trustedSources[1]"),
      "\(found)"
    )
  }

  @Test(arguments: ["https://u:SWORDFISH@r.example.com", "u:SWORDFISH@r.example.com"])
  func aPasswordInAMirrorIsNotPrinted(mirror: String) {
    let found = messages(
      adding: "  registries: [{name: docker.io, mirrors: [\"\(mirror)\"]}]",
      after: "spec:"
    )
    #expect(
      found.contains { $0.contains("has a login") } && !found.joined().contains("SWORDFISH"),
      "\(found)"
    )
  }
}
