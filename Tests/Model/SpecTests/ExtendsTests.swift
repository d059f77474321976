// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Spec

struct ExtendsTests {
  private static let base = """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: base}
    spec:
      kubernetes: {version: v1.34.3}
      controlPlane: {extraSANs: [a.example, b.example]}
      audit: {maxAge: 7, maxSize: 5}
      registries: [{name: a.example, caFile: a.crt}]
      charts:
        - {name: shop, chart: shop, values: {a: 1, b: {c: 2}}}
        - {name: db, chart: db, values: db.yaml}
      hosts:
        - {name: a, ssh: "u@192.0.2.1", roles: [etcd, control-plane, worker], labels: {x: "1"}}

    """

  private static func read(_ text: String, _ files: [String: String] = ["base.yaml": base])
    -> SpecResult
  {
    SpecReader.read(text: text, file: "env/dev.yaml") { path in
      guard let text = files[path] else { throw Failure(.invalidInput, "no such file") }
      return BaseFile(identity: path, text: text)
    }
  }

  private static func value(_ keys: String, with overlay: String) throws -> JSONValue {
    let result = read("extends: base.yaml\nspec: {\(overlay)}")
    let spec = try #require(result.spec, "\(result.diagnostics)")
    #expect(SpecReader.read(text: result.resolvedText ?? "", file: "").spec == spec)
    var value = ClusterModel.codec.write(spec)["spec"]
    for key in keys.split(separator: ".") {
      if let index = Int(key) { value = value?[index] } else { value = value?[String(key)] }
    }
    return value ?? .null
  }

  static let merges: [(String, String, JSONValue)] = [
    ("audit: {maxAge: 9}", "audit", ["maxAge": 9, "maxBackup": 10, "maxSize": 5]),
    ("audit: {maxAge: null}", "audit.maxAge", 30),
    ("controlPlane: {extraSANs: [c.example]}", "controlPlane.extraSANs", ["c.example"]),
    (
      "hosts: [{name: a, ssh: {port: 2}}]", "hosts.0.ssh",
      ["address": "192.0.2.1", "port": 2, "user": "u"]
    ),
    ("hosts: [{name: a, labels: {x: null, z: '2'}}]", "hosts.0.labels", ["z": "2"]),
    ("hosts: [{name: b, ssh: b, roles: [worker]}]", "hosts.1.name", "b"),
    ("registries: [{name: a.example, caFile: b.crt}]", "registries.0.caFile", "b.crt"),
    (
      "charts: [{name: shop, values: {b: {d: 3}}}]", "charts.0.values",
      ["a": 1, "b": ["c": 2, "d": 3]]
    ),
    (
      "charts: [{name: shop, values: {a: null, e: null}}]", "charts.0.values",
      ["b": ["c": 2], "e": .null]
    ),
    ("charts: [{name: db, values: {a: 1}}]", "charts.1.values", ["db.yaml", ["a": 1]]),
    ("charts: [{name: db, values: own.yaml}]", "charts.1.values", "own.yaml"),
    ("charts: [{name: db, namespace: x}]", "charts.1.namespace", "x"),
    ("charts: [{name: db}, {name: db, namespace: x, chart: c}]", "charts.2.chart", "c"),
    ("charts: [{name: shop, values: []}]", "charts.0.values", .null),
    ("charts: []", "charts", []), ("charts: null", "charts", []),
    ("maintenance: null, etcd: {snapshots: {keep: null}}", "audit.maxAge", 7),
    ("hosts: [{name: a, labels: {y: null}, taints: null}]", "hosts.0.labels", ["x": "1"]),
    (
      "hostDefaults: {labels: {y: '2'}}, hosts: [{name: a, labels: {y: null}}]", "hosts.0.labels",
      ["x": "1"]
    ),
  ]

  @Test(arguments: merges)
  func merge(overlay: String, keys: String, wanted: JSONValue) throws {
    #expect(try Self.value(keys, with: overlay) == wanted)
  }

  @Test func aBaseOfTwoBasesCountsOnce() {
    let files = [
      "base.yaml": Self.base, "a.yaml": "extends: base.yaml\nspec: {audit: {maxAge: 1}}",
      "b.yaml": "extends: base.yaml\nspec: {audit: {maxSize: 2}}",
    ]
    let audit = Self.read("extends: [a.yaml, b.yaml]", files).spec?.audit
    #expect(audit == AuditSpec(maxAge: 1, maxSize: 2))
  }

