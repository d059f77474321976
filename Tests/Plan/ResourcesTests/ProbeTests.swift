// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Facts

@Suite(.needsRoot) struct ProbeTests {
  @Test("the probe works in every shell", arguments: Userland.allCases)
  func real(_ userland: Userland) async throws {
    let asked = Probe.clock()
    let result = try await Command.run(userland.shell, input: Probe.script())
    #expect(result.exitCode == 0 && result.error.isEmpty, "\(result.error)")
    let facts = try Probe.parse(result.output, asked: asked).facts
    let name = try await Command.run("uname", "-n").output
    #expect(facts.hostname + "\n" == name)
    #expect(facts.kernel + "\n" == (try await Command.run("uname", "-r").output))
    let flags = try await Command.run("cat", "/proc/cpuinfo").output.split { " \n\t".contains($0) }
    #expect(facts.virtualization == ["vmx", "svm"].last { flags.contains($0[...]) })
    #expect(facts.memoryMiB > 100 && facts.cpus > 0 && facts.freeMiB > 0)
    #expect(facts.clockSkewSeconds == 0)
    #expect(facts.packageManager == .apt && facts.tools["apt-get"]?.hasSuffix("/apt-get") == true)
    #expect(!facts.osID.isEmpty && facts.manifestCluster == nil)
    let word = try await Command.run("getconf", "LONG_BIT").output
    #expect((word == "64\n") == [.amd64, .arm64].contains(facts.architecture))
  }

  @Test("the host's manifest is returned unchanged", arguments: Userland.allCases)
  func manifest(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try await sandbox.converge([Samples.files[2]])
    let probe = try Probe.parse(try await sandbox.run(Probe.script()).output)
    #expect(probe.facts.manifestCluster == "demo")
    #expect(probe.manifest == sandbox.text(of: Probe.manifestPath))
  }

  @Test("a failed read is no absence", arguments: Userland.allCases)
  func failedReads(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try await sandbox.converge([Samples.files[2]])
    let locked = "iptables() { [ \"$1\" = -w ] || return 4; echo '-P INPUT DROP'; }\n"
    let waited = try await sandbox.run(locked + Probe.script()).output
    #expect(try Probe.parse(waited).facts.filtersInput)
    let unread = try await sandbox.run("cat() { return 1; }\n" + Probe.script()).output
    #expect(throws: Failure.self) { try Probe.parse(unread) }
  }

  @Test("services of a cluster made by hand are found", arguments: Userland.allCases)
  func servicesByHand(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let authority = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
    try sandbox.write("The CA:\n" + authority, to: "/opt/ca.pem")
    try sandbox.write("", to: "/opt/data/member/db")
    let kubelet =
      "ExecStart=/opt/hyperkube kubelet \\\n  --client-ca-file=/opt/ca.pem \\\n  --v=2\n"
    try sandbox.write(kubelet, to: "/etc/systemd/system/kubelet.service")
    let etcd = "ExecStart=/opt/etcd --name one --data-dir /opt/data\n"
    try sandbox.write(etcd, to: "/etc/systemd/system/etcd.service")
    func facts() async throws -> HostFacts {
      try Probe.parse(try await sandbox.run(Probe.script()).output).facts
    }
    #expect(try await facts().foreign == [], "services that do not run may be old")
    for name in ["kubelet", "etcd"] {
      try sandbox.write("", to: "/stub/active/\(name).service")
    }
    let found = try await facts()
    #expect(found.foreign == ["/etc/systemd/system/kubelet.service"])
    #expect(found.clusterCA == Digest(of: authority))
    #expect(found.etcdData == "/opt/data")
    try sandbox.write("# Written by kubewright.\n" + etcd, to: "/etc/systemd/system/etcd.service")
    #expect(try await facts().etcdData == nil)
  }

