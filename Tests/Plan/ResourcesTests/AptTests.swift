// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing

/// Packages and keys with the real apt, dpkg and gpg, and a repository in a directory.
@Suite(.needsRoot) struct AptTests {
  /// A host whose repository has packages with these further fields.
  ///
  /// A package with `Command` contains that command.
  private static func host(_ packages: KeyValuePairs<String, String>) async throws -> Sandbox {
    let sandbox = try await Sandbox()
    for (name, field) in packages {
      try sandbox.write(
        "Package: \(name)\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: a test\n"
          + (field.isEmpty ? "" : "\(field)\n"),
        to: "/build/\(name)/DEBIAN/control"
      )
      guard field.hasPrefix("Command: ") else { continue }
      let command = field.dropFirst("Command: ".count)
      try sandbox.write("#!/bin/sh\n", to: "/build/\(name)/stub/\(command)", mode: 0o755)
    }
    try await shell(
      """
      umask 022
      mkdir -p /repo /etc/apt/apt.conf.d /etc/apt/preferences.d /etc/apt/sources.list.d /var/log/apt \\
        /var/lib/apt/lists/partial /var/cache/apt/archives/partial /var/lib/dpkg/info /var/lib/dpkg/updates
      : >/var/lib/dpkg/status
      echo 'APT::Sandbox::User "root";' >/etc/apt/apt.conf.d/10user
      cd /repo
      chmod -R go+rX /build
      for tree in /build/*; do
        deb=${tree##*/}.deb
        dpkg-deb -Znone -b "$tree" "$deb"
        { cat "$tree/DEBIAN/control"; echo "Filename: ./$deb"; echo "Size: $(wc -c <"$deb")"
          echo "SHA256: $(sha256sum <"$deb" | cut -c1-64)"; echo; } >>Packages
      done
      printf 'Date: %s\\nSHA256:\\n %s %s Packages\\n' "$(date -Ru)" \\
        "$(sha256sum <Packages | cut -c1-64)" "$(wc -c <Packages)" >Release
      echo 'deb [trusted=yes] file:/repo /' >/etc/apt/sources.list
      """,
      in: sandbox
    )
    return sandbox
  }

  @discardableResult
  private static func shell(_ text: String, in sandbox: Sandbox) async throws -> String {
    let result = try await sandbox.run("set -e\n\(text)\n")
    guard result.exitCode == 0 else { throw Unexpected(result) }
    return result.output
  }

  private static func installed(in sandbox: Sandbox) async throws -> String {
    try await shell("dpkg-query -W -f '${Package} '", in: sandbox)
  }

  private static func package(_ name: String) -> Resource {
    .package(Package(name: name, manager: "apt", reason: "a test"))
  }

  @Test("an update brings new dependencies, leaves held packages, and fails without its source")
  func update() async throws {
    let sandbox = try await Self.host(["engine": "Depends: kernel", "kernel": "", "held": ""])
    try await Self.shell(
      """
      for name in engine held; do
        sed -i -e 's/^Version: 1/Version: 0/' -e '/^Depends/d' /build/$name/DEBIAN/control
        dpkg-deb -Znone -b /build/$name /build/former.deb
        dpkg -i /build/former.deb
      done
      apt-mark hold held
      """,
      in: sandbox
    )
    let script = OSMaintenance.updatePackages(manager: "apt").script(cluster: "test")
    #expect(try await sandbox.run(script).exitCode == 0)
    let versions = try await Self.shell("dpkg-query -W -f '${Package}=${Version} '", in: sandbox)
    #expect(versions == "engine=1 held=0 kernel=1 ")
    try sandbox.write("deb [trusted=yes] http://127.0.0.1:9/ /\n", to: "/etc/apt/sources.list")
    try sandbox.write("Acquire::Retries 0;\n", to: "/etc/apt/apt.conf.d/20retries")
    #expect(try await sandbox.run(script).exitCode == 1)
  }

