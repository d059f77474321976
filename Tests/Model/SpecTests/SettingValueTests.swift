// SPDX-License-Identifier: Apache-2.0

import Essentials
import Spec
import TestSupport
import Testing
import Values

struct SettingValueTests {
  @Test(arguments: SettingExample.parsed + SettingExample.used)
  func aValueIsKeptConvertedOrRefused(row: SettingExample) throws {
    let (value, messages) = row.read()
    switch row.outcome {
    case .kept: #expect(try row.unconverted(row.written)?.yaml == value?.yaml, "\(messages)")
    case .becomes(let text): #expect(try row.unconverted(text) == value, "\(messages)")
    case .refused(let advice):
      #expect(value == nil)
      #expect(messages.count == 1 && messages[0].contains(advice), "\(messages)")
    }
  }

  private static let head = "apiVersion: audit.k8s.io/v1\nkind: Policy\n"
  private static let rules = "rules: [{level: None}]\n"
  private static let flow = "{apiVersion: audit.k8s.io/v1, rules: [{level: None}]}"
  private static let json = #"{"apiVersion": "audit.k8s.io/v1", "rules": [{"level": "None"}]}"#

  /// Policies with a part of their error in Kubernetes 1.34; nil if they have none.
  static let policies: [(String, String?)] = [
    ("", "is empty"),
    ("# later\n", "is empty"),
    ("\(head)rules: [", "is not YAML"),
    ("\(head)rules:\n\t- level: None", "tab"),
    ("```yaml\n\(head)\(rules)", "Markdown"),
    ("\(head)rules: [{level:\u{A0}None}]", "space"),
    (flow, "invalid JSON"),
    ("\n \(flow)", "a:2:3"),
    ("\(json)\n# comment", "invalid JSON"),
    ("\(json.dropLast()),}", "invalid JSON"),
    (json, nil),
    ("---\n\(flow)", nil),
    ("# comment\n\(flow)", nil),
    ("- level: None", "must be a mapping"),
    ("\(rules)", "apiVersion must be"),
    ("apiVersion: audit.k8s.io/v1beta1\n\(rules)", "apiVersion must be"),
    ("apiVersion: audit.k8s.io/v1\nkind: policy\n\(rules)", "kind must be"),
    ("\(head)", "must list a rule"),
    ("\(head)\(rules)omitStages: [Received]", "is not a stage"),
    ("\(head)\(rules)omitManagedFields: 'true'", "true or false"),
    ("apiversion: audit.k8s.io/v1\n\(rules)", nil),
    ("# ours\r\n---\r\n\(head)\(rules)---\nrules: [", nil),
    ("\(head)rules: []\n\(rules)", nil),
    ("\(head)\(rules)omitManagedFields: yes\nomitStages:", nil),
    ("\(head)rules: [{level: metadata}]", "is not a level"),
    ("\(head)rules: [{Level: None}]", "needs a level"),
    ("\(head)rules: [{level: None, verbs: get}]", "must be a list"),
    ("\(head)rules: [{level: None, users: [1000]}]", "must be text"),
    ("\(head)rules: [{level: None, resources: [pods]}]", "must be a mapping"),
    ("\(head)rules: [{level: None, resources: [{group: apps/v1}]}]", "one API group"),
    ("\(head)rules: [{level: None, resources: [{group: '*'}]}]", "one API group"),
    ("\(head)rules: [{level: None, resources: [{resourceNames: [a]}]}]", "needs resources"),
    ("\(head)rules: [{level: None, nonResourceURLs: [healthz]}]", "must begin"),
    ("\(head)rules: [{level: None, nonResourceURLs: [/a*/b]}]", "only at its end"),
    ("\(head)rules: [{level: None, nonResourceURLs: [/a], namespaces: [a]}]", "split the rule"),
    ("\(head)rules: [{level: None, nonResourceURLs: ['*', /a*], resources: []}]", nil),
    ("\(head)rules: [{level: None, resources: [{group: '', resources: [pods/*]}, null]}]", nil),
    ("\(head)rules: [{level: None, verb: [get], omitStages: [Panic]}]", nil),
  ]

  static func errors(_ policy: String, at minor: Minor) -> [String] {
    AuditPolicyCheck(policy, file: "a", at: minor).diagnostics.filter { $0.severity == .error }
      .map(\.description)
  }

  @Test(arguments: policies)
  func aPolicyIsChecked(policy: String, advice: String?) {
    let errors = Self.errors(policy, at: Minor(1, 34))
    #expect(errors.count == (advice == nil ? 0 : 1), "\(errors)")
    if let advice { #expect(errors.joined().contains(advice), "\(errors)") }
  }

  @Test(arguments: [("v1beta1", "apps", 23, 24), ("v1", "apps", 12, 11), ("v1", "*", 36, 35)])
  func aPolicyDependsOnTheMinor(version: String, group: String, good: Int, bad: Int) {
    let policy = """
      apiVersion: audit.k8s.io/\(version)
      rules: [{level: None, resources: [{group: '\(group)'}]}]
      """
    #expect(Self.errors(policy, at: Minor(1, good)).isEmpty)
    #expect(Self.errors(policy, at: Minor(1, bad)).count == 1)
  }
}

/// Checks the tables of `SettingValueTests` against real binaries.
@Suite(
  .enabled(if: RealBinaries.minor != nil, "KUBEWRIGHT_PROGRAMS has no etcd and Kubernetes 1.34")
)
struct SettingRealBinaryTests {
  @Test(arguments: SettingExample.parsed)
  func theBinaryAcceptsWhatIsKeptAndWhatIsConverted(row: SettingExample) async throws {
    func ask(_ value: JSONValue) async throws -> Command.Result {
      let flag = "--\(row.name)=\(value.string ?? "")"
      let file = JSONValue.object([row.name: value]).yaml
      return try await RealBinaries.ask(row.place.rawValue, row.place.isFile ? file : flag)
    }
    let written = try #require(try row.unconverted(row.written))
    let answer = try await ask(written)
    #expect((answer.exitCode == 0) == (row.outcome == .kept), "\(answer)")
    if let converted = row.read().value, converted != written {
      let second = try await ask(converted)
      #expect(second.exitCode == 0, "\(second)")
    }
  }

  @Test(arguments: SettingValueTests.policies.map(\.0))
  func theAPIServerRefusesTheSamePolicies(policy: String) async throws {
    let errors = SettingValueTests.errors(policy, at: try #require(RealBinaries.minor))
    let answer = try await RealBinaries.ask("policy", policy)
    #expect((answer.exitCode == 0) == errors.isEmpty, "\(errors) \(answer)")
    #expect(errors.isEmpty || answer.output.contains("loading audit policy file"), "\(answer)")
  }
}

private enum RealBinaries {
  static let directory = ProcessInfo.processInfo.environment["KUBEWRIGHT_PROGRAMS"] ?? "/dev/null"

  /// Nil without etcd, and for a release that is older than the tables.
  static let minor: Minor? = {
    let script = "\(Shell.command(["cd", directory])) && test -x etcd && ./kubelet --version"
    let said = String(decoding: (try? Command.shell(script))?.output ?? [], as: UTF8.self)
    return said.split(whereSeparator: \.isWhitespace)
      .compactMap { KubernetesVersion(String($0))?.minor }.first { $0 >= Minor(1, 34) }
  }()

  static func ask(_ place: String, _ input: String) async throws -> Command.Result {
    let tests = #filePath.split(separator: "/").dropLast(3).joined(separator: "/")
    let script = "/\(tests)/Fixtures/accepts.sh"
    return try await Command.run(["sh", script, directory, place], input: input)
  }
}