  @Test("the CA and the cgroup driver in a kubelet's file are found", arguments: Userland.allCases)
  func kubeletFile(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let authority = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
    try sandbox.write(authority, to: "/opt/ca.pem")
    for (unit, flags, file, driver) in [
      (
        "kubelet", "", "x509:\n    clientCAFile: \"/opt/ca.pem\"\ncgroupDriver: systemd # v2\n",
        "systemd"
      ),
      (
        "kubelet", "", #"{"x509": {"clientCAFile": "ca.pem"}, "cgroupDriver":"systemd"}"#, "systemd"
      ),
      (
        "kubelet", "--cgroup-driver=cgroupfs", "{clientCAFile: ca.pem, cgroupDriver: systemd}",
        "cgroupfs"
      ),
      ("kubelet", "--client-ca-file /opt/ca.pem", "clientCAFile: /none", "cgroupfs"),
      (
        "kubelet", "", "clientCAFile: ca.pem\n# from the runtime: cgroupDriver: systemd\n",
        "systemd"
      ),
      ("kube-apiserver", "--client-ca-file=/opt/ca.pem", "", nil),
    ] as [(String, String, String, String?)] {
      let path = "/etc/systemd/system/\(unit).service"
      try sandbox.write(file, to: "/opt/a.yaml")
      try sandbox.write("ExecStart=/opt/\(unit) --config=/opt/a.yaml \(flags)\n", to: path)
      try sandbox.write("", to: "/stub/active/\(unit).service")
      let found = try Probe.parse(try await sandbox.run(Probe.script()).output).facts
      #expect(found.foreign == [path] && found.clusterCA == Digest(of: authority), "\(file)")
      #expect(found.kubeletDriver == driver, "\(file)")
      try sandbox.write("# Written by kubewright.\n", to: path)
    }
    try sandbox.write("cgroupfs\n", to: "/etc/kubernetes/cgroup-driver")
    let ours = try Probe.parse(try await sandbox.run(Probe.script()).output).facts
    #expect(ours.foreign.isEmpty && ours.kubeletDriver == "cgroupfs")
  }

