// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// What plans show of the files that a host has.
///
/// A plan that is the same for two passwords has neither of them, nor their sizes or digests.
@Suite(.needsRoot) struct PreviousTextTests {
  enum Location: CaseIterable {
    case hostsOwnFile, addedByHand, addedToBlock, previousSecret, newSecret, changedSecret, removed
  }

  private static let path = "/etc/example.conf"

  private static func open(_ text: String) -> [Resource] {
    [.file(File(path: path, text: text, reason: ""))]
  }

  private static func secret(_ text: String) -> [Resource] {
    [.file(File(path: path, content: .secret(Sensitive(text)), reason: ""))]
  }

  private static func shown(_ changes: [Change]) -> [String] {
    changes.map { "\($0.summary)\n\($0.diff ?? "")" }
  }

  private static func plan(with password: String, in place: Location) async throws -> [String] {
    let sandbox = try await Sandbox()
    let text = "a = 1\nb = \(password)\n\(password)=\n"
    var wanted = open("a = 1\nb = 2\n")
    switch place {
    case .hostsOwnFile: try sandbox.write(text, to: path)
    case .addedByHand:
      try await sandbox.converge(wanted)
      try sandbox.write(text, to: path)
    case .addedToBlock:
      wanted = [.block(ManagedBlock(path: path, label: "x", lines: ["a = 1"], reason: ""))]
      try await sandbox.converge(wanted)
      try sandbox.write("# BEGIN kubewright x\n\(text)# END kubewright x\n", to: path)
    case .previousSecret: try await sandbox.converge(secret(text))
    case .newSecret: wanted = secret(text)
    case .changedSecret:
      try await sandbox.converge(secret(text))
      wanted = secret(password)
    case .removed:
      try await sandbox.converge(secret(text))
      wanted = []
    }
    return shown(try await sandbox.changes(for: wanted))
  }

  @Test(arguments: Location.allCases)
  func aPlanDoesNotDependOnAPassword(place: Location) async throws {
    let one = try await Self.plan(with: "swordfish", in: place)
    let other = try await Self.plan(with: "hunter2", in: place)
    #expect(one.count == 1 && one == other)
  }

  @Test func aLaterUpgradeHidesAPreviousSecret() {
    let changes = HostScript.changes(from: Self.secret("swordfish\n"), to: Self.open("a\n"))
    #expect(changes.first?.diff?.hasSuffix("-(1 hidden line)\n+a\n") == true)
  }

  @Test(arguments: Userland.allCases)
  func textThatKubewrightWroteIsShown(userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try sandbox.write("a: 0\nx\ny\n  --pin=7\nsame\n", to: Self.path)
    let first = try await sandbox.converge(Self.open("a: 1\nsame\n")).first?.diff ?? ""
    #expect(first.hasSuffix("-a: (hidden)\n-(2 hidden lines)\n-  --pin= (hidden)\n+a: 1\n same\n"))
    for number in 2...3 {
      let next = try await sandbox.converge(Self.open("a: \(number)\nsame\n")).first?.diff ?? ""
      #expect(next.hasSuffix("-a: \(number - 1)\n+a: \(number)\n same\n"))
    }
  }
}
