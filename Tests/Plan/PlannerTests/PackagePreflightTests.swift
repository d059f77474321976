// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Planner
import Resources
import Spec
import TestSupport
import Testing
import Values

/// Hosts that cannot install what they lack.
@Suite struct PackagePreflightTests {
  private static let binary = ResourceID(kind: "binary", name: "/usr/local/bin/kubelet")
  private static let packages = ["conntrack-tools", "socat"].map {
    ResourceID(kind: "package", name: $0)
  }

  private static func remedies(
    _ directories: [String]?,
    _ manager: PackageManager?,
    changing ids: [ResourceID],
    action: Change.Action = .create
  ) -> [String?] {
    let changes = ids.map { Change(id: $0, action: action, summary: "", reason: "") }
    let facts = HostFacts(hostname: "a", packageManager: manager, readOnlyFolders: directories)
    return PackageChecks.readOnlyFaults(
      of: [HostState(host: "a", desired: [], observed: [:], changes: changes)],
      facts: ["a": facts]
    ).map(\.remedy)
  }

  @Test(
    arguments: [
      (["/usr/local/bin", "/opt", "/usr"], nil, "make it writable"),
      // A directory of its own, which the site may have mounted.
      (["/usr/local/bin"], nil, "make it writable"),
      // Binaries go to /opt.
      (["/usr/local/bin", "/usr"], nil, nil),
      (["/usr"], .zypper, "run `transactional-update pkg install conntrack-tools socat`"),
      (["/usr"], .dnf, "run `rpm-ostree install conntrack-tools socat`"),
      // apt may make it writable.
      (["/usr"], .apt, nil), (nil, .dnf, nil),
    ] as [([String]?, PackageManager?, String?)]
  )
  func readOnlyHostsAreRefused(
    _ directories: [String]?,
    _ manager: PackageManager?,
    _ remedy: String?
  ) {
    let all = [Self.binary] + Self.packages
    let found = Self.remedies(directories, manager, changing: all)
    #expect(found.count == (remedy == nil ? 0 : 1))
    #expect(found.allSatisfy { $0?.hasPrefix(remedy ?? "") == true })
  }

  @Test func aReadOnlyHostThatHasEverythingIsAccepted() {
    let directories = ["/usr/local/bin", "/usr"]
    let file = ResourceID(kind: "file", name: "/etc/kubernetes/pki/ca.crt")
    #expect(Self.remedies(directories, .dnf, changing: [file]) == [])
    #expect(Self.remedies(["/usr"], .dnf, changing: [Self.binary]) == [])
    #expect(Self.remedies(["/usr"], .dnf, changing: Self.packages, action: .remove) == [])
  }

  @Test(
    "an expired key only matters to a host that gets CRI-O",
    arguments: [
      ("cri-o", Change.Action.update, "2027-01-02T00:00:00Z", true),
      ("cri-o", .create, "2027-01-02T00:00:00Z", true),
      ("cri-o", .update, "2026-12-31T00:00:00Z", false),
      ("cri-o", .remove, "2027-01-02T00:00:00Z", false),
      ("socat", .create, "2027-01-02T00:00:00Z", false),
    ]
  )
  func expiredKey(_ name: String, _ action: Change.Action, _ now: String, _ isFault: Bool) throws {
    let file = File(path: "/etc/apt/kubewright-cri-o.asc", text: SigningKey.expiring, reason: "")
    let id = ResourceID(kind: "package", name: name)
    let host = HostState(
      host: "a",
      desired: [StagedResource(.workers, .file(file))],
      observed: [:],
      changes: [Change(id: id, action: action, summary: "", reason: "")]
    )
    let time = try #require(Timestamp(rfc3339: now))
    let faults = PackageChecks.expiredKeyFaults(of: [host], at: time)
    #expect(faults.map(\.why) == (isFault ? ["it was valid until 2027-01-01T00:00:00Z"] : []))
  }

  private static func warning(
    _ runtime: RuntimeEngine,
    spoil: (inout HostFacts) -> Void = { _ in }
  ) -> String? {
    let hosts = ["a", "b", "c", "d"].map {
      HostSpec(
        name: $0,
        ssh: nil,
        nodeIP: IPAddress(raw: 0x0A00_0001),
        roles: [.worker],
        runtime: RuntimeSpec(engine: runtime)
      )
    }
    var facts = HostFacts(hostname: "a", osID: "rocky", packageManager: .dnf)
    spoil(&facts)
    return ContainerdChecks.missingWarning(
      cluster: ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, 36, 2)),
        controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
        hosts: hosts
      ),
      facts: Dictionary(uniqueKeysWithValues: hosts.map { ($0.name, facts) })
    )
  }

  @Test func aMissingContainerdIsAnnounced() {
    #expect(Self.warning(.containerd)?.contains("no containerd on a, b, c and 1 more, and") == true)
    #expect(Self.warning(.containerd) { $0.packageManager = .yum } != nil)
    #expect(Self.warning(.containerd) { $0.tools["containerd"] = "/usr/bin/containerd" } == nil)
    #expect(Self.warning(.containerd) { $0.osID = "fedora" } == nil)
    #expect(Self.warning(.docker) == nil && Self.warning(.crio) == nil)
  }

  @Test(
    arguments: [
      ("3.10.0-1160.el7.x86_64", 31, false), ("3.2.0", 31, true), ("4.18.0-553.el8_10", 32, true),
      ("4.19.0", 33, false), ("4.19.0", 34, true), ("5.4.0-42-generic", 37, false),
      ("6.1.0-18-amd64", 37, false),
    ]
  )
  func anOldKernelIsAnnounced(_ kernel: String, _ minor: Int, _ isOld: Bool) {
    let host = HostSpec(
      name: "a",
      ssh: nil,
      nodeIP: IPAddress(raw: 0x0A00_0001),
      roles: [.worker]
    )
    let warning = PackageChecks.kernelWarning(
      cluster: ClusterSpec(
        name: "test",
        kubernetes: KubernetesSpec(version: KubernetesVersion(1, minor, 0)),
        controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
        hosts: [host]
      ),
      facts: ["a": HostFacts(hostname: "a", kernel: kernel)]
    )
    #expect((warning != nil) == isOld)
    #expect(warning?.hasSuffix("install a newer operating system on a (\(kernel))") != false)
  }
}
