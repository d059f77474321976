// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing

/// Units that reread some of their files are reloaded for these, and restarted for the others.
@Suite(.needsRoot) struct RereadTests {
  /// A unit with a file that it reads when it starts, and one that it rereads.
  private static func desired(start: String = "1\n", live: String? = "1\n") -> [Resource] {
    let read = File(path: "/etc/start", text: start, reason: "")
    let reread = live.map { [File(path: "/etc/live", text: $0, reason: "")] } ?? []
    let unit = Unit(name: "a.service", dependsOn: [read.id], rereads: reread, reason: "")
    return [.file(read)] + reread.map(Resource.file) + [.unit(unit)]
  }

  /// One file, of which the unit rereads the second part.
  private static func shared(start: String = "1\n", live: String = "") -> [Resource] {
    var file = File(path: "/etc/shared", text: start + live, reason: "")
    file.readAtStart = Array(start.utf8)
    let unit = Unit(
      name: "a.service",
      dependsOn: [file.id],
      rereads: live.isEmpty ? [] : [file],
      reason: ""
    )
    return [.file(file), .unit(unit)]
  }

  @Test(
    "what follows when an earlier state becomes another",
    arguments: [
      (desired(), desired(live: "2\n"), "reload-or-restart"),
      (desired(), desired(start: "2\n"), "restart"),
      (desired(), desired(start: "2\n", live: "2\n"), "restart"),
      (desired(live: nil), desired(), "reload-or-restart"),
      // What is no longer reread may still be in force.
      (desired(), desired(live: nil), "restart"),
      (shared(), shared(live: "a\n"), "reload-or-restart"),
      (shared(live: "a\n"), shared(live: "b\n"), "reload-or-restart"),
      (shared(live: "a\n"), shared(start: "2\n", live: "a\n"), "restart"),
      (shared(live: "a\n"), shared(), "restart"),
    ]
  )
  func verbs(_ before: [Resource], _ after: [Resource], _ verb: String) async throws {
    let sandbox = try await Sandbox()
    try await sandbox.converge(before)
    #expect(try await sandbox.changes(for: before) == [])
    try await sandbox.converge(after)
    #expect(sandbox.unitCalls().last { $0.hasSuffix("a.service") } == "\(verb) a.service")
    #expect(try await sandbox.changes(for: after) == [])
  }

  /// apt starts a service as soon as it installs its package, before the host has our files.
  @Test func `a service that its package has started reads our files`() async throws {
    let sandbox = try await Sandbox()
    let changes = try await sandbox.changes(for: Self.desired())
    #expect(changes.last?.action == .start)
    let script = try sandbox.script(for: Self.desired(), changes)
    try sandbox.write("", to: "/stub/active/a.service")
    let result = try await sandbox.run(script)
    #expect(result.exitCode == 0, "\(Unexpected(result))")
    #expect(sandbox.unitCalls().last { $0.hasSuffix("a.service") } == "restart a.service")
    #expect(try await sandbox.changes(for: Self.desired()) == [])
  }

  @Test func `a unit restarts with another, also if the run ends between the two`() async throws {
    func desired(start: String) -> [Resource] {
      let own = File(path: "/etc/own", text: "", reason: "")
      var unit = Unit(name: "b.service", dependsOn: [own.id], reason: "")
      unit.restartsWith = ResourceID(kind: "unit", name: "a.service")
      return Self.desired(start: start) + [.file(own), .unit(unit)]
    }
    let sandbox = try await Sandbox()
    try await sandbox.converge(desired(start: "1\n"))
    let wanted = desired(start: "2\n")
    let changes = try await sandbox.changes(for: wanted)
    #expect(changes.map(\.id.name) == ["/etc/start", "a.service", "b.service"])
    let script = try sandbox.script(for: wanted, changes)
    let cut = try await sandbox.run(script.replacing("step_3() {", with: "step_3() { exit 9"))
    #expect(cut.exitCode == 9)
    #expect(try await sandbox.changes(for: wanted).map(\.id.name) == ["b.service"])
    try await sandbox.converge(wanted)
    #expect(sandbox.unitCalls().last { $0.hasSuffix("b.service") } == "restart b.service")
    #expect(try await sandbox.changes(for: wanted) == [])
  }

