// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import Resources
import Spec
import Testing
import Values

struct DataMountsTests {
  private static func disks(
    _ mounted: [String],
    fstab: [String] = [],
    links: [String: String] = [:],
    isAccepted: Bool = false
  ) -> DataDisks {
    var disks = DataDisks()
    disks.mounts = mounted.map { DataDisks.Mount($0, device: "/dev/sdb") }
    disks.listed = fstab
    disks.expected = fstab
    disks.links = links
    disks.isAccepted = isAccepted
    return disks
  }

  private static let kubelet = "/var/lib/kubelet"
  private static let link = [kubelet: "/data/kubelet"]

  /// Returns the mounts that each service requires, and checks that nothing else differs.
  private func required(_ disks: DataDisks, by plain: Fixture = Fixture()) throws -> [String] {
    var fixture: Fixture = plain
    fixture.facts.disks = disks
    let old = try plain.resources("alpha")
    let new = try fixture.resources("alpha")
    let changes = HostScript.changes(from: old.map(\.resource), to: new.map(\.resource))
    #expect(changes.allSatisfy { $0.id.name.hasSuffix("-mounts.conf") && $0.action == .create })
    return changes.map { change in
      let unit: Substring = change.id.name.split(separator: "/")[3].prefix { $0 != "." }
      let points: Substring = new.text(change.id.name).split(separator: "RequiresMountsFor=")[1]
      return "\(unit): \(points.dropLast())"
    }
  }

  @Test func servicesWaitOnlyForTheirOwnListedMounts() throws {
    let both = ["/var/lib", "/var/lib/etcd"]
    let other = ["/home", "/var/lib/kube"]
    #expect(try required(Self.disks(both)) == [])
    #expect(try required(Self.disks(other, fstab: other + [Self.kubelet])) == [])
    #expect(
      try required(Self.disks(both, fstab: both))
        == ["etcd: /var/lib /var/lib/etcd", "containerd: /var/lib", "kubelet: /var/lib"]
    )
    let linked: DataDisks = Self.disks(["/data"], fstab: ["/data"], links: Self.link)
    #expect(try required(linked) == ["kubelet: /data"])
  }

  @Test func theSpecDecidesWhichDirectoriesCount() throws {
    let points = ["/images", "/opt", "/var/lib/docker"]
    let disks: DataDisks = Self.disks(points, fstab: points)
    var fixture = Fixture(KubernetesVersion(1, 23, 1))
    fixture.cluster.hosts[0].runtime.engine = .docker
    #expect(try required(disks, by: fixture) == ["docker: /var/lib/docker"])
    fixture = Fixture(KubernetesVersion(1, 34, 1))
    fixture.cluster.addons.storage = .localPath
    fixture.cluster.hosts[0].runtime.containerd.root = "/images/containerd"
    #expect(try required(disks, by: fixture) == ["containerd: /images", "kubelet: /opt"])
  }

  @Test func aRunRemovesTheAcceptance() throws {
    var fixture = Fixture()
    fixture.facts.disks = Self.disks([], isAccepted: true)
    let id = ResourceID(kind: File.kind, name: DataDisks.acceptance)
    let changes = HostScript.changes(
      desired: try fixture.resources("gamma").map(\.resource),
      observed: [id: Observation(exists: true)],
      manifest: []
    )
    #expect(changes.first { $0.id == id }?.action == .remove)
  }

  private func loss(_ before: DataDisks?, _ now: DataDisks?, machine: String = "") -> Failure? {
    let fixture = Fixture()
    var recorded = fixture.facts
    var facts = fixture.facts
    recorded.disks = before
    facts.disks = now
    facts.machineID = machine
    let worker: HostSpec = fixture.cluster.hosts[2]
    return HostDisks(of: worker, in: fixture.cluster, facts: facts, recorded: recorded).loss
  }

  static let losses: [(before: DataDisks?, now: DataDisks?, what: String?)] = [
    (disks([kubelet]), disks([kubelet]), nil),
    (disks([kubelet]), nil, "/var/lib/kubelet is not mounted"),
    (disks(["/var/lib"]), nil, "/var/lib is not mounted"),
    (nil, disks([], fstab: [kubelet]), "/var/lib/kubelet is not mounted"),
    (disks(["/data"], links: link), disks([], links: link), "/data is not mounted"),
    (disks(["/data"], links: link), nil, "/var/lib/kubelet is no longer a link"),
    (disks(["/home", "/var/lib/etcd"]), disks([], fstab: ["/home"]), nil),
    (disks([kubelet]), disks([], fstab: [kubelet], isAccepted: true), nil),
    (disks([], fstab: [kubelet], isAccepted: true), disks([], fstab: [kubelet]), nil),
    (disks([kubelet], isAccepted: true), nil, "/var/lib/kubelet is not mounted"),
  ]

  @Test(arguments: losses) func findsLosses(before: DataDisks?, now: DataDisks?, what: String?) {
    #expect(loss(before, now)?.what == what)
  }

  @Test func aDiskThatNoRunHasSeenMayBeAStaleEntry() {
    let remedy: String = loss(nil, Self.disks([], fstab: ["/var/lib"]))?.remedy ?? ""
    #expect(remedy.hasPrefix("if the host has always run without that disk"))
  }

  @Test func anotherMachineMayHaveOtherDisks() {
    #expect(loss(Self.disks([Self.kubelet]), nil, machine: "new") == nil)
  }

  @Test(arguments: [
    (true, "systemctl daemon-reload && systemctl start /var/lib"),
    (false, "mount /dev/sdb /var/lib"),
  ])
  func theRemedyMountsWhileTheServicesAreStopped(isListed: Bool, command: String) {
    let now: DataDisks = Self.disks([], fstab: isListed ? ["/var/lib"] : [])
    let remedy: String = loss(Self.disks(["/var/lib"]), now)?.remedy ?? ""
    let units = "containerd.service kubelet.service"
    #expect(remedy.contains("`systemctl stop \(units) && \(command) && systemctl start \(units)`"))
    #expect(remedy.contains("`touch \(DataDisks.acceptance)`"))
  }
}
