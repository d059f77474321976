// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import TestSupport
import TestTraits
import Testing
import Values

/// The script of `up --rebuild` in a root file system of its own, where no runtime starts.
@Suite(.needsRoot) struct RebuildScriptTests {
  private static let root = "/var/lib/containerd"
  private static let database = "\(root)/io.containerd.metadata.v1.bolt/meta.db"
  private static let snapshots = "\(root)/io.containerd.snapshotter.v1.overlayfs/metadata.db"
  private static let tasks = "/run/containerd/io.containerd.runtime.v2.task"

  private func rebuild(_ engine: RuntimeEngine = .containerd) -> Rebuild {
    var host = HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])
    host.runtime.engine = engine
    let pods = Footprint(
      name: "pods",
      interfaces: ["cni0"],
      mountsBelow: ["/var/lib/kubelet", "/run/containerd"],
      containers: true,
      reason: ""
    )
    let units: [Resource] = ["etcd.service", engine.unit, "kubelet.service"].map {
      .unit(Unit(name: $0, reason: ""))
    }
    return Rebuild(of: host, desired: [.footprint(pods)] + units, facts: nil)
  }

  /// The binaries of this machine's own runtimes are hidden.
  private func sandbox(_ userland: Userland = .dash) async throws -> Sandbox {
    let sandbox = try await Sandbox(userland)
    for name in ["containerd", "ctr", "docker", "skopeo"] {
      try sandbox.write("#!/bin/sh\nexit 1\n", to: "/stub/\(name)", mode: 0o755)
    }
    return sandbox
  }

  @Test(arguments: Userland.allCases)
  func stateIsDiscardedButNoVolumeOrDisk(_ userland: Userland) async throws {
    let sandbox = try await sandbox(userland)
    let discarded: [String] = [
      "/disk/kubelet/cpu_manager_state", "/disk/kubelet/pods/1/volumes/empty/file",
      "/disk/content/blobs/1", Self.database, "\(Self.tasks)/k8s.io/1/config.json",
      "/var/lib/cni/networks/kubewright/10.244.0.2",
    ]
    let kept: [String] = [
      "/srv/volume/data", "/disk/kubelet/config.yaml", "/disk/kubelet/pki/kubelet.key",
      "/disk/kubelet/plugins/driver/data", "/var/lib/cni/networks/podman/10.88.0.2",
      "/var/lib/etcd/member/wal/1",
    ]
    for path in discarded + kept { try sandbox.write("x", to: path) }
    try sandbox.write("k8s.io/1/sha256:1k8s.io/2/sha256:2", to: Self.snapshots)
    let content: String = "\(Self.root)/io.containerd.content.v1.content"
    let result = try await sandbox.run(
      """
      mkdir -p /var/lib/kubelet \(content) && mount --bind /disk/kubelet /var/lib/kubelet \
      && mount --bind /disk/content \(content) || exit 9
      for point in '/var/lib/kubelet/pods/1/volumes/local/a b' /var/lib/kubelet/plugins/kubernetes.io/csi/1; do
        mkdir -p "$point" && mount --bind /srv/volume "$point" || exit 9
      done
      cp /usr/bin/dash /tmp/containerd-shim && echo 'kill -STOP $$' >/tmp/freeze || exit 9
      /tmp/containerd-shim /tmp/freeze -namespace k8s.io -id 1 & own=$!
      /tmp/containerd-shim /tmp/freeze -namespace moby -id 2 & other=$!
      until [ "$(cat /proc/$own/status /proc/$other/status | grep -c 'T (stopped)')" = 2 ]; do sleep 0.1; done
      ip link add cni0 type bridge || exit 9
      for _ in 1 2; do (
      \(rebuild().script)
      ) || exit 1; done
      for process in $own $other; do grep -qs 'T (stopped)' /proc/$process/status && echo frozen || echo gone; done
      ip link show cni0 >/dev/null 2>&1 || echo no bridge
      grep -c -e ' /var/lib/kubelet' -e ' \(content) ' /proc/self/mounts

      """
    )
    #expect(result.output == "gone\nfrozen\nno bridge\n2\n", "\(Unexpected(result))")
    #expect((discarded + [Self.snapshots]).filter(sandbox.exists) == [])
    #expect(kept.filter(sandbox.exists) == kept)
    let stops: [String] = sandbox.unitCalls().filter { $0.hasPrefix("stop") }.distinct
    #expect(stops == ["stop kubelet.service", "stop containerd.service"])
  }

  @Test(arguments: ["\(tasks)/moby/1/config.json", snapshots], [false, true])
  func otherNamespacesAreLostOnlyIfThePlanSaysSo(evidence: String, isListed: Bool) async throws {
    let sandbox = try await sandbox()
    var rebuild = rebuild()
    let check: String = try #require(rebuild.riskScript)
    try sandbox.write("damaged", to: Self.database)
    try sandbox.write("\0k8s.io/1/sha256:1\0", to: Self.snapshots)
    #expect(try await sandbox.run(check).output == "")
    try sandbox.write("\0k8s.io/1/sha256:1default/2/sha256:2\0", to: evidence)
    #expect(try await sandbox.run(check).output == Rebuild.risk + "\n")
    rebuild.losesOtherNamespaces = isListed
    let result = try await sandbox.run(rebuild.script)
    #expect((result.exitCode == 0) == isListed && sandbox.exists(Self.database) != isListed)
    #expect(result.error.contains("the next plan lists their loss") != isListed)
  }

  @Test(arguments: [RuntimeEngine.docker, .crio], [false, true])
  func aStoreWithOtherContainersStays(engine: RuntimeEngine, isShared: Bool) async throws {
    let sandbox = try await sandbox()
    let store: String = engine == .docker ? "/var/lib/docker" : "/var/lib/containers/storage"
    let layer: String = store + (engine == .docker ? "/overlay2/1/file" : "/overlay/1/file")
    for path in [layer, "\(store)/volumes/1/data"] { try sandbox.write("x", to: path) }
    if engine == .docker {
      try sandbox.write(
        #"{"io.kubernetes.pod.uid":"1"}"#,
        to: "\(store)/containers/1/config.v2.json"
      )
      if isShared { try sandbox.write("{}", to: "\(store)/containers/2/config.v2.json") }
    } else {
      let pod: String = #"{"layer":"1","metadata":"{\"pod-name\":\"web\"}"}"#
      let other: String = isShared ? #",{"layer":"2","metadata":"{}"}"# : ""
      try sandbox.write("[\(pod)\(other)]", to: "\(store)/overlay-containers/containers.json")
    }
    let result = try await sandbox.run(rebuild(engine).script)
    #expect(result.exitCode == 0, "\(Unexpected(result))")
    #expect(sandbox.exists(layer) == isShared && sandbox.exists("\(store)/volumes/1/data"))
  }

  @Test func onlyPackagesWithDamagedBinariesAreReinstalled() async throws {
    let sandbox = try await sandbox()
    let dpkg: String = """
      #!/bin/sh
      case $2 in
        containerd) printf '%s\\n' '??5?????? c /etc/containerd/config.toml' 'missing     /usr/share/doc/a' ;;
        runc) echo '??5??????   /usr/sbin/runc' ;;
        crun) echo 'missing     /usr/bin/crun' ;;
      esac
      """
    try sandbox.write(dpkg, to: "/stub/dpkg", mode: 0o755)
    try sandbox.write(
      "#!/bin/sh\nfor last; do :; done; echo $last >>/installed",
      to: "/stub/apt-get",
      mode: 0o755
    )
    let host = HostSpec(name: "a", ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])
    let package: Resource = .package(Package(name: "containerd", manager: "apt", reason: ""))
    let result = try await sandbox.run(Rebuild(of: host, desired: [package], facts: nil).script)
    #expect(
      result.exitCode == 0 && sandbox.text(of: "/installed") == "runc\ncrun\n",
      "\(Unexpected(result))"
    )
  }
}
