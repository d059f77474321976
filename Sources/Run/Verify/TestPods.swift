// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import Manifests
import Synchronization
import Transport
import Values

/// Creates test pods in a namespace, waits for them, and reads their logs.
struct TestPods: Sendable {
  /// The name prefix of each verification's namespace.
  static let namespacePrefix = "kubewright-verify-"

  let clients: ClusterClients
  let namespace: String
  let images: TestImages
  let timeout: Duration
  /// The time for retries that all checks share.
  let retries: RetryWindow
  private let expiry = Expiry()

  private static let leastTimeout = Duration.seconds(120)

  /// Whether a pod has taken all of `timeout`.
  private final class Expiry: Sendable {
    let hasHappened = Mutex(false)
  }

  /// Gives each pod `timeout`, but at least two minutes, to be created, to start and to end.
  ///
  /// The minimum covers two delays. After a reboot, the controller manager waits for the old
  /// leader's lease and then for its caches. Emulated machines need some seconds to boot.
  init(clients: ClusterClients, namespace: String, images: TestImages, timeout: Duration) {
    self.clients = clients
    self.namespace = namespace
    self.images = images
    self.timeout = max(timeout, Self.leastTimeout)
    retries = clients.retries ?? RetryWindow(timeout: .zero)
  }

  /// The time limit of a wait that begins now.
  ///
  /// After one pod has taken all of `timeout`, the cluster is broken rather than slow.
  private var limit: Duration { expiry.hasHappened.withLock { $0 } ? Self.leastTimeout : timeout }

  /// How long a client pod retries its tests; the other half of its time is for its start.
  var scriptSeconds: Int { Int(min(retries.remaining, limit).components.seconds) / 2 }

  /// Whether a wait has reached its `end`.
  private func expires(at end: Duration) -> Bool {
    guard Time.now >= end else { return false }
    expiry.hasHappened.withLock { $0 = true }
    return true
  }

  private var collection: String { "/api/v1/namespaces/\(namespace)/pods" }

  func create(_ pod: TestPod) async throws {
    let (placed, image) = images.place(pod)
    // Retry, because pods are rejected until the new namespace has its default ServiceAccount.
    try await retried {
      _ = try await clients.withAnyAPI {
        try await $0.ensure(placed.object(image: image), in: collection)
      }
    }
  }

  /// Waits until the pod runs and has an address, and returns its object.
  ///
  /// The timeout counts from `created`, so that the timeouts of many stuck pods do not add up.
  /// - Throws: `PullFailure` or `Failure`.
  func running(
    _ name: String,
    since created: Duration = Time.now
  ) async throws -> PodView {
    try await wait(for: name, since: created) {
      $0.phase == .running && $0.address != nil
    }
  }

  /// Waits until the pod's script has exited, and returns the pod.
  func ended(_ name: String) async throws -> PodView {
    try await wait(for: name) { Self.hasEnded($0) }
  }

  /// Waits until a `ClientScript` has printed all its results, or has exited without them.
  func report(of name: String) async throws -> PodReport {
    var report = PodReport(log: "")
    _ = try await wait(for: name) { pod in
      let hasEnded: Bool = Self.hasEnded(pod)
      guard hasEnded || pod.containerStatuses.first?.isRunning == true else { return false }
      do { report = PodReport(log: try await log(of: name)) } catch is Failure where !hasEnded {
        return false
      }
      return hasEnded || report.isWhole
    }
    return report
  }

  /// Whether the script of a terminated pod exited with 0.
  static func hasSucceeded(_ pod: PodView) -> Bool {
    pod.phase == .succeeded || pod.containerStatuses.first?.exit?.code == 0
  }

  /// Whether the pod or its container has terminated.
  ///
  /// The pod's phase lags some seconds behind the container, because the kubelet first stops the
  /// sandbox.
  private static func hasEnded(_ pod: PodView) -> Bool {
    pod.isFinished || pod.containerStatuses.first?.exit != nil
  }