  /// Two files, of which the unit follows the second by itself; or reads it at its start.
  private static func certificate(_ text: String, isFollowed: Bool = true) -> [Resource] {
    let read = File(path: "/etc/start", text: "1\n", reason: "")
    let certificate = File(path: "/etc/crt", text: text, reason: "")
    let unit = Unit(
      name: "a.service",
      dependsOn: isFollowed ? [read.id] : [read.id, certificate.id],
      follows: isFollowed ? [certificate.id] : [],
      reason: ""
    )
    return [.file(read), .file(certificate), .unit(unit)]
  }

  @Test("what a unit follows by itself needs no restart, also after a restart for its expiry")
  func followed() async throws {
    let sandbox = try await Sandbox()
    try await sandbox.converge(Self.certificate("1\n", isFollowed: false))
    #expect(try await sandbox.changes(for: Self.certificate("1\n")) == [])
    // It may still use the old one, because the configuration hash does not show which.
    let previous = try await sandbox.changes(for: Self.certificate("2\n"))
    #expect(previous.map(\.action) == [.update, .restart])
    try await sandbox.converge(Self.certificate("2\n"))
    let renewed = try await sandbox.changes(for: Self.certificate("3\n"))
    #expect(renewed.map(\.id.name) == ["/etc/crt"])
    try await sandbox.converge(Self.certificate("3\n"))
    #expect(try await sandbox.changes(for: Self.certificate("3\n")) == [])
    #expect(sandbox.unitCalls().last { $0.hasSuffix("a.service") } == "restart a.service")
  }

  @Test("a certificate and its key change together, or not at all") func pair() async throws {
    let sandbox = try await Sandbox()
    func desired(_ text: String) -> [Resource] {
      ["crt", "key"].map { .file(File(path: "/etc/pki/a.\($0)", text: text, reason: "")) }
    }
    for text in ["1\n", "2\n"] {
      #expect(try await sandbox.converge(desired(text)).count == 2)
      #expect(try await sandbox.changes(for: desired(text)) == [])
    }
    _ = try await sandbox.run("rm /etc/pki/a.key && mkdir /etc/pki/a.key")
    let script = try await sandbox.script(
      for: desired("3\n"),
      sandbox.changes(for: desired("3\n"))
    )
    #expect(try await sandbox.run(script).exitCode == 1)
    #expect(sandbox.text(of: "/etc/pki/a.crt") == "2\n", "programs would read half a pair")
    _ = try await sandbox.run("rmdir /etc/pki/a.key")
    try await sandbox.converge(desired("3\n"))
    #expect(sandbox.text(of: "/etc/pki/a.crt") == "3\n")
    #expect(sandbox.text(of: "/etc/pki/a.key") == "3\n")
  }

  /// systemd starts the service as it last read it, and nothing else of this run would tell it.
  @Test("a changed service of a timer is read again, and nothing restarts")
  func timedService() async throws {
    let sandbox = try await Sandbox()
    func desired(_ command: String) -> [Resource] {
      let timer = File(path: "/etc/systemd/system/a.timer", text: "[Timer]\n", reason: "")
      let service = "[Service]\nExecStart=\(command)\n"
      return [
        .file(File(path: "/etc/systemd/system/a.service", text: service, reason: "")),
        .file(timer), .unit(Unit(name: "a.timer", dependsOn: [timer.id], reason: "")),
      ]
    }
    try await sandbox.converge(desired("/bin/true"))
    let before = sandbox.unitCalls()
    #expect(try await sandbox.converge(desired("/bin/false")).map(\.action) == [.update])
    #expect(Array(sandbox.unitCalls().dropFirst(before.count)) == ["daemon-reload"])
    #expect(try await sandbox.changes(for: desired("/bin/false")) == [])
  }