  @Test("reset removes the dependencies that came with our packages, and no others")
  func dependencies() async throws {
    let sandbox = try await Self.host([
      "engine": "Depends: runner, older, shared", "runner": "", "older": "", "shared": "",
      "theirs": "Depends: shared\nSuggests: runner",
    ])
    try await Self.shell(
      "apt-get update; apt-get -y install older; apt-mark auto older",
      in: sandbox
    )
    try await sandbox.converge([Self.package("engine")])
    try await Self.shell("apt-get -y install theirs", in: sandbox)
    #expect(try await Self.installed(in: sandbox) == "engine older runner shared theirs ")
    let result = try await sandbox.reset()
    #expect(result.exitCode == 0, "\(Unexpected(result))")
    #expect(try await Self.installed(in: sandbox) == "older shared theirs ")
  }

  @Test(
    "an installation removes no package of the host",
    arguments: ["Conflicts: theirs", "Breaks: theirs\nReplaces: theirs", "Depends: rival"]
  )
  func conflict(_ field: String) async throws {
    let sandbox = try await Self.host(["engine": field, "theirs": "", "rival": "Conflicts: theirs"])
    try await Self.shell("dpkg -i /repo/theirs.deb", in: sandbox)
    let error = await #expect(throws: Unexpected.self) {
      try await sandbox.converge([Self.package("engine")])
    }
    #expect(error?.description.contains("packages of the host: theirs; remove") == true)
    #expect(try await Self.installed(in: sandbox) == "theirs ")
  }

  @Test("a package replaces one that the plan removes in a later stage")
  func replacement() async throws {
    let sandbox = try await Self.host(["engine": "Conflicts: former", "former": ""])
    try await sandbox.converge([Self.package("former")])
    let desired = [Self.package("engine")]
    let changes = try await sandbox.changes(for: desired).filter { $0.action != .remove }
    #expect(try await sandbox.run(try sandbox.script(for: desired, changes)).exitCode == 0)
    #expect(try await Self.installed(in: sandbox) == "engine ")
  }

  @Test("a dependency stays if an unused package of the host needs it")
  func unusedPackage() async throws {
    let sandbox = try await Self.host([
      "engine": "Depends: shared", "shared": "", "theirs": "Depends: shared",
    ])
    try await sandbox.converge([Self.package("engine")])
    try await Self.shell("apt-get -y install theirs; apt-mark auto theirs", in: sandbox)
    try await sandbox.converge([])
    #expect(try await Self.installed(in: sandbox) == "shared theirs ")
  }

  /// The installer's disc, which is no longer there.
  private static let deadSource = "echo 'deb file:/cdrom noble main' >>/etc/apt/sources.list"

  @Test("a dead source does not keep the packages of other sources from a host")
  func otherSourceIsDead() async throws {
    let sandbox = try await Self.host(["engine": ""])
    try await Self.shell(Self.deadSource, in: sandbox)
    try await sandbox.converge([Self.package("engine")])
    #expect(try await Self.installed(in: sandbox) == "engine ")
  }

  @Test("the error for a missing package names the dead source")
  func ownSourceIsDead() async throws {
    let sandbox = try await Self.host(["engine": ""])
    try await Self.shell(Self.deadSource, in: sandbox)
    let error = await #expect(throws: Unexpected.self) {
      try await sandbox.converge([Self.package("other")])
    }
    let text = try #require(error).description
    #expect(text.contains("file:/cdrom") && text.contains("Unable to locate package other"))
  }

  @Test("an installation that was interrupted is finished first", arguments: [true, false])
  func interrupted(_ isReset: Bool) async throws {
    let sandbox = try await Self.host(["engine": "", "theirs": ""])
    if isReset { try await sandbox.converge([Self.package("engine")]) }
    try await Self.shell(
      """
      dpkg --unpack /repo/theirs.deb
      printf '#!/bin/sh\nrm "$0"\nkill -9 "$PPID"\n' >/var/lib/dpkg/info/theirs.postinst
      chmod +x /var/lib/dpkg/info/theirs.postinst
      dpkg --configure theirs || :
      apt-get -y install theirs 2>&1 | grep 'dpkg was interrupted'
      """,
      in: sandbox
    )
    if isReset {
      let result = try await sandbox.reset()
      #expect(result.exitCode == 0, "\(Unexpected(result))")
    } else {
      try await sandbox.converge([Self.package("engine")])
    }
    #expect(try await Self.installed(in: sandbox) == (isReset ? "theirs " : "engine theirs "))
    #expect(
      try await Self.shell("dpkg-query -W -f '${Status}' theirs", in: sandbox)
        == "install ok installed"
    )
  }

  @Test(
    "a client's package is installed only where the engine's lacks it",
    arguments: [true, false]
  )
  func fallback(_ isSplit: Bool) async throws {
    let sandbox = try await Self.host(
      isSplit ? ["engine": "", "client": "Command: ask"] : ["engine": "Command: ask"]
    )
    var client = Package(name: "client", manager: "apt", binary: "ask", reason: "a test")
    client.isFallback = true
    let desired = [Self.package("engine"), .package(client)]
    try await sandbox.converge(desired)
    #expect(sandbox.exists("/stub/ask"))
    #expect(try await sandbox.changes(for: desired).isEmpty)
    #expect(try await sandbox.reset().exitCode == 0)
    #expect(try await Self.installed(in: sandbox) == "")
  }

  @Test("apt trusts a downloaded key only with the right fingerprint", arguments: [true, false])
  func key(_ isRight: Bool) async throws {
    let sandbox = try await Self.host(["engine": ""])
    let fingerprint = try await Self.shell(
      """
      rm /etc/apt/sources.list
      mkdir /etc/alternatives
      ln -s /usr/bin/mawk /etc/alternatives/awk
      cd /repo
      export GNUPGHOME=/tmp
      gpg -q --batch --passphrase '' --quick-generate-key signer ed25519
      gpg -q --batch --clearsign -o InRelease Release
      gpg -q --armor --export >Release.key
      gpg -q --with-colons -k | sed -n 's/^fpr:*\\([0-9A-F]*\\):/\\1/p' | tr -d '\\n'
      """,
      in: sandbox
    )
    let key = AptKey(path: "/etc/apt/demo.asc", url: "copy:/repo/Release.key", reason: "a test")
    let pinned = isRight ? fingerprint : String(fingerprint.reversed())
    let source = File(
      path: "/etc/apt/sources.list.d/demo.list",
      text: "deb [signed-by=\(key.path),\(pinned)] file:/repo /\n",
      reason: "a test"
    )
    let desired = [.aptKey(key), .file(source), Self.package("engine")]
    let changes = try await sandbox.changes(for: desired)
    let result = try await sandbox.run(try sandbox.script(for: desired, changes))
    #expect((result.exitCode == 0) == isRight, "\(Unexpected(result))")
    #expect(sandbox.text(of: key.path) == sandbox.text(of: "/repo/Release.key"))
    #expect(try await Self.installed(in: sandbox) == (isRight ? "engine " : ""))
    #expect(try await sandbox.changes(for: desired).count == (isRight ? 0 : 1))
    #expect(try await sandbox.reset().exitCode == 0)
    #expect(!sandbox.exists(key.path))
  }

  @Test("a page that is no key stops the run, and the next one tries again")
  func noKey() async throws {
    let sandbox = try await Self.host(["engine": ""])
    let key = AptKey(path: "/etc/apt/demo.asc", url: "copy:/repo/Release", reason: "a test")
    await #expect(throws: Unexpected.self) { try await sandbox.converge([.aptKey(key)]) }
    #expect(try await sandbox.changes(for: [.aptKey(key)]).map(\.action) == [.create])
  }
}
