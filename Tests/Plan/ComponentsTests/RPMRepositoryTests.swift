// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import TestSupport
import TestTraits
import Testing
import Values

/// What we render for a CentOS 7 worker with CRI-O 1.11, done by the real dnf and rpm.
@Suite(.needsRoot) struct RPMRepositoryTests {
  private static let url = "file:///repository/$basearch/"

  /// Everything about packages, CRI-O's files and its service, in the order of the script; images
  /// need a store.
  private static func resources(
    _ repository: RPMRepository,
    by manager: PackageManager,
    url: String = Self.url,
    key: String? = nil
  ) throws -> [Resource] {
    var fixture = Fixture.crio(Minor(1, 11), handlers: [])
    fixture.facts = try RecordedHost.centOS7.facts()
    fixture.facts.packageManager = manager
    fixture.cluster.hosts[2].runtime.crio?.repository = RepositorySpec(
      url: url,
      key: key ?? repository.key
    )
    let names = ["crio", "cri-o", "crictl", "cni/net.d", "chrony"]
    return try fixture.resources("gamma").map(\.resource).filter { resource in
      let id = resource.id
      switch id.kind {
      case "package": return id.name != "skopeo"
      case "file", "directory", "absence", "unit", "rpm-key":
        return names.contains(where: id.name.contains) && !id.name.contains("kubewright.conflist")
      default: return false
      }
    }
  }

  private static func installed(_ name: String, in sandbox: Sandbox) async throws -> String {
    try await sandbox.run("rpm -q --qf '%{version}' \(name)\n").output
  }

  @Test(
    "installs signed packages once, and removes them on reset",
    arguments: [
      PackageManager.dnf, .yum, .zypper,
    ]
  )
  func converges(_ manager: PackageManager) async throws {
    let repository = try await RPMRepository.made.value
    let sandbox = try await Sandbox()
    try await repository.prepare(sandbox)
    try await repository.publish("crio", in: sandbox)
    let before = try await Self.lasting(sandbox)
    let desired = try Self.resources(repository, by: manager)
    let done = try await sandbox.converge(desired).map(\.id.description)

    for name in ["conntrack-tools", "socat", "chrony", "container-selinux"] {
      #expect(try await Self.installed(name, in: sandbox) == "1")
    }
    #expect(try await Self.installed("cri-o", in: sandbox) == "1.11.15")
    #expect(sandbox.unitCalls().contains("start crio.service"))
    #expect(sandbox.unitCalls().contains("start chronyd.service"))
    // The package's configuration was there first, then ours, then the service.
    let ours = try #require(desired.text(of: "/etc/crio/crio.conf"))
    #expect(sandbox.text(of: "/etc/crio/crio.conf") == ours)
    #expect(!sandbox.exists("/etc/crio/crio.conf.rpmnew"))
    let order = ["package:cri-o", "file:/etc/crio/crio.conf", "unit:crio.service"]
    #expect(done.filter(order.contains) == order)
    #expect(!sandbox.exists("/etc/cni/net.d/100-crio-bridge.conf"))
    // dnf, not we, put the architecture in.
    let directory = manager == .zypper ? "zypp/repos.d" : "yum.repos.d"
    let text = sandbox.text(of: "/etc/\(directory)/kubewright-cri-o.repo") ?? ""
    #expect(text.contains("\nbaseurl=\(Self.url)\n"))
    #expect(try await sandbox.changes(for: desired).isEmpty)

    try await updateKeepsOurs(repository, sandbox, manager, desired, ours)

    let reset = try await sandbox.reset()
    #expect(reset.exitCode == 0, "\(Unexpected(reset))")
    let left = try await Self.lasting(sandbox).symmetricDifference(before)
    #expect(left == [])
    let packages = try await sandbox.run("rpm -qa --qf '%{name}\n' | sort | tr '\\n' ' '\n").output
    #expect(packages == "base ")
  }

