// SPDX-License-Identifier: Apache-2.0

import Catalog
import ClusterAPI
import Components
import Manifests
import Planner
import Testing
import Values

@testable import Engine

/// What `plan` and `up` make of the answers of a real API server.
@Suite(.enabled(if: RealAPIServer.folder != nil, "KUBEWRIGHT_PROGRAMS has no API server and etcd"))
struct ManifestRealProgramTests {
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
    }
  }
}

private struct Cluster {
  let api: KubernetesAPI
  let method: ApplyMethod

  private func compare(_ text: String, minor: Minor? = nil) async throws -> ObjectComparison {
    let read = ManifestReader.read(text: text, file: "m.yaml")
    try #require(read.faults.isEmpty, "\(read.faults)")
    let objects = ApplyOrder.sorted(read.objects).map {
      $0.labelled(ApplySet.memberLabel, ApplySet.id)
    }
    return try await ObjectComparison(
      wanted: [.addons: objects],
      pruning: .now(except: []),
      method: method,
      minor: minor,
      api
    )
  }

  private func fault(_ text: String) async throws -> String {
    try await compare(text).faults.map(\.description).joined(separator: "\n")
  }

  /// Applies the manifests, and returns the plan's lines for the objects called `name`.
  @discardableResult
  private func up(_ text: String, about name: String = "") async throws -> [String] {
    let comparison = try await compare(text)
    try #require(comparison.faults.isEmpty, "\(comparison.faults)")
    let application = ObjectApplication(comparison: comparison) { _ in }
    let changes = comparison.changes[.addons] ?? []
    try await application.apply(.objects, api)
    try await application.apply(.addons, api)
    try await application.remove(changes, api)
    return changes.filter { ($0.name + $0.summary).contains("/\(name)") }.map(\.summary)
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
