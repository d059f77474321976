// SPDX-License-Identifier: Apache-2.0

import Simulation
import Spec
import TestTraits
import Testing

/// Runs that leave out a worker without power, which alone could tell something of the cluster.
@Suite(.slow) struct UnresponsiveWorkerTests {
  private static let all: Set<Role> = [.etcd, .controlPlane, .worker]

  @Test func aNewControlPlaneDoesNotGetAnOlderMinor() async {
    let result = await Simulation.run([
      .roles("a", Self.all), .roles("b", [.etcd]), .roles("e", [.worker]), .minor(32), .up,
      .minor(31), .roles("c", Self.all), .roles("a", []), .powerOff("e"), .up,
    ])
    #expect(result.violations.isEmpty, "\(result)")
    #expect(result.log[1].contains("the cluster last ran Kubernetes v1.32.1"), "\(result)")
    #expect(result.log[1].contains("state.json"), "\(result)")
  }

  @Test func itsMemberOfEtcdStaysOnRecord() async {
    let result = await Simulation.run([
      .roles("a", Self.all), .roles("c", Self.all), .up, .pass(days: 378), .powerOff("a"),
      .roles("a", [.worker]), .up, .roles("a", []),
    ])
    #expect(result.violations.isEmpty, "\(result)")
    #expect(result.log[1].contains("give a the role etcd"), "\(result)")
  }
}
