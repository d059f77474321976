// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Testing

@Suite struct UpstreamContainerdTests {
  @Test(arguments: [("3.10.0-1160.el7.x86_64", true), ("4.18.0-553.el8_10", false)])
  func oldKernelsLackUnprivilegedPorts(kernel: String, isOff: Bool) throws {
    var fixture = Fixture()
    fixture.supplied = UpstreamContainerd.binaries
    fixture.cluster.hosts[2].runtime.containerd.source = .project
    fixture.facts.kernel = kernel
    let text = try fixture.resources("gamma").text("/etc/containerd/config.toml")
    #expect(text.contains("enable_unprivileged_ports = false") == isOff)
  }

  /// containerd forgets running containers whose shim is gone.
  @Test(arguments: [nil, "1.6.20"])
  func thePackageOnlyStays(own: String?) throws {
    var fixture = Fixture()
    fixture.supplied = UpstreamContainerd.binaries
    fixture.cluster.hosts[2].runtime.containerd.source = .project
    fixture.facts.containerdVersion = own
    let resources = try fixture.resources("gamma")
    let package = ResourceID(kind: "package", name: "containerd")
    #expect(resources.contains { $0.resource.id == package } == (own != nil))
    // The first stage comes before the drain.
    #expect(resources.first { $0.resource.id == UpstreamContainerd.daemon }?.stage == .workers)
  }
}
