// SPDX-License-Identifier: Apache-2.0

import EKSDiagnosis
import Essentials
import TestSupport
import TestTraits
import Testing
import Values

/// Checks the `aws` commands that we tell users to run, with the AWS CLI's own parser.
@Suite(.needsPackages) struct AWSCommandTests {
  private static let directory = URL(filePath: #filePath).deletingLastPathComponent()

  /// Returns the commands in files, each with `ok` or its fault.
  private func check(_ paths: [String]) async throws -> [(verdict: String, place: String)] {
    let script = Self.directory.appending(path: "aws_commands.py").path
    let result = try await Command.run(["python3", "-X", "utf8", script] + paths)
    try #require(result.exitCode == 0, "\(result.error)")
    return result.output.split(separator: "\n").map { line in
      let verdict = line.prefix { $0 != "\t" }
      return (String(verdict), String(line.dropFirst(verdict.count + 1)))
    }
  }

  @Test("the commands in messages and documentation are valid")
  func ours() async throws {
    let root = Self.directory.appending(path: "../../..").standardized.path
    var paths = ["\(root)/README.md"]
    for directory in ["Sources", "docs"] {
      paths += try FileManager.default.subpathsOfDirectory(atPath: "\(root)/\(directory)")
        .filter { $0.hasSuffix(".swift") || $0.hasSuffix(".md") }.map {
          "\(root)/\(directory)/\($0)"
        }
    }
    // The operation of these commands is chosen at run time.
    let role = try #require(CallerARN("arn:aws:sts::123456789012:assumed-role/node/i-0abc"))
    let assembled =
      [AccessMapping.Part.node, .hybridNode, .administrator].map {
        AccessMapping(cluster: "prod", region: "us-west-2", part: $0).text(for: role)
      }
    let scratch = try Scratch()
    paths.append(try scratch.write(assembled.joined(separator: "\n"), to: "assembled"))

    let commands = try await check(paths)
    for command in commands { #expect(command.verdict == "ok", "\(command.place)") }
    for source in [".swift\t", ".md\t", "assembled\t"] {
      #expect(commands.contains { $0.place.contains(source) })
    }
  }

  @Test("the check finds each kind of fault, also in a command of several parts")
  func faults() async throws {
    let wrong = [
      "eks describe-clusters --name \\(name)": "invalid choice",
      "eks describe-cluster --name a --cluster b": "unknown options",
      "eks describe-cluster --region \\(region)": "required",
      "eks describe-cluster --name a --query cluster.url": "has no url",
      "ec2 modify-instance-metadata-options --instance-id ID --http-endpoint on": "none of",
      "ec2 create-tags --resources ID --tags Name=a,Value=b": "unknown name",
      "sso login --browser": "unknown options",
    ].sorted { $0.key < $1.key }
    let list = #"["aws", "ec2", "delete-tags", "--resources"] + ids + ["--tag-list", tags[0]]"#
    let source = wrong.map { "remedy: \"run aws\"\n  + \" \($0.key)\"," }.joined(separator: "\n")
    let scratch = try Scratch()
    let commands = try await check([try scratch.write(list + source, to: "Wrong.swift")])
    try #require(commands.count == 1 + wrong.count)
    for (command, expected) in zip(commands, ["--tag-list"] + wrong.map(\.value)) {
      #expect(command.verdict.lowercased().contains(expected), "\(command.place)")
    }
  }
}
