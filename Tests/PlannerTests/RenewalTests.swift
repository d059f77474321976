// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Testing
import Values

@testable import Planner

struct RenewalTests {
  /// The unit `reads` reads the certificate at its start, `follows` at any time, and `other` never.
  @Test(arguments: [
    ("cert settings reads follows other", "cert reads"),
    ("settings reads follows other", ""),
    // An interrupted renewal.
    ("reads other", "reads"),
  ])
  func onlyCertificatesAndTheirServicesChange(differing: String, kept: String) {
    var certificate = File(path: "cert", text: "", reason: "")
    certificate.isCredential = true
    let settings = File(path: "settings", text: "", reason: "")
    let resources: [Resource] = [
      .file(certificate), .file(settings),
      .unit(Unit(name: "reads", dependsOn: [certificate.id, settings.id], reason: "")),
      .unit(Unit(name: "follows", dependsOn: [settings.id], follows: [certificate.id], reason: "")),
      .unit(Unit(name: "other", reason: "")),
    ]
    let changes = resources.map(\.id).filter { differing.contains($0.name) }.map {
      Change(id: $0, action: $0.kind == Unit.kind ? .restart : .update, summary: "", reason: "")
    }
    let desired = resources.map { StagedResource(.workers, $0) }
    let host = HostState(host: "h", desired: desired, observed: [:], changes: changes)
    #expect(Renewal.changes(of: host).map(\.id.name).joined(separator: " ") == kept)
  }
}