  @Test(
    "keeps what others need, and trusts nobody else",
    arguments: [PackageManager.dnf, .yum, .zypper]
  )
  func leavesOthersAlone(_ manager: PackageManager) async throws {
    let repository = try await RPMRepository.made.value
    let sandbox = try await Sandbox()
    try await repository.prepare(sandbox)
    try await repository.publish("crio", in: sandbox)
    // A source of the host with a key that nobody has accepted.
    try sandbox.write(
      "[vendor]\nname=vendor\nbaseurl=file:///vendor/$basearch/\nenabled=1\ngpgcheck=1\n",
      to: "/etc/zypp/repos.d/vendor.repo"
    )
    try await sandbox.converge(try Self.resources(repository, by: manager))
    let keys = try await sandbox.run("rpm -q gpg-pubkey --qf '%{summary}\n'\n").output
    #expect(keys.contains("ours@example.invalid"))
    #expect(manager != .zypper || !keys.contains("theirs@"))

    _ = try await sandbox.run("rpm -i /os/*/firewall-1-1.noarch.rpm\n")
    let reset = try await sandbox.reset()
    #expect(reset.exitCode == 0, "\(Unexpected(reset))")
    let packages = try await sandbox.run("rpm -qa --qf '%{name}\n' | sort | tr '\\n' ' '\n").output
    #expect(packages == "base firewall iptables ")
    let notes = reset.output.split(separator: "\n").compactMap {
      HostScript.parse(resultLine: String($0))?.message
    }
    #expect(notes.contains { $0.hasPrefix("iptables stays, because others need it: iptables is") })
  }

  @Test(arguments: [PackageManager.dnf, .zypper])
  func aLostProgramIsReinstalled(_ manager: PackageManager) async throws {
    let repository = try await RPMRepository.made.value
    let sandbox = try await Sandbox()
    try await repository.prepare(sandbox)
    try await repository.publish("crio", in: sandbox)
    // The sandbox's /usr is read-only, except for /usr/local.
    try sandbox.write(
      "#!/bin/sh\n[ \"$1\" != -qf ] || set -- -qf --qf '%{NAME}\\n' \"/usr/local/bin/${4##*/}\"\n"
        + "exec /usr/bin/rpm \"$@\"\n",
      to: "/stub/rpm",
      mode: 0o755
    )
    let programs = PackagedPrograms(
      name: "crio",
      manager: manager.rawValue,
      programs: ["/usr/local/bin/crio", "unused"],
      reason: "a test"
    )
    let desired = try Self.resources(repository, by: manager) + [.programs(programs)]
    try await sandbox.converge(desired)
    #expect(try await sandbox.run("rm /usr/local/bin/crio\n").exitCode == 0)
    let changes = try await sandbox.changes(for: desired)
    #expect(changes.map(\.summary) == ["reinstall the packages of /usr/local/bin/crio (cri-o)"])
    try await sandbox.converge(desired)
    #expect(sandbox.exists("/local/bin/crio"))
    #expect(try await sandbox.reset().exitCode == 0)
  }

  @Test(arguments: [false, true])
  func onlyThePinnedKeyOfADownloadIsTrusted(hasOurs: Bool) async throws {
    let repository = try await RPMRepository.made.value
    let sandbox = try await Sandbox()
    try await repository.prepare(sandbox)
    try sandbox.write(repository.otherKey + (hasOurs ? repository.key : ""), to: "/served")
    let key = RPMKey(
      name: "cri-o",
      url: "file:///served",
      text: nil,
      signer: repository.fingerprint,
      reason: "a test"
    )
    let changes = try await sandbox.changes(for: [.rpmKey(key)])
    let result = try await sandbox.run(sandbox.script(for: [.rpmKey(key)], changes))
    #expect((result.exitCode == 0) == hasOurs, "\(Unexpected(result))")
    let keys = try await sandbox.run("rpm -q gpg-pubkey --qf '%{summary}'\n").output
    #expect(keys.contains("ours@") == hasOurs && !keys.contains("theirs@"))
    #expect(try await sandbox.changes(for: [.rpmKey(key)]).isEmpty == hasOurs)
  }

  @Test(arguments: [false, true])
  func aReplacedKeyLeavesUnlessTheHostHadIt(hadIt: Bool) async throws {
    let repository = try await RPMRepository.made.value
    let sandbox = try await Sandbox()
    try await repository.prepare(sandbox)
    try await repository.publish("crio", in: sandbox)
    try sandbox.write(repository.key, to: "/key")
    if hadIt { _ = try await sandbox.run("rpm --import /key\n") }
    try await sandbox.converge(try Self.resources(repository, by: .dnf))
    let replaced = try Self.resources(repository, by: .dnf, key: repository.otherKey)
    #expect(try await sandbox.converge(replaced).map(\.id.kind) == ["file", "rpm-key"])

    try await repository.publish("update", in: sandbox)
    _ = try await sandbox.run("dnf -y --refresh update\n")
    #expect(try await Self.installed("cri-o", in: sandbox) == (hadIt ? "1.11.16" : "1.11.15"))
    #expect(try await sandbox.reset().exitCode == 0)
    let keys = try await sandbox.run("rpm -q gpg-pubkey --qf '%{summary}'\n").output
    #expect(keys.contains("ours@") == hadIt && !keys.contains("theirs@"))
  }

