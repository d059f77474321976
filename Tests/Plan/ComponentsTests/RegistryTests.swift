// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import TOMLKit
import Testing
import Values

@testable import Components
@testable import Spec

/// The spec's registries in the forms that runtimes and the kubelet read.
@Suite struct RegistryTests {
  private static let registries = [
    RegistrySpec(
      name: "docker.io",
      mirrors: [
        RegistryMirror(registry: "mirror.example:5000", path: "docker-hub"),
        RegistryMirror(registry: "plain.example:5000"),
      ]
    ),
    RegistrySpec(
      name: "mirror.example:5000",
      caFile: "/ca.crt",
      login: RegistryCredentials(username: "puller", passwordFile: "/p")
    ), RegistrySpec(name: "plain.example:5000", protocol: .http),
  ]
  private static let password = "open sesame"
  /// `printf 'puller:open sesame' | base64`.
  private static let login = "cHVsbGVyOm9wZW4gc2VzYW1l"

  private static func fixture(
    _ engine: RuntimeEngine,
    _ minor: Minor = Minor(1, 20),
    _ registries: [RegistrySpec] = registries
  ) -> Fixture {
    var fixture = engine == .crio ? Fixture.crio(minor) : Fixture(minor)
    fixture.cluster.hosts[2].runtime.engine = engine
    fixture.cluster.registries = registries
    fixture.supplied = ["cri-dockerd"]
    fixture.registryFiles = RegistryFiles(
      authorities: ["mirror.example:5000": "the authority\n"],
      passwords: ["mirror.example:5000": Sensitive(password)]
    )
    return fixture
  }

