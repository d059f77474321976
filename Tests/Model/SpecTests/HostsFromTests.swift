// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Spec

struct HostsFromTests {
  static func text(_ keys: String) -> String {
    """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: a}
    spec:
      kubernetes: {version: v1.34.3}
      hostDefaults: {ssh: {user: ubuntu}, labels: {site: "no"}}
      groups:
        control: {roles: [etcd, control-plane, worker]}
        workers: {roles: [worker], labels: {site: null}}
      \(keys)

    """
  }

  static let key = "hostsFrom: {file: h.json}"

  static func read(_ hosts: String, keys: String = key) -> SpecResult {
    SpecReader.read(text: text(keys), file: "c.yaml", hosts: (hosts, "h.json"))
  }

  static let first =
    #"{"name": "a", "group": "control", "ssh": {"address": "a"}, "nodeIP": "192.0.2.1"}"#
  static let second =
    #"{"name": "b", "group": "workers", "ssh": {"address": "b"}, "nodeIP": "192.0.2.2"}"#
  static let list = "[\(first),\n\(second)]"

  @Test(arguments: [
    list, "[\(second), \(first)]", "[\r\n\t\(first),\r\n\t\(second)\r\n]\r\n",
    #"{"hosts": \#(list)}"#,
    #"{"token": {"value": "swordfish"}, "hosts": {"sensitive": false, "value": \#(list)}}"#,
  ])
  func equalsTheSameHostsInTheSpec(file: String) throws {
    let inline = SpecReader.read(text: Self.text("hosts: \(Self.list)"), file: "c.yaml")
    let expected = try #require(inline.spec)
    #expect(inline.resolvedText == nil)
    let result = Self.read(file)
    #expect(result.diagnostics == [])
    #expect(result.spec == expected)
    let stored = try #require(result.resolvedText)
    #expect(stored == Self.read(Self.list).resolvedText)
    #expect(SpecReader.read(text: stored, file: "").spec == expected)
  }

  @Test func theHostsOfTheSpecComeFirst() {
    let keys = "\(Self.key)\n  hosts: [\(Self.second)]"
    #expect(Self.read("[\(Self.first)]", keys: keys).spec?.hosts.map(\.name) == ["b", "a"])
    let twice =
      "h.json:2:10: error: hosts.b.name: b is already the name of the host at c.yaml:11:20"
    #expect(Self.read(Self.list, keys: keys).diagnostics.map(\.description).contains(twice))
  }

  @Test(arguments: [("", false), (", ssh: null", true)])
  func thisMachineJoinsOnlyIfTheSpecSaysSo(ssh: String, isValid: Bool) {
    let entry = "{name: c, roles: [worker], nodeIP: 192.0.2.3\(ssh)}"
    let text = Self.text("\(Self.key)\n  hosts: [\(entry)]")
      .replacing("ssh: {user: ubuntu}, ", with: "")
    let result = SpecReader.read(text: text, file: "c.yaml", hosts: (Self.list, "h.json"))
    #expect((result.spec != nil) == isValid, "\(result.diagnostics)")
  }

  @Test func anEntryWithoutAnAddressChangesTheHostOfItsName() throws {
    let nodes = #"{"nodes": {"value": {"n0": "192.0.2.11", "n1": "192.0.2.12"}}}"#
    let text = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: a}
      spec:
        kubernetes: {version: v1.34.3}
        hostsFrom: {file: h, output: nodes}
        hostDefaults: {roles: [worker]}

