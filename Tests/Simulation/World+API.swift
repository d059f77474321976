// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Operations
import Spec
import Values

/// What the servers of the cluster answer.
extension World {
  /// Answers a request to a forwarded port, from a client that has `certificate` and trusts
  /// `authority`.
  func answer(
    _ address: String,
    _ authority: String,
    _ certificate: String,
    _ method: String,
    _ path: String,
    _ body: [UInt8]?
  ) throws -> SecureClient.Reply {
    let (number, port) =
      (address.lastIndex(of: ":").flatMap { Int(address[$0...].dropFirst()) } ?? 0)
      .quotientAndRemainder(dividingBy: 100_000)
    let isEtcd = port == 2379
    let target = SimulatedHost.address(number)
    guard let host = hosts.values.first(where: { $0.address == target && !$0.services.isEmpty }),
      host.isUp,
      let service = host.services[isEtcd ? "etcd" : "kube-apiserver"],
      !isEtcd || host.servesEtcd && service.address == host.address
    else { throw Failure(.unreachable, "\(method) \(path)", why: "connection refused") }
    let server = host.certificates(isEtcd ? Self.etcdCertificate : Self.serverCertificate)
    guard SimulatedCertificates(authority).accepts(server, at: clock.hour),
      service.trusted.accepts(SimulatedCertificates(certificate), at: clock.hour)
    else { throw Failure(.unreachable, "\(method) \(path)", why: "certificate not valid") }
    let sent = body.flatMap(JSONValue.parse)
    let bare = String(Substring(path.utf8.prefix { $0 != UInt8(ascii: "?") }))
    if isEtcd, bare == "/metrics" {
      return SecureClient.Reply(status: 200, body: Array(metrics(of: host).utf8))
    }
    if isEtcd {
      guard let answer = try answerEtcd(bare, sent, on: host) else { return Self.reply(404, [:]) }
      return Self.reply(answer["error"] == nil ? 200 : 412, answer)
    }
    if bare.hasSuffix("/subjectaccessreviews") {
      return Self.reply(201, ["status": ["allowed": true]])
    }
    let isDryRun =
      APIRequest.of(path)?.query["dryRun"] != nil || sent?["deleteOptions"]?["dryRun"] != nil
    if bare.hasSuffix("/proxy/healthz/ping") { return Self.reply(200, "ok") }
    if method != "GET", !isDryRun { try CrashInjector.pass() }
    return answerAPI(method, path, bare, sent, on: host)
  }

  private static func reply(_ status: Int, _ value: JSONValue) -> SecureClient.Reply {
    SecureClient.Reply(status: status, body: value.encoded)
  }

  // Both read them again while they run.
  private static let etcdCertificate = "/etc/etcd/pki/server.crt"
  static let serverCertificate = "/etc/kubernetes/pki/apiserver.crt"

  /// The etcd cluster that an API server uses: the first of its servers that answers.
  func store(of host: SimulatedHost) -> Int? {
    if let found = derived.stores[host.name], found.hour == clock.hour { return found.store }
    let store = findStore(of: host)
    derived.stores[host.name] = (clock.hour, store)
    return store
  }

  private func findStore(of host: SimulatedHost) -> Int? {
    let certificate = host.certificates("/etc/kubernetes/pki/apiserver-etcd-client.crt")
    let trusted = host.certificates("/etc/kubernetes/pki/etcd/ca.crt")
    let servers = (host.flag("etcd-servers", of: "kube-apiserver") ?? "").split(separator: ",")
    return servers.lazy.compactMap { url -> Int? in
      // A name leads to the first member that listens, even if that one is of no use.
      let name = String(url.dropFirst(8).prefix { $0 != ":" })
      let listening = host.addresses(of: name).compactMap { address -> SimulatedHost? in
        self.hosts.values.first {
          $0.isUp && $0.address == address && $0.services["etcd"]?.address == address
        }
      }
      guard let member = listening.first,
        member.services["etcd"]?.trusted.accepts(certificate, at: self.clock.hour) == true,
        trusted.accepts(member.certificates(Self.etcdCertificate), at: self.clock.hour)
      else { return nil }
      return self.healthyEtcd(on: member)
    }.first
  }

