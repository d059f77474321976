// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Testing
import Values

@testable import Spec
@testable import Verify

@Suite struct HandlerCheckTests {
  private static let host = "6.1.0-18-amd64"
  private static let own = HandlerSpec(name: "untrusted", type: .kata)
  private static let shared = HandlerSpec(
    name: "gpu",
    type: .custom,
    runtime: "/usr/bin/gpu",
    kernel: .host
  )

  /// Returns what was found, or why the check failed.
  private static func verdict(
    _ log: String,
    host: String = host,
    handler: HandlerSpec?
  ) throws -> (passed: Bool, detail: String) {
    do {
      let usual = Kernel(release: host, bootID: "boot")
      return (true, try KernelComparison(pod: Kernel(log: log), host: usual).check(handler))
    } catch let unmet as CheckFailure {
      return (false, unmet.reason)
    }
  }

  @Test(arguments: [
    (HandlerSpec?.none, "kernel: \(host) boot\n", true, "on the host's kernel \(host)"),
    (nil, "kernel: 4.4.0\n", false, "trusted pod on the kernel 4.4.0; the host's is \(host)"),
    (own, "kernel: \(host) boot\n", false, "untrusted pod on the host's kernel \(host)"),
    // Kata of Fedora and RHEL boots the host's own kernel file.
    (
      own, "kernel: \(host) other\n", true,
      "on a separate kernel, \(host) with a boot ID that differs from the host's"
    ),
    // A process can choose what uname tells it.
    (own, "kernel: 2.6.61 boot\n", false, "untrusted pod on the host's kernel \(host)"),
    // Without a boot ID, the releases are compared.
    (own, "kernel: 4.4.0\n", true, "on a separate kernel, 4.4.0; the host's is \(host)"),
    (own, "kernel: \(host)\n", false, "untrusted pod on the host's kernel \(host)"),
    (shared, "kernel: \(host) boot", true, "on the host's kernel \(host), as the spec says"),
    (
      shared, "kernel: 4.4.0 other", false,
      "the spec says kernel: host, but it is on the kernel 4.4.0; the host's is \(host)"
    ),
    // The machine prints messages of its own.
    (
      own, "[    1.0] booting\r\nkernel: 6.1.62 other\r\npower down\r\n", true,
      "on a separate kernel, 6.1.62; the host's is \(host)"
    ),
    (nil, "", false, "the pod did not report its kernel"),
    (own, "sh: uname: not found\n", false, "the pod did not report its kernel"),
  ])
  func comparesKernels(_ handler: HandlerSpec?, _ log: String, _ passed: Bool, _ detail: String)
    throws
  {
    let verdict = try Self.verdict(log, handler: handler)
    #expect(verdict.passed == passed)
    #expect(verdict.detail == detail)
  }

  @Test(arguments: [HandlerSpec?.none, own, shared])
  func failsIfTheHostsKernelIsUnknown(_ handler: HandlerSpec?) throws {
    let verdict = try Self.verdict("kernel: 4.4.0", host: "", handler: handler)
    #expect(!verdict.passed)
    #expect(verdict.detail == "the node does not report its kernel")
  }

  private static func pods(_ version: KubernetesVersion, _ engine: RuntimeEngine) -> [JSONValue] {
    let host = HostSpec(
      name: "worker-1",
      ssh: nil,
      nodeIP: IPAddress(raw: 0x0A00_0001),
      roles: [.worker],
      runtime: RuntimeSpec(engine: engine, handlers: [own])
    )
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: version),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: [host]
    )
    return HandlerChecks.pods(on: host, in: cluster).map { $0.object(image: "busybox") }
  }

  @Test func createsAPodForTheDefaultRuntimeAndEachHandler() throws {
    let pods = Self.pods(KubernetesVersion(1, 20, 2), .containerd)
    #expect(
      pods.map { $0["metadata"]?["name"]?.string }
        == ["trusted-worker-1", "handler-untrusted-worker-1"]
    )
    #expect(pods.map { $0["spec"]?["runtimeClassName"]?.string } == [nil, "untrusted"])
    #expect(pods.allSatisfy { $0["metadata"]?["annotations"] == nil })
    #expect(pods.allSatisfy { $0["spec"]?["nodeName"]?.string == "worker-1" })
    let commands = pods.map {
      $0["spec"]?["containers"]?[0]?["command"]?.array.compactMap(\.string)
    }
    #expect(
      commands
        == Array(repeating: ["/bin/busybox", "sh", "-c", Kernel.script], count: 2)
    )
  }

  @Test func podsOfOldCRIOHaveAnnotations() {
    let pods = Self.pods(KubernetesVersion(1, 11, 10), .crio)
    let name = "io.kubernetes.cri-o.TrustedSandbox"
    #expect(pods.map { $0["metadata"]?["annotations"]?[name]?.string } == ["true", "false"])
    #expect(pods.allSatisfy { $0["spec"]?["runtimeClassName"] == nil })
  }

  @Test(arguments: [(false, "Never", "client"), (true, "Always", "server")])
  func serversRestartAndClientsDoNot(_ isServer: Bool, _ restart: String, _ label: String) {
    let pod = TestPod(name: "a", script: "true", isServer: isServer).object(image: "i")
    #expect(pod["spec"]?["restartPolicy"]?.string == restart)
    #expect(pod["metadata"]?["labels"]?["kubewright.io/verify"]?.string == label)
    #expect(pod["spec"]?["nodeName"]?.string == "")
    #expect(pod["spec"]?["hostNetwork"]?.bool == false)
  }
}
