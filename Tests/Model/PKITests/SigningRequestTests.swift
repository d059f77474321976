// SPDX-License-Identifier: Apache-2.0

import Essentials
import PKI
import Spec
import TestSupport
import TestTraits
import Testing
import Values

/// Requests that OpenSSL makes, and certificates that OpenSSL checks.
@Suite(.needsPackages) struct SigningRequestTests {
  struct Case: Sendable, CustomTestStringConvertible {
    var signer = SigningRequest.Signer.client
    var subject = "/O=developers/CN=ada"
    var usages = ["client auth"]
    var extensions = "basicConstraints=critical,CA:TRUE"
    var fault: String?
    var testDescription: String { "\(signer) \(subject) \(usages) \(extensions)" }
  }

  private static let node = "/O=system:nodes/CN=system:node:one"
  private static let serving = ["digital signature", "server auth"]
  private static let calling = ["digital signature", "key encipherment", "client auth"]
  private static let hosts = "subjectAltName=DNS:one,IP:10.0.0.1"

  private static func pem(_ given: Case) async throws -> String {
    try await tool(
      "openssl",
      "req",
      "-new",
      "-newkey",
      "ec",
      "-pkeyopt",
      "ec_paramgen_curve:P-256",
      "-nodes",
      "-keyout",
      "/dev/null",
      "-utf8",
      "-subj",
      given.subject,
      "-addext",
      given.extensions
    )
  }

  private static func request(_ given: Case, pem: String, seconds: Int? = nil) -> SigningRequest {
    let spec: JSONValue = [
      "signerName": .string(given.signer.rawValue), "usages": .strings(given.usages),
      "request": .string(Data(pem.utf8).base64EncodedString()),
      "expirationSeconds": seconds.map { .integer($0) } ?? .null,
    ]
    return SigningRequest(["spec": spec])
  }

  private static func signer(in scratch: Scratch) async throws -> ClusterSigner {
    let bundle = try await PKIStore(directory: scratch.store).ensure(cluster: .sample()).bundle
    try scratch.unpack(bundle)
    return try ClusterSigner(bundle, settings: PKISpec(leafHours: 48))
  }

