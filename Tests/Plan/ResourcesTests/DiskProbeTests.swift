// SPDX-License-Identifier: Apache-2.0

import Facts
import TestSupport
import TestTraits
import Testing

/// The probe for the mounts and links of data directories, with real mounts.
@Suite(.needsRoot) struct DiskProbeTests {
  private func disks(_ sandbox: Sandbox, after commands: String) async throws -> DataDisks? {
    let result = try await sandbox.run(commands + "\n" + Probe.script())
    #expect(result.error.isEmpty, "\(result.error)")
    return try Probe.parse(result.output).facts.disks
  }

  @Test(arguments: Userland.allCases) func aDirectoryOnItselfIsNoDisk(_ userland: Userland)
    async throws
  {
    let commands = "mkdir /var/lib/kubelet; mount --bind /var/lib/kubelet /var/lib/kubelet"
    #expect(try await disks(Sandbox(userland), after: commands) == nil)
  }

  @Test(arguments: Userland.allCases) func findsMountsLinksAndEntries(_ userland: Userland)
    async throws
  {
    let sandbox = try await Sandbox(userland)
    try sandbox.write(
      """
      # /dev/a /var/lib/etcd-snapshots ext4 defaults 0 0
      /dev/b / ext4 defaults 0 0
      /dev/c none swap sw 0 0
      /dev/d /var/lib/etcd/ ext4 nofail 0 0
      /dev/e /data ext4 noauto,rw 0 0
      """,
      to: "/etc/fstab"
    )
    try sandbox.write("[Mount]\nWhere=/opt\n", to: "/etc/systemd/system/opt.mount")
    try sandbox.write("root = \"/images/store\"\n", to: "/etc/containerd/config.toml")
    let commands = """
      mkdir -p /data /images /tmp/images /other /etc/systemd/system/local-fs.target.wants
      ln -s ../opt.mount /etc/systemd/system/local-fs.target.wants/opt.mount
      mount -t tmpfs tmpfs /data; mount -t tmpfs tmpfs /other; mount --bind /tmp/images /images
      mkdir /data/kubelet; ln -s /data/kubelet /var/lib/kubelet; ln -s /gone/etcd /var/lib/etcd
      : >\(DataDisks.acceptance)
      """
    let found: DataDisks = try #require(try await disks(sandbox, after: commands))
    #expect(found.mounts == [DataDisks.Mount("/data"), DataDisks.Mount("/images")])
    #expect(found.links == ["/var/lib/kubelet": "/data/kubelet", "/var/lib/etcd": "/gone/etcd"])
    #expect(found.listed == ["/var/lib/etcd", "/data", "/opt"])
    #expect(found.expected == ["/var/lib/etcd", "/opt"] && found.isAccepted)
  }

  @Test(arguments: [(7, 90, true), (7, 11, false), (0, 90, false)])
  func comparesTheTimesOfMountsAndServices(process: Int, mountSecond: Int, isLate: Bool)
    async throws
  {
    let commands = """
      mkdir /var/lib/kubelet; mount -t tmpfs tmpfs /var/lib/kubelet
      systemctl() {
        case $* in *Monotonic*' /var/lib/kubelet') ;; *) command systemctl "$@"; return ;; esac
        printf '%s\\n' MainPID=\(process) ExecMainStartTimestampMonotonic=10000000 Id=kubelet.service '' \\
          Where=/var/lib/kubelet Id=var-lib-kubelet.mount ActiveEnterTimestampMonotonic=\(mountSecond)000000
      }
      """
    let found: DataDisks = try #require(try await disks(Sandbox(), after: commands))
    #expect(found.lateMounts == (isLate ? ["kubelet.service": ["/var/lib/kubelet"]] : [:]))
  }
}
