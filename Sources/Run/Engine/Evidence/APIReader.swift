// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Findings
import Manifests
import Spec
package import Values

/// Reads diagnostic evidence from the API.
struct APIReader: Sendable {
  typealias Node = (status: NodeStatus, evidence: NodeEvidence)

  struct Reading: Sendable {
    var api = APIEvidence()
    /// By node name.
    var nodes: [String: Node] = [:]
    /// The data that the API did not return, each with the reason.
    var unchecked: [String] = []

    /// Returns the items of an optional response, and records a missing response as unchecked.
    fileprivate mutating func take<Item>(_ what: String, _ answer: Response<[Item]>) -> [Item] {
      if let why = answer.error { unchecked.append("\(what) (\(why))") }
      return answer.value ?? []
    }
  }

  let api: KubernetesAPI
  let clients: ClusterClients
  let limit: Duration

  /// Reads the nodes and the cluster-wide evidence; `running` names the nodes whose kubelet runs.
  func read(_ names: [String], running: Set<String>) async throws -> Reading {
    async let nodes = nodes(names, running: running)
    let cluster: ClusterSpec = clients.cluster
    let pods: PodReader = PodReader(api: api, cluster: clients.cluster, limit: limit)
    async let warnings = optional { [try await pods.warnings()] }
    async let systemPods = optional { try await pods.systemPods(on: Set(names)) }
    async let deployments = optional { try await pods.systemDeployments() }
    async let webhooks = optional { try await self.deadWebhooks() }
    async let leases = optional { try await self.leases() }
    async let extensions = optional {
      try await api.list("/apis/apiregistration.k8s.io/v1/apiservices", ObjectView.init)
        .compactMap(APIEvidence.Extension.init)
    }
    async let namespaces = optional {
      try await api.list("/api/v1/namespaces?fieldSelector=status.phase%3DTerminating")
        .compactMap { APIEvidence.StuckNamespace(ObjectView($0), at: .now()) }
    }
    async let expiries = optional { () async throws -> [Expiry] in
      guard cluster.manages(.addons) else { return [] }
      let certificates: ChartCertificates = ChartCertificates(api: api)
      return try await certificates.expiries() + certificates.expiries(of: cluster.presets)
    }
    var reading = Reading(api: try await addons(pods))
    let known: Set<String> = Set(reading.api.addons.map(\.name))
    let renewals: [(String, Int)] = reading.take("leases", try await leases)
    // Cap the time at the latest Lease renewal. This machine's clock may be ahead, which would make
    // new objects look old.
    let now: Timestamp = min(
      .now(),
      renewals.map { Timestamp(seconds: Int64($0.1)) }.max() ?? .now()
    )
    let outcomes: ControlPlaneActivityReader = ControlPlaneActivityReader(api: api, limit: limit)
    let hasServers: Bool = cluster.manages(.servers)
    let hasDNS: Bool = known.contains("coredns")
    async let permissions = optional {
      hasServers
        ? try await api.missing(of: Permission.all(of: api.release(), hasDNS: hasDNS)) : []
    }
    async let networks = optional {
      hasServers ? try await api.list("/apis/networking.k8s.io/v1/servicecidrs") : []
    }
    async let ignored = optional {
      hasServers ? try await outcomes.ignoredDeployments(at: now) : []
    }
    async let waiting = optional { try await outcomes.waitingPods(on: running, at: now) }
    async let overdue = optional { try await DrainAPI(api).overduePods(at: now) }
    let hasSandbox: Bool = !UntrustedPods.sandboxes(in: cluster).isEmpty
    async let untrusted = optional { () async throws -> [PodView] in
      hasSandbox ? try await api.pods(where: UntrustedPods.includes) : []
    }
    async let policies = optional { try await self.unenforcedPolicies() }
    let others: [APIEvidence.Addon] = reading.take(
      "system Deployments",
      try await deployments
    )
    reading.api.addons += others.filter { !known.contains($0.name) }
    reading.api.expiries = reading.take("certificates of charts", try await expiries)
    reading.api.leases = Dictionary(renewals) { $1 }
    reading.api.deadWebhooks = reading.take("webhooks", try await webhooks)
    reading.api.deadExtensions = reading.take("API services", try await extensions)
    reading.api.stuckNamespaces = reading.take("namespaces", try await namespaces)
    reading.api.missingPermissions = reading.take("permissions", try await permissions)
    let ranges: [JSONValue] = reading.take("ServiceCIDR objects", try await networks)
    reading.api.hasDeletedServiceNetwork =
      !ranges.isEmpty && ranges.allSatisfy { ObjectView($0).isTerminating }
    reading.api.untrustedPods = reading.take("untrusted pods", try await untrusted)
    reading.api.unenforcedPolicies = reading.take("NetworkPolicy objects", try await policies)
    reading.api.ignoredDeployments = reading.take("controllers", try await ignored)
    for node in try await nodes { reading.nodes[node.status.name] = node }
    reading.api.stuckNodes = try await nodes.compactMap(\.evidence.deletion)
    if hasServers, reading.nodes.values.contains(where: \.evidence.isUninitialized) {
      let found: Response<[[CloudController]]> = try await optional {
        [try await pods.cloudControllers()]
      }
      let controllers: [CloudController]? = reading.take("cloud controllers", found).first
      reading.api.cloudControllers = controllers
    }
    for pod in reading.take("pending pods", try await waiting) {
      if let node = pod.node {
        reading.nodes[node]?.evidence.waitingPods.append(pod.name)
      } else if hasServers {
        reading.api.ignoredPods.append(pod.name)
      }
    }
    for pod in reading.take("terminating pods", try await overdue) {
      reading.api.nodesWithLatePods.insert(pod.node)
      guard pod.isOverdue(at: now) else { continue }
      reading.api.overduePods[pod.node, default: []].append(pod.title)
    }
    let reported: PodReader.Warnings =
      reading.take("events", try await warnings).first ?? PodReader.Warnings()
    for (node, pod) in reported.pods { reading.nodes[node]?.evidence.stuckPods.append(pod) }
    for (node, text) in reported.nodes { reading.nodes[node]?.evidence.warnings.append(text) }
    for (node, pod) in reading.take("DaemonSets", try await systemPods) {
      reading.nodes[node]?.evidence.systemPods.append(pod)
    }
    return reading
  }

