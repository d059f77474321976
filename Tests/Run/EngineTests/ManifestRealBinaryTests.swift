// SPDX-License-Identifier: Apache-2.0

import Catalog
import ClusterAPI
import Components
import Manifests
import Planner
import Releases
import TestSupport
import Testing
import Values

@testable import Engine
@testable import Objects

/// What `plan` and `up` make of the answers of a real API server.
@Suite(
  .enabled(if: RealAPIServer.directory != nil, "KUBEWRIGHT_PROGRAMS has no API server and etcd")
)
struct ManifestRealBinaryTests {
  /// One server answers all cases, because it takes seconds to start.
  @Test func manifests() async throws {
    try await RealAPIServer.with { api in
      let minor = try #require(try await api.release()).minor
      let isServerSide = Catalog.standard.has(.serverSideApply, at: minor)
      let cluster = Cluster(api: api, method: isServerSide ? .serverSide : .merge)
      try await cluster.reportsMistakes()
      if isServerSide { try await cluster.reportsUnknownFields(at: minor) }
      try await cluster.acceptsWhatTheRunPrepares()
      try await cluster.explainsImmutableFields()
      try await cluster.runsJobsOnce()
      try await cluster.keepsUnrecordedJobs()
      try await cluster.doesOnlyWhatIsListed()
      if minor >= KubernetesVersion(1, 27, 0).minor { try await cluster.namesLosses() }
      if isServerSide { try await cluster.namesAKindWithoutItsWebhook() }
      if isServerSide { try await cluster.repairsAnAggregatedAPI() }
      try await cluster.leavesOutATerminatingNamespace()
    }
  }
}

private struct Cluster {
  let api: KubernetesAPI
  let method: ApplyMethod

  private var reader: ComparisonReader { ComparisonReader(api: api) }

  private func desired(_ text: String, minor: Minor? = nil) throws -> DesiredObjects {
    let read = ManifestReader.read(text: text, file: "m.yaml")
    try #require(read.faults.isEmpty, "\(read.faults)")
    let order = try ChartOrder([], beside: read.objects)
    return DesiredObjects(order: order, pruning: .now(except: []), method: method, minor: minor)
  }

  private func compare(_ text: String, minor: Minor? = nil) async throws -> ObjectComparison {
    try await reader.comparison(of: desired(text, minor: minor))
  }

  private func plan(_ text: String) async throws -> [ObjectChange] {
    try await reader.changes(of: desired(text)).lines.sorted { $0.key < $1.key }.flatMap(\.value)
  }

  private func apply(_ plan: [ObjectChange], of text: String) async throws {
    let run = ObjectStepRunner(desired: try desired(text), timeout: .seconds(60), api: api) { _ in }
    for step in ObjectStep.all(for: plan) { try await run.run(step) }
  }

  private func fault(_ text: String) async throws -> String {
    try await compare(text).faults.map(\.description).joined(separator: "\n")
  }

  /// Applies the manifests, and returns the plan's lines for the objects called `name`.
  @discardableResult
  private func up(_ text: String, about name: String = "") async throws -> [String] {
    let changes = try await plan(text)
    try await apply(changes, of: text)
    return changes.filter { ($0.name + $0.summary).contains("/\(name)") }.map(\.summary)
  }

  func namesAKindWithoutItsWebhook() async throws {
    let schema = "served: true, schema: {openAPIV3Schema: {type: object}}"
    let kind = """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: gears.hooked.test}
      spec:
        group: hooked.test
        scope: Cluster
        names: {kind: Gear, plural: gears}
        versions: [{name: v1, storage: true, \(schema)}, {name: v2, storage: false, \(schema)}]

      """
    func convert(by conversion: JSONValue, works: Bool) async throws {
      let path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/gears.hooked.test"
      _ = try await api.merge(["spec": ["conversion": conversion]], into: path)
      let poll = Poll(until: "the conversion has changed", timeout: .seconds(120)) { _ in }
      while try await api.client.send("GET", "/apis/hooked.test/v2/gears/a").succeeded != works {
        guard try await poll.again("not yet") else { throw poll.failure("not yet") }
      }
    }
    try await up(kind + "---\napiVersion: hooked.test/v1\nkind: Gear\nmetadata: {name: a}\n")
    let removal = try await plan(kind)
    let webhook: JSONValue = [
      "conversionReviewVersions": ["v1"],
      "clientConfig": ["service": ["namespace": "default", "name": "gone"]],
    ]
    try await convert(by: ["strategy": "Webhook", "webhook": webhook], works: false)
    try await Time.$source.withValue(JumpingTime()) {
      let warnings = try await reader.changes(of: desired(kind)).comparison.warnings
      #expect(warnings.map { $0.contains("Gear.hooked.test") } == [true])
      let failure = await #expect(throws: Failure.self) { try await apply(removal, of: kind) }
      #expect(failure?.what.contains("gear/a") == true)
    }
    try await convert(by: ["strategy": "None", "webhook": .null], works: true)
    #expect(try await up(kind, about: "a") == ["no longer in the spec"])
    #expect(try await reader.changes(of: desired(kind)).comparison.warnings == [])
  }

