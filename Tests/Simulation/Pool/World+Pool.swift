// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Essentials
import Resources
import Spec
import Transport
import Values

/// What the machines of an open group do.
extension World {
  private static let namespace = JoinAccess.namespace(of: SimulatedPool.group)

  /// The etcd cluster behind the API.
  var activeStore: Int? {
    Simulation.hosts.compactMap { hosts[$0] }.filter { $0.runs("kube-apiserver") }
      .compactMap(store(of:)).first
  }

  var objects: [String: JSONValue] { activeStore.map { etcds[$0].objects } ?? [:] }

  func openPool() { pool = SimulatedPool() }

  func log(_ text: String) { pool?.log.append("\(Time.now.components.seconds) s: \(text)") }

  func isReachable(_ name: String) -> Bool {
    hosts[name]?.isUp == true && pool?.machines[name]?.isPartitioned != true
  }

  /// `token` is the token in the launch template.
  func take(_ step: PoolStep, token: String) {
    switch step {
    case .launch(let name, let number, let hostname, let defect):
      var host = SimulatedHost(name: name, number: number)
      host.hostname = hostname ?? name
      for other in hosts.values where other.address == host.address { terminate(other.name) }
      hosts[name] = host
      pool?.machines[name] = SimulatedPool.Machine(token: token, addresses: [host.address])
      pool?.hostnames.insert(host.hostname)
      take(.setDefect(name, defect), token: token)
    case .post(let name, let number, let owner):
      _ = post(name, at: SimulatedHost.address(number), keyOf: owner, token: token)
    case .terminate(let name): terminate(name)
    case .shutDown(let name): shutDown(name)
    case .move(let name, let number):
      take(.powerOff(name), token: token)
      move(name, to: number)
      pool?.machines[name]?.addresses.insert(SimulatedHost.address(number))
      take(.powerOn(name), token: token)
    case .powerOff(let name): setPower(of: name, on: false)
    case .powerOn(let name):
      guard hosts[name]?.isUp == false, pool?.terminated.contains(name) == false else { break }
      setPower(of: name, on: true)
      pool?.machines[name]?.boots += 1
      pool?.machines[name]?.posted = nil
      pool?.machines[name]?.reachableSince = Time.now
    case .partition(let names):
      for (name, machine) in pool?.machines ?? [:] {
        if machine.isPartitioned { pool?.machines[name]?.reachableSince = Time.now }
        pool?.machines[name]?.isPartitioned = names.contains(name)
      }
    case .setDefect(let name, let defect):
      pool?.machines[name]?.defect = defect
      pool?.machines[name]?.brokenSince = .now()
      hosts[name]?.isFull = defect == .fullDisk
      hosts[name]?.hasDamagedManifest = defect == .damagedManifest
    case .stopKubelet(let name): hosts[name]?.services["kubelet"] = nil
    case .deleteNode(let name):
      if let machine = pool?.heartbeats[name]?.machine { pool?.machines[machine]?.isGivenUp = true }
      if let store = activeStore { etcds[store].objects["/api/v1/nodes/\(name)"] = nil }
    case .taintOutOfService(let name):
      guard let store = activeStore, let node = objects["/api/v1/nodes/\(name)"] else { break }
      let taints: [JSONValue] = (node["spec"]?["taints"]?.array ?? []) + [Self.outOfService]
      etcds[store].objects["/api/v1/nodes/\(name)"] = node.merging([
        "spec": ["taints": .array(taints)]
      ])
    case .localVolume(let name): addVolume(on: name)
    case .statefulSet(let count): pool?.statefulPods = Array(repeating: StatefulPod(), count: count)
    case .announce(let release): pool?.announcedPatch = release
    case .startService, .stopService, .startUp, .startIdleUp, .startIdleBackup, .wait: break
    }
  }