  /// Reads only the named nodes.
  func read(only names: [String]) async throws -> Reading {
    var reading: Reading = Reading()
    guard !names.isEmpty else { return reading }
    let pods: PodReader = PodReader(api: api, cluster: clients.cluster, limit: limit)
    async let warnings = optional { [try await pods.warnings()] }
    let nodes: [Node] = try await pinging(
      named(names),
      clients.cluster.manages(.allNodes) ? Set(names) : []
    )
    for node in nodes { reading.nodes[node.status.name] = node }
    for (node, pod) in try await (warnings.value ?? []).flatMap(\.pods) {
      reading.nodes[node]?.evidence.stuckPods.append(pod)
    }
    return reading
  }

  /// Returns the users' policies, unless the pod network or a user's engine enforces them.
  private func unenforcedPolicies() async throws -> [String] {
    guard clients.cluster.network.ignoresPolicies else { return [] }
    let names: [String] = try await api.skim("/apis/networking.k8s.io/v1/networkpolicies") {
      ObjectView($0).qualifiedName
    }
    let policies: [String] = names.filter { !$0.hasPrefix("kubewright-verify-") }
    guard !policies.isEmpty else { return [] }
    return try await OwnPolicyEngine(api: api).works() ? [] : policies
  }

  /// Runs a read whose failure or timeout must not abort the diagnosis.
  ///
  /// On EKS, the user may only be allowed to read Nodes. Also, a long list may take too long.
  private func optional<Item: Sendable>(_ read: @escaping @Sendable () async throws -> [Item])
    async throws -> Response<[Item]>
  {
    try await Response(within: limit * 2, read)
  }

  private static func node(_ json: JSONValue) -> Node {
    let object = NodeView(json)
    let status = NodeStatus(object)
    var node = NodeEvidence(object)
    node.isReady = status.ready
    node.lacksNetwork = status.lacksNetwork
    node.reason = status.reason
    node.cordon = status.isDrained ? .byRun : status.isSchedulable ? nil : .byUser
    return (status, node)
  }

