// SPDX-License-Identifier: Apache-2.0

import Charts
import ClusterAPI
import Manifests
import Planner
import Releases
import TestSupport
import Testing
import Values

@testable import Spec

extension ChartRealBinaryTests {
  @Test func hooksFieldsAndHandoversAreSafe() async throws {
    try await RealAPIServer.with { api in
      let charts = SmallCharts(cluster: try ChartCluster(api))
      try await charts.aHookOutlivesItsResult()
      try await charts.deleteHooksKeepTheirLevel()
      try await charts.ignoredFieldsStay()
      try await charts.valuesOfEverySizeArrive()
      try await charts.aBegunHandoverDeletesNothing()
      try await SmallCharts(cluster: try ChartCluster(api, cni: .cilium)).ciliumChangesItsMinor()
    }
  }
}

private struct SmallCharts {
  let cluster: ChartCluster

  private var api: KubernetesAPI { cluster.api }

  private func job(_ event: String) -> String {
    """
    {apiVersion: batch/v1, kind: Job, metadata: {name: \(event), annotations: {helm.sh/hook: \(event)}},
     spec: {ttlSecondsAfterFinished: 0,
      template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}}

    """
  }

  private func workload(_ kind: String, _ name: String, image: String, _ more: String) -> String {
    """
    {apiVersion: apps/v1, kind: \(kind), metadata: {name: \(name), labels: {k8s-app: \(name)}},
     spec: {selector: {matchLabels: {a: b}}, \(kind == "Deployment" ? "replicas: 1," : "")
      template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: "\(image)"}], \(more)}}}}

    """
  }