  private func answerAPI(
    _ method: String,
    _ path: String,
    _ bare: String,
    _ body: JSONValue?,
    on host: SimulatedHost
  ) -> SecureClient.Reply {
    if bare == "/version" {
      let version = version(of: "kube-apiserver", on: host)?.description ?? ""
      return Self.reply(200, ["gitVersion": .string(version)])
    }
    guard let store = store(of: host) else { return Self.reply(500, ["message": "no etcd"]) }
    if bare == "/readyz" { return Self.reply(200, "ok") }
    if let kinds = ServedKind.discovery[bare] {
      return SecureClient.Reply(status: 200, body: kinds)
    }
    lastStore = store
    register(in: store)
    guard let request = APIRequest.of(path) else { return Self.reply(404, [:]) }
    if let secret = answerSecret(method, request, store, host) { return Self.reply(200, secret) }
    // The pod that checks a rebuilt node starts if the node works, and is not stored.
    if bare == "/api/v1/namespaces/kube-system/pods", method == "POST" {
      return Self.reply(201, body ?? [:])
    }
    if let node = hosts.values.first(where: { request.name == "kubewright-probe-\($0.name)" }) {
      return Self.reply(200, ["status": ["phase": isReady(node) ? "Running" : "Pending"]])
    }
    if method == "GET" {
      if bare == "/api/v1/nodes" {
        let key = SIMD2(store, clock.hour)
        let reply = derived.nodes[key] ?? Self.reply(200, ["items": .array(nodes(in: store))])
        derived.nodes[key] = reply
        return reply
      }
      if bare == "/api/v1/namespaces/default/services/kubernetes" {
        return Self.reply(200, ["spec": ["clusterIP": "10.96.0.1"]])
      }
      if bare == "/api/v1/namespaces/default/endpoints/kubernetes" {
        let servers = hosts.values.filter {
          $0.runs("kube-apiserver") && self.store(of: $0) == store
        }
        let addresses = servers.map(\.address).sorted().map {
          JSONValue.object(["ip": .string($0)])
        }
        return Self.reply(200, ["subsets": [["addresses": .array(addresses)]]])
      }
      // Each watch ends after the objects that exist, as it may at any time.
      if request.query["watch"] != nil {
        let events = list(request, in: store).map { ["type": "ADDED", "object": $0] as JSONValue }
        return SecureClient.Reply(status: 200, body: events.flatMap { $0.encoded + [10] })
      }
      if request.name == nil { return Self.reply(200, ["items": .array(list(request, in: store))]) }
      guard let object = etcds[store].objects[bare] else { return Self.reply(404, [:]) }
      return Self.reply(200, bare.hasPrefix("/api/v1/nodes/") ? live(object) : object)
    }
    let answer =
      if request.subresource == "eviction" {
        evict(request.name ?? "", isDryRun: body?["deleteOptions"]?["dryRun"] != nil, in: store)
      } else if method == "DELETE" {
        delete(bare, in: store)
      } else {
        write(method, request, bare, body ?? [:], in: store, on: host)
      }
    return Self.reply(answer.status, answer.body)
  }

  // MARK: Nodes

  /// The names of nodes that take no new pods.
  var closedNodes: [String] {
    etcds.filter { !$0.isGone }.flatMap(\.objects.values).filter {
      $0["spec"]?["unschedulable"]?.bool == true
    }
    .compactMap { $0["metadata"]?["name"]?.string }.sorted()
  }

  /// Returns the names of the nodes that any API server knows.
  ///
  /// Of a cluster that a restore has replaced, only those on hosts of the `spec` count.
  func registered(spec: Set<String>) -> [String] {
    let stores = hosts.values.filter { $0.runs("kube-apiserver") }.compactMap { host in
      store(of: host).flatMap { spec.contains(host.name) || !etcds[$0].isReplaced ? $0 : nil }
    }
    return Set(stores).flatMap(nodes(in:)).compactMap { $0["metadata"]?["name"]?.string }
  }

  /// Forgets the warnings and the plans of previous runs.
  func beginRun(_ expected: Expectation) {
    leftBehind = []
    hasMatched = false
    expectation = expected
  }

  /// Notes what a run has left out or over.
  func note(_ outcome: ApplyOperation.Outcome?) {
    switch outcome {
    case .unchanged(_, _, let left), .applied(_, _, let left):
      leftBehind = Set(left.leftovers.compactMap(\.host))
      hasMatched = left.summary == nil
    case .declined, nil: break
    }
  }