      """
    func read(_ name: String?, in file: String? = nil) -> SpecResult {
      let entry = name.map { "  hosts: [{name: \($0), roles: [etcd, control-plane, worker]}]" }
      return SpecReader.read(text: text + (entry ?? ""), file: "c", hosts: (file ?? nodes, "h"))
    }
    #expect(read(nil).diagnostics.contains { $0.message.contains("its roles in spec.hosts") })
    let hosts = try #require(read("n1").spec).hosts
    #expect(read("n1").diagnostics == [])
    #expect(hosts.map(\.ssh?.address) == ["192.0.2.11", "192.0.2.12"])
    #expect(hosts.map(\.roles.count) == [1, 3])
    for result in [read("n2"), read("n1", in: #"{"nodes": {"value": {}}}"#)] {
      #expect(result.diagnostics.contains { $0.message.contains("is not a host of h,") })
    }
  }

  /// The spec's own host would be a valid cluster.
  @Test func aFileWithoutAllItsHostsIsAnError() {
    let keys = "\(Self.key)\n  hosts: [\(Self.first)]"
    let whole = "[\(Self.second)]"
    #expect(Self.read(whole, keys: keys).spec != nil)
    let others = [
      "{}", "null", "\n", #"{"hosts": null}"#,
      "- \(Self.second)", whole + whole,
    ]
    for file in (0..<whole.count).map({ String(whole.prefix($0)) }) + others {
      let result = Self.read(file, keys: keys)
      #expect(result.spec == nil && result.pending == nil, "\(file)")
      #expect(result.diagnostics.map(\.position.file) == ["h.json"], "\(file)")
    }
  }

  @Test(arguments: [
    ("[control]\na ansible_host=192.0.2.1\n", "ansible-inventory -i INVENTORY --list"),
    (String(repeating: "[", count: 300) + String(repeating: "]", count: 300), "100 levels"),
    (#"[{"name": null, "group": "control", "ssh": "a"}]"#, "hosts[].name: "),
    (#"[{"name": "", "group": "control", "ssh": "a"}]"#, "hosts[].name: "),
  ])
  func namesWhatIsWrongWithTheFile(file: String, expected: String) {
    let found = Self.read(file).diagnostics.map(\.description).joined(separator: "\n")
    #expect(found.contains(expected))
  }

  @Test func anErrorInAChosenAddressPointsIntoTheFile() throws {
    let open = #"{"name": "b", "group": "workers", "ssh": "b"}"#
    let spec = try #require(Self.read("[\(Self.first),\n\(open)]").spec)
    let address = try #require(IPAddress("10.244.0.5"))
    let failure = #expect(throws: Failure.self) {
      _ = try spec.completed(with: ["b": PerFamily(address)])
    }
    let why = try #require(failure?.why)
    #expect(why.hasPrefix("h.json:2:") && why.contains("hosts.b.nodeIP: 10.244.0.5 is inside"))
  }

  @Test(arguments: [
    ("controlPlane: {apiServer: {flags: {event-ttl: soon}}}", true),
    ("controlPlane: {scheduler: {config: {parallelism: many}}}", true),
    ("controlPlane: {keyOfANewerProgram: 1}", false),
  ])
  func aRenewalOverlooksOnlySettings(keys: String, isUsable: Bool) {
    let result = SpecReader.read(text: Self.text("hosts: \(Self.list)\n  \(keys)"), file: "c.yaml")
    #expect(result.spec == nil)
    #expect((result.forRenewal?.hosts.count == 2) == isUsable)
  }

  @Test func withoutTheFileThereIsNoSpec() {
    let result = SpecReader.read(text: Self.text(Self.key), file: "c.yaml")
    #expect(result.spec == nil)
    #expect(result.diagnostics == [])
    #expect(result.pending?.hostsFile == "h.json")
  }

  @Test(arguments: [
    ("", "spec.hosts"), ("hostsFrom: {}", "spec.hostsFrom.file"),
    ("hostsFrom: h.json", "spec.hostsFrom"), ("\(key)\n  hosts: a", "spec.hosts"),
    ("hostsFrom: {file: h.json, groups: [all]}", "spec.hostsFrom.groups"),
  ])
  func refusesWrongKeys(keys: String, path: String) {
    let errors = Self.read(Self.list, keys: keys).diagnostics.filter { $0.severity == .error }
    #expect(errors.map(\.keyPath) == [path])
  }
}
