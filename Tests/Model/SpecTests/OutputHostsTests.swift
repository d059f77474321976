// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Spec

/// `hostsFrom` with the shapes that `terraform output -json` prints.
struct OutputHostsTests {
  private static func read(_ outputs: [String: String], keys: String = "") -> SpecResult {
    let members = outputs.sorted { $0.key < $1.key }.map {
      #""\#($0.key)": {"sensitive": false, "type": "any", "value": \#($0.value)}"#
    }
    return read(file: "{\(members.joined(separator: ",\n"))}", keys: keys)
  }

  private static func read(file: String, keys: String = "") -> SpecResult {
    let text = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: a}
      spec:
        kubernetes: {version: v1.34.3}
        hostDefaults: {roles: [etcd, control-plane, worker]}
        groups: {control: {labels: {a: b}}, workers: {roles: [worker]}}
        hostsFrom: {file: h.json, \(keys)}
      """
    return SpecReader.read(text: text, file: "c.yaml", hosts: (file, "h.json"))
  }

  /// Returns each host as `NAME ADDRESS:PORT ROLES`.
  private static func hosts(_ result: SpecResult) -> [String] {
    #expect(result.diagnostics.filter { $0.severity == .error } == [])
    return (result.spec?.hosts ?? []).map {
      "\($0.name) \($0.ssh?.address ?? ""):\($0.ssh?.port ?? 0) \($0.roles.count)"
    }
  }

  static let shapes: [(String, String)] = [
    (#"["192.0.2.1"]"#, "ip-192-0-2-1 192.0.2.1:0 3"),
    (#"[["u@192.0.2.1:2222"]]"#, "ip-192-0-2-1-2222 192.0.2.1:2222 3"),
    (#"["2001:db8::"]"#, "ip-2001-db8--0 2001:db8:::0 3"),
    (#"{"name": "c1", "address": "192.0.2.1", "user": "u"}"#, "c1 192.0.2.1:0 3"),
    (#"{"c1": "192.0.2.1"}"#, "c1 192.0.2.1:0 3"),
    (#"{"c1": {"ssh": {"address": "a", "port": "22"}}}"#, "c1 a:22 3"),
    (#"{"c1": {"address": "a", "port": "22"}}"#, "c1 a:22 3"),
    (#"{"control": ["192.0.2.1"], "workers": []}"#, "ip-192-0-2-1 192.0.2.1:0 3"),
    (#""[{\"name\":\"c1\",\"ssh\":\"a\"}]""#, "c1 a:0 3"),
  ]

  @Test(arguments: shapes, ["hosts", "nodes", ""])
  func readsEachShapeUnderAnyName(shape: (String, String), name: String) {
    let others = ["token": #""swordfish""#, "zones": #"["a", "b"]"#, "vip": #""192.0.2.9""#]
    let result =
      name.isEmpty ? Self.read(file: shape.0) : Self.read(others.merging([name: shape.0]) { $1 })
    #expect(Self.hosts(result) == [shape.1])
    #expect(result.resolvedText?.contains("swordfish") == false)
  }

  @Test(arguments: ["", "output: [workers, control]"])
  func outputsWithTheNamesOfGroupsAddUp(keys: String) {
    let outputs = ["control": #"["192.0.2.1"]"#, "workers": #"{"w": "192.0.2.2"}"#]
    let found = Self.hosts(Self.read(outputs, keys: keys))
    #expect(found == ["ip-192-0-2-1 192.0.2.1:0 3", "w 192.0.2.2:0 1"])
  }

  @Test func theKeyChoosesAnOutput() {
    let outputs = ["hosts": #"["192.0.2.1"]"#, "names": #"["A.example"]"#]
    #expect(Self.hosts(Self.read(outputs, keys: "output: names")) == ["a.example A.example:0 3"])
  }

  static let refusals: [([String: String], String, String)] = [
    (["a": #"["192.0.2.1"]"#, "b": #"["192.0.2.2"]"#], "", "outputs 'a', 'b' may all be hosts"),
    (["control": #"["192.0.2.1"]"#, "b": #"["192.0.2.2"]"#], "", "may all be hosts"),
    (["a": #""swordfish""#, "b": "1"], "", "has the outputs 'a', 'b': name one"),
    (["nodes": #"["192.0.2.1"]"#], "output: node", "did you mean 'nodes'"),
    (["hosts": #"{"a": null}"#], "", "hosts.a: is neither an address nor a host"),
    (["hosts": #"["u:swordfish@a"]"#], "", "is neither an address"),
    (["control": #"["192.0.2.1"]"#, "workers": #"[""]"#], "", "is neither an address"),
    (["hosts": #"{"balancers": ["192.0.2.1"]}"#], "", "'balancers' is not in spec.groups"),
    (["kubeone_hosts": #"{"control_plane": {"private_address": [""]}}"#], "", "has no address"),
    (["control": #"["192.0.2.1"]"#], "", "no output for the group 'workers'"),
    (["control": #"["192.0.2.1"]"#, "workers": #""swordfish""#], "", "workers: is a single value"),
  ]

  @Test(arguments: [
    "null", #"["192.0.2.2"]"#, #"{"p": null}"#, #"{"p": {"private_address": "192.0.2.2"}}"#,
    #"{"p": {"private_address": ["192.0.2.2", "192.0.2.3"], "hostnames": ["b"]}}"#,
  ])
  func aDamagedPoolRemovesNoHost(workers: String) {
    var outputs = [
      "kubeone_hosts":
        #"{"control_plane": {"private_address": ["192.0.2.1"], "bastion": "2001:db8::1"}}"#,
      "kubeone_static_workers": #"{"p": {"private_address": []}}"#,
    ]
    #expect(Self.read(outputs).spec?.hosts.first?.ssh?.jump == "[2001:db8::1]")
    outputs["kubeone_static_workers"] = workers
    #expect(Self.read(outputs).spec == nil)
  }

  @Test(arguments: [
    #"{"error": "unauthorized"}"#, #""forbidden""#,
    #"{"control": ["192.0.2.1"], "workers": [], "w": "192.0.2.2"}"#,
  ])
  func refusesAFileThatWouldLoseHosts(file: String) {
    #expect(Self.read(file: file).spec == nil)
  }

  @Test(arguments: ["[]", #"["192.0.2.2"]"#])
  func aNameDoesNotDependOnOtherHosts(workers: String) {
    let result = Self.read(file: #"{"control": "192.0.2.1", "workers": \#(workers)}"#)
    #expect(result.spec?.hosts.first?.name == "ip-192-0-2-1")
  }

  @Test(arguments: [
    ("dns", "", true), ("dns", "output: dns", false), ("control", "output: control", false),
    ("hosts", "", false),
  ])
  func warnsOfAGuessedOutput(name: String, keys: String, warns: Bool) {
    let result = Self.read([name: #"["192.0.2.1"]"#], keys: keys)
    #expect(result.spec != nil)
    #expect(result.diagnostics.contains { $0.message.contains("come from the output") } == warns)
  }

  @Test(arguments: refusals)
  func guessesNothing(outputs: [String: String], keys: String, expected: String) {
    let result = Self.read(outputs, keys: keys)
    let text = result.diagnostics.map(\.description).joined(separator: "\n")
    #expect(result.spec == nil)
    #expect(text.contains(expected) && !text.contains("swordfish"))
  }

  @Test func readsTheOutputsOfKubeOne() throws {
    let result = Self.read([
      "kubeone_api": #"{"endpoint": "192.0.2.9"}"#,
      "kubeone_workers": #"{"pool": {"replicas": 1}}"#,
      "kubeone_hosts": """
      {"control_plane": {"hostnames": ["C1"], "private_address": ["192.0.2.1"], "ssh_user": "u",
      "public_address": ["203.0.113.1"], "ssh_port": "22", "ssh_private_key_file": "",
      "bastion": "203.0.113.9", "bastion_port": 2222, "ssh_hosts_keys": null}}
      """,
      "kubeone_static_workers": #"{"pool": {"private_address": ["192.0.2.2"]}}"#,
    ])
    #expect(Self.hosts(result) == ["c1 203.0.113.1:22 3", "ip-192-0-2-2 192.0.2.2:0 1"])
    let first = try #require(result.spec?.hosts.first)
    #expect(first.nodeIP.description == "192.0.2.1" && first.taints.count == 1)
    #expect(first.ssh?.jump == "u@203.0.113.9:2222" && first.ssh?.identityFile == nil)
    #expect(result.diagnostics.contains { $0.message.contains("kubeone_workers is not used") })
  }

  @Test(arguments: [("", true), (#", "ssh": "a""#, false)])
  func refusesAHostThatIsThisMachine(ssh: String, isLocal: Bool) {
    let result = Self.read(file: #"[{"name": "c1", "nodeIP": "192.0.2.1"\#(ssh)}]"#)
    #expect((result.spec == nil) == isLocal)
    #expect(result.diagnostics.contains { $0.message.contains("c1 has no ssh") } == isLocal)
  }

  @Test func refusesANullThatRemovesTheLogin() {
    let host = #"[{"name": "c1", "group": "control", "nodeIP": "192.0.2.1", "ssh": null}]"#
    #expect(HostsFromTests.read(host).diagnostics.contains { $0.message.contains("c1 has no ssh") })
  }

  @Test(arguments: [(#"["j@a", "b:22"]"#, "j@a,b:22"), ("[]", nil)] as [(String, String?)])
  func jumpHostsMayBeAList(list: String, expected: String?) {
    let result = Self.read(file: #"[{"name": "a", "ssh": {"address": "a", "jump": \#(list)}}]"#)
    #expect(result.spec?.hosts.first?.ssh?.jump == expected)
    #expect((result.spec == nil) == (expected == nil))
  }
}
