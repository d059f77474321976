// SPDX-License-Identifier: Apache-2.0

import Simulation
import Spec
import TestTraits
import Testing

/// Edits of the spec while no API server on its control planes answers.
@Suite(.slow) struct UnresponsiveAPITests {
  enum Cause: CaseIterable {
    case expiredCertificates, movedControlPlane, lostControlPlane

    /// Makes a cluster of 1.31, and silences its API.
    var steps: [Step] {
      let cluster: [Step] = [
        .roles("a", [.controlPlane, .worker]), .roles("b", [.etcd, .worker]),
        .roles("d", [.worker]), .minor(31), .up,
      ]
      return switch self {
      case .expiredCertificates: cluster + [.pass(days: 400)]
      case .movedControlPlane:
        cluster + [
          .roles("a", [.worker]), .roles("b", [.worker]), .roles("c", [.etcd, .controlPlane]),
        ]
      case .lostControlPlane: cluster + [.replace("a")]
      }
    }
  }

  private func expect(_ steps: [Step], toEndWith text: String) async {
    let result = await Simulation.run(steps)
    #expect(result.violations.isEmpty && result.log[1].contains(text), "\(result)")
  }

  @Test(
    arguments: Cause.allCases,
    [
      (UnsafeEdit.name, "cannot be renamed"), (.serviceNetwork, "previous serviceCIDR"),
      (.podNetwork, "previous podCIDR"), (.domain, "previous dnsDomain"),
    ]
  )
  func mistakesAreRefused(_ cause: Cause, _ edit: (mistake: UnsafeEdit, error: String)) async {
    await expect(cause.steps + [.upWith(edit.mistake, "d")], toEndWith: edit.error)
  }

  @Test(arguments: Cause.allCases) func anOlderMinorIsRefused(_ cause: Cause) async {
    await expect(cause.steps + [.minor(30), .up], toEndWith: "cannot go back")
  }

  @Test func anUpgradeContinuesAfterItsControlPlaneIsLost() async {
    let result = await Simulation.run([
      .roles("a", [.controlPlane]), .roles("b", [.etcd, .worker]), .minor(31), .up,
      .replace("a"), .minor(32), .upKilled(after: 3), .minor(31), .up,
    ])
    // The lost API server may have had 1.32, so the new one begins with that.
    #expect(
      result.violations.isEmpty && result.log[2].contains("runs Kubernetes v1.32"),
      "\(result)"
    )
  }

  @Test func aNewerAPIServerCountsWhileItLosesItsRole() async {
    let all: Set<Role> = [.etcd, .controlPlane, .worker]
    let result = await Simulation.run([
      .roles("b", all), .roles("c", all), .minor(32), .up, .minor(33), .upWithPowerCut(at: 2),
      .roles("a", [.controlPlane, .worker]), .roles("b", [.worker]), .minor(32), .up,
    ])
    #expect(result.violations.isEmpty && result.log[2].contains("cannot go back"), "\(result)")
  }

  @Test func aNewerAPIServerThatNeverStartedDoesNotCount() async {
    let all: Set<Role> = [.etcd, .controlPlane, .worker]
    let result = await Simulation.run([
      .roles("b", all), .minor(31), .up, .roles("e", all), .minor(32), .upWithPowerCut(at: 4),
      .minor(31), .up,
    ])
    #expect(result.violations.isEmpty && result.log[2].contains("applied"), "\(result)")
  }

  @Test(arguments: Cause.allCases) func noMinorIsLeftOut(_ cause: Cause) async {
    let end: String = cause == .movedControlPlane ? "keep the role control-plane" : "applied"
    await expect(cause.steps + [.minor(33), .up], toEndWith: end)
  }

  @Test func noMinorIsLeftOutWhileTheControlPlaneLeavesTheOnlyNode() async {
    let steps: [Step] = [
      .roles("a", [.controlPlane, .worker]), .roles("b", [.etcd]), .minor(31), .up,
      .roles("a", [.worker]), .roles("b", [.worker]), .roles("c", [.etcd, .controlPlane]),
    ]
    await expect(steps + [.minor(33), .up], toEndWith: "applied")
  }
}