  /// An APIService without its Service hides the objects of a custom kind, until it is reset.
  func repairsAnAggregatedAPI() async throws {
    let kind: String = """
      {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: rules.far.test},
       spec: {group: far.test, scope: Cluster, names: {kind: Rule, plural: rules},
        versions: [{name: v1, storage: true, served: true, schema: {openAPIV3Schema: {type: object}}}]}}

      """
    func object(_ type: String, _ name: String) -> String {
      "---\n{\(type), metadata: {name: \(name)}}\n"
    }
    func rule(_ name: String) -> String { object("apiVersion: far.test/v1, kind: Rule", name) }
    func exists(_ name: String) async throws -> Bool {
      try await api.get("/apis/far.test/v1/rules/\(name)") != nil
    }
    func route(to service: JSONValue) async throws {
      let spec: JSONValue = ["service": service, "insecureSkipTLSVerify": .bool(service != .null)]
      let labels: JSONValue = ["kube-aggregator.kubernetes.io/automanaged": .null]
      _ = try await api.merge(
        ["metadata": ["labels": labels], "spec": spec],
        into: "/apis/apiregistration.k8s.io/v1/apiservices/v1.far.test"
      )
      let poll = Poll(until: "the route has changed", timeout: .seconds(120)) { _ in }
      while try await api.client.send("GET", "/apis/far.test/v1").succeeded != (service == .null) {
        guard try await poll.again("not yet") else { throw poll.failure("not yet") }
      }
    }
    try await up(kind + rule("old") + rule("kept"))
    // The definition leaves the spec and is kept, as an aggregated API has none.
    try await up(rule("old") + rule("kept"))
    try await route(to: ["namespace": "default", "name": "gone"])

    let text: String =
      rule("kept") + rule("new") + object("apiVersion: v1, kind: ConfigMap", "repair")
    let changes: [ObjectChange] = try await plan(text)
    #expect(changes.suffix(2).map(\.name) == ["rule/kept", "rule/new"])
    #expect(!changes.contains { $0.name == "rule/old" })
    let failures = await #expect(throws: Failures.self) {
      try await Time.$source.withValue(JumpingTime()) { try await apply(changes, of: text) }
    }
    #expect(failures?.description.contains("rule/new: is not applied") == true)
    #expect(try await api.get("/api/v1/namespaces/default/configmaps/repair") != nil)
    let warnings: [String] = try await reader.changes(of: desired("")).comparison.warnings
    #expect(warnings.map { $0.contains("Rule.far.test") } == [true])

