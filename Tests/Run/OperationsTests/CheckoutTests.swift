// SPDX-License-Identifier: Apache-2.0

import Conversion
import Essentials
import Spec
import TestSupport
import Testing

@testable import Operations

struct CheckoutTests {
  private static let docs =
    "/" + #filePath.split(separator: "/").dropLast(4).joined(separator: "/") + "/docs"

  private static func page(_ name: String) throws -> String {
    String(decoding: try Data(contentsOf: URL(filePath: "\(docs)/\(name)")), as: UTF8.self)
  }

  /// The files of the manual that hold no secret, and the formats that follow `-o`.
  private static let harmless: Set<String> = [
    "audit.yaml", "certificates/rack-1.crt", "cluster.yaml", "hosts.json", "multipath.conf",
    "plan.json", "rack-1.csr", "rack-1.ext", "registry-ca.crt", "report.sh", "team.conf",
    "go-template", "json", "prometheus", "text", "yaml",
  ]

  /// All other files that the manual's commands write or its specs name.
  ///
  /// A file that is new in the manual must be ignored by git, or else be listed as harmless.
  private static func secretsOfTheManual() throws -> [String] {
    let pages = try FileManager.default.contentsOfDirectory(atPath: docs).filter {
      $0.hasSuffix(".md")
    }
    let text: String = try (pages + ["../README.md"]).map(page).joined()
    let commands: String = text.split(separator: "```")
      .filter { $0.hasPrefix("sh\n") || $0.hasPrefix("console\n") }.joined()
    let patterns: [(String, Regex<(Substring, Substring)>)] = [
      (commands, #/ (?:>>? ?|-(?:o|out|keyout|-output|-save|-passphrase-file) )(\w[\w./-]*)/#),
      (text, #/(?:[a-z]File|from): (\w[\w./-]*)/#), (text, #/(\w+\.secret\.\w+)/#),
      (text, #/`((?:out|keys)/[\w./-]+)`/#),
    ]
    let names: [String] = patterns.flatMap { source, pattern -> [String] in
      let names: [String] = source.matches(of: pattern).map { String($0.output.1) }
      #expect(!names.isEmpty)
      return names
    }
    // A directory appears through its files.
    return names.filter { name in
      !harmless.contains(name) && !names.contains { $0.hasPrefix("\(name)/") }
    }
  }

  private static func staged(in directory: Scratch) async throws -> Set<String> {
    let script = #"cd "$0" && git init -q && git -c core.excludesFile= add -A && git ls-files"#
    let result = try await Command.run("sh", "-c", script, directory.path)
    try #require(result.exitCode == 0, "\(result.error)")
    return Set(result.output.split(separator: "\n").map(String.init))
  }

  @Test(arguments: [nil, "", "notes", "notes\r\n*.backup\r\n"] as [String?])
  func gitStagesNoSecret(existing: String?) async throws {
    let directory = try Scratch()
    if let existing { try directory.write(existing, to: ".gitignore") }
    let open: [String] = [
      "cluster.yaml", "multipath.conf", "team.conf", "ca.crt", "apps/token/a.yaml",
    ]
    let secrets: [String] = [
      ".kubewright/c/pki/encryption/key1", "c-20261218T155103Z.backup", "passphrase", "admin.conf",
      "etcd-20261218T155103Z.db", "etcd-20261218T155103Z.state", "before-v1.34.3.db",
      "kube-vip.conf", "ca.key", "certificates/rack-1.key", "id [1]", "keys/maintenance",
      "keys/passphrase",
    ]
    for name in try open + secrets + Self.secretsOfTheManual() {
      try directory.write("x", to: name)
    }
    let checkout = Checkout(ofSpec: "\(directory.path)/cluster.yaml")
    try checkout.ignoreSecrets(and: ["id [1]"])
    #expect(try await Self.staged(in: directory) == Set(open + [".gitignore"]))
    let text = try directory.text(of: ".gitignore")
    #expect(text.hasPrefix(existing ?? "#") && !text.contains("notes#"))
    try checkout.ignoreSecrets()
    #expect(try directory.text(of: ".gitignore") == text)
  }

  @Test func aConversionStagesOnlyItsSpec() async throws {
    let source = try Scratch()
    let directory = try Scratch()
    defer { source.remove() }
    let file = try source.write(
      "configs: {r.example: {auth: {username: u, password: p}}}",
      to: "r.yaml"
    )
    var choices = Conversion.Choices()
    choices.logins = [
      SSHSpec(address: "192.0.2.1", identityFile: try directory.write("x", to: "id"))
    ]
    let (conversion, _) = try await ConvertOperation(from: [file], to: "\(directory.path)/c.yaml")
      .run(
        choices
      )
    #expect(conversion.files.count == 1)
    #expect(
      conversion.text.contains("identityFile: id")
    )
    #expect(try await Self.staged(in: directory) == [".gitignore", "c.yaml"])
  }

  @Test func theManualHasTheSameLines() throws {
    let lines: String = Checkout.secrets.joined(separator: "\n")
    #expect(try Self.page("secrets.md").contains("```gitignore\n\(lines)\n```"))
  }

  @Test(arguments: [
    ("/home/ann/prod", "/home/ann/.ssh/id", "~/.ssh/id"),
    ("/home/ann", "/home/ann/.ssh/id", "~/.ssh/id"),
    ("/home/ann/prod", "/home/ann/prod/../.ssh/id", "~/.ssh/id"),
    ("/home/ann/prod", "/home/ann/prod/./keys/id", "keys/id"),
    ("/srv", "/home/anna/id", "/home/anna/id"), ("/srv", "~/id", "~/id"), ("/srv", "./id", "id"),
    ("/home/ann/prod", "../id", "../id"),
    ("", "/etc/id", "/etc/id"),
  ])
  func aKeyIsFoundInAClone(directory: String, key: String, wanted: String) {
    #expect(
      Checkout(ofSpec: "\(directory)/cluster.yaml").portable(key, home: "/home/ann") == wanted
    )
  }
}
