// SPDX-License-Identifier: Apache-2.0

import PKI
import Testing
import Values

@testable import Objects

@Suite struct PublishedAuthoritiesTests {
  /// Each letter stands for a CA.
  private func pem(_ letters: String) -> String {
    letters.map { "-----BEGIN CERTIFICATE-----\n\($0)\n-----END CERTIFICATE-----\n" }.joined()
  }

  private func object(_ client: String, _ proxy: String, previous: String) -> JSONValue {
    let data: JSONValue = [
      "client-ca-file": .string(pem(client)), "requestheader-client-ca-file": .string(pem(proxy)),
    ]
    let annotations: JSONValue = ["kubewright/former-authorities": .string(pem(previous))]
    return ["metadata": ["annotations": annotations], "data": data]
  }

  @Test(arguments: [("bcn", "p", "ab"), ("cn", "op", "ao"), ("bcn", "op", "abo")])
  func previousCAsMoveToAnAnnotation(client: String, proxy: String, previous: String) throws {
    let pki = PKIBundle(
      authorities: [
        .cluster: Credential(certificate: pem("c"), key: nil),
        .frontProxy: Credential(certificate: pem("p"), key: nil),
      ],
      otherAuthorities: [.cluster: [pem("n")]]
    )
    let before: JSONValue = object(client, proxy, previous: "a")
    let after: JSONValue = before.merging(
      try #require(PublishedAuthorities.patch(for: before, pki))
    )
    #expect(after.encoded == object("cn", "p", previous: previous).encoded)
    #expect(PublishedAuthorities.patch(for: after, pki) == nil)
    #expect(!PublishedAuthorities.haveReturned(in: before, pki))
    #expect(PublishedAuthorities.haveReturned(in: object(client, proxy, previous: previous), pki))
    let wrapped: JSONValue = [
      "client-ca-file": .string("# ours\n" + pem("c").replacing("c", with: "c\n"))
    ]
    #expect(PublishedAuthorities.patch(for: ["data": wrapped], pki) == nil)
  }
}
