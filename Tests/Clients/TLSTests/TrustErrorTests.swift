// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import TLS

/// The errors for rejected certificates.
@Suite(.needsPackages) struct TrustErrorTests {
  static let shown = PeerCertificate(
    subject: "CN=eks.example",
    issuer: "CN=Proxy",
    begins: Timestamp(seconds: 1_000),
    ends: Timestamp(seconds: 2_000)
  )

  private static func failure(
    _ trustError: TrustError,
    _ shown: PeerCertificate? = shown,
    proxy: String? = nil,
    at seconds: Int64 = 1_500
  ) -> Failure {
    trustError.failure(
      host: "eks.example",
      shown: shown,
      proxy: proxy,
      authorities: Authorities(path: "/a.crt", variables: ["SSL_CERT_FILE"], isDirectory: false),
      now: Timestamp(seconds: seconds)
    )
  }

  @Test func namesTheCertificateAndMentionsProxies() {
    let failure = Self.failure(.unsigned)
    #expect(failure.what.hasSuffix("is not signed by a CA that this machine trusts"))
    #expect(
      failure.why
        == "it is CN=eks.example, signed by CN=Proxy\nthe trusted CAs are in /a.crt"
    )
    #expect(failure.remedy?.contains("if a proxy or firewall decrypts TLS") == true)
    #expect(failure.remedy?.hasSuffix("SSL_CERT_FILE=FILE") == true)
  }

  @Test func namesTheProxyIfTheCertificateIsUnknown() {
    let failure = Self.failure(.unsigned, nil, proxy: "the proxy http://p:3128")
    #expect(failure.why?.hasPrefix("connected through the proxy http://p:3128\n") == true)
  }

  @Test(
    arguments: [
      (999, "is not valid before 1970-01-01T00:16:40Z"), (2_001, "expired on 1970-01-01T00:33:20Z"),
    ] as [(Int64, String)]
  )
  func suspectsTheClockIfTheCertificateIsNotValidNow(_ now: Int64, _ fault: String) {
    let failure = Self.failure(.unsigned, at: now)
    #expect(failure.what == "the certificate of eks.example \(fault)")
    #expect(failure.why?.contains("this machine's clock says 1970-01-01T00:") == true)
    #expect(failure.remedy?.hasPrefix("if this machine's clock is wrong") == true)
  }

  @Test func tellsOtherReasonsApart() {
    #expect(Self.failure(.otherName).what.hasSuffix("is for other names"))
    #expect(Self.failure(.unreadableAuthorities).what.contains("/a.crt cannot be used"))
    #expect(TrustError(ServerError("else")) == nil)
  }

  @Test func readsTheSubjectAndIssuer() async throws {
    try await TLSServer.with(
      certificates: "leaf server /CN=server subjectAltName=IP:127.0.0.1"
    ) { server in
      let shown = await PeerCertificate.of(host: "127.0.0.1", port: server.port)
      #expect(shown?.issuer == "CN=ca")
      #expect(shown?.subject.hasPrefix("CN=server") == true)
      #expect(shown?.fault(at: .now()) == nil)
    }
    #expect(await PeerCertificate.of(host: "127.0.0.1", port: 1) == nil)
  }
}