  /// The same keys in a file of the spec's own directory are the reference.
  @Test(arguments: [
    ("../common/", "f", "../common/f"), ("a/", "./f", "a/f"), ("a/", "/f", "/f"),
    ("a/", "~/f", "~/f"),
  ])
  func everyPathIsRelativeToItsFile(directory: String, written: String, meant: String) throws {
    func text(_ path: String) -> String {
      """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: one}
      spec:
        kubernetes: {version: v1.34.3}
        pki: {userAuthorities: \(path)}
        audit: {policyFile: \(path)}
        controlPlane: {oidc: {issuerURL: "https://a.example", clientID: a, caFile: \(path)}}
        network: {httpProxy: {url: "http://p.example", login: {username: u, passwordFile: \(path)}}}
        artifacts: {sources: [published, {directory: \(path)}, {bundle: \(path)}]}
        registries: [{name: r.example, caFile: \(path), login: {username: u, passwordFile: \(path)}}]
        manifests: [\(path), "https://a.example/a@sha256:\(Digest(of: ""))"]
        charts:
          - {name: a, chart: \(path), values: [\(path), {file: f}]}
          - {name: b, chart: b, version: 1.0.0, repository: "https://a.example", login: {username: u, passwordFile: \(path)}}
        hostDefaults: {ssh: {identityFile: \(path)}}
        groups: {g: {system: {files: [{path: /etc/a, from: \(path)}]}}}
        hosts: [{name: a, group: g, ssh: a, roles: [etcd, control-plane, worker]}]
      """
    }
    let result = Self.read("extends: \(directory)b.yaml", ["\(directory)b.yaml": text(written)])
    let spec = try #require(result.spec, "\(result.diagnostics)")
    #expect(spec == SpecReader.read(text: text(meant), file: "").spec)
  }

  static let faults: [(String, [String: String], String)] = [
    (
      "extends: x.yaml", [:],
      "env/dev.yaml:1:10: error: extends: cannot read env/x.yaml: no such file"
    ),
    (
      "extends: a.yaml", ["a.yaml": "extends: b.yaml", "b.yaml": "extends: a.yaml"],
      "env/a.yaml -> env/b.yaml -> env/a.yaml"
    ),
    ("extends: a.yaml", ["a.yaml": "# nothing"], "env/a.yaml is empty"),
    ("extends: a.yaml", ["a.yaml": "[1]"], "env/a.yaml:1:1: error: must be a mapping"),
    ("extends: a.yaml", ["a.yaml": "a: [\n"], "env/a.yaml:"),
    ("extends: {a: b}", [:], "must be a file"),
    (#"extends: common\base.yaml"#, [:], "separate directories with /"),
    ("extends: https://a.example/base.yaml", [:], "must be a local file"),
    ("extends: a.yaml\nspec: {maintenence: null}", ["a.yaml": base], "is unknown"),
    ("extends: a.yaml\nspec: *a", ["a.yaml": "spec: &a {}"], "holds only within its file"),
    (
      "extends: a.yaml", ["a.yaml": base.replacing("maxAge: 7", with: "maxAge: x")],
      "env/a.yaml:7:19: error: spec.audit.maxAge"
    ),
    (
      "extends: a.yaml\nspec:\n  audit:\n", ["a.yaml": base],
      "env/dev.yaml:3:9: error: spec.audit: is empty"
    ),
    ("extends: a.yaml\nspec: {audit: {maxAge: 1, maxAge: 2}}", ["a.yaml": base], "is given twice"),
    (
      "extends: a.yaml\nspec: {hosts: [{name: a}, {name: a}]}", ["a.yaml": base], "already the name"
    ),
    (
      "extends: a.yaml\nspec: {charts: [{name: db, values: {a: 1, a: 2}}]}", ["a.yaml": base],
      "is given twice"
    ),
  ]

  @Test(arguments: faults)
  func fault(text: String, files: [String: String], message: String) {
    let result = Self.read(text, files)
    #expect(result.spec == nil)
    #expect(
      result.diagnostics.contains { $0.description.contains(message) },
      "\(result.diagnostics)"
    )
  }

  @Test(arguments: ["prod.yaml", "[prod.yaml]"])
  func aThirdLayerReplacesOnlyTheFileOfValues(written: String) throws {
    let region = "extends: base.yaml\nspec: {charts: [{name: shop, values: eu.yaml}]}"
    let result = Self.read(
      "extends: region.yaml\nspec: {charts: [{name: shop, values: \(written)}]}",
      ["base.yaml": Self.base, "region.yaml": region]
    )
    let values = try #require(result.spec).charts[0].values.map(\.written)
    #expect(values == [["a": 1, "b": ["c": 2]], "prod.yaml"])
  }