  @Test("systemd reads all its files again only if that of a unit has changed")
  func changedUnitFile() async throws {
    let sandbox = try await Sandbox()
    func calls(_ command: String, _ setting: String) async throws -> [String] {
      let before = sandbox.unitCalls().count
      let text = "[Service]\nExecStart=\(command)\n"
      let files = [
        File(path: "/etc/systemd/system/a.service", text: text, reason: ""),
        File(path: "/etc/conf", text: setting, reason: ""),
      ]
      let unit = Unit(name: "a.service", dependsOn: files.map(\.id), reason: "")
      try await sandbox.converge(files.map(Resource.file) + [.unit(unit)])
      return sandbox.unitCalls().dropFirst(before)
        .filter(["daemon-reload", "restart a.service"].contains)
    }
    _ = try await calls("/bin/a", "1")
    #expect(try await calls("/bin/a", "2") == ["restart a.service"])
    #expect(try await calls("/bin/b", "2") == ["daemon-reload", "restart a.service"])
  }

  /// A kubeconfig that names its certificate, or one that contains it.
  private static func kubeconfig(_ certificate: String, isNew: Bool = true) -> [Resource] {
    let previous = File(path: "/etc/conf", text: "contains \(certificate)", reason: "")
    guard isNew else {
      return [
        .file(previous), .unit(Unit(name: "a.service", dependsOn: [previous.id], reason: "")),
      ]
    }
    let named = File(path: "/etc/crt", text: certificate, reason: "")
    var file = File(path: "/etc/conf", text: "names /etc/crt", reason: "")
    file.previous = [previous.content]
    return [
      .file(named), .file(file),
      .unit(Unit(name: "a.service", dependsOn: [file.id], follows: [named.id], reason: "")),
    ]
  }

  @Test("contents that a host may keep stay until they would change anyway")
  func previousContents() async throws {
    let sandbox = try await Sandbox()
    try await sandbox.converge(Self.kubeconfig("1\n", isNew: false))
    var wanted = try await sandbox.keeping(Self.kubeconfig("1\n"))
    #expect(try await sandbox.converge(wanted).map(\.id.name) == ["/etc/crt"])
    #expect(try await sandbox.changes(for: wanted) == [])
    #expect(sandbox.text(of: "/etc/conf") == "contains 1\n")

    wanted = try await sandbox.keeping(Self.kubeconfig("2\n"))
    let renewal = try await sandbox.changes(for: wanted)
    #expect(renewal.map(\.action) == [.update, .update, .restart])
    // An interrupted run that came to the files leaves the restart to the next one.
    for case .file(let file) in wanted {
      try sandbox.write(String(decoding: file.bytes, as: UTF8.self), to: file.path)
    }
    wanted = try await sandbox.keeping(Self.kubeconfig("2\n"))
    #expect(try await sandbox.converge(wanted).map(\.action) == [.restart])

    wanted = try await sandbox.keeping(Self.kubeconfig("3\n"))
    #expect(try await sandbox.converge(wanted).map(\.id.name) == ["/etc/crt"])
  }

  @Test("a reload that an interrupted run owes is done by the next one, and is no restart")
  func owed() async throws {
    for (before, after, path, text) in [
      (Self.desired(), Self.desired(live: "2\n"), "/etc/live", "2\n"),
      (Self.shared(), Self.shared(live: "2\n"), "/etc/shared", "1\n2\n"),
    ] {
      let sandbox = try await Sandbox()
      try await sandbox.converge(before)
      // All that the cut run came to.
      try sandbox.write(text, to: path)
      let changes = try await sandbox.changes(for: after).filter { $0.id.kind == "unit" }
      #expect(changes.map { "\($0.action) \($0.summary)" } == ["reload for \(path)"])
    }
  }
}