  @Test("the registration in AWS Systems Manager is found", arguments: Userland.allCases)
  func managedInstance(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let id = "mi-0123456789abcdef0"
    let files = [
      (#"{"ManagedInstanceID":"\#(id)","Region":"us-west-2","PrivateKey":"secret"}"#, true),
      ("{\n  \"Region\": \"us-west-2\",\n  \"ManagedInstanceID\": \"\(id)\"\n}\n", true),
      (#"{"ManagedInstanceID":"i-0123456789abcdef0","Region":"us-west-2"}"#, false),
      (#"{"ManagedInstanceID":"\#(id)0","Region":"us-west-2"}"#, false),
      (#"{"ManagedInstanceID":"\#(id)","Region":"../x"}"#, false), ("", false),
    ]
    for (text, isValid) in files {
      try sandbox.write(text, to: "/var/lib/amazon/ssm/registration")
      let result = try await sandbox.run(Probe.script())
      #expect(result.error.isEmpty && !result.output.contains("secret"), "\(result.error)")
      let found = try Probe.parse(result.output).facts.managedInstance
      #expect(found == (isValid ? ManagedInstance(id: id, region: "us-west-2") : nil), "\(text)")
    }
  }

  @Test("interfaces with a small MTU are found", arguments: Userland.allCases)
  func smallMTUs(_ userland: Userland) async throws {
    let links = """
      for link in 'small 1450 198.51.100.1/24' 'large 9000 203.0.113.1/24'; do
        set -- $link
        /usr/sbin/ip link add "$1" type bridge
        /usr/sbin/ip link set "$1" mtu "$2" up
        /usr/sbin/ip addr add "$3" dev "$1"
      done
      /usr/sbin/ip addr add 198.51.100.2/24 dev small

      """
    let result = try await Sandbox(userland).run(links + Probe.script())
    #expect(result.error.isEmpty, "\(result.error)")
    let facts = try Probe.parse(result.output).facts
    #expect(facts.smallMTUs == ["198.51.100.1": 1450, "198.51.100.2": 1450])
  }

  @Test("the networks of temporary addresses are found") func temporarySubnets() async throws {
    let links = """
      for number in 1 2; do
        ip link add net$number type veth peer name peer$number
        echo 2 >/proc/sys/net/ipv6/conf/net$number/use_tempaddr
        ip link set peer$number up; ip link set net$number up
      done
      ip addr add 2001:db8:1::1/64 dev net1 nodad mngtmpaddr
      ip addr add 2001:db8:2::1/64 dev net2 nodad

      """
    let result = try await Sandbox().run(links + Probe.script())
    let facts = try Probe.parse(result.output).facts
    #expect(facts.temporarySubnets?.map(\.description) == ["2001:db8:1::/64"], "\(result.error)")
  }

  @Test("addresses that no connection comes from are found", arguments: Userland.allCases)
  func hiddenAddresses(_ userland: Userland) async throws {
    let links = """
      /usr/sbin/ip link set lo up
      /usr/sbin/ip link add link1 type bridge
      /usr/sbin/ip link set link1 up
      /usr/sbin/ip addr add 198.51.100.1/31 dev link1
      for address in 192.0.2.1 192.0.2.2; do /usr/sbin/ip addr add "$address/32" dev lo; done
      /usr/sbin/ip route add 203.0.113.0/24 via 198.51.100.0 src 192.0.2.2
      /usr/sbin/ip link add cloud type bridge
      /usr/sbin/ip link set cloud up
      /usr/sbin/ip addr add 192.0.2.3/32 dev cloud
      /usr/sbin/ip route add 192.0.2.254 dev cloud

      """
    let result = try await Sandbox(userland).run(links + Probe.script())
    #expect(result.error.isEmpty, "\(result.error)")
    let facts = try Probe.parse(result.output).facts
    #expect(facts.hiddenAddresses?.map(\.description) == ["192.0.2.1"])
  }

  @Test("shellcheck accepts the script")
  func shellcheck() async throws {
    #expect(try await ShellText.complaints(about: Probe.script()) == [])
  }

  private static let answer = """
    banner of a login script
    kubewright-probe 1
    time 1000
    hostname switch
    init systemd
    os ID="eos"
    os VERSION_ID=4.25
    elf 7f454c4601010100000000000000000003000300
    cgroup hybrid
    may-lower-oom-score no
    memory-kib 2048000
    cpus 4
    swap /dev/sda2
    address 127.0.0.1/8
    address 1.1.1.1/32
    address 999.1.1.1/32
    small-mtu 1.1.1.1 1450
    small-mtu 1.1.1.2 1500
    small-mtu 999.1.1.1 1450
    listen 22 users:(("sshd",pid=1,fd=3))
    listen 0x1F90
    listen 70000
    foreign /etc/k0s
    systemd systemd 219
    service inactive chronyd.service
    service active ntpd.service
    time-service x.service
    time-service ntpd.service
    time-service systemd-timesyncd.service
    rule -P INPUT ACCEPT
    rule -A INPUT -i eth0 -j DROP
    containerd containerd github.com/containerd/containerd v1.6.20~ds1 1.6.20
    offered-containerd   Candidate: 1.7.12-0ubuntu4
    manifest
    end
    """

  @Test("the output is parsed")
  func read() throws {
    let probe = try Probe.parse(Self.answer, asked: 930, answered: 940)
    let facts = probe.facts
    #expect(
      facts.architecture == .x86 && facts.initSystem == "systemd" && facts.systemdVersion == 219
    )
    #expect(facts.clockSkewSeconds == 60 && facts.osID == "eos")
    #expect(facts.addresses.map(\.description) == ["1.1.1.1"] && facts.cgroup == .hybrid)
    #expect(facts.smallMTUs == ["1.1.1.1": 1450])
    #expect(facts.listening.map(\.port) == [22, 8080] && facts.listening[0].binary == "sshd")
    #expect(facts.foreign == ["/etc/k0s"] && facts.swaps == ["/dev/sda2"])
    #expect(facts.timeService == "ntpd.service" && facts.filtersInput)
    #expect(facts.idleTimeService == "ntpd.service")
    #expect(facts.containerdVersion == "1.6.20" && probe.manifest.isEmpty)
    #expect(facts.offeredContainerd == "1.7.12")
  }

  @Test(
    "a slow response does not look like a wrong clock",
    arguments: [
      (900, 1100, 0), (1000, 1000, 0), (1001, 1100, -1), (900, 970, 30), (1300, 1400, -300),
      (1100, 1000, -100),
    ]
  )
  func skew(asked: Int, answered: Int, skew: Int) throws {
    let facts = try Probe.parse(Self.answer, asked: asked, answered: answered).facts
    #expect(facts.clockSkewSeconds == skew)
  }

  /// The signs of a switch, one fewer at a time.
  @Test(
    "switches are recognized",
    arguments: [
      ("path /etc/Eos-release\nflash-fs ext4", true), ("path /etc/Eos-release", false),
      ("flash-fs ext4\nmachine x86_64\nroot-fs tmpfs", true),
      ("flash-fs ext4\nmachine i686\nroot-fs tmpfs", false),
      ("flash-fs ext4\nmachine x86_64\nroot-fs ext4", false),
      ("machine x86_64\nroot-fs tmpfs", false),
    ]
  )
  func findsSwitches(_ lines: String, _ isEOS: Bool) throws {
    let answer = Self.answer.replacing("os ID=\"eos\"", with: "os ID=\"\"\n" + lines)
    let facts = try Probe.parse(answer, asked: 930, answered: 940).facts
    #expect(facts.isEOS == isEOS)
  }

  @Test("flash, proxy modes and Docker are parsed")
  func readsSwitches() throws {
    let more = """
      flash-fs ext4
      flash-free-kib 2048000
      flash-mode 2770 88
      lacks ipvs
      docker-driver systemd
      manifest
      kubewright-manifest 1 demo
      """
    let answer = Self.answer.replacing("manifest\n", with: more + "\n")
    let facts = try Probe.parse(answer, asked: 930, answered: 940).facts
    #expect(facts.flash == FlashFacts(fileSystem: "ext4", freeMiB: 2000, group: 88))
    #expect(facts.lacksForProxy == ["ipvs"] && facts.foreignDockerDriver == "systemd")
    for kind in ["file", "link"] {
      let ours = answer.replacing(
        "1 demo",
        with: "1 demo\n\(kind):/etc/docker/daemon.json @prior=N"
      )
      #expect(try Probe.parse(ours, asked: 930, answered: 940).facts.foreignDockerDriver == nil)
    }
    let open = answer.replacing("flash-mode 2770 88", with: "flash-mode 755 0")
    #expect(try Probe.parse(open, asked: 930, answered: 940).facts.flash?.group == nil)
  }

  @Test("incomplete output is an error, and the parser survives random changes")
  func hostile() throws {
    for cut in stride(from: 0, to: Self.answer.utf8.count - 1, by: 7) {
      let part = String(decoding: Array(Self.answer.utf8)[..<cut], as: UTF8.self)
      #expect(throws: Failure.self) { try Probe.parse(part) }
    }
    var generator = SeededGenerator(seed: 3)
    for _ in 0..<3000 {
      var bytes = Array(Self.answer.utf8)
      for _ in 0..<4 {
        bytes[Int.random(in: bytes.indices, using: &generator)] = UInt8.random(
          in: 0...255,
          using: &generator
        )
      }
      _ = try? Probe.parse(String(decoding: bytes, as: UTF8.self))
    }
    #expect(throws: Failure.self) {
      try Probe.parse(Self.answer.replacing("7f454c46", with: "7f454c47"))
    }
  }
}
