// SPDX-License-Identifier: Apache-2.0

import Essentials
import Facts
import TestSupport
import TestTraits
import Testing

@Suite struct RenderCommandTests {
  /// The directory has etcd 3.6 without etcdutl, which only restores need.
  fileprivate static func checkout(adding keys: String = "") throws -> CLIRunner {
    let kubewright = try CLIRunner()
    let place = kubewright.directory
    try place.write(
      """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: one}
      spec:
        kubernetes: {version: v1.34.3}
        controlPlane: {virtualIP: 10.0.0.10}
        artifacts: {sources: [{directory: programs}]}
        hosts: [{name: a, nodeIP: 10.0.0.1, roles: [etcd, control-plane, worker]}]
      \(keys)
      """,
      to: "cluster.yaml"
    )
    try writeBinariesAndFacts(to: place)
    return kubewright
  }

  /// Writes what `render` needs without hosts and sites: `programs` and `facts.json`.
  static func writeBinariesAndFacts(to place: Scratch) throws {
    // The header of a binary for amd64.
    let header: [UInt8] =
      [0x7f, 0x45, 0x4c, 0x46, 2, 1] + Array(repeating: 0, count: 12) + [62, 0]
    let components = [
      "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy",
      "etcd", "etcdctl", "bridge", "host-local", "loopback", "portmap", "kube-router",
    ]
    for name in components { try place.write(header, to: "programs/\(name)") }
    try place.write(Array(try JSONEncoder().encode(HostFacts(hostname: "a"))), to: "facts.json")
  }

  @Test func aFreshCheckoutGetsNoKeys() async throws {
    let kubewright = try Self.checkout()
    let place = kubewright.directory
    let outcome = try await kubewright(
      "render",
      "--facts",
      "facts.json",
      "-o",
      "out",
      environment: ["XDG_CACHE_HOME": "\(place.path)/cache"]
    )
    try #require(outcome.code == 0, "\(outcome.errors)")
    #expect(outcome.errors.contains("holds secrets") && outcome.errors.contains("sample keys"))
    let kept = try FileManager.default.subpathsOfDirectory(atPath: "\(place.path)/.kubewright/one")
    #expect(Set(kept).isSubset(of: ["facts", "lock", "lock.holder", "origin"]), "\(kept)")
    let keepalived = try place.text(of: "out/hosts/a/rootfs/etc/kubernetes/keepalived.conf")
    #expect(keepalived.contains("interface eth0"))
    #expect(outcome.errors.contains("`restore` needs etcdutl"))
    #expect(try place.text(of: "out/hosts/a/apply.sh").contains("kubewright-etcd-snapshot"))
  }

  @Test(.needsPackages) func gitTakesNothingOfTheOutput() async throws {
    let kubewright = try Self.checkout()
    let place = kubewright.directory
    try place.write("", to: "hosts/notes")
    let outcome = try await kubewright(
      "render",
      "--facts",
      "facts.json",
      "-o",
      ".",
      environment: ["XDG_CACHE_HOME": "\(place.path)/cache"]
    )
    try #require(outcome.code == 0, "\(outcome.errors)")
    let script = "cd \"$0\" && git init -q && git add -A hosts && git ls-files"
    let added = try await Command.run("sh", "-c", script, place.path)
    #expect(added.output == "hosts/notes\n", "\(added.error)")
    #expect(try place.text(of: "hosts/a/apply.sh").contains("kubewright-etcd-snapshot"))
  }
}

@Suite(.enabled(if: RealSOPS.isPresent, "KUBEWRIGHT_PROGRAMS has no sops"))
struct CommandSOPSRealBinaryTests {
  @Test func clearTextReachesNoFile() async throws {
    let sops = try await RealSOPS()
    let kubewright = try RenderCommandTests.checkout(
      adding: """
          registries: [{name: r.example, login: {username: ab, passwordFile: word}}]
          hostDefaults:
            system:
              files: [{path: /etc/a, from: word}, {path: /etc/b, from: word, decrypt: false}]
        """
    )
    let place = kubewright.directory
    let encrypted = try await sops.encrypt("hunter".utf8, as: "binary")
    try place.write(encrypted, to: "word")
    var environment = sops.environment
    environment["XDG_CACHE_HOME"] = "\(place.path)/cache"

    let closed = try await kubewright("validate", "--allow-missing", environment: environment)
    #expect(closed.code == 0 && closed.errors.contains("word is not checked: it is encrypted"))
    #expect(try sops.starts == 0)
    let without = try await kubewright("validate", environment: ["PATH": place.path])
    #expect(without.code == 2 && without.errors.contains("set `decrypt: false`"))

    let outcome = try await kubewright(
      "render",
      "--facts",
      "facts.json",
      "-o",
      "out",
      environment: environment
    )
    try #require(outcome.code == 0, "\(outcome.errors)")
    #expect(try sops.starts == 1)
    #expect(try place.text(of: "out/hosts/a/rootfs/etc/b") == encrypted)
    let found = try await Command.run("grep", "-rlE", "hunter|aHVudGVy", place.path)
    #expect(found.exitCode == 1, "\(found.output)")
  }
}