  /// Does what fence.sh does, and assumes that it is faster than a kubelet that reconnects.
  private func runFence(on name: String) {
    guard let host = hosts[name], host.runs("kubewright-fence") else { return }
    let node: JSONValue? = isReachable(name) ? objects["/api/v1/nodes/\(host.hostname)"] : nil
    let owner: String? = node?["metadata"]?["annotations"]?[MemberScripts.owner]?.string
    if owner == Digest(of: SimulatedPool.hostKey(of: name)).hex {
      guard pool?.machines[name]?.isFenced == true else { return }
      pool?.machines[name]?.isFenced = false
      if !host.runs("kubelet") { _ = start("kubelet", on: name) }
    } else if owner != nil || host.flag("node-ip", of: "kubelet") ?? host.address != host.address {
      pool?.machines[name]?.isFenced = true
      pool?.machines[name]?.containers = []
      hosts[name]?.services["kubelet"] = nil
    }
  }

  /// Does what leave.sh does when systemd stops its unit, and ends the machine.
  private func shutDown(_ name: String) {
    defer { terminate(name) }
    guard reports(name), let host = hosts[name] else { return }
    pool?.machines[name]?.hasShutDown = true
    let path = "/api/v1/nodes/\(host.hostname)"
    guard host.runs("kubewright-leave"), let store = activeStore, let node = objects[path] else {
      return
    }
    let notice: JSONValue = .object([MemberScripts.notice: .string(pool?.bootID(of: name) ?? "")])
    etcds[store].objects[path] = node.merging(["metadata": ["annotations": notice]])
  }

  /// Runs a script of `MemberScripts`; it ignores other scripts.
  func runMemberScript(_ script: String, on name: String) throws {
    if script == MemberScripts.retire {
      try count(name)
      hosts[name]?.services["kubelet"] = nil
      hosts[name]?.disk.startsKubelet = false
      pool?.machines[name]?.containers = []
    } else if script.utf8.starts(with: "# mend\n".utf8) {
      try count(name)
      hosts[name]?.disk.identity = nil
      if hosts[name]?.hasDamagedManifest == true { take(.setDefect(name, nil), token: "") }
    }
  }

  private func terminate(_ name: String) {
    setPower(of: name, on: false)
    pool?.terminated.insert(name)
  }

  /// Repairs the network and all machines that still exist.
  func repairPool() {
    take(.partition([]), token: "")
    for (name, host) in hosts.sorted(by: { $0.key < $1.key }) {
      take(.setDefect(name, nil), token: "")
      if host.unit("kubelet") != nil, !host.runs("kubelet") { setPower(of: name, on: false) }
      take(.powerOn(name), token: "")
    }
  }

  // MARK: Timers

  /// Runs the heartbeats of the kubelets, and announce.sh where its timer is due.
  func runTimers() {
    guard let store = activeStore else { return }
    for name in (pool?.machines ?? [:]).keys.sorted() { runFence(on: name) }
    reportNodes(to: store)
    runStatefulSet()
    for (name, machine) in (pool?.machines ?? [:]).sorted(by: { $0.key < $1.key }) {
      guard Time.now >= machine.nextAnnouncement, isReachable(name), let host = hosts[name] else {
        continue
      }
      pool?.machines[name]?.nextAnnouncement = Time.now + .seconds(30)
      if host.unit("kubelet") != nil, let last = machine.posted, Time.now - last < .seconds(600) {
        continue
      }
      pool?.machines[name]?.announced = "\(SimulatedPool.group) \(host.hostname) \(host.address) \n"
      let tokens = curlConfigs(on: name).map { String($0.dropLast(2).suffix(23)) }
      if tokens.contains(where: { post(host.hostname, at: host.address, keyOf: name, token: $0) }) {
        pool?.machines[name]?.posted = Time.now
      }
    }
  }

  /// Whether the kubelet of a machine reaches the API.
  func reports(_ name: String) -> Bool {
    isReachable(name) && hosts[name].map(isReady) == true
      && pool?.machines[name]?.defect != .neverRegisters
  }

  /// A kubelet registers once after its start, so a deleted node does not return before a restart.
  func reportNodes(to store: Int) {
    derived.nodes = [:]
    for name in hosts.keys.sorted() where reports(name) {
      guard let host = hosts[name] else { continue }
      let node = host.hostname
      if host.services["kubelet"]?.hasRegistered == false {
        guard !isBlocked(node, in: store) else { continue }
        hosts[name]?.services["kubelet"]?.hasRegistered = true
        pool?.machines[name]?.isGivenUp = false
        addNode(node, to: store)
      }
      let boot = pool?.bootID(of: name) ?? ""
      pool?.heartbeats[node] = (name, .now(), boot)
      if pool?.readyTimes[node] == nil, pool?.condition(of: node)["status"] == "True",
        etcds[store].objects["/api/v1/nodes/\(node)"]?["spec"]?["podCIDR"] != nil
      {
        pool?.readyTimes[node] = Time.now
      }
    }
  }