  /// Returns the pod's log.
  ///
  /// An API server with a new certificate closes its connections to kubelets, so it may fail once.
  func log(of name: String) async throws -> String {
    func read() async throws -> String {
      try await clients.withAnyAPI { try await $0.text("\(collection)/\(name)/log") }
    }
    do { return try await read() } catch is Failure {
      try await Time.sleep(for: .seconds(1))
      return try await read()
    }
  }

  private func wait(
    for name: String,
    since created: Duration = Time.now,
    until isDone: (PodView) async throws -> Bool
  ) async throws -> PodView {
    let end: Duration = created + limit
    var nextLook = Time.now + .seconds(5)
    var answer = FinalAnswer()
    while true {
      let pod = try await clients.withAnyAPI { try await $0.get("\(collection)/\(name)") }
        .map(PodView.init)
      let phase: String = pod?.phase?.rawValue ?? "missing"
      if let pod, try await isDone(pod) { return pod }
      if pod?.phase == .failed {
        let why = pod?.message.map(Check.brief)
        throw Failure(.step, "the pod \(name) has failed", why: why)
      }
      let problem: PodProblem? = pod.flatMap(PodProblem.init)
      answer.note(problem, at: Time.now)
      if let problem, case .image(let image) = problem.kind,
        answer.stands(at: Time.now) || expires(at: end)
      {
        // While the kubelet backs off, only an event has the registry's answer.
        let event = try await events(of: name).last { $0.hasPrefix("Failed to pull image") }
        throw PullFailure(image: image, problem: event.map(problem.told) ?? problem)
      }
      guard !expires(at: end) else {
        let waited: Duration = Time.now - created
        throw Failure(
          .deadline,
          "the pod \(name) is \(phase) after \(waited.components.seconds) s "
            + "(\(MinimumTimeout.option(beyond: timeout)) waits longer)",
          why: Self.reason(pod, events: try await events(of: name))
        )
      }
      if Time.now > nextLook, let node = pod?.node {
        nextLook = Time.now + .seconds(5)
        // Recheck the node: it may have died earlier, because a dead node stays Ready for 40 s.
        guard try await isReady(node) else {
          throw Failure(.step, "the pod \(name) is \(phase)", why: "\(node) is not Ready any more")
        }
      }
      try await Time.sleep(for: .milliseconds(200))
    }
  }

  /// Whether a node is Ready, or becomes so again: a busy kubelet can miss its heartbeats.
  private func isReady(_ node: String) async throws -> Bool {
    do {
      return try await retries.check {
        let ready: Bool? = try await clients.withAnyAPI { try await $0.node(node)?.ready }
        guard ready == true else { throw CheckFailure("", isTransient: true) }
        return true
      }
    } catch is CheckFailure {
      return false
    }
  }

  /// Returns the messages of a pod's events, the latest last.
  private func events(of name: String) async throws -> [String] {
    let events = try await clients.withAnyAPI {
      try await $0.list(
        "/api/v1/namespaces/\(namespace)/events?fieldSelector=involvedObject.name%3D\(name)"
      )
    }
    return events.compactMap { $0["message"]?.string }
  }

  /// Returns why a pod does not run: its container's state, and its latest event.
  ///
  /// Earlier events mostly repeat the same error, each time with another ID.
  static func reason(_ pod: PodView?, events: [String]) -> String {
    let waiting = pod?.containerStatuses.first?.wait
    let message = waiting?.message ?? events.last
    let parts = [waiting?.reason, message].compactMap { $0.map(Check.brief) }
    return parts.isEmpty
      ? "no reason reported: is its kubelet running?" : parts.joined(separator: ": ")
  }

  private func retried(_ body: () async throws -> Void) async throws {
    let end: Duration = Time.now + limit
    while true {
      do {
        try await body()
        return
      } catch let failure as Failure
        where (failure.kind == .step || failure.kind.isAccessDenied) && !expires(at: end)
      {
        try await Time.sleep(for: .milliseconds(200))
      }
    }
  }
}

/// A node cannot pull the image of a test pod.
struct PullFailure: Error, CustomStringConvertible {
  let image: String
  let problem: PodProblem

  var description: String {
    "cannot pull \(image): \(Check.brief(problem.message)); \(problem.remedy)"
  }
}
