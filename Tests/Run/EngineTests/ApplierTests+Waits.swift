// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import PKI
import Spec
import Synchronization
import TestSupport
import Testing
import Transport
import Values

@testable import Engine
@testable import Planner
@testable import Resources

/// The waits for services, nodes and pods.
extension ApplierTests {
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
        // The fake never becomes ready.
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

  /// Each character is an answer: the time of the lease's renewal, no lease (`-`) or an error (`?`).
  @Test(
    "a run waits for a leading controller manager, for 30 s at most",
    arguments: [("ab", 3), ("aaab", 4), ("a?ab", 4), ("-", 1), ("a", 122)]
  )
  func leadingControllers(answers: String, requests: Int) async throws {
    try await with { state in
      let count = Mutex(0)
      let admin = Credential(certificate: "", key: Sensitive(""))
      let run = applier(
        [ScriptedTransport(host: "a")],
        resources: [],
        state: state,
        pki: PKIBundle(authorities: [.cluster: admin], leaves: [.admin: admin]),
        roles: [.controlPlane],
        servers: { _, _, _ in
          { _, path, _ in
            guard path.hasSuffix("/leases/kube-controller-manager") else {
              return SecureClient.Reply(status: 200, body: Array("{}".utf8))
            }
            let index = count.withLock { count in
              defer { count += 1 }
              return min(count, answers.count - 1)
            }
            let answer = String(Array(answers)[index])
            let lease: JSONValue = ["spec": ["holderIdentity": "a", "renewTime": .string(answer)]]
            guard let status = ["-": 404, "?": 500][answer] else {
              return SecureClient.Reply(status: 200, body: Array(lease.json.utf8))
            }
            return SecureClient.Reply(status: status, body: [])
          }
        }
      )
      try await Time.$source.withValue(JumpingTime()) { try await run.wait(.controllersRun, []) }
      #expect(count.withLock { $0 } == requests)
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
        #expect(failure.what.contains("until b is Ready after the last run's changes"))
      }
    }
  }

  /// The kubelet started at second 40.75; `lease` is the second of its renewal, or an HTTP status.
  @Test(
    "the last report of the previous kubelet does not count for the new one",
    arguments: [
      ("38", "41.000000", false), ("39", "39.500000", false), ("40", "40.700000", false),
      ("40", "40.900000", true), ("41", "39.500000", true), ("40", "404", true),
      ("40", "403", true),
    ]
  )
  func previousReport(_ report: String, _ lease: String, _ passes: Bool) async throws {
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
      var noted = HealthBaselines()
      try await noted.add(["a"], before.health.healthCheck)
      let after = run(with: status).health
      do {
        try await WorkloadHealth(observedState: after.observedState, healthCheck: after.healthCheck)
          .awaitReturn(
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
}
