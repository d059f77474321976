// SPDX-License-Identifier: Apache-2.0

import Components
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Spec

@Suite struct EKSAuthorityTests {
  private static let old: String = SampleAuthorities.old
  private static let new: String = SampleAuthorities.new

  private func membership(_ authority: String) -> EKSMembership {
    EKSMembership(cluster: "prod", region: "eu-west-1", endpoint: "https://a", authority: authority)
  }

  @Test(
    "workers get other CAs, but not another order",
    arguments: [
      (old + new, new + old, old + new), (new + old, old + new, new + old), (old, new, new),
    ]
  )
  func bundle(_ known: String, _ published: String, _ wanted: String) throws {
    #expect(try EKSAuthority.bundle(published, at: "https://a", for: membership(known)) == wanted)
  }

  @Test(arguments: [nil, old])
  func everyOperatorWritesTheSameFile(_ known: String?) {
    let text = EKSAuthority.text(of: Self.old + Self.new, keeping: known)
    #expect(text == EKSAuthority.text(of: Self.new + Self.old, keeping: known))
    #expect(text.contains(Self.old) && text.contains(Self.new))
  }

  @Test func theCAOfAnotherClusterWithTheSameNameIsRefused() {
    #expect(throws: Failure.self) {
      try EKSAuthority.bundle(Self.new, at: "https://b", for: membership(Self.old))
    }
  }

  /// The spec's endpoint for EKS is not a URL, so the request fails before it is sent.
  @Test(
    "without EKS, a boot takes the newer of user data and record",
    arguments: [(old, old + new, old + new), (old, new, new), (old + new, old, old + new)]
  )
  func boot(_ given: String, _ recorded: String, _ wanted: String) async {
    let found = await EKSAuthority.atBoot(
      membership(given),
      recorded: membership(recorded),
      EKSSpec(endpoints: EKSSpec.ServiceEndpoints(eks: "no URL"))
    ) { _ in }
    #expect(found.authority == wanted)
  }
}