  @Test(arguments: [
    ("{name: web-1}", false), ("{name: web-l}", true), ("{name: c, ssh: c}", false),
    ("{name: c, ssh: null}", false),
  ])
  func aHostThatMatchesNothingIsRefused(entry: String, isTypo: Bool) {
    let base = Self.base.replacing("{name: a, ssh", with: "{name: web-1, ssh")
    let result = Self.read(
      "extends: base.yaml\nspec: {hostDefaults: {roles: [worker], nodeInterface: eth1}, "
        + "hosts: [\(entry)]}",
      ["base.yaml": base]
    )
    #expect((result.spec == nil) == isTypo, "\(result.diagnostics)")
    #expect(result.diagnostics.compactMap(\.suggestion) == (isTypo ? ["web-1"] : []))
  }

  @Test(arguments: [(63, true), (64, false)])
  func aSharedBaseCountsOnceTowardsTheLimit(count: Int, isValid: Bool) {
    let names = (0..<count).map { "\($0).yaml" }
    var files = Dictionary(uniqueKeysWithValues: names.map { ($0, "extends: base.yaml") })
    files["base.yaml"] = Self.base
    #expect((Self.read("extends: \(names)", files).spec != nil) == isValid)
  }

  @Test func theLimitsHoldAcrossFiles() {
    let text = String(repeating: "x", count: 1 << 20)
    var files = ["base.yaml": Self.base]
    for key in ["a", "b"] {
      let values = "[&t \(text)" + String(repeating: ", *t", count: 8) + "]"
      files[key] = "spec: {charts: [{name: shop, values: {\(key): \(values)}}]}"
    }
    #expect(Self.read("extends: [base.yaml, a]", files).spec != nil)
    let found = Self.read("extends: [base.yaml, a, b]", files).diagnostics.map(\.message)
    #expect(found.count == 1 && found[0].hasPrefix("the merged spec has more than 16 MiB"))
  }

  @Test func pathsOfAHostsFileAreRelativeToTheBaseThatNamesIt() throws {
    let hosts =
      #"[{"name": "b", "roles": ["worker"], "ssh": {"address": "b", "identityFile": "k"}}]"#
    let result = SpecReader.read(text: "extends: ../a/b.yaml", file: "c", hosts: (hosts, "h")) {
      BaseFile(identity: $0, text: Self.base + "  hostsFrom: {file: h}\n")
    }
    #expect(try #require(result.spec).hosts[1].ssh?.identityFile == "../a/k")
  }

  @Test func aKeyIsLocatedInItsFile() throws {
    let spec = try #require(Self.read("extends: base.yaml\nspec: {audit: {maxAge: 9}}").spec)
    let keys = ["spec.audit.maxAge", "spec.audit.maxSize", "spec.hosts[].labels", "spec.etcd"]
    #expect(
      keys.map { spec.located($0, on: spec.hosts[0]) } == [
        "spec.audit.maxAge (env/dev.yaml:2)", "spec.audit.maxSize (env/base.yaml:7)",
        "spec.hosts[].labels (env/base.yaml:13)", "spec.etcd",
      ]
    )
  }

  @Test(arguments: [
    (#"{"workers": {"value": []}}"#, 1), ("[]", 1), (#"{"hosts": {"value": {}}}"#, 1), ("{}", nil),
    (#"{"workers": {"value": null}}"#, nil),
    (#"[{"name":"b","ssh":"b","roles":["worker"],"annotations":{"n":"\ud83d\ude80"}}]"#, 2),
  ])
  func aPoolIsEmptyOnlyIfItsFileSaysSo(hosts: String, count: Int?) {
    let text = Self.base + "  hostsFrom: {file: h}\n  groups: {workers: {roles: [worker]}}\n"
    #expect(SpecReader.read(text: text, file: "c", hosts: (hosts, "h")).spec?.hosts.count == count)
  }

  @Test func aTrailingCommaHasItsLine() {
    let text = Self.base + "  hostsFrom: {file: h}\n"
    let result = SpecReader.read(text: text, file: "c", hosts: ("[\n \"a\",\n \"b\",\n]\n", "h"))
    #expect(result.diagnostics.map(\.position.description) == ["h:3:5"])
  }

  @Test(arguments: [
    ("controlPlane: {apiPort: 443}", "port 443 from the API"),
    ("hosts: [{name: a, ssh: {port: 80}}]", "port 80 from SSH on a"),
    ("network: {cni: {type: cilium}}", "network.proxy.mode"),
  ])
  func hostPortsTakeNoPortInUse(overlay: String, message: String) {
    let result = Self.read(
      "extends: base.yaml\nspec: {addons: {ingress: traefik-host-ports}, \(overlay)}"
    )
    #expect(result.diagnostics.contains { $0.severity == .error && $0.message.contains(message) })
  }
}
