// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing
import Values

@testable import Components
@testable import Spec

/// User data of EC2 instances, and what they do at boot.
@Suite(.needsRoot) struct UserDataTests {
  private static let digest = Digest(of: "x")
  private static let download = UserData.BinarySource.download(
    url: "http://mirror/kubewright",
    digest: digest
  )

  private static func fixture() -> Fixture {
    var fixture = Fixture.eks(Minor(1, 33), EKSSpec(authenticator: .kubewright, maxPods: 20))
    fixture.cluster.artifacts.sources = [.build, .mirror("https://mirror.example.com"), .published]
    fixture.cluster.registries = [RegistrySpec(name: "r.example.com:5000", caFile: "/home/me/ca")]
    fixture.cluster.network = NetworkSpec(cni: .none)
    fixture.cluster.hosts[0].ssh = SSHSpec(address: "192.0.2.1")
    fixture.membership?.authority =
      "-----BEGIN CERTIFICATE-----\n"
      + String(repeating: String(repeating: "x", count: 64) + "\n", count: 22)
      + "-----END CERTIFICATE-----\n"
    return fixture
  }

  private static func userData(_ fixture: Fixture) throws -> String {
    let membership = try #require(fixture.membership)
    return try UserData(
      for: fixture.cluster.hosts[0],
      of: fixture.cluster,
      membership,
      binary: download,
      registryFiles: RegistryFiles(authorities: ["r.example.com:5000": "certificate\n"])
    ).cloudConfig
  }

  /// The files as a YAML parser finds them, `PATH MODE` and the contents after each.
  private static func files(_ text: String) async throws -> [String: String] {
    let read = """
      import sys, yaml
      text = sys.stdin.read()
      assert text.startswith("#cloud-config\\n")
      for file in yaml.safe_load(text)["write_files"]:
          print(file["path"], file["permissions"], file["content"], sep="\\0", end="\\0")
      """
    let result = try await Command.run(["python3", "-c", read], input: text)
    #expect(result.exitCode == 0, "\(result.error)")
    let words = result.output.split(separator: "\0", omittingEmptySubsequences: false)
    var files: [String: String] = [:]
    for start in stride(from: 0, to: words.count - 2, by: 3) {
      files["\(words[start]) \(words[start + 1])"] = String(words[start + 2])
    }
    return files
  }

  @Test("they contain a spec for the host itself, with all details of the cluster")
  func spec() async throws {
    let fixture = Self.fixture()
    let text = try Self.userData(fixture)
    let files = try await Self.files(text)
    let directory = "/var/lib/kubewright/boot"
    #expect(
      Set(files.keys) == [
        "\(directory)/cluster.yaml 0600", "\(directory)/program 0600",
        "\(directory)/registry-1.crt 0600",
        "/var/lib/cloud/scripts/per-boot/kubewright 0700",
      ]
    )
    #expect(files["\(directory)/registry-1.crt 0600"] == "certificate\n")
    #expect(files["/var/lib/cloud/scripts/per-boot/kubewright 0700"] == UserData.bootScript)

