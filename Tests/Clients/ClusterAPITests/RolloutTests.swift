// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Manifests
import Testing
import Values

/// When a rollout is complete, and why pods do not run.
@Suite struct RolloutTests {
  private func parse(_ text: String) throws -> JSONValue {
    try #require(JSONValue.parse(Array(text.utf8)))
  }

  @Test(
    arguments: [
      ("Deployment", #"{"replicas": 2}"#, #"{"observedGeneration": 1}"#, "has not seen it"),
      ("Deployment", "{}", #"{"observedGeneration": 2}"#, "0 of 1 pods are up to date"),
      (
        "Deployment", #"{"replicas": 2}"#,
        #"{"observedGeneration": 2, "replicas": 3, "updatedReplicas": 2, "availableReplicas": 3}"#,
        "1 pods of the old version still run"
      ),
      (
        "Deployment", #"{"replicas": 2}"#,
        #"{"observedGeneration": 2, "replicas": 2, "updatedReplicas": 2, "availableReplicas": 1}"#,
        "1 of 2 pods are ready"
      ),
      (
        "Deployment", #"{"replicas": 2}"#,
        #"{"observedGeneration": 2, "replicas": 2, "updatedReplicas": 2, "availableReplicas": 2}"#,
        nil
      ),
      ("Deployment", #"{"replicas": 0}"#, #"{"observedGeneration": 2}"#, nil),
      (
        "DaemonSet", "{}",
        #"{"observedGeneration": 2, "desiredNumberScheduled": 3, "updatedNumberScheduled": 3, "numberAvailable": 2}"#,
        "2 of 3 pods are ready"
      ),
      (
        "StatefulSet", #"{"replicas": 1}"#,
        #"{"observedGeneration": 2, "replicas": 1, "readyReplicas": 1, "currentRevision": "a", "updateRevision": "b"}"#,
        "0 of 1 pods are up to date"
      ),
      (
        "StatefulSet", #"{"replicas": 1}"#,
        #"{"observedGeneration": 2, "replicas": 1, "readyReplicas": 1, "currentRevision": "b", "updateRevision": "b"}"#,
        nil
      ),
    ] as [(String, String, String, String?)]
  )
  func rollout(kind: String, spec: String, status: String, missing: String?) throws {
    let object = try parse(
      #"{"kind": "\#(kind)", "metadata": {"generation": 2}, "spec": \#(spec), "status": \#(status)}"#
    )
    let rollout = try #require(Workload(WorkloadView(object)))
    #expect((rollout.missing == nil) == (missing == nil))
    if let missing { #expect(rollout.missing?.contains(missing) == true) }
  }

  @Test func otherKindsHaveNoRollout() {
    #expect(Workload(["kind": "ConfigMap"]) == nil)
  }

  @Test(
    arguments: [
      (["updateStrategy": ["rollingUpdate": ["partition": 2]]], 1, 3, nil),
      (["updateStrategy": ["rollingUpdate": ["partition": 2]]], 0, 3, "0 of 1 pods are up to date"),
      (["updateStrategy": ["rollingUpdate": ["partition": 9]]], 0, 2, "2 of 3 pods are ready"),
      (["updateStrategy": ["type": "OnDelete"]], 0, 3, nil), (["paused": true], 0, 3, nil),
    ] as [(JSONValue, Int, Int, String?)]
  )
  func aHeldRolloutNeedsOnlyItsShare(spec: JSONValue, updated: Int, ready: Int, missing: String?) {
    let status: JSONValue = [
      "replicas": 3, "updatedReplicas": .integer(updated), "readyReplicas": .integer(ready),
      "availableReplicas": .integer(ready), "currentRevision": "a",
    ]
    let object: JSONValue = ["spec": spec.merging(["replicas": 3]), "status": status]
    #expect(
      Workload(WorkloadView(object), spec["paused"] == nil ? .statefulSet : .deployment).missing
        == missing
    )
  }

  @Test(arguments: [(2, 5, false), (2, 60, true), (40, 60, false), (40, 80, true), (900, 5, true)])
  func aPodBetweenTwoCrashesDoesNotWork(lastRun: Int64, age: Int64, works: Bool) {
    func time(_ seconds: Int64) -> JSONValue { .string(Timestamp(seconds: seconds).description) }
    let container: JSONValue = [
      "lastState": [
        "terminated": ["startedAt": time(0), "finishedAt": time(lastRun), "reason": "OOMKilled"]
      ],
      "restartCount": 5,
      "state": ["running": ["startedAt": time(1000)]],
    ]
    let ready: JSONValue = ["type": "Ready", "status": "True"]
    let pod = NodePod(["status": ["conditions": [ready], "containerStatuses": [container]]])
    #expect(pod.works(at: Timestamp(seconds: 1000 + age)) == works)
  }

  @Test(
    arguments: [
      (
        #"{"waiting": {"reason": "ErrImagePull", "message": "no such host"}}"#,
        "cannot pull i: no such host"
      ),
      (
        #"{"waiting": {"reason": "CrashLoopBackOff", "message": "back-off"}}"#,
        "crashes (container c): exit code 3, Error"
      ),
      (
        #"{"waiting": {"reason": "CreateContainerConfigError"}}"#,
        "cannot start: CreateContainerConfigError"
      ),
      (
        #"{"waiting": {"reason": "ContainerCreating"}}"#,
        "has not started: its containers have not been created yet"
      ),
      (#"{"running": {}}"#, nil),
    ] as [(String, String?)]
  )
  func describesTheProblem(state: String, expected: String?) throws {
    let pod = try parse(
      """
      {"metadata": {"name": "p", "namespace": "n"}, "spec": {"nodeName": "w"},
       "status": {"phase": "Pending", "containerStatuses": [{"name": "c", "image": "i", "state": \(state),
         "lastState": {"terminated": {"exitCode": 3, "reason": "Error"}}}]}}
      """
    )
    #expect(PodProblem(PodView(pod))?.description == expected.map { "n/p on w \($0)" })
  }

  @Test(
    arguments: [
      (#"secret "login" not found"#, true),
      ("services have not yet been read at least once, cannot construct envvars", false),
      ("failed to sync configmap cache: timed out waiting for the condition", false),
    ]
  )
  func aKubeletThatJustStartedTriesAgain(message: String, isLasting: Bool) throws {
    let pod: JSONValue = [
      "status": [
        "containerStatuses": [
          [
            "state": [
              "waiting": ["reason": "CreateContainerConfigError", "message": .string(message)]
            ]
          ]
        ]
      ]
    ]
    #expect(PodProblem(PodView(pod))?.isLasting == isLasting)
  }

  /// After a power cut, the runtime does not know how its containers ended.
  @Test func aRestartOfTheNodeIsNoCrash() throws {
    let pod = try parse(
      """
      {"metadata": {"name": "p", "namespace": "n"}, "spec": {"nodeName": "w"}, "status": {
        "phase": "Running", "containerStatuses": [{"name": "c", "restartCount": 1,
          "state": {"waiting": {"reason": "CrashLoopBackOff"}},
          "lastState": {"terminated": {"exitCode": 255, "reason": "Unknown"}}}]}}
      """
    )
    let problem = try #require(PodProblem(PodView(pod)))
    #expect(!problem.isLasting)
    #expect(
      problem.description
        == "n/p on w has not started: its node has restarted and is restarting the pod"
    )
  }

  /// Why a sandbox or a volume fails is in no status.
  @Test func aPodThatIsNotCreatedIsExplainedByItsEvents() throws {
    func pod(_ phase: String) throws -> JSONValue {
      try parse(
        """
        {"metadata": {"name": "p", "namespace": "n"}, "spec": {"nodeName": "w"},
         "status": {"phase": "\(phase)"}}
        """
      )
    }
    // Its node has refused it, and its controller has made another.
    #expect(try PodProblem(PodView(pod("Failed"))) == nil)
    let problem = try #require(try PodProblem(PodView(pod("Pending"))))
    #expect(!problem.isLasting && problem.remedy == "kubectl describe pod -n n p")
    let event = #"MountVolume.SetUp failed for volume "v": secret "s" not found"#
    #expect(problem.told(by: event).description == "n/p on w has not started: \(event)")
  }

  @Test func anUnschedulablePodMayStillStart() throws {
    let pod = try parse(
      """
      {"metadata": {"name": "p", "namespace": "n"}, "status": {"conditions": [
        {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "0/3"}]}}
      """
    )
    let problem = try #require(PodProblem(PodView(pod)))
    #expect(problem.description == "n/p has no node: 0/3" && !problem.isLasting)
  }
}
