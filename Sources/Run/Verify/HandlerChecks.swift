// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Engine
import Spec
import Values

/// Checks the kernels of pods: most pods use the host's kernel, but some runtime handlers provide a
/// separate kernel.
struct HandlerChecks: Sendable {
  let cluster: ClusterSpec
  let pods: TestPods
  /// The names of the nodes that run pods.
  let ready: Set<String>

  /// Returns no checks if no host has handlers.
  func run() async throws -> [Check] {
    let hosts = cluster.hosts(with: .worker).filter { !$0.runtime.handlers.isEmpty }
    guard !hosts.isEmpty else { return [] }
    var checks = try await classes()
    let tested = hosts.filter { ready.contains($0.name) }
    var refused: [String: String] = [:]
    for pod in tested.flatMap({ Self.pods(on: $0, in: cluster) }) {
      do { try await pods.create(pod) } catch let failure as Failure {
        refused[pod.name] = failure.why ?? failure.what
      }
    }
    let kernels = try await kernels()
    for host in hosts {
      let handlers: [HandlerSpec?] = [nil] + host.runtime.handlers
      var usual = Kernel(release: kernels[host.name] ?? "", bootID: nil)
      for handler in handlers {
        let name = Self.podName(handler, on: host)
        checks.append(
          try await Check.run("handler", "\(handler?.name ?? "trusted") pod on \(host.name)") {
            guard ready.contains(host.name) else {
              throw CheckFailure("not tried: the node runs no pods")
            }
            if let reason = refused[name] { throw CheckFailure(reason) }
            let ended = try await pods.ended(name)
            let log = try await pods.log(of: name)
            guard TestPods.hasSucceeded(ended) else {
              throw CheckFailure("the pod failed: \(log.suffix(200))")
            }
            let kernel = Kernel(log: log)
            let detail = try KernelComparison(pod: kernel, host: usual).check(handler)
            // Use the boot ID of the default runtime's pod as the reference. A host that is itself
            // a container reports another boot ID than its pods see.
            if handler == nil { usual.bootID = kernel.bootID }
            return detail
          }
        )
      }
    }
    return checks
  }

  /// Checks that the cluster has the RuntimeClass of each handler.
  private func classes() async throws -> [Check] {
    var checks: [Check] = []
    for wanted in ClusterObjects.runtimeClasses(cluster) {
      checks.append(
        try await Check.run("handler", wanted.name) {
          let found = try await pods.clients.withAnyAPI { try await $0.get(wanted.path) }
          guard let found else { throw CheckFailure("is missing: run `kubewright up`") }
          let handler = found["handler"]?.string ?? ""
          guard handler == wanted.content["handler"]?.string else {
            throw CheckFailure("refers to the handler '\(handler)'")
          }
          return "leads to \(handler)"
        }
      )
    }
    return checks
  }

  /// Returns the kernel version of each node by name, as the kubelets report it.
  private func kernels() async throws -> [String: String] {
    do {
      let nodes = try await pods.clients.withAnyAPI { try await $0.nodes() }
      return Dictionary(nodes.map { ($0.name, $0.kernel) }, uniquingKeysWith: { first, _ in first })
    } catch is Failure {
      return [:]
    }
  }

  // MARK: Pods

  /// Returns a pod for the default runtime, and one for each handler.
  static func pods(on host: HostSpec, in cluster: ClusterSpec) -> [TestPod] {
    let handlers: [HandlerSpec?] = [nil] + host.runtime.handlers
    return handlers.map { handler in
      let request =
        handler.map { HandlerRequest(for: $0, on: host, in: cluster) }
        ?? HandlerRequest(usualOn: host, in: cluster)
      return TestPod(
        name: podName(handler, on: host),
        node: host.name,
        script: Kernel.script,
        annotations: request.annotations,
        runtimeClass: request.runtimeClass
      )
    }
  }

  private static func podName(_ handler: HandlerSpec?, on host: HostSpec) -> String {
    handler.map { "handler-\($0.name)-\(host.name)" } ?? "trusted-\(host.name)"
  }
}