  /// Comes after a run that would exit with 0; a restore leaves the nodes of `forgotten` hosts alone.
  func checkMatch(with cluster: ClusterSpec, forgotten: Set<String>) {
    guard hasMatched else { return }
    guard
      let store = cluster.hosts(with: .controlPlane).compactMap({
        hosts[$0.name].flatMap(store(of:))
      }).first
    else {
      return violate(.successMatches, "no API server works")
    }
    let servers = hosts.values.filter {
      $0.isUp && $0.runs("kube-apiserver") && self.store(of: $0) == store
    }
    let parts: [(Role, [String])] = [
      (.worker, nodes(in: store).compactMap { $0["metadata"]?["name"]?.string }),
      (.controlPlane, servers.map(\.name)),
      (
        .etcd,
        etcds[store].members.map { member in
          hosts.values.first { $0.address == member.address && $0.runs("etcd") }?.name
            ?? member.name
        }
      ),
    ]
    for (role, found) in parts {
      let wanted = Set(cluster.hosts(with: role).map(\.name))
      guard wanted != Set(found).subtracting(role == .worker ? forgotten.subtracting(wanted) : [])
      else { continue }
      violate(.successMatches, "\(role.rawValue): \(found.sorted())")
    }
  }

  /// Kubelets that can reach an API server register their nodes.
  private func register(in store: Int) {
    guard !derived.registered.contains(SIMD2(store, clock.hour)) else { return }
    defer { derived.registered.insert(SIMD2(store, clock.hour)) }
    guard pool == nil else { return reportNodes(to: store) }
    for host in hosts.values where isReady(host) {
      // The kubelet of a control plane uses the API server on its host, which needs etcd.
      if host.runs("kube-apiserver"), self.store(of: host) == nil { continue }
      addNode(host.name, to: store)
    }
    schedule()
  }

  func isBlocked(_ node: String, in store: Int) -> Bool {
    etcds[store].objects[RegistrationBlock.path].map(RegistrationBlock.names(in:))?.contains(node)
      == true
  }

  /// The events of the kubelets that cannot register.
  func kubeletEvents(in store: Int) -> [JSONValue] {
    hosts.values.filter { isReady($0) && isBlocked($0.name, in: store) }.map { host -> JSONValue in
      [
        "metadata": ["namespace": "default"], "involvedObject": ["name": .string(host.name)],
        "lastTimestamp": .string(Timestamp.now().description),
      ]
    }
  }

  func addNode(_ name: String, to store: Int) {
    let path = "/api/v1/nodes/\(name)"
    guard etcds[store].objects[path] == nil, !isBlocked(name, in: store) else { return }
    etcds[store].objects[path] = [
      "metadata": ["name": .string(name), "labels": ["kubernetes.io/hostname": .string(name)]]
    ]
  }

  private func nodes(in store: Int) -> [JSONValue] {
    etcds[store].objects.filter { $0.key.hasPrefix("/api/v1/nodes/") }.sorted { $0.key < $1.key }
      .map { live($0.value) }
  }

  private func live(_ node: JSONValue) -> JSONValue {
    let nodeName = node["metadata"]?["name"]?.string ?? ""
    let name = pool?.heartbeats[nodeName]?.machine ?? nodeName
    let ready = hosts[name].map(isReady) == true
    let condition: JSONValue = [
      "type": "Ready", "status": ready ? "True" : "Unknown", "message": "simulated",
      "lastHeartbeatTime": "9",
    ]
    let kubelet = hosts[name].flatMap { version(of: "kubelet", on: $0) }?.description ?? ""
    // The kubelet reports the address in its flag, even if the machine has another one by now.
    let flag = pool == nil ? nil : hosts[name]?.flag("node-ip", of: "kubelet")
    let address = flag ?? hosts[name]?.address ?? ""
    return node.merging([
      "status": [
        "addresses": [["type": "InternalIP", "address": .string(address)]],
        "conditions": [condition.merging(pool?.condition(of: nodeName) ?? [:])],
        "nodeInfo": [
          "kubeletVersion": .string(kubelet),
          "bootID": .string(pool?.heartbeats[nodeName]?.boot ?? ""),
        ],
      ]
    ])
  }
}