  private func nodes(_ names: [String], running: Set<String>) async throws -> [Node] {
    guard clients.cluster.manages(.allNodes) else { return try await named(names) }
    return try await pinging(api.skim("/api/v1/nodes", Self.node), running)
  }

  private func named(_ names: [String]) async throws -> [Node] {
    try await names.concurrentMap(limit: 8) {
      try await api.get("/api/v1/nodes/\($0.percentEncoded)").map(Self.node)
    }.compactMap(\.self)
  }

  private func pinging(_ all: [Node], _ running: Set<String>) async throws -> [Node] {
    try await all.concurrentMap(limit: KubernetesAPI.requestLimit) { found in
      guard found.status.ready, running.contains(found.status.name) else { return found }
      var node = found
      let answer: Response<String> = try await Response(within: limit) {
        try await api.text("/api/v1/nodes/\(found.status.name)/proxy/healthz/ping")
      }
      if case .failed(let failure) = answer { node.evidence.proxyError = failure }
      return node
    }
  }

  private func leases() async throws -> [(String, Int)] {
    let path: String = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
    return try await api.list(path, ObjectView.init).compactMap { lease in
      let time = lease.spec["renewTime"]?.string.flatMap(Timestamp.init(rfc3339:))
      return time.map { (lease.name, Int($0.seconds)) }
    }
  }

  private func deadWebhooks() async throws -> [APIEvidence.Webhook] {
    try await api.webhooks().concurrentMap(limit: 16) { hook -> APIEvidence.Webhook? in
      guard let service = try await get("services", hook.service, in: hook.namespace) else {
        return hook
      }
      // A Service without a selector points to a webhook server outside the cluster.
      guard ServiceView(service).hasSelector else { return nil }
      let subsets =
        try await get("endpoints", hook.service, in: hook.namespace)?["subsets"]?.array ?? []
      return subsets.contains { $0["addresses"] != nil } ? nil : hook
    }.compactMap(\.self)
  }

  private func addons(_ pods: PodReader) async throws -> APIEvidence {
    var found = APIEvidence()
    guard clients.cluster.manages(.addons), !clients.cluster.hosts(with: .worker).isEmpty else {
      return found
    }
    let reader = ObjectReader(cluster: clients.cluster, podSubnets: [:], clients: clients)
    let wanted =
      try reader.wanted(hasForeignDNS: await reader.findsForeignDNS(api))[.addons] ?? []
    let objects = wanted.filter {
      ["Deployment", "Service", "ConfigMap", "ServiceAccount"].contains($0.kind)
    }
    let live = try await objects.concurrentMap(limit: 16) {
      try await get(
        $0.kind.lowercased() + "s",
        $0.name,
        in: $0.namespace,
        root: $0.kind == "Deployment" ? "/apis/apps/v1" : "/api/v1"
      )
    }
    for (object, live) in zip(objects, live) {
      if live == nil { found.missingObjects.append(object.title) }
      guard let live, object.kind == "Deployment" else { continue }
      found.addons.append(try await pods.addon(WorkloadView(live), withLog: true).addon)
    }
    return found
  }

  private func get(
    _ plural: String,
    _ name: String?,
    in namespace: String?,
    root: String = "/api/v1"
  ) async throws -> JSONValue? {
    guard let name, let namespace else { return nil }
    return try await api.get(
      "\(root)/namespaces/\(namespace.percentEncoded)/\(plural)/\(name.percentEncoded)"
    )
  }
}

extension KubernetesAPI {
  fileprivate func webhooks() async throws -> [APIEvidence.Webhook] {
    var hooks: [APIEvidence.Webhook] = []
    for kind in ["mutatingwebhookconfiguration", "validatingwebhookconfiguration"] {
      hooks += try await list("/apis/admissionregistration.k8s.io/v1/\(kind)s").flatMap {
        APIEvidence.Webhook.all(in: $0, kind: kind)
      }
    }
    return hooks
  }
}

extension ClusterClients {
  /// Names the webhooks that may keep a restored cluster from starting.
  package func restoreBlocker(_ kind: Failure.Kind) async throws -> Failure? {
    try await withAnyAPI { try await $0.webhooks().restoreBlocker(kind) }
  }
}