  @Test(arguments: [
    Case(), Case(subject: "/OU=x/O=a/O=b/CN=Zoë", extensions: "subjectAltName=email:z@example.com"),
    Case(signer: .kubeletClient, subject: node, usages: calling),
    Case(signer: .kubeletServing, subject: node, usages: serving, extensions: hosts),
  ])
  func signsWhatKubernetesWould(_ given: Case) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let content = try Self.request(given, pem: try await Self.pem(given)).content()
    let certificate = try await Self.signer(in: scratch).certificate(for: content)
    let isServer = given.signer == .kubeletServing
    try await tool(
      "openssl",
      "verify",
      "-CAfile",
      "\(scratch.path)/cluster-ca.crt",
      "-purpose",
      isServer ? "sslserver" : "sslclient",
      input: certificate
    )
    let facts = try #require(CertificateFacts(pem: Array(certificate.utf8)))
    let parts = facts.organizations.map { "/O=\($0)" }.joined() + "/CN=\(facts.commonName)"
    #expect(given.subject.hasSuffix(parts))
    #expect(!facts.isAuthority)
    #expect(facts.usages == [isServer ? .server : .client])
    #expect(!isServer || facts.names == ["one", "10.0.0.1"])
  }

  @Test(arguments: [
    ("one", hosts, false), ("one", "subjectAltName=IP:10.0.0.1", true), ("two", hosts, true),
  ])
  func aMemberGetsNoDNSName(member: String, names: String, isSigned: Bool) async throws {
    var cluster = ClusterSpec.sample()
    cluster.hosts.append(
      OpenGroup().member(member, at: .unspecified, hostKey: nil, providerID: nil, phase: .joined)
    )
    let given = Case(
      signer: .kubeletServing,
      subject: Self.node,
      usages: Self.serving,
      extensions: names
    )
    let request = Self.request(given, pem: try await Self.pem(given))
    #expect(((try? request.content(in: cluster)) != nil) == isSigned)
  }

  @Test(arguments: [
    Case(subject: "/O=system:masters/CN=ada", fault: "system:masters"),
    Case(subject: "/CN=ada/CN=kubernetes-admin", fault: "2 common names"),
    Case(subject: "/O=developers", fault: "0 common names"),
    Case(subject: "/CN=a\u{202E}da", fault: "not printable"),
    Case(usages: ["digital signature"], fault: "needs the usages"),
    Case(usages: ["client auth", "server auth"], fault: "only the usages"),
    Case(usages: ["client auth", "cert sign"], fault: "only the usages"),
    Case(signer: .kubeletClient, usages: calling, fault: "only organization"),
    Case(signer: .kubeletClient, subject: "/O=a" + node, usages: calling, fault: "organization"),
    Case(signer: .kubeletClient, subject: "/O=system:nodes/CN=a", usages: calling, fault: "NAME"),
    Case(
      signer: .kubeletClient,
      subject: node,
      usages: calling,
      extensions: hosts,
      fault: "no alt"
    ),
    Case(signer: .kubeletServing, subject: node, usages: serving, fault: "needs DNS names"),
    Case(
      signer: .kubeletServing,
      subject: node,
      usages: calling,
      extensions: hosts,
      fault: "usage"
    ),
    Case(
      signer: .kubeletServing,
      subject: node,
      usages: serving,
      extensions: hosts + ",URI:a://b",
      fault: "no other names"
    ),
  ])
  func refusesWhatBreaksTheRules(_ given: Case) async throws {
    let request = Self.request(given, pem: try await Self.pem(given))
    let fault = #expect(throws: SigningRequest.Fault.self) { try request.content() }
    #expect(fault?.reason.contains(given.fault ?? "?") == true)
  }

  @Test func refusesAChangedSubjectOrKey() async throws {
    let lines = try await Self.pem(Case()).split(separator: "\n")
    let der = try #require(Data(base64Encoded: lines.dropFirst().dropLast().joined()))
    // The public key follows the subject, and has 91 bytes.
    let signed = 0..<(try #require(der.firstRange(of: Data("ada".utf8))).upperBound + 91)
    var refused = 0
    for index in signed {
      var changed = der
      changed[index] ^= 1
      let body = changed.base64EncodedString(options: [.lineLength64Characters])
      let pem = "\(lines[0])\n\(body)\n\(lines[lines.count - 1])\n"
      if (try? Self.request(Case(), pem: pem).content()) == nil { refused += 1 }
    }
    #expect(refused == signed.count)
    let same = der.base64EncodedString(options: [.lineLength64Characters])
    _ = try Self.request(Case(), pem: "\(lines[0])\n\(same)\n\(lines[lines.count - 1])\n").content()
  }

  @Test(arguments: [(nil, 172_800), (1, 600), (3600, 3600), (2_000_000_000, 172_800)])
  func limitsTheLifetime(_ wanted: Int?, _ seconds: Int) async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let content = try Self.request(Case(), pem: try await Self.pem(Case()), seconds: wanted)
      .content()
    let certificate = try await Self.signer(in: scratch).certificate(for: content)
    let facts = try #require(CertificateFacts(pem: Array(certificate.utf8)))
    #expect(facts.notAfter.timeIntervalSince(facts.notBefore) == Double(seconds + 300))
  }

  @Test(arguments: [
    ([], SigningRequest.State.pending), (["Approved=False"], .pending),
    (["Approved=True"], .approved), (["Approved=True", "Denied=True"], .denied),
    (["Approved=True", "Failed=True"], .failed),
  ])
  func onlyAnApprovalCounts(_ conditions: [String], _ state: SigningRequest.State) {
    let list = conditions.map { $0.split(separator: "=").map(String.init) }
      .map { ["type": .string($0[0]), "status": .string($0[1])] as JSONValue }
    #expect(SigningRequest(["status": ["conditions": .array(list)]]).state == state)
  }

  @Test func aUsersCertificateHasItsKeyGroupsAndHours() async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let user = LeafSubject("ada", organizations: ["a", "b"])
    let credential = try await Self.signer(in: scratch).credential(of: user, hours: 8)
    let facts = try #require(CertificateFacts(pem: Array(credential.certificate.utf8)))
    #expect(facts.subject == "O=a, O=b, CN=ada" && facts.usages == [.client])
    #expect(facts.notAfter.timeIntervalSince(facts.notBefore) == 8 * 3600 + 300)
    let key = try await tool(
      "openssl",
      "pkey",
      "-pubout",
      input: credential.key?.revealText() ?? ""
    )
    #expect(
      try await tool("openssl", "x509", "-noout", "-pubkey", input: credential.certificate) == key
    )
  }

  @Test func anExternalAuthorityCannotSign() {
    let bundle = PKIBundle(authorities: [.cluster: Credential(certificate: "", key: nil)])
    let failure = #expect(throws: Failure.self) { try ClusterSigner(bundle, settings: PKISpec()) }
    #expect(failure?.what.contains("no key of the cluster's CA") == true)
  }
}