    async let applied: Void = apply(changes, of: text)
    try await route(to: .null)
    try await applied
    #expect(try await [exists("old"), exists("kept"), exists("new")] == [true, true, true])
    #expect(try await up(text, about: "old") == ["no longer in the spec"])
  }

  /// Without controllers, a deleted namespace stays.
  func leavesOutATerminatingNamespace() async throws {
    let namespace = "apiVersion: v1\nkind: Namespace\nmetadata: {name: stuck}\n"
    func map(_ name: String, in namespace: String) -> String {
      "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: \(name), namespace: \(namespace)}\n"
    }
    try await up(namespace + map("moves", in: "default"))
    try await api.delete("/api/v1/namespaces/stuck")
    let condition: JSONValue = [
      "type": "NamespaceDeletionDiscoveryFailure", "status": "True", "message": "metrics is down",
    ]
    _ = try await api.merge(
      ["status": ["conditions": [condition]]],
      into: "/api/v1/namespaces/stuck/status"
    )
    var desired = try desired(namespace + map("moves", in: "stuck") + map("other", in: "default"))
    desired.skippedObjects = try await reader.skippedObjects(in: desired.order)
    let lines = try await reader.changes(of: desired).lines
    #expect(lines[.addons]?.map(\.name) == ["configmap/other -n default"])
    let reason = try #require(desired.skippedObjects.reasons.first).description
    for part in ["metrics is down", "configmap/moves -n stuck", "kubectl get apiservices"] {
      #expect(reason.contains(part))
    }
  }

  private func pod(_ more: String, in namespace: String = "default") -> String {
    """
    apiVersion: v1
    kind: Pod
    metadata: {name: web, namespace: \(namespace)}
    spec:
      automountServiceAccountToken: false
      serviceAccountName: web
      containers:
        - {name: first, image: web}
        - name: second
          image: web
          \(more)

    """
  }

  private func deployment(_ label: String, _ more: String = "", in namespace: String = "default")
    -> String
  {
    """
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web, namespace: \(namespace)}
    spec:
      selector: {matchLabels: {app: \(label)}}
      template:
        metadata: {labels: {app: \(label)}}
        spec:
          containers:
            - {name: first, image: web}
            - name: second
              image: web
              \(more)

    """
  }

  func reportsMistakes() async throws {
    let port = "ports: [{containerPort: 99999}]"
    #expect(try await fault(deployment("a", port)).hasPrefix("m.yaml:13: deployment/web"))
    #expect(try await fault(deployment("a", port, in: "new")).hasPrefix("m.yaml:13: "))
    #expect(try await fault(deployment("a", in: "new")) == "")
    #expect(try await fault(deployment("a", "resources: {limits: {cpu: lots}}")).contains("m.yaml"))
    #expect(try await fault(pod("")).hasPrefix("m.yaml:1: pod/web"))
    for data in ["data: {a: hidden!}", "stringData: [hidden]", "stringData: {a: [hidden]}"] {
      let found = try await fault("{apiVersion: v1, kind: Secret, metadata: {name: a}, \(data)}")
      #expect(found.hasPrefix("m.yaml:1: secret/a") && !found.contains("hidden"), "\(found)")
    }
  }

  func reportsUnknownFields(at minor: Minor) async throws {
    let typo = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: t}\ndat: {a: b}\n"
    #expect(
      try await fault(typo)
        == "m.yaml:4: configmap/t: the API server rejects it: dat: field not declared in schema"
    )
    // The server may name either of two unknown fields.
    let either = try await fault(deployment("a", "imag: a\n          comand: b"))
    #expect(["imag", "comand"].contains { either.contains(".\($0): field not") }, "\(either)")
    #expect(try await fault(deployment("a", "imag: a")).hasPrefix("m.yaml:13: "))
    // The next minor may have the field.
    #expect(try await compare(typo, minor: Minor(1, minor.minor + 1)).faults.isEmpty)
  }

  func acceptsWhatTheRunPrepares() async throws {
    try await up(pod("") + "---\n{apiVersion: v1, kind: ServiceAccount, metadata: {name: web}}")
    func widget(_ field: String) -> String {
      """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: widgets.example.org}
      spec:
        group: example.org
        scope: Namespaced
        names: {kind: Widget, plural: widgets}
        versions:
          - name: v1
            served: true
            storage: true
            schema:
              openAPIV3Schema: {type: object, properties: {\(field): {type: string}}}
      ---
      {apiVersion: example.org/v1, kind: Widget, metadata: {name: a}, \(field): b}
      """
    }
    try await up(widget("color"))
    try await up(widget("size"))
    let found = try await api.get("/apis/example.org/v1/namespaces/default/widgets/a")
    // Without server-side apply, the server drops the field until it has read the new schema.
    #expect(found?["size"]?.string == "b" || method == .merge)
  }

  func explainsImmutableFields() async throws {
    try await up(deployment("a"))
    let found = try await fault(deployment("b"))
    #expect(found.hasPrefix("m.yaml:5: "), "\(found)")
    #expect(found.contains("spec.selector: field is immutable\n"), "\(found)")
    #expect(found.contains("`kubectl delete deployment/web -n default`"))
    #expect(try await !fault(deployment("a", "ports: [{containerPort: 0}]")).contains("delete"))
  }

  private func job(_ name: String, _ word: String, label: String = "a", policy: String = "Never")
    -> String
  {
    """
    apiVersion: batch/v1
    kind: Job
    metadata: {name: \(name), labels: {chart: \(label)}}
    spec:
      template:
        spec:
          restartPolicy: \(policy)
          containers: [{name: main, image: web, command: [echo, \(word)]}]
    """
  }

  private static let jobs = "/apis/batch/v1/namespaces/default/jobs"

  private func uid(of job: String) async throws -> String? {
    try await api.get("\(Self.jobs)/\(job)")?["metadata"]?["uid"]?.string
  }

  func runsJobsOnce() async throws {
    #expect(try await up(job("once", "a"), about: "once") == ["new"])
    let first = try await uid(of: "once")
    #expect(try await compare(job("once", "a")).changes.values.allSatisfy(\.isEmpty))
    #expect(try await up(job("once", "a", label: "b"), about: "once") == ["differs"])
    #expect(try await uid(of: "once") == first)
    #expect(try await fault(job("once", "b", policy: "Always")).hasPrefix("m.yaml:7: "))
    #expect(try await up(job("once", "b"), about: "once") == ["replace it, so that it runs again"])
    #expect(try await ![first, nil].contains(uid(of: "once")))

    // As ttlSecondsAfterFinished does.
    try await api.delete("\(Self.jobs)/once")
    #expect(try await compare(job("once", "b")).changes.values.allSatisfy(\.isEmpty))
    #expect(try await up(job("once", "c"), about: "once") == ["new"])
    try await api.delete("\(Self.jobs)/once")
    #expect(try await up("", about: "once") == ["forget that job/once -n default has run"])
    #expect(try await up(job("once", "c"), about: "once") == ["new"])
  }

  func doesOnlyWhatIsListed() async throws {
    let map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: unlisted}}\n---\n"
    let path = "/api/v1/namespaces/default/configmaps/unlisted"
    let shown = try await plan(job("late", "b"))
    try await up(map + job("late", "a"))
    let first = try await uid(of: "late")
    let failure = await #expect(throws: Failure.self) {
      try await apply(shown, of: job("late", "b"))
    }
    #expect(failure?.why == "it would run again")
    #expect(try await uid(of: "late") == first)
    try await apply(plan(map), of: "")
    #expect(try await uid(of: "late") == nil)
    #expect(try await api.get(path) != nil)
    let withoutMap = try await plan(map + job("late", "c"))
    try await api.delete(path)
    try await apply(withoutMap, of: map + job("late", "c"))
    #expect(try await api.get(path) == nil)
  }

  private func database(_ replicas: Int, _ policy: String) -> String {
    """
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: db}
    spec:
      replicas: \(replicas)
      persistentVolumeClaimRetentionPolicy: {whenDeleted: \(policy), whenScaled: \(policy)}
      selector: {matchLabels: {app: db}}
      template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: db}]}}
      volumeClaimTemplates:
        - metadata: {name: data}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
    """
  }

  /// Creates an object as a controller would; an owner is a ConfigMap, or the Job `maker`.
  private func make(_ kind: String, _ name: String, owners: [String] = []) async throws {
    let references = owners.map { owner -> JSONValue in
      let type: JSONValue =
        owner == "maker"
        ? ["apiVersion": "batch/v1", "kind": "Job"] : ["apiVersion": "v1", "kind": "ConfigMap"]
      return type.merging(["name": .string(owner), "uid": .string(owner)])
    }
    let object: JSONValue = [
      "metadata": ["name": .string(name), "ownerReferences": .array(references)],
      "spec": ["accessModes": ["ReadWriteOnce"], "resources": ["requests": ["storage": "1Gi"]]],
    ]
    _ = try await api.create(object, in: "/api/v1/namespaces/default/\(kind)s")
  }

  func namesLosses() async throws {
    func losses(_ text: String) async throws -> [String] {
      try await plan(text).flatMap(\.losses).map {
        "\($0.isSideEffect ? "" : "asked: ")\($0.kind) \($0.name.split { "/ ".contains($0) }[1])"
      }.sorted()
    }
    let claim = "persistentvolumeclaim"
    for name in ["data-db-0", "data-db-1", "data-db-other-0"] { try await make(claim, name) }
    try await up(database(2, "Retain"))
    #expect(try await losses("") + losses(database(1, "Retain")) == [])
    #expect(try await losses(database(1, "Delete")) == ["deletedVolume data-db-1"])
    let harmless = try await plan("")
    try await up(database(2, "Delete"))
    #expect(try await losses("") == ["deletedVolume data-db-0", "deletedVolume data-db-1"])
    let failure = await #expect(throws: Failure.self) { try await apply(harmless, of: "") }
    #expect(failure?.why?.hasPrefix("that would delete \(claim)/data-db-0") == true)

    let others = """
      {apiVersion: v1, kind: ConfigMap, metadata: {name: root}}
      ---
      {apiVersion: v1, kind: Secret, metadata: {name: key}}
      ---
      {apiVersion: v1, kind: Secret, metadata: {name: metrics-server, namespace: kube-system}}
      ---

      """
    try await up(others + job("maker", "a"))
    try await make("configmap", "middle", owners: ["root"])
    try await make("configmap", "circle", owners: ["circle"])
    try await make(claim, "deep", owners: ["middle"])
    try await make("secret", "shared", owners: ["root", "circle"])
    try await make("secret", "made", owners: ["maker"])
    #expect(
      try await losses(job("maker", "a")) == ["asked: deletedSecret key", "deletedVolume deep"]
    )
    #expect(try await losses(others + job("maker", "b")) == ["deletedSecret made"])
  }

  /// Earlier versions applied Jobs without a record.
  func keepsUnrecordedJobs() async throws {
    try await up(job("old", "a"))
    let first = try await uid(of: "old")
    _ = try await api.merge(["data": .null], into: ApplySet.path)
    #expect(
      try await up(job("old", "a"), about: "old")
        == ["record that it has run; it does not run again"]
    )
    #expect(try await uid(of: "old") == first)
    try await api.delete("\(Self.jobs)/old")
    #expect(try await up(job("old", "a"), about: "old") == [])
  }
}
