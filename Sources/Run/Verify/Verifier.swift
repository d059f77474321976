// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
package import Engine
package import Facts
import PKI
package import Spec
import Values

/// Checks that a cluster works.
package struct Verifier: Sendable {
  private let cluster: ClusterSpec
  private let clients: ClusterClients
  private let timeout: Duration
  private let retries: RetryWindow
  private let others: Set<String>
  private let probe: Probing
  private let loadedImages: LoadedImages

  /// Returns the present facts of the named nodes whose hosts answer.
  package typealias Probing = @Sendable ([String]) async throws -> [String: HostFacts]

  /// Returns the images with busybox on the named nodes whose hosts answer.
  package typealias LoadedImages = @Sendable ([String]) async throws -> [String: Set<String>]

  /// The default time for a cluster that has just started to become ready.
  package static let defaultTimeout = Duration.seconds(30)

  /// Nodes in `others` are not checked.
  ///
  /// `timeout` is the total time during which checks are retried after transient errors.
  package init(
    cluster: ClusterSpec,
    clients: ClusterClients,
    timeout: Duration = defaultTimeout,
    others: Set<String> = [],
    probe: @escaping Probing,
    loadedImages: @escaping LoadedImages
  ) {
    self.probe = probe
    self.loadedImages = loadedImages
    self.others = others
    self.cluster = cluster
    let retries = RetryWindow(timeout: timeout)
    self.retries = retries
    self.clients = clients.retrying(within: retries)
    self.timeout = timeout
  }

  /// Runs all checks; checks that cannot run because of an earlier failure also fail.
  /// - Throws: only cancellation and bugs.
  package func run() async throws -> [Check] {
    let control = ControlPlaneChecks(cluster: cluster, clients: clients, retries: retries)
    async let certificates = certificates()
    var checks = try await control.apiServers()
    checks += try await VirtualIPCheck(cluster: cluster, clients: clients, probe: probe).run(
      retries
    )
    checks += try await control.etcd(besides: others)
    let nodes = try await control.nodes(besides: others)
    checks += nodes.map { $0.involving($0.subject) }
    let ready = Set(nodes.filter(\.passed).map(\.subject))
    // EKS's own DaemonSets recognize hybrid nodes by these labels.
    let own: [String: String] = cluster.controlPlane.eks?.hybrid?.nodeLabels ?? [:]
    let labels: [(String, [String: String])] = cluster.hosts(with: .worker)
      .filter { ready.contains($0.name) }.map { ($0.name, $0.labels.merging(own) { $1 }) }
    checks += try await LabelSelection.checks(of: labels, retries: retries) {
      try await clients.withAnyAPI { try await $0.skim("/api/v1/nodes") { $0 } }
    }
    let workloads = try await inNamespace(control: control, ready: ready)
    return try await checks + certificates + workloads
  }

  /// Checks the certificates; none on Amazon EKS, which manages its own credentials.
  private func certificates() async throws -> [Check] {
    guard let pki = clients.pki else { return [] }
    return try await CertificateChecks(
      cluster: cluster,
      clients: clients,
      pki: pki,
      retries: retries
    ).run()
  }

  private func inNamespace(control: ControlPlaneChecks, ready: Set<String>) async throws -> [Check]
  {
    async let probed = probe(ready.sorted())
    async let testImages = images(on: ready)
    let suffix = String(UInt32.random(in: 0...UInt32.max), radix: 16)
    let namespace = TestPods.namespacePrefix + suffix
    let object = JSONValue.object([
      "apiVersion": .string("v1"), "kind": .string("Namespace"),
      "metadata": .object([
        "name": .string(namespace),
        "labels": .object(["pod-security.kubernetes.io/enforce": .string("privileged")]),
      ]),
    ])
    let created = try await Check.run("api", "create a namespace") {
      _ = try await clients.withAnyAPI { try await $0.ensure(object, in: "/api/v1/namespaces") }
      return namespace
    }
    guard created.passed else {
      let why = "not tried: test pods need a namespace"
      let subject = "on each node, with its services and names"
      return [created, Check(area: "pod", subject: subject, passed: false, detail: why)]
    }
    var checks = [created]
    do {
      if cluster.manages(.keys) {
        checks.append(try await control.encryption(namespace: namespace))
      }
      let pods = TestPods(
        clients: clients,
        namespace: namespace,
        images: try await testImages,
        timeout: timeout
      )
      let facts = try await probed
      var workloads =
        WorkloadChecks(cluster: cluster, pods: pods, ready: ready, timeout: timeout)
      workloads.hostResolvers = facts.compactMapValues { $0.setup?.hostResolvers.first }
      checks += try await workloads.run() + hostFailures(facts)
      let ready = Set(workloads.workers.map(\.name))
      checks += try await HandlerChecks(cluster: cluster, pods: pods, ready: ready).run()
      checks +=
        try await AddonChecks(cluster: cluster, pods: pods, ready: ready, retries: retries).run()
      checks += try await exposure(pods, nodes: ready.sorted(), facts: facts)
    } catch {
      await remove(namespace)
      throw error
    }
    await remove(namespace)
    return checks
  }

  /// Checks the add-ons through which clients outside the cluster reach pods.
  private func exposure(
    _ pods: TestPods,
    nodes: [String],
    facts: [String: HostFacts]
  ) async throws -> [Check] {
    guard cluster.manages(.addons) else { return [] }
    let pool = cluster.addons.loadBalancer?.addresses
    // Each add-on gets this time even if other checks have used up the retries.
    let limit = min(max(timeout, .seconds(15)), Self.defaultTimeout)
    var checks: [Check] = []
    // Check Traefik first, so that the test Service cannot take the address that Traefik is waiting
    // for.
    if cluster.addons.ingress != IngressType.none {
      let check =
        IngressCheck(pods: pods, nodes: nodes, hasLoadBalancer: pool != nil, timeout: limit)
      checks.append(try await check.run())
    }
    if let pool {
      let hosts = nodes.map { name in
        LoadBalancerCheck.Node(
          name: name,
          addresses: facts[name]?.addresses ?? [],
          subnets: facts[name]?.subnets ?? []
        )
      }
      let check = LoadBalancerCheck(pool: pool, pods: pods, nodes: hosts, timeout: limit)
      checks.append(try await check.run())
    }
    return checks
  }

  private func hostFailures(_ facts: [String: HostFacts]) async throws -> [Check] {
    var corefile: String?
    if !NameQuery.all(in: cluster, namespace: "").isEmpty {
      let path = "/api/v1/namespaces/kube-system/configmaps/coredns"
      do {
        corefile = try await clients.withAnyAPI { try await $0.get(path) }?["data"]?["Corefile"]?
          .string
      } catch let failure as Failure {
        return [Check(area: "dns", subject: "Corefile", passed: false, detail: failure.what)]
      }
    }
    return cluster.hosts.flatMap { host in
      facts[host.name].map { HostChecks(host: host, facts: $0).failures(corefile: corefile) } ?? []
    }
  }

  /// Deletes the namespace; if that fails, a later verification does.
  private func remove(_ namespace: String) async {
    // An interrupted run must end soon, even without an API server.
    let clients = Task.isCancelled ? clients.retrying(within: RetryWindow(timeout: .zero)) : clients
    // A detached task deletes the namespace even if the run was cancelled.
    await Task.detached {
      do {
        try await clients.withAnyAPI { try await TestNamespaces(api: $0).remove(namespace) }
      } catch { return }
    }.value
  }

  private func images(on ready: Set<String>) async throws -> TestImages {
    let loaded = try await loadedImages(ready.sorted())
    guard !ready.isSubset(of: loaded.keys) else { return TestImages(loaded: loaded) }
    let nodes = try await clients.withAnyAPI { try await $0.list("/api/v1/nodes") }
    return TestImages(loaded: loaded, nodes: nodes)
  }
}
