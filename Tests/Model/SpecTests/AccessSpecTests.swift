// SPDX-License-Identifier: Apache-2.0

import Spec
import Testing
import Values

struct AccessSpecTests {
  /// Reads the fixture with these keys of `controlPlane` in place of its endpoint.
  private static func read(_ keys: String, more: String = "", at version: String = "v1.30.4")
    -> SpecResult
  {
    SpecFixture.read(
      SpecFixture.text.replacing("\n    endpoint: api.example.com:6443", with: " {\(keys)}\(more)")
        .replacing("v1.30.4", with: version)
    )
  }

  @Test func onlyPeopleUseTheVirtualIP() throws {
    let spec = try #require(Self.read("virtualIP: 192.0.2.10").spec)
    #expect(spec.clientAddress.url == "https://192.0.2.10:6443")
    #expect(spec.apiAddress.url == "https://192.0.2.1:6443")
  }

  @Test(arguments: [
    ("endpoint: 'lb:8443'", "lb:8443", 8443), ("endpoint: 'lb:443', apiPort: 6443", "lb:443", 6443),
    ("apiPort: 7443", "192.0.2.1:7443", 7443),
    ("apiPort: 7443, virtualIP: 192.0.2.10", "192.0.2.10:7443", 7443),
  ])
  func clientsAndServersHaveTheirPorts(_ keys: String, _ address: String, _ port: Int) throws {
    let spec = try #require(Self.read(keys).spec)
    #expect(spec.clientAddress.description == address && spec.controlPlane.port == port)
  }

  static let people = "{issuerURL: 'https://a.b', clientID: k}"

  @Test func severalIssuersNeedTheAuthenticationFile() throws {
    let jobs = "{issuerURL: 'https://c.d', clientID: k, usernamePrefix: ci, groupsPrefix: ci}"
    let keys = "oidc: [\(Self.people), \(jobs)]"
    let spec = try #require(Self.read(keys).spec)
    #expect(spec.controlPlane.oidc.map(\.issuerURL) == ["https://a.b", "https://c.d"])
    #expect(SpecFixture.read(spec.text).spec == spec)
    let old = Self.read(keys, at: "v1.29.4").diagnostics.map(\.message)
    #expect(old == ["several issuers need Kubernetes 1.30, not 1.29"])
  }

  @Test func aProviderCannotNameUsersAndGroupsOfKubernetesByDefault() throws {
    let keys = "oidc: {issuerURL: 'https://id.example.com/a', clientID: k, caFile: ca.crt}"
    let spec = try #require(Self.read(keys).spec).resolvingPaths(besideSpec: "/x/c.yaml", home: "")
    let oidc = try #require(spec.controlPlane.oidc.first)
    #expect([oidc.usernamePrefix, oidc.groupsPrefix] == ["oidc:", "oidc:"])
    #expect(oidc.caFile == "/x/ca.crt")
  }

  @Test(arguments: [
    ("virtualIP: 192.0.2.10/24", "give only the address; did you mean '192.0.2.10'?"),
    ("virtualIP: '192.0.2.10:6443'", "give only the address; did you mean '192.0.2.10'?"),
    ("virtualIP: api.example.com", "is not an IP address"),
    ("virtualIP: 192.0.2.2", "192.0.2.2 is the address of b"),
    ("virtualIP: 'fd00::10'", "differ in IP family"),
    ("virtualIP: 127.0.0.2", "is in the reserved range 127.0.0.0/8"),
    ("virtualIP: 10.96.0.5", "is inside spec.network.serviceCIDR"),
    ("virtualIP: 192.0.2.10, endpoint: a.example", "cannot be combined with controlPlane.endpoint"),
    ("apiPort: 2379", "apiPort: port 2379 is used by etcd"),
    ("endpoint: 192.0.2.1, apiPort: 7443", "whose API server listens on port 7443"),
    ("oidc: [\(people), \(people)]", "oidc[1].issuerURL: is named twice"),
    ("oidc: [\(people), {issuerURL: 'https://c.d', clientID: k}]", "its own usernamePrefix"),
    ("oidc: {clientID: k}", "issuerURL: is missing"),
    ("oidc: {issuerURL: 'http://id.example', clientID: k}", "is not an https URL"),
    ("oidc: {issuerURL: 'https://id.example/?a', clientID: k}", "a user, query or fragment"),
    (
      "oidc: {issuerURL: 'https://id.example/.well-known/openid-configuration', clientID: k}",
      "did you mean 'https://id.example'?"
    ),
    (
      "oidc: {issuerURL: 'https://id.example', clientID: k}, tokenIssuer: 'https://id.example'",
      "the two must differ"
    ),
    ("oidc: {issuerURL: 'https://a.b', clientID: k, usernamePrefix: '-'}", "for no prefix"),
    (
      "oidc: {issuerURL: 'https://a.b', clientID: k, groupsPrefix: 'system:'}",
      "reserved by Kubernetes"
    ),
    ("oidc: {issuerURL: 'https://a.b', clientID: k, requiredClaims: {a=b: c}}", "a claim's name"),
  ])
  func rejects(_ keys: String, _ message: String) {
    let found = Self.read(keys).diagnostics.map(\.description)
    #expect(found.count == 1 && found.allSatisfy { $0.contains(message) }, "\(found)")
  }

  @Test(arguments: [("v1.20.2", false), ("v1.21.0", true)])
  func metricsNeedEndpointSlices(_ version: String, _ isValid: Bool) {
    let result = Self.read("", more: "\n  addons: {componentMetrics: {}}", at: version)
    #expect((result.spec?.addons.componentMetrics == ComponentMetricsSpec()) == isValid)
  }

  @Test(arguments: [("ci:", "ci:", 0), ("", "ci:", 1), ("ci:", "", 1), ("oidc:ci:", "ci:", 1)])
  func prefixesThatOverlapCauseAWarning(_ users: String, _ groups: String, _ count: Int) {
    let prefixes = "usernamePrefix: '\(users)', groupsPrefix: '\(groups)'"
    let jobs = "{issuerURL: 'https://c.d', clientID: k, \(prefixes)}"
    let result = Self.read("oidc: [\(Self.people), \(jobs)]")
    #expect(result.spec != nil)
    #expect(result.diagnostics.count == count)
  }
}