  /// Returns whether the API has the announcement afterwards.
  private func post(_ name: String, at address: String, keyOf owner: String, token: String) -> Bool
  {
    let secret = objects[
      "/api/v1/namespaces/kube-system/secrets/bootstrap-token-\(token.prefix(6))"
    ]
    guard let store = activeStore,
      secret?["data"]?["token-secret"]?.string
        == Data(token.utf8.dropFirst(7)).base64EncodedString()
    else { return false }
    let id = "machine-" + Digest(of: "\(name) \(address) \(owner)").hex.prefix(10)
    let path = "/api/v1/namespaces/\(Self.namespace)/configmaps/\(id)"
    guard objects[path] == nil else { return true }
    let metadata = [
      "name": id, "namespace": Self.namespace, "creationTimestamp": "\(Timestamp.now())",
    ]
    let data = [
      "name": name, "address": address, "hostKey": SimulatedPool.hostKey(of: owner),
      "providerID": "",
    ]
    etcds[store].objects[path] = [
      "kind": "ConfigMap", "metadata": .object(metadata.mapValues(JSONValue.string)),
      "data": .object(data.mapValues(JSONValue.string)),
    ]
    return true
  }

  // MARK: SSH

  nonisolated func connect(to hosts: [HostSpec]) -> Fleet {
    Fleet(
      members: hosts.map { host in
        let access = SimulatedAccess(world: self, host: host.name, login: host)
        return Fleet.Member(spec: host, transport: access, access: access)
      }
    )
  }

  /// Returns the machine that accepts the login.
  /// - Throws: the real diagnosis of OpenSSH's message.
  func logIn(to spec: HostSpec) async throws -> String {
    let address = spec.nodeIP.description
    func failure(_ log: String) -> Failure {
      SSHDiagnosis.failure(in: log, host: spec.name, destination: address)
    }
    guard let name = hosts.first(where: { $1.address == address && isReachable($0) })?.key else {
      // Linux gives up after three ARP requests.
      try await SerialScheduler.current?.sleep(exactly: .seconds(3))
      throw failure("ssh: connect to host \(address) port 22: No route to host")
    }
    if let key = spec.ssh?.hostKey, key != SimulatedPool.hostKey(of: name) {
      throw failure("Host key verification failed.")
    }
    if pool?.machines[name]?.defect == .rejectsLogin {
      throw failure("root@\(address): Permission denied (publickey).")
    }
    pool?.logins.append((name, Time.now))
    return name
  }

  /// Returns the files with a token: the file of a member, and the file that join.sh writes.
  private func curlConfigs(on name: String) -> [String] {
    let first = pool?.machines[name].map { "header = \"Authorization: Bearer \($0.token)\"\n" }
    return [hosts[name]?.text("/etc/kubernetes/join/curlrc"), first].compactMap(\.self)
  }

  /// Runs the calls of `share_list` in a script.
  func shareLists(by script: String, on name: String) throws {
    let calls = script.split(separator: "\nshare_list ").dropFirst()
    if !calls.isEmpty { try count(name) }
    for call in calls {
      let words = call.split(separator: "'", omittingEmptySubsequences: false)
      guard let list = hosts[name]?.file(String(words[0].dropLast())),
        case .file(var file) = list.resource
      else { continue }
      file.content = .open(Array(words[1].utf8))
      hosts[name]?.disk.resources[list.id] = InstalledResource.of(.file(file))
    }
  }

  func confirmation(on name: String) -> ScriptResult {
    let announced = pool?.machines[name]?.announced ?? ""
    let digests = curlConfigs(on: name).map { "\(Digest(of: $0).hex)  curlrc\n" }.joined()
    let installed = hosts[name]?.unit("kubelet") == nil ? "" : "installed\n"
    return ScriptResult(
      exitCode: 0,
      standardOutput: announced + digests + installed,
      standardError: ""
    )
  }
}
