// SPDX-License-Identifier: Apache-2.0

import Facts
import Planner
import Testing
import Values

@testable import Spec

/// Errors of hosts that do not meet the needs of their runtime or handlers.
@Suite struct RuntimePreflightTests {
  private static func faults(
    _ runtime: RuntimeSpec,
    roles: Set<Role> = [.worker],
    at minor: Int = 20,
    spoil: (inout HostFacts) -> Void
  ) -> [Failure] {
    let host = HostSpec(
      name: "a",
      ssh: nil,
      nodeIP: IPAddress(raw: 0x0A00_0001),
      roles: roles,
      runtime: runtime
    )
    var facts = HostFacts(
      hostname: "a",
      tools: [
        "crio": "/usr/bin/crio", "conmon": "/usr/bin/conmon", "crun": "/usr/bin/crun",
        "pinns": "/usr/bin/pinns",
      ],
      paths: ["/dev/kvm"],
      virtualization: "vmx"
    )
    spoil(&facts)
    let cluster = ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, minor, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: [host]
    )
    return Preflight.faults(cluster: cluster, facts: ["a": facts])
  }

  private static let sandboxed = [
    RuntimeSpec(handlers: [HandlerSpec(name: "untrusted", type: .kata)]),
    RuntimeSpec(
      engine: .crio,
      crio: CRIOSpec(source: .host),
      handlers: [HandlerSpec(name: "untrusted", type: .clearContainers)]
    ),
  ]

  @Test(arguments: sandboxed) func aSuitableHostHasNoErrors(_ runtime: RuntimeSpec) {
    #expect(Self.faults(runtime) { _ in } == [])
    #expect(Self.faults(runtime) { $0.virtualization = "svm" } == [])
    #expect(
      Self.faults(runtime) { facts in
        facts.architecture = .arm64
        facts.virtualization = nil
      } == []
    )
  }

  @Test(arguments: sandboxed) func missingExtensionsAreNamed(_ runtime: RuntimeSpec) {
    // Some drivers provide the device without them.
    #expect(Self.faults(runtime) { $0.virtualization = nil } == [])
    let found = Self.faults(runtime) {
      $0.virtualization = nil
      $0.paths = []
    }
    #expect(
      found.map(\.what) == [
        "its CPU has no virtualization extensions, which the handler untrusted needs"
      ]
    )
    #expect(found.first?.remedy?.contains("metal instance") == true)
  }

  @Test(arguments: sandboxed) func aMissingDeviceIsNamed(_ runtime: RuntimeSpec) {
    let found = Self.faults(runtime) { $0.paths = [] }
    #expect(found.map(\.what) == ["has no /dev/kvm, which the handler untrusted needs"])
    #expect(found.first?.remedy?.contains("kvm_intel") == true)
  }

  @Test func kataOnLinux310NeedsAMD64() {
    func reasons(_ architecture: Architecture) -> [String?] {
      Self.faults(Self.sandboxed[0], at: 31) { facts in
        facts.kernel = "3.10.0-1160.el7"
        facts.architecture = architecture
      }.map(\.why)
    }
    #expect(reasons(.amd64) == [])
    #expect(reasons(.arm64) == ["it is not published for arm64 with Linux 3.10.0-1160.el7"])
  }

  @Test(arguments: [(20, 0), (21, 1)])
  func aHostsOwnCRIONeedsPinns(minor: Int, faults: Int) {
    let runtime = RuntimeSpec(engine: .crio, crio: CRIOSpec(source: .host))
    let found = Self.faults(runtime, at: minor) { $0.tools["pinns"] = nil }
    #expect(found.filter { $0.what == "has no pinns in PATH" }.count == faults)
  }

  @Test(arguments: [
    ("3.10.0-693.21.1.el7.x86_64", "/dev/kvm", 1), ("3.10.0-862.14.4.el7.x86_64", "/dev/kvm", 0),
    ("3.10.0-1160.el7.x86_64", "/dev/kvm", 0), ("5.4.278-1.el7.elrepo.x86_64", "/dev/kvm", 0),
    // A node that runs pods has shown that its runc works.
    ("3.10.0-693.el7.x86_64", "/var/lib/kubelet/pods", 0),
  ])
  func runcNeedsTheKernelOfCentOS75(kernel: String, path: String, faults: Int) {
    let found = Self.faults(RuntimeSpec(engine: .crio), at: 31) { facts in
      facts.kernel = kernel
      facts.paths = [path]
    }
    #expect(found.filter { $0.remedy?.contains("yum update kernel") == true }.count == faults)
  }

  private static let gvisor = [HandlerSpec(name: "a", type: .gvisor)]

  @Test func gVisorNeedsANewKernelButNoVirtualization() {
    func reasons(_ spoil: (inout HostFacts) -> Void) -> [String?] {
      Self.faults(RuntimeSpec(handlers: Self.gvisor), at: 24, spoil: spoil).map(\.why)
    }
    #expect(
      reasons {
        $0.virtualization = nil
        $0.paths = []
      } == []
    )
    #expect(reasons { $0.kernel = "5.14.0-503.el9.x86_64" } == [])
    #expect(
      reasons { $0.kernel = "4.18.0-553.el8" } == [
        "it needs Linux 5.6 or later, not 4.18.0-553.el8"
      ]
    )
    #expect(reasons { $0.architecture = .arm }.contains("it is not published for arm"))
    #expect(
      reasons { $0.containerdVersion = "1.6.20" } == ["it needs containerd 1.7 or later, not 1.6"]
    )
  }

  @Test(arguments: [
    (36, "/dev/kvm", ["that shim needs CRI-O 1.37 or later, not 1.36"]), (37, "/dev/kvm", []),
    (37, "/sys/fs/selinux", ["CRI-O gives each container an SELinux label, which gVisor rejects"]),
  ])
  func crioRunsGVisorOnlySometimes(minor: Int, path: String, reasons: [String]) {
    let runtime = RuntimeSpec(engine: .crio, crio: CRIOSpec(source: .host), handlers: Self.gvisor)
    #expect(Self.faults(runtime, at: minor) { $0.paths = [path] }.compactMap(\.why) == reasons)
  }

  /// A kubelet from 1.26 on speaks CRI v1 only.
  @Test(arguments: [
    (25, "1.5.9", 0), (26, "1.5.9", 1), (26, "1.6.20", 0), (36, "2.2.1", 0), (36, "1.7.28", 0),
  ])
  func containerdFitsTheKubelet(minor: Int, version: String, faults: Int) {
    let found = Self.faults(RuntimeSpec(), at: minor) { $0.containerdVersion = version }
    #expect(found.count == faults)
    #expect(found.allSatisfy { $0.why == "the kubelet needs containerd v1.6.0 or later" })
    #expect(
      Self.faults(RuntimeSpec(engine: .docker), at: minor) { $0.containerdVersion = version } == []
    )
  }

  /// containerd 2 speaks CRI v1 only, which kubelets do from 1.23 on.
  @Test(arguments: [(20, "2.1.0", 1), (20, "1.7.24", 0), (23, "2.1.0", 0)])
  func containerdIsNotTooNew(minor: Int, version: String, faults: Int) {
    let found = Self.faults(RuntimeSpec(), at: minor) { $0.containerdVersion = version }
    #expect(found.count == faults)
    #expect(found.allSatisfy { $0.remedy?.contains("a release of 1.23 or later") == true })
    // On a new host, it is the one that would be installed.
    let offered = Self.faults(RuntimeSpec(), at: minor) { $0.offeredContainerd = version }
    #expect(offered.count == faults)
    #expect(offered.allSatisfy { $0.what.hasPrefix("its distribution's containerd v2.1.0 is too") })
  }

  @Test(arguments: [
    ("6.12.0-211.67.1.el10_2.x86_64", 0), ("6.12.0-116.el10.aarch64", 0),
    ("6.12.0-116.el10.aarch64+64k", 1), ("6.17.1-1.el10.elrepo.x86_64", 1),
    ("6.12.0-100.28.2.el10uek.x86_64", 1), ("5.14.0-570.el9.x86_64", 1),
  ])
  func modulesThatComeWithAPackageMayBeMissing(kernel: String, faults: Int) {
    let found = Self.faults(RuntimeSpec()) { facts in
      facts.kernel = kernel
      facts.packageManager = .dnf
      facts.lacksForProxy = ["br_netfilter", "iptables"]
    }
    #expect(found.count == faults)
  }

  @Test func theBridgeModuleIsNeeded() {
    let found = Self.faults(RuntimeSpec()) { $0.lacksForProxy = ["br_netfilter"] }
    #expect(found.map(\.what) == ["its kernel has no module br_netfilter"])
  }

  @Test(arguments: [(18, CgroupLayout.v2, 1), (18, .v1, 0), (18, .hybrid, 0), (19, .v2, 0)])
  func cgroupsFitTheKubelet(minor: Int, cgroup: CgroupLayout, faults: Int) {
    let found = Self.faults(RuntimeSpec(), at: minor) { $0.cgroup = cgroup }
    #expect(found.count == faults)
    #expect(found.allSatisfy { $0.remedy?.hasSuffix("a release of 1.19 or later") == true })
  }

  @Test func aCustomHandlerNeedsNoVirtualization() {
    let own = HandlerSpec(name: "own", type: .custom, runtime: "/usr/bin/own")
    let found = Self.faults(RuntimeSpec(handlers: [own])) { facts in
      facts.virtualization = nil
      facts.paths = []
    }
    #expect(found == [])
  }

  @Test func onlyWorkersNeedARuntime() {
    let found = Self.faults(Self.sandboxed[1], roles: [.etcd]) { facts in
      facts.virtualization = nil
      facts.tools = [:]
    }
    #expect(found == [])
  }

  @Test func reportsMissingBinariesOfCRIO() {
    let runtime = RuntimeSpec(engine: .crio, crio: CRIOSpec(source: .host))
    let all = Self.faults(runtime) { $0.tools = [:] }
    #expect(all.map(\.what) == ["has no crio, no conmon, no runc or crun in PATH"])
    #expect(Self.faults(runtime) { $0.tools["crun"] = nil }.count == 1)
    #expect(
      Self.faults(runtime) { facts in
        facts.tools["crun"] = nil
        facts.tools["runc"] = "/usr/sbin/runc"
      } == []
    )
    let packaged = RuntimeSpec(engine: .crio, crio: CRIOSpec(source: .distribution))
    #expect(Self.faults(packaged) { $0.tools = [:] } == [])
  }

  /// An existing node only gets a warning, so that `up` still works for the others.
  @Test(
    arguments: [(19, nil, 0), (20, nil, 1), (34, nil, 1), (20, "test", 0)] as [(Int, String?, Int)]
  )
  func aKernelWithoutPIDsNamesItsNewestRelease(minor: Int, cluster: String?, count: Int) {
    let found = Self.faults(RuntimeSpec(), at: minor) {
      $0.lacksForProxy = ["cgroup-pids"]
      $0.manifestCluster = cluster
    }
    #expect(found.count == count)
    #expect(found.allSatisfy { $0.remedy?.contains("kubernetes.version to v1.19.16") == true })
  }

  @Test(arguments: [
    (RuntimeSpec(), "/var/lib/containerd", 1), (RuntimeSpec(), "/var/lib/docker", 0),
    (RuntimeSpec(engine: .docker), "/var/lib/docker", 1),
    (RuntimeSpec(engine: .crio, crio: CRIOSpec(source: .host)), "/var/lib/containers/storage", 1),
    (
      RuntimeSpec(engine: .crio, crio: CRIOSpec(source: .host, storageDriver: .vfs)),
      "/var/lib/containers/storage", 0
    ),
  ])
  func overlaysNeedFileTypes(
    _ runtime: RuntimeSpec,
    _ directory: String,
    _ count: Int
  ) {
    let found = Self.faults(runtime) { $0.withoutFileTypes = [directory] }
    #expect(found.count == count)
    #expect(
      found.allSatisfy {
        $0.description.contains("the file system of \(directory) does not support overlays")
      }
    )
    #expect(found.allSatisfy { $0.remedy?.contains("mkfs.xfs -n ftype=1") == true })
    #expect(
      Self.faults(runtime, roles: [.controlPlane]) { $0.withoutFileTypes = [directory] } == []
    )
  }
}