  private let map = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: {{ .Release.Name }} }}"

  func aHookOutlivesItsResult() async throws {
    let chart = try cluster.chart("brief", in: "brief", job("pre-install"))
    func lifetime() async throws -> JSONValue? {
      let hook = try await api.get("/apis/batch/v1/namespaces/brief/jobs/pre-install")
      return try #require(hook)["spec"]?["ttlSecondsAfterFinished"]
    }
    await #expect(throws: Failure.self) { try await cluster.up([chart], failing: "pre-install") }
    #expect(try await lifetime() == nil)
    try await cluster.up([chart])
    #expect(try await lifetime() == 0)
    try await cluster.up([])
  }

  func deleteHooksKeepTheirLevel() async throws {
    var leaving = try cluster.chart("leaving", in: "shared", job("post-delete") + map)
    leaving.podSecurity = .privileged
    let staying = try cluster.chart("staying", in: "shared", map)
    func level() async throws -> JSONValue? {
      let labels = try await api.get("/api/v1/namespaces/shared")?["metadata"]?["labels"]
      return labels?["pod-security.kubernetes.io/enforce"]
    }
    try await cluster.up([leaving, staying])
    await #expect(throws: Failure.self) { try await cluster.up([staying], failing: "post-delete") }
    #expect(try await level() == "privileged")
    #expect(try await cluster.up([staying]) == ["post-delete"])
    #expect(try await level() == nil)
    #expect(try await cluster.plan([staying]) == [])
  }

  /// Helm reads its input in blocks of 4096 bytes.
  func valuesOfEverySizeArrive() async throws {
    let template: String =
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: 'has-{{ len (.Values.a | default \"\") }}'}}"
    var chart: ChartSpec = try cluster.chart("sized", in: "default", template)
    let path: String = "\(cluster.scratch.path)/sized.json"
    chart.values = [.file(path)]
    for size in [4095, 4096, 4097, 8192, 65_536, 1 << 20] {
      let length: Int = size - JSONValue.object(["a": ""]).encoded.count
      let values: JSONValue = ["a": .string(String(repeating: "x", count: length))]
      try cluster.scratch.write(String(decoding: values.encoded, as: UTF8.self), to: "sized.json")
      let names: [String] = try await cluster.plan([chart]).map(\.name)
      #expect(names.contains("configmap/has-\(length) -n default"), "\(size) bytes: \(names)")
    }
  }

  func ignoredFieldsStay() async throws {
    let path = "/apis/apps/v1/namespaces/web/deployments/web"
    func chart(_ image: String, ignoring paths: [String]?) throws -> ChartSpec {
      let large = "terminationGracePeriodSeconds: 9007199254740993"
      let template = workload("Deployment", "web", image: image, large)
      var chart = try cluster.chart("web", in: "web", template)
      chart.ignoredFields = paths.map { [.init(kind: "Deployment", paths: $0)] }
      return chart
    }
    func scale(_ replicas: JSONValue, as manager: String) async throws {
      _ = try await api.merge(
        ["spec": ["replicas": replicas]],
        into: "\(path)?fieldManager=\(manager)"
      )
    }
    func drifts(ignoring paths: [String]?) async throws -> Bool {
      try await !cluster.plan([chart("a", ignoring: paths)]).isEmpty
    }
    try await cluster.up([chart("a", ignoring: nil)])
    try await scale(2, as: "my-manager")
    #expect(try await !drifts(ignoring: nil))
    #expect(try await drifts(ignoring: ["/spec/paused"]))
    try await scale(3, as: "keda")
    #expect(try await drifts(ignoring: nil))
    #expect(try await !drifts(ignoring: ["/spec/replicas"]))

    var next = try chart("b", ignoring: ["/spec/replicas"])
    try await cluster.up([next])
    let spec = try #require(try await api.get(path)?["spec"])
    let pod = spec["template"]?["spec"]
    #expect(spec["replicas"] == 3 && pod?["containers"]?[0]?["image"] == "b")
    #expect(pod?["terminationGracePeriodSeconds"]?.integer == 9_007_199_254_740_993)
    #expect(try await cluster.warnings([next]) == [])
    next.ignoredFields?[0].name = "wbe"
    #expect(try await cluster.warnings([next]).map { $0.contains("no Deployment wbe") } == [true])
  }

  func aBegunHandoverDeletesNothing() async throws {
    let chart = try cluster.chart("given", in: "given", map)
    let path = "/api/v1/namespaces/given/configmaps/given"
    func begin() async throws {
      try await cluster.up([chart])
      _ = try await api.merge(ChartRecord.patch(handing: chart, to: .flux), into: ApplySet.path)
    }
    try await begin()
    try await cluster.up([])
    #expect(try await api.get(path) != nil)
    #expect(try await cluster.plan([]) == [])

    // A chart that returns is ours again.
    try await begin()
    try await cluster.up([chart])
    try await cluster.up([])
    #expect(try await api.get(path) == nil)
  }

  func ciliumChangesItsMinor() async throws {
    func cilium(_ version: String) throws -> ChartSpec {
      let settings = """
        ---
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: cilium-config}
        data: {defaults: "{{ .Values.upgradeCompatibility | default "\(version.dropLast(2))" }}"}
        """
      let agent = workload("DaemonSet", "cilium", image: "cilium:v\(version)", "hostNetwork: true")
      return try cluster.chart("cilium", in: "kube-system", agent + settings)
    }
    func defaults() async throws -> JSONValue? {
      try await api.get("/api/v1/namespaces/kube-system/configmaps/cilium-config")?["data"]?[
        "defaults"
      ]
    }
    let others = "/apis/apps/v1/namespaces/default/daemonsets"
    let twin = ManifestReader.document(workload("DaemonSet", "cilium", image: "a", ""))
    try await api.create(try #require(twin), in: others)
    let failure = await #expect(throws: Failure.self) { try await cluster.plan([cilium("1.19.8")]) }
    #expect(failure?.what == "the preset would install Cilium a second time")
    try await api.delete("\(others)/cilium")

    for (version, warnings) in [("1.19.8", 0), ("1.19.9", 0), ("1.20.4", 1), ("1.21.0", 1)] {
      let chart = try cilium(version)
      #expect(try await cluster.warnings([chart]).count == warnings)
      try await cluster.up([chart])
      #expect(try await defaults() == "1.19")
      #expect(try await cluster.plan([chart]) == [])
    }
    var chosen = try cilium("1.21.0")
    chosen.values = [.file(try cluster.scratch.write("upgradeCompatibility: null", to: "v"))]
    try await cluster.up([chosen])
    #expect(try await defaults() == "1.21")
  }
}
