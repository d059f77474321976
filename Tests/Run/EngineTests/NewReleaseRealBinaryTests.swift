// SPDX-License-Identifier: Apache-2.0

import Catalog
import Engine
import Platform
import Spec
import Testing
import Values

@testable import Components

private let directory = getenv("KUBEWRIGHT_PROGRAMS").map { String(cString: $0) } ?? ""

/// Asks the binaries of a known release in the way that `up` asks those of an unknown one.
///
/// KUBEWRIGHT_PROGRAMS names a directory with the five server binaries.
@Suite(.enabled(if: !directory.isEmpty, "KUBEWRIGHT_PROGRAMS names no directory"))
struct NewReleaseRealBinaryTests {
  private let minor: Minor

  init() async throws {
    let kubelet = ServerCommand(component: .kubelet, file: "\(directory)/kubelet", arguments: [])
    minor = try #require(try await kubelet.release()).minor
  }

  private func command(_ component: KubernetesComponent, in sample: ServerCommandSample? = nil)
    throws
    -> ServerCommand
  {
    let all = try (sample ?? ServerCommandSample(minor)).commands()
    var command = try #require(all.first { $0.component == component })
    command.file = "\(directory)/\(component.rawValue)"
    return command
  }

  @Test(arguments: KubernetesComponent.allCases)
  func whatHostsGetIsAccepted(_ component: KubernetesComponent) async throws {
    #expect(try await command(component).refusals() == [])
  }

  @Test func whatEKSWorkersGetIsAccepted() async throws {
    #expect(try await command(.kubelet, in: .eks(minor)).refusals() == [])
  }

  @Test(arguments: KubernetesComponent.allCases)
  func eachUnknownFlagIsNamed(_ component: KubernetesComponent) async throws {
    var command = try command(component)
    command.arguments += ["--gone=1", "--experimental-vmodule=a=1"]
    #expect(
      try await command.refusals() == [
        .flag("gone", successor: nil),
        .flag("experimental-vmodule", successor: "vmodule"),
      ]
    )
  }

  @Test func onlyTheInvalidValueIsNamed() async throws {
    var command = try command(.kubelet)
    command.configuration?.replace("maxPods: ", with: "maxPods: -")
    let text = "\(try await command.refusals())".lowercased()
    // Older ones validate later than they are stopped.
    #expect(text.contains("maxpods") || minor < Minor(1, 22), "\(text)")
    #expect(!text.contains("healthz") && !text.contains("/dev/null"), "\(text)")
  }

  @Test(arguments: [
    (KubernetesComponent.kubelet, "podPidsLimit", "pidsLimit"),
    (.proxy, "metricsBindAddress", "metricsAddress"),
  ])
  func aRenamedFieldIsNamed(_ component: KubernetesComponent, _ new: String, _ old: String)
    async throws
  {
    var command = try command(component)
    command.configuration?.replace(new, with: old)
    #expect(try await command.refusals() == [.field(old)])
  }

  @Test(arguments: [
    (KubernetesComponent.kubelet, "/v1beta1", "/v0"), (.proxy, "/v1alpha1", "/v0"),
    (.kubelet, "4096", "[]"), (.proxy, "iptables", "gone"),
  ])
  func aFileThatCannotBeUsedIsRefused(
    _ component: KubernetesComponent,
    _ good: String,
    _ bad: String
  )
    async throws
  {
    var command = try command(component)
    command.configuration?.replace(good, with: bad)
    let refusals = try await command.refusals()
    #expect(refusals.contains { if case .other = $0 { true } else { false } }, "\(refusals)")
  }
}
