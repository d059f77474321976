// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Testing

@Suite struct ProjectContainerdTests {
  /// containerd forgets running containers whose shim is gone.
  @Test(arguments: [nil, "1.6.20"])
  func thePackageOnlyStays(own: String?) throws {
    var fixture = Fixture()
    fixture.supplied = ProjectContainerd.programs
    fixture.cluster.hosts[2].runtime.containerd.source = .project
    fixture.facts.containerdVersion = own
    let resources = try fixture.resources("gamma")
    let package = ResourceID(kind: "package", name: "containerd")
    #expect(resources.contains { $0.resource.id == package } == (own != nil))
    // The first stage comes before the drain.
    #expect(resources.first { $0.resource.id == ProjectContainerd.daemon }?.stage == .workers)
  }
}
