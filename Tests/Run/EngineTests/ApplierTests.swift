// SPDX-License-Identifier: Apache-2.0

import Artifacts
import ClusterAPI
import Components
import PKI
import Spec
import TestSupport
import Testing
import Transport
import Values

@testable import Engine
@testable import Planner
@testable import Resources

/// How a run handles the answers of hosts.
@Suite struct ApplierTests {
  private static let first = Resource.file(File(path: "/etc/first", text: "1", reason: "a test"))
  private static let second = Resource.file(File(path: "/etc/second", text: "2", reason: "a test"))
  private static let binary = Resource.binary(
    Binary(
      path: "/usr/bin/x",
      digest: Digest(of: "x"),
      size: 1,
      source: "/nowhere",
      reason: "a test"
    )
  )

  /// A run of one batch in each stage.
  private struct Run {
    let applier: Applier
    let health: StageHealth
    let steps: [Step]

    func apply() async throws { try await applier.run(steps) }

    func wait(_ condition: Step.Condition, _ hosts: [String]) async throws {
      try await applier.run([Step(action: .wait(condition), hosts: hosts)])
    }
  }

  private func applier(
    _ transports: [ScriptedTransport],
    resources: [Resource],
    next: [String: [Binary]] = [:],
    stages: [Stage] = [.prepare],
    state: StateFolder,
    port: Int = 6443,
    pki: PKIBundle = PKIBundle(),
    timeout: Duration = .seconds(180),
    roles: Set<Role> = [.worker],
    servers: ClusterClients.SimulatedServers? = nil,
    events: @escaping EventSink = { _ in }
  ) -> Run {
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "127.0.0.1", port: port)),
      addons: AddonsSpec(dns: DNSSpec(type: DNSType.none)),
      hosts: transports.map {
        HostSpec(name: $0.host, ssh: nil, nodeIP: IPAddress(raw: 0x7F00_0001), roles: roles)
      }
    )
    let changes = resources.map {
      Change(id: $0.id, action: .create, summary: "new", reason: "a test")
    }
    let fleet = Fleet(
      members: zip(cluster.hosts, transports).map { Fleet.Member(spec: $0, transport: $1) }
    )
    let hosts = transports.map(\.host)
    let batch = hosts.map { HostPlan(host: $0, changes: changes) }
    let binaries = Dictionary(uniqueKeysWithValues: hosts.map { ($0, resources.map(\.id)) })
    var steps = stages.map { Step(action: .change(batch), hosts: hosts, stage: $0) }
    if resources.contains(where: { $0.id.kind == Binary.kind }) {
      steps.insert(Step(action: .sendBinaries(binaries), hosts: hosts), at: 0)
    }
    let clients = ClusterClients(
      cluster: cluster,
      pki: pki,
      forwards: PortForwards(fleet: fleet),
      simulated: servers
    )
    var survey = Survey(cluster)
    survey.nextBinaries = next
    survey.hosts = hosts.map {
      HostState(
        host: $0,
        desired: resources.map { StagedResource(.prepare, $0) },
        observed: [:],
        changes: changes
      )
    }
    let applier = Applier(
      Observed(
        survey: survey,
        objects: ObjectPlanner(cluster: cluster, podSubnets: [:], clients: clients)
      ),
      Surveyor(
        cluster: cluster,
        state: state,
        fleet: fleet,
        artifacts: ArtifactStore(cache: state.path),
        events: events,
        artifactEvents: { _ in }
      ),
      timeout: timeout
    )
    return Run(
      applier: applier,
      health: StageHealth(survey: survey, fleet: fleet, gate: applier.gate),
      steps: steps
    )
  }

  /// A run that does not wait, on hosts whose API servers have these objects.
  private func applier(
    _ hosts: [ScriptedTransport],
    state: StateFolder,
    answering objects: [String: [JSONValue]]
  ) -> Run {
    applier(hosts, state: state, api: ClusterClients.answering(objects))
  }

  private func applier(
    _ hosts: [ScriptedTransport],
    state: StateFolder,
    api: @escaping ClusterClients.SimulatedServers
  ) -> Run {
    let admin = Credential(certificate: "", key: Sensitive(""))
    return applier(
      hosts,
      resources: [],
      state: state,
      pki: PKIBundle(
        authorities: [.cluster: admin, .etcd: admin],
        leaves: [.admin: admin, .etcdHealthcheckClient: admin]
      ),
      timeout: .zero,
      roles: [.controlPlane, .worker],
      servers: api
    )
  }

  @Test(arguments: [true, false]) func onlyEqualMembersEndTheAlarm(areEqual: Bool) async throws {
    let hosts = ["a", "b"].map { name in
      ScriptedTransport(host: name) { _ in
        ScriptResult(exitCode: 0, standardOutput: areEqual ? "1" : name, standardError: "")
      }
    }
    let disarmed = Recording()
    let status = #"{"errors": ["memberID:99 alarm:CORRUPT ", "alarm:CORRUPT ", "alarm:NOSPACE"]}"#
    let etcd: SecureClient.Exchange = { _, _, body in
      if let id = JSONValue.parse(body ?? [])?["memberID"]?.string { await disarmed.add(id) }
      return SecureClient.Reply(status: 200, body: Array(status.utf8))
    }
    try await with { state in
      let run = applier(hosts, state: state, api: { _, _, _ in etcd })
      let step = Step(action: .etcd(EtcdStep(.disarmCorruption, ["a", "b"])))
      let result: Void? = try? await run.applier.run([step])
      #expect((result != nil) == areEqual)
    }
    #expect(await disarmed.entries == (areEqual ? ["99", "0"] : []))
  }

  @Test func noStepRunsWithoutTheOperatorsLock() async throws {
    try await with { state in
      let lost = Failure(.locked, "lost")
      let sharing = StateFolder.Sharing(
        push: {},
        confirmLock: { _ in if try !state.read().changedWorkers.isEmpty { throw lost } }
      )
      let steps = ["a", "b"].map { Step(action: .record(.changing), hosts: [$0]) }
      let run = applier([], resources: [], state: state)
      await #expect(throws: lost) {
        try await StateFolder.$sharing.withValue(sharing) { try await run.applier.run(steps) }
      }
      let changed = try state.read().changedWorkers
      #expect(changed == ["a"])
    }
  }

  private func with(_ body: (StateFolder) async throws -> Void) async throws {
    let scratch = try Scratch()
    let state = StateFolder(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "test")
    try state.create()
    try await body(state)
    scratch.remove()
  }

  /// The output of a host that completes every step.
  private static func success(_ resources: [Resource]) -> ScriptResult {
    ScriptResult(
      exitCode: 0,
      standardOutput: resources.map { "kubewright-step ok \($0.id.token)\n" }.joined(),
      standardError: ""
    )
  }

  @Test(arguments: [
    Step.Action.change([HostPlan(host: "a", changes: [])]), .reset,
    .saveEtcd(before: KubernetesVersion(1, 21, 0)), .sendBinaries(["a": [binary.id]]),
  ])
  func noStepRunsOnAnotherMachine(_ action: Step.Action) async throws {
    let scratch = try Scratch()
    try scratch.write("", to: "manifest")
    try scratch.write("ab12 b\n", to: "identity")
    let host = ScriptedTransport(host: "a") { script in
      // Only the check runs, because the rest would change this machine.
      let check = script[..<(try #require(script.firstRange(of: HostGuard.opening))).lowerBound]
      let text = String(check).replacing(HostScript.stateFolder, with: scratch.path)
      let result = try await Command.run("sh", "-c", text)
      return ScriptResult(
        exitCode: result.exitCode,
        standardOutput: result.output,
        standardError: result.error
      )
    }
    try await with { state in
      let run = applier([host], resources: [Self.binary], state: state)
      let error = await #expect(throws: (any Error).self) {
        try await run.applier.run([Step(action: action, hosts: ["a"])])
      }
      #expect("\(error as Any)".contains("has joined as b"))
    }
  }

  @Test func everyHostRunsItsScript() async throws {
    try await with { state in
      let record = Recording()
      let hosts = ["a", "b"].map { name in
        ScriptedTransport(host: name, record: record) { _ in Self.success([Self.first]) }
      }
      try await applier(hosts, resources: [Self.first], state: state).apply()
      #expect(await record.entries.sorted() == ["a run", "b run"])
    }
  }

  @Test(arguments: [Step.Condition.etcdHealthy, .apiReady, .registered, .ready])
  func aWaitFailsWhileItsServiceIsSick(_ condition: Step.Condition) async throws {
    try await with { state in
      let host = ScriptedTransport(host: "a") { _ in Self.success([]) }
      let run = applier([host], state: state) { _, _, _ in
        { _, _, _ in SecureClient.Reply(status: 503, body: []) }
      }
      let failure = await #expect(throws: Failure.self) { try await run.wait(condition, ["a"]) }
      #expect(failure?.kind == .deadline)
    }
  }

  @Test func notesOfStepsAreShown() async throws {
    try await with { state in
      let line = "kubewright-step ok \(Self.first.id.token) \(Hex.encode(Array("kept".utf8)))\n"
      let host = ScriptedTransport(host: "a") { _ in
        ScriptResult(exitCode: 0, standardOutput: line, standardError: "")
      }
      let notes = Recording()
      let events: EventSink = { event in
        if case .note(let text) = event { await notes.add(text) }
      }
      try await applier([host], resources: [Self.first], state: state, events: events).apply()
      #expect(await notes.entries.contains("a: kept"))
    }
  }

  @Test(
    "an API server restarts only if it does not serve its new certificate",
    arguments: [true, false]
  )
  func confirmedCertificate(_ isServed: Bool) async throws {
    try await TLSServer.with { server in
      try await with { state in
        let scripts = Recording()
        let host = ScriptedTransport(host: "a") {
          await scripts.add($0)
          return .succeeded
        }
        let certificate = try server.read(isServed ? "server.crt" : "client.crt")
        let applier = applier(
          [host],
          resources: [],
          state: state,
          port: server.port,
          pki: PKIBundle(
            leaves: [.apiServer(host: "a"): Credential(certificate: certificate, key: nil)]
          ),
          timeout: .zero
        )
        // The stand-in never becomes ready.
        do {
          try await applier.wait(.newCertificate, ["a"])
          #expect(isServed)
        } catch is Failure {
          #expect(!isServed)
        }
        let restarts = await scripts.entries.filter {
          $0.hasSuffix(HostGuard.opening + "systemctl restart kube-apiserver.service")
        }
        #expect(restarts.count == (isServed ? 0 : 1))
      }
    }
  }

  @Test func onlyMissingBinariesAreUploaded() async throws {
    try await with { state in
      let record = Recording()
      let has = ScriptedTransport(host: "a", record: record) { program in
        program.contains("kubewright-step")
          ? Self.success([Self.binary])
          : ScriptResult(
            exitCode: 0,
            standardOutput: "\(Digest(of: "x").hex)\n",
            standardError: ""
          )
      }
      let lacks = ScriptedTransport(host: "b", record: record) { program in
        program.contains("kubewright-step") ? Self.success([Self.binary]) : .succeeded
      }
      try await applier([has, lacks], resources: [Self.binary], state: state).apply()
      let uploads = await record.entries.filter { $0.contains("upload") }
      #expect(uploads == ["b upload \(Digest(of: "x").short)"])
    }
  }

  @Test func whatAnInterruptedRunHasDownloadedAheadStays() async throws {
    let next = ["cached", "new"].map { (name: String) -> Binary in
      let url = "https://site.example/\(name)"
      return Binary(
        path: "/usr/bin/x",
        digest: Digest(of: name),
        size: 1,
        source: "",
        url: url,
        reason: ""
      )
    }
    let scripts = Recording()
    let cache = "\(Digest(of: "x").hex)\n\(next[0].digest.hex)\n"
    let host = ScriptedTransport(host: "a") { script in
      await scripts.add(script)
      return ScriptResult(exitCode: 0, standardOutput: cache, standardError: "")
    }
    try await with { state in
      let run = applier([host], resources: [Self.binary], next: ["a": next], state: state)
      try await run.applier.run([run.steps[0], Step(action: .downloadAhead(["a": next]))])
    }
    let text: String = await scripts.entries.joined(separator: "\n")
    let cleanings = text.split(separator: "\n").filter { $0.hasPrefix("keep_cached ") }
    #expect(cleanings.map { $0.contains(next[0].digest.hex) } == [true, true])
    #expect(text.contains("site.example/new") && !text.contains("site.example/cached"))
  }

  /// With any other stamp, the next run would restart the service.
  @Test(arguments: [true, false])
  func scriptsAndStampsHaveTheDigestThatTheirHostReported(overlaps: Bool) async throws {
    let member = ArchiveMember(
      archive: Digest(of: "archive"),
      path: "x",
      architecture: .amd64,
      isKnown: false
    )
    let planned = Binary(
      path: "/x",
      digest: member.key,
      size: 1,
      source: "/nowhere",
      url: "https://site.example/all.tgz#x",
      member: member,
      reason: "a test"
    )
    let unit = Unit(name: "x.service", dependsOn: [planned.id], reason: "a test")
    let resources: [Resource] = [.binary(planned), .unit(unit)]
    let scripts: [String: Recording] = ["a": Recording(), "b": Recording()]
    let hosts = ["a", "b"].map { (name: String) -> ScriptedTransport in
      let report = "unpacked \(member.key) \(Digest(of: name)) \(MemberDeliveryTests.header) 99\n"
      return ScriptedTransport(host: name) { script in
        guard script.contains("kubewright-step") else {
          return ScriptResult(exitCode: 0, standardOutput: report, standardError: "")
        }
        await scripts[name]?.add(script)
        return Self.success(resources)
      }
    }
    let download = Step(
      action: .download(["a": [planned.id], "b": [planned.id]]),
      hosts: ["a", "b"]
    )
    let early: [Step] = overlaps ? [download] : []
    try await with { state in
      let run = applier(hosts, resources: resources, state: state)
      try await run.applier.run(early + run.steps)
    }
    for (name, record) in scripts {
      let script: String = await record.entries.joined()
      let own = Binary(path: "/x", digest: Digest(of: name), size: 99, source: "", reason: "")
      let taking = Shell.command(["take_cached", HostScript.cachePath(own.digest), "99"])
      let stamp = unit.stamp([own.id: own.fingerprint])
      #expect(script.contains(taking))
      #expect(script.contains(stamp))
    }
  }

  @Test(arguments: [true, false]) func anUploadMayFailIfAKilledRunHasFinishedIt(has: Bool)
    async throws
  {
    try await with { state in
      var host = ScriptedTransport(host: "a") { program in
        guard program.hasSuffix(CacheTransfer.listPieces) else {
          return Self.success([Self.binary])
        }
        let name = Digest(of: "x").hex + (has ? "" : ".part")
        return ScriptResult(exitCode: 0, standardOutput: name + "\n", standardError: "")
      }
      host.uploadFailure = Failure(.step, "its part is gone")
      let result: Void? = try? await applier([host], resources: [Self.binary], state: state).apply()
      #expect((result != nil) == has)
    }
  }

  @Test func aFailedStepEndsTheRunAndIsReportedWithItsLog() async throws {
    try await with { state in
      let record = Recording()
      let said = "the last words\nof the unit\nit died"
      let hex = said.utf8.map { byte in
        String(repeating: "0", count: byte < 16 ? 1 : 0) + String(byte, radix: 16)
      }.joined()
      let host = ScriptedTransport(host: "a", record: record) { _ in
        ScriptResult(
          exitCode: 1,
          standardOutput: "kubewright-step ok \(Self.first.id.token)\n"
            + "kubewright-step fail \(Self.second.id.token) \(hex)\n",
          standardError: ""
        )
      }
      let applier = applier(
        [host],
        resources: [Self.first, Self.second],
        stages: [.prepare, .objects],
        state: state
      )
      let failures = try await #require(throws: Failures.self) { try await applier.apply() }
      let failure = try #require(failures.failures.first)
      #expect(failure.host == "a")
      #expect(failure.what == "file:/etc/second failed")
      #expect(failure.why?.contains("it died") == true)
      #expect(failure.why?.contains("the last words") == true)
      #expect(failure.remedy?.contains("run the same command again") == true)
      #expect(await record.entries == ["a run"], "the next stage was not begun")
    }
  }

  @Test func aStepWithoutReportCountsAsFailed() async throws {
    try await with { state in
      let host = ScriptedTransport(host: "a") { _ in Self.success([Self.first]) }
      let applier = applier([host], resources: [Self.first, Self.second], state: state)
      let failures = try await #require(throws: Failures.self) { try await applier.apply() }
      #expect(failures.failures.first?.what == "file:/etc/second failed")
    }
  }

  @Test func runsWaitForOtherRunsOnTheHost() async throws {
    try await with { state in
      let record = Recording()
      let host = ScriptedTransport(host: "a", record: record) { _ in
        await record.entries.count < 2
          ? ScriptResult(
            exitCode: HostScript.busyExitCode,
            standardOutput: "",
            standardError: "another run"
          ) : Self.success([Self.first])
      }
      try await applier([host], resources: [Self.first], state: state).apply()
      #expect(await record.entries == ["a run", "a run"])
    }
  }

  @Test("a run waits for the workers that the last one has broken", arguments: [true, false])
  func brokenWorker(_ isReady: Bool) async throws {
    try await with { state in
      let hosts = ["a", "b"].map { ScriptedTransport(host: $0) }
      let applier = applier(
        hosts,
        state: state,
        answering: [
          "/api/v1/nodes": ["a", "b"].map { name in
            let status = name == "a" || isReady ? "True" : "False"
            return [
              "metadata": ["name": .string(name)],
              "status": ["conditions": [["type": "Ready", "status": .string(status)]]],
            ]
          }
        ]
      )
      let isBroken = !isReady
      do {
        try await applier.wait(.recovered, ["a", "b"])
        #expect(!isBroken)
      } catch let failure as Failure {
        #expect(isBroken && failure.kind == .deadline)
        #expect(failure.what.contains("until b is Ready, which the last run has changed"))
      }
    }
  }

  /// The kubelet started at second 40.75; `lease` is the second of its renewal, or an HTTP status.
  @Test(
    "the last report of the former kubelet does not count for the new one",
    arguments: [
      ("38", "41.000000", false), ("39", "39.500000", false), ("40", "40.700000", false),
      ("40", "40.900000", true), ("41", "39.500000", true), ("40", "404", true),
      ("40", "403", true),
    ]
  )
  func formerReport(_ report: String, _ lease: String, _ passes: Bool) async throws {
    try await with { state in
      let ready: JSONValue = [
        "type": "Ready", "status": "True",
        "lastHeartbeatTime": .string("1970-01-01T00:01:\(report)Z"),
      ]
      let node: JSONValue = ["metadata": ["name": "a"], "status": ["conditions": [ready]]]
      let answer: JSONValue = [
        "items": [node], "spec": ["renewTime": .string("1970-01-01T00:01:\(lease)Z")],
      ]
      let host = ScriptedTransport(host: "a") { _ in
        ScriptResult(exitCode: 0, standardOutput: "9875000 90 12.00 102.875", standardError: "")
      }
      let applier = applier([host], state: state) { _, _, _ in
        { _, path, _ in
          let status = path.hasSuffix("/kube-node-lease/leases/a") ? Int(lease) : nil
          return SecureClient.Reply(status: status ?? 200, body: answer.encoded)
        }
      }
      do {
        try await NodeHealth(health: applier.health).awaitReports(of: ["a"])
        #expect(passes)
      } catch let failure as Failure {
        #expect(!passes && failure.why?.hasPrefix("a: its new kubelet has not reported") == true)
      }
    }
  }

  /// `status` is that of the pod after the restart; nil if it is gone.
  @Test(
    "the next nodes wait for pods that were ready before a kubelet restarted",
    arguments: [
      (true, ["phase": "Running"], true), (false, ["phase": "Running"], false), (true, nil, false),
      (true, ["conditions": [["type": "Ready", "status": "True"]]], false),
      (true, ["phase": "Succeeded"], false),
      (
        true, ["containerStatuses": [["state": ["waiting": ["reason": "CrashLoopBackOff"]]]]], false
      ),
    ] as [(Bool, JSONValue?, Bool)]
  )
  func podAfterRestart(_ wasReady: Bool, _ status: JSONValue?, _ stops: Bool) async throws {
    try await with { state in
      func run(with status: JSONValue?) -> Run {
        let pod: JSONValue = [
          "metadata": ["name": "web", "namespace": "shop", "uid": "1"], "spec": ["nodeName": "a"],
        ]
        let pods = status.map { [pod.merging(["status": $0])] } ?? []
        let host = ScriptedTransport(host: "a")
        return applier([host], state: state, answering: ["/api/v1/pods": pods])
      }

      let before = run(with: ["conditions": [["type": "Ready", "status": wasReady ? "True" : ""]]])
      var noted = NotedHealth()
      try await noted.add(["a"], before.health.gate)
      let after = run(with: status).health
      do {
        try await WorkloadHealth(survey: after.survey, gate: after.gate).awaitReturn(
          of: noted.pods["a"] ?? []
        )
        #expect(!stops)
      } catch let failure as Failure {
        #expect(stops && failure.why == "not ready: shop/web on a")
      }
    }
  }

  @Test(
    "a pod with a probe is back only after its new kubelet has reported it",
    arguments: [(true, "1", true), (true, "2", false), (false, "1", false)]
  )
  func lateReport(_ isProbed: Bool, _ time: String, _ waits: Bool) {
    func pod(readySince time: String) -> NodePod {
      let ready: JSONValue = [
        "type": "Ready", "status": "True", "lastTransitionTime": .string(time),
      ]
      let container: JSONValue = isProbed ? ["readinessProbe": [:]] : [:]
      return NodePod(["spec": ["containers": [container]], "status": ["conditions": [ready]]])
    }
    #expect(pod(readySince: time).awaitsProbe(since: pod(readySince: "1")) == waits)
  }

  @Test(arguments: [("0", true), ("1.7e+09", false)])
  func nodesWaitForTheirProxy(_ time: String, _ stops: Bool) async throws {
    try await with { state in
      let answer = "answered\nkubeproxy_sync_proxy_rules_last_timestamp_seconds \(time)\n"
      let host = ScriptedTransport(host: "a") { _ in
        ScriptResult(exitCode: 0, standardOutput: answer, standardError: "")
      }
      let unit = Resource.unit(Unit(name: "kube-proxy.service", reason: "a test"))
      let applier = applier([host], resources: [unit], state: state, timeout: .zero)
      do {
        try await applier.wait(.proxySynced, ["a"])
        #expect(!stops)
      } catch let failure as Failure {
        #expect(stops && failure.why?.hasPrefix("a: it has not synced yet") == true)
        #expect(failure.what.hasSuffix("has written its rules (--timeout 60 waits longer)"))
      }
    }
  }

  /// The first results are for the cluster IP from `a`, the node port of `b`, and that of `a`.
  @Test(
    arguments: [
      (["open", "open", "open"], nil), (["open", "closed", "closed"], nil),
      (["unknown", "open", "open"], nil),
      (["closed", "open", "open"], "it does not reach the service kubernetes at 10.96.0.1:443"),
      (["", "", ""], "it does not reach the service kubernetes at 10.96.0.1:443"),
      (["open", "open", "closed"], "its node port 30080 does not answer, but that of b does"),
    ] as [([String], String?)]
  )
  func servicesMustWorkWithoutKubeProxy(_ results: [String], _ reason: String?) async throws {
    try await with { state in
      func host(_ name: String, _ answer: String) -> ScriptedTransport {
        ScriptedTransport(host: name) { _ in
          ScriptResult(exitCode: 0, standardOutput: answer, standardError: "")
        }
      }
      let hosts = [
        host("a", "10.96.0.1:443 \(results[0])\n127.0.0.1:30080 \(results[1])\n"),
        host("b", "127.0.0.1:30080 \(results[2])\n"),
      ]
      let service: JSONValue = ["spec": ["ports": [["protocol": "TCP", "nodePort": 30080]]]]
      let run = applier(hosts, state: state, answering: ["/api/v1/services": [service]])
      do {
        try await run.wait(.servicesWork, ["a"])
        #expect(reason == nil)
      } catch let failure as Failure {
        #expect(failure.host == "a" && failure.why == reason)
        #expect(failure.remedy?.contains("network.proxy.mode") == true)
      }
    }
  }

  @Test func aStepThatBeginsNamesAllPackagesThatItInstalls() async throws {
    try await with { state in
      let packages = ["iptables", "containerd"].map {
        Resource.package(Package(name: $0, manager: "apt", reason: "a test"))
      }
      let resources = [Self.first] + packages
      let lines = resources.flatMap { step in
        ["begin", "ok"].map { "kubewright-step \($0) \(step.id.token)\n" }
      }
      let host = ScriptedTransport(host: "a") { _ in
        ScriptResult(exitCode: 0, standardOutput: lines.joined(), standardError: "")
      }
      let begun = Recording()
      let events: EventSink = { if case .stepBegan(_, let text) = $0 { await begun.add(text) } }
      try await applier([host], resources: resources, state: state, events: events).apply()
      #expect(
        await begun.entries == [
          "installing file:/etc/first", "installing iptables, containerd (apt)",
          "installing containerd (apt)",
        ]
      )
    }
  }

  @Test func otherHostsFinishTheStageAfterAFailure() async throws {
    try await with { state in
      let record = Recording()
      let good = ScriptedTransport(host: "a", record: record) { _ in Self.success([Self.first]) }
      let gone = ScriptedTransport(host: "b", record: record) { _ in
        throw Failure(.unreachable, "the connection was cut")
      }
      let applier = applier([good, gone], resources: [Self.first], state: state)
      let failures = try await #require(throws: Failures.self) { try await applier.apply() }
      #expect(failures.failures.map(\.description) == ["b: the connection was cut"])
      #expect(await record.entries.contains("a run"))
    }
  }
}