  private static func unit(_ name: String, _ resources: [StagedResource]) throws -> Unit {
    try #require(
      resources.compactMap { item -> Unit? in
        if case .unit(let unit) = item.resource, unit.name == name { unit } else { nil }
      }.first
    )
  }

  // MARK: Any runtime

  @Test(arguments: RuntimeEngine.allCases, Catalog.standard.minors)
  func theKubeletHasTheLoginsAndNoOpenFileHasThem(_ engine: RuntimeEngine, _ minor: Minor) throws {
    let resources = try Self.fixture(engine, minor).resources("gamma")
    let file = try #require(resources.file("/var/lib/kubelet/config.json"))
    #expect(
      String(decoding: file.bytes, as: UTF8.self) == """
        {
          "auths": {
            "mirror.example:5000": {
              "auth": "\(Self.login)"
            }
          }
        }

        """
    )
    #expect(try Self.unit("kubelet.service", resources).dependsOn.contains(file.id))
    for file in resources.files {
      let text = String(decoding: file.bytes, as: UTF8.self)
      guard [Self.login, Self.password].contains(where: text.contains) else { continue }
      #expect(file.mode == 0o600, "\(file.path)")
      if case .open = file.content { Issue.record("\(file.path) shows a password in plans") }
    }
  }

  @Test(
    arguments: [
      (RuntimeEngine.containerd, "/etc/containerd/certs.d"), (.crio, "/etc/containers/certs.d"),
      (.docker, "/etc/docker/certs.d"),
    ]
  )
  func caCertificatesAreWhereTheRuntimeExpectsThem(_ engine: RuntimeEngine, _ directory: String)
    throws
  {
    let resources = try Self.fixture(engine).resources("gamma")
    #expect(resources.text("\(directory)/mirror.example:5000/ca.crt") == "the authority\n")
    let runtime = try Self.unit(engine.unit, resources)
    #expect(!runtime.dependsOn.contains { $0.name.hasPrefix(directory) })
  }

  @Test(arguments: RuntimeEngine.allCases)
  func onlyWorkersHaveRegistries(_ engine: RuntimeEngine) throws {
    let resources = try Self.fixture(engine).resources("beta")
    #expect(!resources.contains { $0.resource.id.name.contains(".example:5000") })
    #expect(resources.file("/var/lib/kubelet/config.json") == nil)
  }

  // MARK: containerd

  @Test func containerdAsksMirrorsInTheirOrder() throws {
    let resources = try Self.fixture(.containerd).resources("gamma")
    let text = resources.text("/etc/containerd/certs.d/docker.io/hosts.toml")
    let table = try TOMLTable(string: text)
    #expect(table["server"]?.string == "https://registry-1.docker.io")
    let first = "https://mirror.example:5000/v2/docker-hub"
    let second = "http://plain.example:5000"
    let hosts = try #require(table["host"]?.table)
    #expect(Set(hosts.keys) == [first, second])
    let places = [first, second].compactMap { text.firstRange(of: "\n[host.\"\($0)\"]\n") }
    #expect(places.count == 2 && places[0].lowerBound < places[1].lowerBound)
    let mirror = try #require(hosts[first]?.table)
    #expect(mirror["override_path"]?.bool == true)
    #expect(mirror["ca"]?.string == "/etc/containerd/certs.d/mirror.example:5000/ca.crt")
    #expect(mirror["header"]?.table?["Authorization"]?.string == "Basic \(Self.login)")
    #expect(hosts[second]?.table?.keys == ["capabilities"])
  }

  @Test(arguments: [("docker.io", "registry-1.docker.io"), ("r.example:5443", "r.example:5443")])
  func aLoginIsOnlyForItsOwnServerIfThereAreMirrors(name: String, server: String) throws {
    var registry = RegistrySpec(name: name, mirrors: [RegistryMirror(registry: "m.example")])
    registry.login = RegistryCredentials(username: "puller", passwordFile: "/p")
    var fixture = Self.fixture(.containerd, Minor(1, 20), [registry])
    fixture.registryFiles = RegistryFiles(passwords: [name: Sensitive(Self.password)])
    let resources = try fixture.resources("gamma")
    #expect(resources.file("/var/lib/kubelet/config.json") == nil)
    #expect(!resources.text("/etc/containerd/certs.d/\(name)/hosts.toml").contains(Self.login))
    let file = try #require(resources.file("/etc/containerd/config.toml"))
    #expect(file.mode == 0o600)
    if case .open = file.content { Issue.record("plans show the password") }
    let table = try TOMLTable(string: String(decoding: file.bytes, as: UTF8.self))
    let plugin = table["plugins"]?.table?["io.containerd.grpc.v1.cri"]?.table
    let servers = try #require(plugin?["registry"]?.table?["configs"]?.table)
    #expect(servers.keys == [server])
    #expect(servers[server]?.table?["auth"]?.table?["auth"]?.string == Self.login)
  }

  @Test func plainHTTPNeedsAnEmptyHostTable() throws {
    let resources = try Self.fixture(.containerd).resources("gamma")
    let table = try TOMLTable(
      string: resources.text("/etc/containerd/certs.d/plain.example:5000/hosts.toml")
    )
    #expect(table["server"]?.string == "http://plain.example:5000")
    #expect(table["host"]?.table?.keys == [])
  }

  @Test(arguments: [
    (RegistrySpec(name: "a.b"), false),
    (
      RegistrySpec(name: "a.b", login: RegistryCredentials(username: "u", passwordFile: "/p")),
      false
    ),
    (RegistrySpec(name: "a.b", caFile: "/ca.crt"), true),
    (RegistrySpec(name: "a.b", mirrors: [RegistryMirror(registry: "c.d")]), true),
    (RegistrySpec(name: "a.b", protocol: .http), true),
  ])
  func containerdIsRestartedOnlyForTheDirectory(_ registry: RegistrySpec, _ isRead: Bool) throws {
    let path = "/etc/containerd/config.toml"
    let before = try Self.fixture(.containerd, Minor(1, 20), []).resources("gamma").text(path)
    let text = try Self.fixture(.containerd, Minor(1, 20), [registry]).resources("gamma").text(path)
    #expect((text != before) == isRead)
    let plugin = try TOMLTable(string: text)["plugins"]?.table?["io.containerd.grpc.v1.cri"]?.table
    let directory = plugin?["registry"]?.table?["config_path"]?.string
    #expect(directory == (isRead ? "/etc/containerd/certs.d" : nil))
  }

  // MARK: CRI-O

  @Test(arguments: Catalog.standard.minors.filter { $0 >= Minor(1, 15) })
  func crioHasMirrorsInOneFile(_ minor: Minor) throws {
    let fixture = Self.fixture(.crio, minor)
    let resources = try fixture.resources("gamma")
    let own = "/etc/containers/registries.conf.d/60-kubewright-registries.conf"
    let isReloaded = minor >= Minor(1, 18)
    let texts = [own, "/etc/containers/registries.conf"].map(resources.text)
    #expect(texts[0].isEmpty != isReloaded && texts[1].contains("[[registry]]") != isReloaded)
    let table = try TOMLTable(string: isReloaded ? texts[0] : texts[1])
    let registries = try #require(table["registry"]?.array).compactMap(\.table)
    #expect(registries.map { $0["location"]?.string } == ["docker.io", "plain.example:5000"])
    #expect(registries.map { $0["insecure"]?.bool } == [nil, true])
    let mirrors = try #require(registries[0]["mirror"]?.array).compactMap(\.table)
    #expect(
      mirrors.map { $0["location"]?.string }
        == ["mirror.example:5000/docker-hub", "plain.example:5000"]
    )
    #expect(mirrors.map { $0["insecure"]?.bool } == [nil, true])
    let unit = try Self.unit("crio.service", resources)
    let pins = minor >= Minor(1, 30) ? ["/etc/crio/crio.conf.d/51-kubewright-images.conf"] : []
    #expect(unit.rereads.map(\.path) == (isReloaded ? [own] : []) + pins)
    let image = try TOMLTable(string: fixture.crioConfiguration())["crio"]?.table?["image"]?.table
    #expect(image?["global_auth_file"]?.string == "/var/lib/kubelet/config.json")
  }

  // MARK: Docker

  @Test func dockerIsReloadedForRegistriesAndNotRestarted() throws {
    let path = "/etc/docker/daemon.json"
    let before = try #require(
      try Self.fixture(.docker, Minor(1, 20), []).resources("gamma").file(path)
    )
    // Docker keeps the old value of a missing key.
    #expect(String(decoding: before.bytes, as: UTF8.self).contains("\"registry-mirrors\": []"))
    for registries in [Self.registries, [RegistrySpec(name: "a.b", caFile: "/ca.crt")]] {
      let resources = try Self.fixture(.docker, Minor(1, 20), registries).resources("gamma")
      let after = try #require(resources.file(path))
      #expect(after.fingerprint == before.fingerprint)
      #expect(try Self.unit("docker.service", resources).rereads == [after])
    }
    let resources = try Self.fixture(.docker).resources("gamma")
    #expect(
      resources.text(path).hasSuffix(
        """
          "registry-mirrors": [
            "http://plain.example:5000"
          ],
          "insecure-registries": [
            "plain.example:5000"
          ]
        }

        """
      )
    )
  }

  @Test(arguments: [
    ("/etc/containerd/certs.d/docker.io/hosts.toml", "set by: spec.registries"),
    ("/var/lib/kubelet/config.json", "read by: kubelet.service, restarted when it changes"),
  ])
  func theFilesAreExplained(_ path: String, _ says: String) throws {
    let context = Self.fixture(.containerd).context("gamma")
    #expect(try Explain.answer(for: path, context: context).contains { $0.contains(says) })
  }
}