  /// The owner of the host updates packages, and our configuration stays.
  private func updateKeepsOurs(
    _ repository: RPMRepository,
    _ sandbox: Sandbox,
    _ manager: PackageManager,
    _ desired: [Resource],
    _ ours: String
  ) async throws {
    try await repository.publish("update", in: sandbox)
    let update = try await sandbox.run(
      manager == .zypper ? "zypper -n update\n" : "dnf -y --refresh update\n"
    )
    #expect(update.exitCode == 0, "\(update.output) \(update.error)")
    #expect(try await Self.installed("cri-o", in: sandbox) == "1.11.16")
    #expect(sandbox.text(of: "/etc/crio/crio.conf") == ours)
    // The example of a network that it may bring again is all that there is to do.
    let changes = try await sandbox.converge(desired).map(\.id.description)
    #expect(changes.allSatisfy { $0 == "absence:/etc/cni/net.d/100-crio-bridge.conf" })
    #expect(!sandbox.exists("/etc/cni/net.d/100-crio-bridge.conf"))
  }

  /// Files that are to be as they were after reset: not logs, and not what rpm itself leaves beside a
  /// configuration file.
  private static func lasting(_ sandbox: Sandbox) async throws -> Set<String> {
    let found = try await sandbox.run("find /etc /opt /usr/local ! -type d ! -name '*.rpmnew'\n")
      .output
    return Set(found.split(separator: "\n").map(String.init))
  }

  @Test(
    "rejects packages without the right signature, and says so",
    arguments: [
      ("unsigned", "is not signed"),
      ("other", "already installed but they are not correct for this package"),
      ("damaged", "incorrect checksum"),
    ]
  )
  func refuses(_ name: String, _ reason: String) async throws {
    let repository = try await RPMRepository.made.value
    let sandbox = try await Sandbox()
    try await repository.prepare(sandbox)
    try await repository.publish(name, in: sandbox)
    let desired = try Self.resources(repository, by: .dnf)
    let said = try await Self.failure(of: desired, in: sandbox)
    #expect(said.contains(reason), "\(said)")
    #expect(!sandbox.exists("/local/bin/crio"))
    // After the repair, the same command continues.
    try await repository.publish("crio", in: sandbox)
    _ = try await sandbox.run("dnf -q clean all\n")
    try await sandbox.converge(desired)
    #expect(try await Self.installed("cri-o", in: sandbox) == "1.11.15")
  }

  @Test("names the full address of a repository that does not answer")
  func doesNotAnswer() async throws {
    let repository = try await RPMRepository.made.value
    let sandbox = try await Sandbox()
    try await repository.prepare(sandbox)
    let desired = try Self.resources(
      repository,
      by: .dnf,
      url: "http://127.0.0.1:9/crio/$basearch/"
    )
    let said = try await Self.failure(of: desired, in: sandbox)
    let address = "http://127.0.0.1:9/crio/\(repository.architecture)/repodata/repomd.xml"
    #expect(said.contains("Couldn't connect to server for \(address)"), "\(said)")
  }

  /// What the step that installs CRI-O says when it fails.
  private static func failure(of desired: [Resource], in sandbox: Sandbox) async throws -> String {
    let changes = try await sandbox.changes(for: desired)
    let result = try await sandbox.run(sandbox.script(for: desired, changes))
    #expect(result.exitCode == 1)
    let events = result.output.split(separator: "\n").compactMap {
      HostScript.parse(resultLine: String($0))
    }
    let failed = try #require(events.first { $0.phase == .fail })
    #expect(failed.id.description == "package:cri-o")
    return (failed.log + [failed.message]).joined(separator: "\n")
  }
}

extension [Resource] {
  fileprivate func text(of path: String) -> String? {
    for case .file(let file) in self where file.path == path {
      return String(decoding: file.bytes, as: UTF8.self)
    }
    return nil
  }
}