    let result = SpecReader.read(text: files["\(directory)/cluster.yaml 0600"] ?? "", file: "c")
    #expect(result.diagnostics == [])
    let spec = try #require(result.spec)
    let membership = try #require(fixture.membership)
    let eks = try #require(spec.controlPlane.eks)
    #expect(eks.endpoint == membership.endpoint && eks.region == membership.region)
    #expect(eks.certificateAuthority == membership.authority && eks.maxPods == 20)
    #expect(eks.serviceCIDR == membership.serviceNetwork && eks.authenticator == .kubewright)
    #expect(spec.artifacts.sources == [.mirror("https://mirror.example.com"), .published])
    #expect(spec.registries[0].caFile == "\(directory)/registry-1.crt")
    #expect(spec.hosts[0].ssh == nil && spec.hosts[0].labels == fixture.cluster.hosts[0].labels)
    // EC2 accepts 16384, and counts compressed data.
    #expect(text.utf8.count < 8192, "\(text.utf8.count)")
  }

  @Test("they contain no passwords, and need a source of downloads")
  func refusals() throws {
    var fixture = Self.fixture()
    fixture.cluster.registries[0].login = RegistryCredentials(
      username: "me",
      passwordFile: "/secret"
    )
    let secret = #expect(throws: Failure.self) { try Self.userData(fixture) }
    #expect(secret?.what.contains("password") == true)
    fixture = Self.fixture()
    fixture.cluster.artifacts.sources = [.build, .directory("/opt")]
    let nowhere = #expect(throws: Failure.self) { try Self.userData(fixture) }
    #expect(nowhere?.remedy?.contains("mirror") == true)
  }

  // MARK: The boot script

  private static let binary = "#!/bin/sh\necho \"$*\" >>/stub/calls\nexit \"$(cat /stub/code)\"\n"
  private static let directory = HostScript.bootDirectory

  /// A host with a web server's answer in /mirror/kubewright.
  private static func host(_ source: String, serves text: String = binary) async throws -> Sandbox {
    let sandbox = try await Sandbox()
    try sandbox.write(source + "\n", to: "\(directory)/program")
    try sandbox.write(text, to: "/mirror/kubewright")
    try sandbox.write("0", to: "/stub/code")
    try sandbox.write("#!/bin/sh\necho wait >>/stub/calls\n", to: "/stub/sleep", mode: 0o755)
    // The first answer comes late.
    try sandbox.write(
      """
      #!/bin/sh
      [ -e /stub/late ] || { : >/stub/late; exit 7; }
      while [ "$1" != -o ]; do shift; done
      cp "/mirror/${3##*/}" "$2"

      """,
      to: "/stub/curl",
      mode: 0o755
    )
    return sandbox
  }

  private static func calls(_ sandbox: Sandbox) -> [String] {
    (sandbox.text(of: "/stub/calls") ?? "").split(separator: "\n").map(String.init)
  }

  private static let up = "up --yes --no-verify --timeout 300 -f \(directory)/cluster.yaml"

  @Test("an instance downloads the binary once, and runs it at every boot")
  func boots() async throws {
    let source = "http://mirror/kubewright \(Digest(of: Self.binary))"
    let sandbox = try await Self.host(source)
    for _ in 1...2 {
      let result = try await sandbox.run(UserData.bootScript)
      #expect(result.exitCode == 0, "\(result.error)")
      try sandbox.write("gone", to: "/mirror/kubewright")
    }
    #expect(Self.calls(sandbox) == ["wait", Self.up, Self.up])
  }

  @Test(
    "temporary failures are retried, and the exit code is kept",
    arguments: [(1, 3), (2, 1), (64, 1)] as [(Int32, Int)]
  )
  func fails(_ code: Int32, _ times: Int) async throws {
    let sandbox = try await Self.host("/usr/local/bin/kubewright")
    try sandbox.write(Self.binary, to: "/local/bin/kubewright", mode: 0o755)
    try sandbox.write("\(code)", to: "/stub/code")
    let result = try await sandbox.run(UserData.bootScript)
    #expect(result.exitCode == code && result.error.contains("exit code \(code)"))
    #expect(Self.calls(sandbox).count { $0 == Self.up } == times)
  }

  @Test("a binary with another digest is not run")
  func tampered() async throws {
    let source = "http://mirror/kubewright \(Digest(of: Self.binary))"
    let sandbox = try await Self.host(source, serves: Self.binary + "evil\n")
    let result = try await sandbox.run(UserData.bootScript)
    #expect(result.exitCode == 1 && result.error.contains("has the SHA-256 digest"))
    #expect(Self.calls(sandbox) == ["wait"] && !sandbox.exists("\(Self.directory)/kubewright.new"))
  }

  @Test("a command that the image lacks is named")
  func missing() async throws {
    let result = try await Self.host("/opt/kubewright").run(UserData.bootScript)
    #expect(result.exitCode == 1)
    #expect(result.error == "kubewright: the image has no program /opt/kubewright\n")
  }
}
