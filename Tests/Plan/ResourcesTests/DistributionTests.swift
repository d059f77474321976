// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import TestSupport
import TestTraits
import Testing

/// Distribution-specific features, with fakes for their tools.
@Suite(.needsRoot) struct DistributionTests {
  private static let sockets = """
    import os, socket, sys
    os.makedirs(sys.argv[1])
    os.chdir(sys.argv[1])
    socket.socket(socket.AF_UNIX).bind("containerd.sock")
    """

  @Test("SUSE calls ctr otherwise", arguments: Userland.allCases, ["ctr", "containerd-ctr"])
  func images(_ userland: Userland, _ script: String) async throws {
    let sandbox = try await Sandbox(userland)
    try await Command.run("python3", "-c", Self.sockets, sandbox.root + "/run/containerd")
    try sandbox.write(
      """
      #!/bin/sh
      shift 5
      case $1 in
        ls) [ ! -e /stub/images ] || cat /stub/images ;;
        import) echo demo/pause:1 >/stub/images ;;
        rm) rm /stub/images ;;
      esac

      """,
      to: "/stub/\(script)",
      mode: 0o755
    )
    let image = ContainerImage(
      reference: "demo/pause:1",
      archive: "/pause.tar",
      engine: "containerd",
      reason: "pause"
    )
    #expect(try await sandbox.converge([.image(image)]).count == 1)
    #expect(sandbox.exists("/stub/images"))
    #expect(try await sandbox.changes(for: [.image(image)]).isEmpty)
    #expect(try await sandbox.reset().exitCode == 0)
    #expect(!sandbox.exists("/stub/images"))
  }

  @Test("AppArmor reads a profile again when its additions change", arguments: Userland.allCases)
  func profile(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let additions = "/etc/apparmor.d/local/usr.sbin.demo"
    try sandbox.write(
      "#!/bin/sh\necho \"$*\" >>/stub/loaded\ncat \(additions) >>/stub/loaded\nexit 1\n",
      to: "/stub/apparmor_parser",
      mode: 0o755
    )
    let rules = Resource.block(
      ManagedBlock(path: additions, label: "demo", lines: ["/etc/demo r,"], reason: "a test")
    )
    // Without the profile, there is nothing to load.
    try await sandbox.converge([rules])
    #expect(!sandbox.exists("/stub/loaded"))
    #expect(try await sandbox.reset().exitCode == 0)

    try sandbox.write("profile demo {}\n", to: "/etc/apparmor.d/usr.sbin.demo")
    try await sandbox.converge([rules])
    #expect(try await sandbox.changes(for: [rules]).isEmpty)
    #expect(try await sandbox.reset().exitCode == 0)
    let load = "-r -T /etc/apparmor.d/usr.sbin.demo\n"
    #expect(
      sandbox.text(of: "/stub/loaded")
        == load + "# BEGIN kubewright demo\n/etc/demo r,\n# END kubewright demo\n" + load
    )
  }

  /// The shell of busybox says that root can write everywhere.
  @Test("read-only directories of binaries are found", arguments: Userland.wrappable)
  func readOnly(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    func directories() async throws -> [String]? {
      try Probe.parse(try await sandbox.run(Probe.script()).output).facts.readOnlyFolders
    }
    #expect(try await directories() == ["/usr/local/bin", "/usr"])
    // A writable file system at /usr/local.
    try sandbox.write("", to: "/local/share/file")
    #expect(try await directories() == ["/usr"])
  }

  @Test("the template of /etc/hosts is found", arguments: Userland.allCases)
  func hostsTemplate(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    func template() async throws -> String? {
      try Probe.parse(try await sandbox.run(Probe.script()).output).facts.hostsTemplate
    }
    let path = "/etc/cloud/templates/hosts.debian.tmpl"
    try sandbox.write("127.0.0.1 localhost\n", to: path)
    #expect(try await template() == nil, "it is not used")
    try sandbox.write(
      "# b.) set it in /etc/cloud/cloud.cfg\n# a.) change \(path)\n127.0.0.1 localhost\n",
      to: "/etc/hosts"
    )
    #expect(try await template() == path)
    try await Command.run("rm", sandbox.root + path)
    #expect(try await template() == nil)
  }
}
