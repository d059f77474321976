// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Spec

@Suite struct RegistrySpecTests {
  /// The fixture with registries, in which host b runs `engine`.
  private static func read(
    _ registries: String,
    engine: String = "{engine: containerd}",
    version: String = "v1.30.4"
  ) -> SpecResult {
    SpecFixture.read(
      SpecFixture.text.replacing("v1.30.4", with: version)
        .replacing("  hosts:\n", with: "  registries: \(registries)\n  hosts:\n")
        .replacing("roles: [worker]\n", with: "roles: [worker]\n      runtime: \(engine)\n")
    )
  }

  @Test func readsEveryKey() throws {
    let result = Self.read(
      """
      [{name: docker.io, mirrors: ["r.example:5000/docker-hub", 10.0.0.1]}, \
      {name: "r.example:5000", caFile: ca.crt, login: {username: puller, passwordFile: p}}, \
      {name: 10.0.0.1, protocol: http}]
      """
    )
    #expect(result.diagnostics == [])
    #expect(
      result.spec?.registries == [
        RegistrySpec(
          name: "docker.io",
          mirrors: [
            RegistryMirror(registry: "r.example:5000", path: "docker-hub"),
            RegistryMirror(registry: "10.0.0.1"),
          ]
        ),
        RegistrySpec(
          name: "r.example:5000",
          caFile: "ca.crt",
          login: RegistryCredentials(username: "puller", passwordFile: "p")
        ), RegistrySpec(name: "10.0.0.1", protocol: .http),
      ]
    )
  }

  @Test(arguments: [
    ("[{name: \"https://r.example:5000\"}]", "did you mean 'r.example:5000'?"),
    ("[{name: r.example/team}]", "an entry is for a whole registry; did you mean 'r.example'?"),
    ("[{name: index.docker.io}]", "did you mean 'docker.io'?"),
    ("[{name: team}]", "'team' is not a registry host"),
    ("[{name: \"r.example:0\"}]", "is not a registry host"),
    ("[{name: R.example}]", "is not a registry host"),
    ("[{name: a.b}, {name: a.b}]", "is listed twice"),
    ("[{caFile: x}]", "registries[0].name: is missing"),
    ("[{name: a.b, mirrors: [\"http://m.example/x\"]}]", "set `protocol: http`"),
    ("[{name: a.b, mirrors: [m.example/v2/hub]}]", "did you mean 'm.example/hub'?"),
    ("[{name: a.b, mirrors: [m.example/Hub]}]", "is not a registry with an optional path"),
    ("[{name: a.b, mirrors: [m.example/]}]", "is not a registry with an optional path"),
    ("[{name: a.b, mirrors: [a.b]}]", "is the registry itself: remove it"),
    ("[{name: a.b, mirrors: [m.b, m.b]}]", "is listed twice"),
    ("[{name: a.b, login: {username: u}}]", "login.passwordFile: is missing"),
    (
      "[{name: a.b, login: {username: \"u:p\", passwordFile: x}}]",
      "is not a user's name without a colon"
    ),
    ("[{name: a.b, protocol: http, caFile: x}]", "plain HTTP has no certificates"),
    ("[{name: docker.io, protocol: http}]", "Docker Hub supports only HTTPS"),
    ("[{name: a.b, protocol: htps}]", "did you mean 'https'?"),
  ])
  func faultsAreNamed(_ registries: String, _ says: String) {
    let errors = Self.read(registries).diagnostics.filter { $0.severity == .error }
    #expect(errors.count == 1)
    #expect(errors.first?.description.contains(says) == true, "\(errors)")
  }

  @Test func rejectsPasswordsWithoutPrintingThem() {
    let result = Self.read("[{name: a.b, login: {username: u, password: opensesame}}]")
    let said = result.diagnostics.map(\.description)
    let allowed = "login.password: is unknown (allowed: username, passwordFile)"
    #expect(said.contains { $0.contains(allowed) })
    #expect(result.spec == nil && !said.joined().contains("opensesame"))
  }

  @Test(arguments: [
    ("{name: quay.io, mirrors: [m.example]}", "Docker supports only mirrors of docker.io"),
    ("{name: docker.io, mirrors: [m.example/hub]}", "Docker supports no mirrors with a path"),
    ("{name: docker.io, mirrors: [r.example]}", "Docker cannot log in to mirrors"),
    (
      "{name: docker.io, mirrors: [m.example], login: {username: u, passwordFile: p}}",
      "Docker would send the login of docker.io to mirrors"
    ),
    ("{name: docker.io, mirrors: [m.example]}", nil),
  ])
  func warnsAboutMirrorsThatDockerIgnores(_ registry: String, _ says: String?) {
    let login = "{name: r.example, login: {username: u, passwordFile: p}}"
    let result = Self.read(
      "[\(registry), \(login)]",
      engine: "{engine: docker}",
      version: "v1.20.2"
    )
    #expect(result.spec != nil)
    let said = result.diagnostics.map(\.description)
    #expect(said.count == (says == nil ? 0 : 1))
    #expect(said.first?.contains("is not used by b: \(says ?? "")") ?? (says == nil), "\(said)")
  }

  @Test(arguments: [
    ("v1.14", "{name: a.b, mirrors: [c.d]}", 1), ("v1.14", "{name: a.b, protocol: http}", 1),
    ("v1.14", "{name: a.b, caFile: x}", 0), ("v1.15", "{name: a.b, mirrors: [c.d]}", 0),
  ])
  func mirrorsNeedANewerCRIO(_ crio: String, _ registry: String, _ errors: Int) {
    let result = Self.read(
      "[\(registry)]",
      engine: "{engine: crio, version: \(crio), crio: {source: host}}",
      version: "\(crio).0"
    )
    #expect(result.diagnostics.count == errors, "\(result.diagnostics)")
  }
}
