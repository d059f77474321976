// SPDX-License-Identifier: Apache-2.0

import Essentials
import TestSupport
import TestTraits
import Testing
import Values

@testable import AWS

/// Resolves the same settings with botocore and with Kubewright, against one server on loopback.
@Suite(.needsPackages) struct BotocoreTests {
  private struct Run: Encodable {
    let profile: String?
    let environment: [String: String]
  }

  /// The files that examples name; the token cache is named by the SHA-1 of the start URL.
  private static let files = [
    "token": "a-jwt", "other-token": "other",
    "ec2": "AWSAccessKeyId=EC2\nAWSSecretKey=s\n",
    "boto": "[Credentials]\naws_access_key_id = BOTO\naws_secret_access_key = s\n",
    ".aws/sso/cache/1c5a689b7bb92284d0c514c4b1c1e1ce96d9621f.json":
      #"{"accessToken": "a", "expiresAt": "2099-01-01T00:00:00Z"}"#,
  ]

  @Test("both find the same credentials, or both find none")
  func same() async throws {
    let examples = CredentialExample.pairs + CredentialExample.details
    let server = try await LoopbackServer(BotocoreReference.server)
    let home = try await Self.home()
    let runs = try examples.enumerated().map { number, example in
      try Self.run(example, number: number, home: home, server: server.endpoint.description)
    }
    let result = try await Command.run(
      ["python3", "-X", "utf8", "-c", BotocoreReference.resolver],
      input: String(decoding: try JSONEncoder().encode(runs), as: UTF8.self)
    )
    let lines = result.output.split(separator: "\n").map(String.init)
    try #require(lines.count == examples.count, "\(result.error)")
    for (example, (run, theirs)) in zip(examples, zip(runs, lines)) {
      #expect(theirs.prefix { $0 != " " } == example.key ?? "none", "botocore: \(example.name)")
      do {
        let keys = try await AWSContext.with(
          .init(profile: run.profile),
          environment: run.environment
        ) { try await $0.credentials.current() }
        let secrets = [keys.secretAccessKey, keys.sessionToken].map { $0?.revealText() ?? "-" }
        #expect(([keys.accessKeyID] + secrets).joined(separator: " ") == theirs, "\(example.name)")
      } catch let failure as Failure {
        #expect(theirs == "none", "\(example.name): \(failure)")
      }
    }
    withExtendedLifetime((server, home)) {}
  }

  private static func home() async throws -> Scratch {
    let home = try Scratch()
    for (name, text) in files { try home.write(text, to: name) }
    let python = try await Command.run("python3", "-c", "import sys; print(sys.executable, end='')")
    try home.write("#!\(python.output)\n\(BotocoreReference.export)", to: "aws", mode: 0o700)
    try home.write(
      #"""
      #!/bin/sh
      printf '{"Version": 1, "AccessKeyId": "%s", "SecretAccessKey": "s%s"%s}' \
        "$1" "$AWS_USE_FIPS_ENDPOINT" "$2"
      """#,
      to: "give",
      mode: 0o700
    )
    return home
  }

  /// Writes an example's files; `HOME/` and `SERVER/` in it stand for the directory and the server.
  private static func run(
    _ example: CredentialExample,
    number: Int,
    home: Scratch,
    server: String
  ) throws -> Run {
    func filled(_ text: String) -> String {
      text.replacing("HOME/", with: "\(home.path)/").replacing("SERVER/", with: "\(server)/")
    }
    try home.write(filled(example.config), to: "config-\(number)")
    try home.write(filled(example.credentials), to: "credentials-\(number)")
    let common = [
      "HOME": home.path, "PATH": home.path, "NUMBER": "\(number)", "BOTO_CONFIG": "~/none",
      "AWS_CONFIG_FILE": "~/config-$NUMBER",
      "AWS_SHARED_CREDENTIALS_FILE": "${HOME}/credentials-\(number)",
      "AWS_DEFAULT_REGION": "us-west-2", "AWS_ENDPOINT_URL": server,
      "AWS_EC2_METADATA_SERVICE_ENDPOINT": server,
    ]
    return Run(
      profile: example.option,
      environment: common.merging(example.environment.mapValues(filled)) { $1 }
    )
  }
}
