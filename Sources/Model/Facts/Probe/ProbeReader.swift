// SPDX-License-Identifier: Apache-2.0

import Values

/// Parses a probe's output; each line has a key, a space and a value.
struct ProbeReader {
  private let asked: Int
  private let answered: Int
  private var found = HostFacts(
    hostname: "",
    osID: "",
    osVersion: "",
    kernel: "",
    initSystem: "",
    systemdVersion: 0,
    packageManager: nil,
    mayLowerOOMScore: false,
    hasDefaultRoute: false,
    memoryMiB: 0,
    cpus: 1,
    freeMiB: 0,
    kernelIs64Bit: false,
    rootFileSystem: ""
  )
  private var architecture: Architecture?
  private var elf = ""
  private var runsSystemd = false
  private var dockerDriver: String?
  private var filters = FilterReader()
  private var setup = HostSetup()
  private var system = SystemSettings()
  private var reboot = RebootReader()
  private var disks = DiskReader()

  private static let dockerConfiguration = "/etc/docker/daemon.json"

  /// The maximum number of items in a list, which limits hostile output.
  private static let listLimit = 4096

  init(asked: Int, answered: Int) {
    self.asked = asked
    // The operator's clock may have been set back in the meantime.
    self.answered = max(asked, answered)
  }

  /// Returns the minimum number of seconds by which a clock is ahead (positive) or behind
  /// (negative).
  private func skew(of time: Int) -> Int {
    min(0, time &- asked) &+ max(0, time &- answered)
  }

  /// Removes control characters, because messages show the text in a terminal.
  static func printable(_ text: String, limit: Int = 200) -> String {
    String(
      String.UnicodeScalarView(
        text.unicodeScalars.prefix(limit).filter { $0.value >= 0x20 && !(0x7f..<0xa0 ~= $0.value) }
      )
    )
  }

  /// Returns the digest that `sha256sum` printed; nil if it read nothing.
  private static func digest(_ text: String) -> Digest? {
    let digest = Digest(hex: String(text.prefix(64)))
    return digest == Digest(of: "") ? nil : digest
  }

  mutating func read(_ line: String) {
    let parts = line.split(separator: " ", maxSplits: 1)
    guard let key = parts.first else { return }
    let value = parts.count > 1 ? Self.printable(String(parts[1])) : ""
    switch key {
    case "time": found.clockSkewSeconds = Int(value).map { skew(of: min(max($0, 0), 1 << 40)) } ?? 0
    case "hostname": found.hostname = value
    case "kernel": found.kernel = value
    case "machine-id": found.machineID = value
    case "boot-id": found.bootID = value.isEmpty ? nil : value
    case "reboot-marker", "reboot-package", "reboot-kernel": reboot.read(String(key), value)
    case "init": found.initSystem = value
    case "os": readOS(value)
    case "elf": readELF(value)
    case "cgroup": found.cgroup = CgroupLayout(rawValue: value) ?? .v1
    case "may-lower-oom-score": found.mayLowerOOMScore = value == "yes"
    case "memory-kib": found.memoryMiB = (Int(value) ?? 0) / 1024
    case "cpus": found.cpus = min(max(1, Int(value) ?? 1), 1 << 16)
    case "virtualization": found.virtualization = ["vmx", "svm"].first { $0 == value }
    case "free-kib": found.freeMiB = (Int(value) ?? 0) / 1024
    case "cluster-ca": found.clusterCA = Digest(hex: String(value.prefix(64)))
    case "owner": found.owner = Digest(hex: value)
    case "identity": found.identity = MachineIdentity(value)
    case "secrets-key":
      found.secretsKey = Self.digest(value)
      if value.hasPrefix(Digest(of: "").hex) { found.lacksSecretsKey = true }
    case "token-key": found.tokenKey = Self.digest(value)
    case "shared-state": found.sharedState = Int(value)
    case "containerd": found.containerdVersion = Self.version(in: value)
    case "offered-containerd": found.offeredContainerd = Self.version(in: value)
    case "systemd":
      runsSystemd = true
      found.systemdVersion = value.split(separator: " ").lazy.compactMap { Int($0) }.first ?? 0
    case "machine": found.kernelIs64Bit = value.contains("64") || value == "s390x"
    case "root-fs": found.rootFileSystem = value
    case "firewalld", "rule", "rule6", "chain": filters.read(String(key), value)
    case "chain-rule":
      // The verdict is at the end of the rule.
      filters.read(
        String(key),
        parts.count > 1 ? Self.printable(String(parts[1]), limit: 4096) : ""
      )
    case "firmware": found.cloud = found.cloud ?? Cloud(firmware: value)
    case "logind": found.delaysShutdown = value == "LoadState=loaded" ? true : nil
    case "kubelet-driver": found.kubeletDriver = value
    case "hosts-template":
      let directory = "/etc/cloud/templates/"
      guard value.hasPrefix(directory), !value.dropFirst(directory.count).contains("/") else {
        return
      }
      found.hostsTemplate = value
    case "docker-driver": dockerDriver = value.isEmpty ? nil : value
    case "flash-fs", "flash-free-kib", "flash-mode", "flash-home", "flash-hook-exits":
      readFlash(String(key), value)
    case "in-vrf": found.isInVRF = true
    default: readItem(String(key), value)
    }
  }

  private mutating func readFlash(_ key: String, _ value: String) {
    var flash = found.flash ?? FlashFacts(fileSystem: found.rootFileSystem, freeMiB: 0)
    switch key {
    case "flash-fs": flash.fileSystem = value
    case "flash-home": flash.home = FlashFacts.Home(rawValue: value)
    case "flash-hook-exits": flash.hookExits = true
    case "flash-free-kib": flash.freeMiB = (Int(value) ?? 0) / 1024
    default:
      let words = value.split(separator: " ")
      // The last digit has the permissions of other users; 1 is the execute bit.
      guard words.count == 2, let mode = Int(words[0], radix: 8), let group = Int(words[1]) else {
        return
      }
      flash.group = mode & 1 == 0 ? group : nil
    }
    found.flash = flash
  }

  /// Reads keys that can appear several times.
  private mutating func readItem(_ key: String, _ value: String) {
    let words = value.split(separator: " ").map(String.init)
    switch key {
    case "lacks": Self.append(value, to: &found.lacksForProxy)
    case "swap": Self.append(value, to: &found.swaps)
    case "path": Self.append(value, to: &found.paths)
    case "foreign": Self.append(value, to: &found.foreign)
    case "tool":
      guard words.count == 2, Probe.tools.contains(words[0]) else { return }
      found.tools[words[0]] = words[1]
    case "address":
      let text = value.split(separator: "/").first.map(String.init) ?? ""
      guard let address = IPAddress(text), !address.isLoopback else { return }
      Self.append(address, to: &found.addresses)
    case "subnet":
      let parts = value.split(separator: "/")
      guard let address = parts.first.flatMap({ IPAddress(String($0)) }), !address.isLoopback,
        let prefix = parts.count > 1 ? Int(parts[1]) : address.family.width,
        (0...address.family.width).contains(prefix)
      else { return }
      var subnets = found.subnets ?? []
      Self.append(CIDR(base: address, prefix: prefix), to: &subnets)
      found.subnets = subnets
    case "small-mtu":
      // The minimum MTU for IPv4 is 68 bytes.
      guard words.count == 2, let address = IPAddress(words[0]), let mtu = Int(words[1]),
        (68..<1500).contains(mtu), (found.smallMTUs?.count ?? 0) < Self.listLimit
      else { return }
      found.smallMTUs = (found.smallMTUs ?? [:]).merging([address.description: mtu]) { $1 }
    case "hidden-address":
      guard let address = IPAddress(value), !address.isLoopback else { return }
      var addresses = found.hiddenAddresses ?? []
      Self.append(address, to: &addresses)
      found.hiddenAddresses = addresses
    case "temporary-address":
      guard let address = IPAddress(value), address.family == .ipv6 else { return }
      var subnets = found.temporarySubnets ?? []
      Self.append(CIDR(base: address, prefix: 64), to: &subnets)
      found.temporarySubnets = subnets
    case "default-route": found.hasDefaultRoute = true
    case "ipv6-route":
      found.ipv6Route = value == "lasting" ? .lasting : .advertised(on: String(value.prefix(15)))
    case "listen": readPort(words)
    case "guarded":
      let ports = words.prefix(Self.listLimit).compactMap { Int($0) }
      found.guardedPorts = ports.isEmpty ? nil : ports.sorted()
    case "service":
      guard words.count == 2, words[0] == "active" else { return }
      if Probe.filterServices.contains(words[1]) {
        filters.hasService = true
      } else if found.timeService == nil {
        found.timeService = words[1]
      }
    case "time-service":
      guard found.idleTimeService == nil, Probe.timeServices.contains(value) else { return }
      found.idleTimeService = value
    case "no-file-types":
      guard Probe.storageDirectories.contains(value) else { return }
      found.withoutFileTypes = (found.withoutFileTypes ?? []) + [value]
    case "virtual-ip", "keepalived-address", "keepalived-router":
      var keepalived = found.keepalived ?? KeepalivedFacts()
      keepalived.read(key, value)
      found.keepalived = keepalived
    case "etcd-snapshot": found.newestSnapshot = HostSnapshot(words)
    case "upgrade-snapshot":
      guard let release = KubernetesVersion(String(value.dropLast(".db".count))) else { return }
      found.upgradeSnapshots = (found.upgradeSnapshots ?? []).prefix(20) + [release]
    case "etcd-data": found.etcdData = value
    case "32-bit-binary":
      guard words.count == 2, let linking = Linking(rawValue: words[1]),
        (found.binaries32Bit?.count ?? 0) < Self.listLimit
      else { return }
      found.binaries32Bit = (found.binaries32Bit ?? [:]).merging([words[0]: linking]) { $1 }
    case "managed-instance":
      guard words.count == 2 else { return }
      found.managedInstance = ManagedInstance(id: words[0], region: words[1])
    case "read-only":
      guard Probe.binaryDirectories.contains(value) else { return }
      found.readOnlyFolders = (found.readOnlyFolders ?? []) + [value]
    case "static-pod":
      guard Probe.staticPods.contains(value) else { return }
      found.staticPods = (found.staticPods ?? []) + [value]
    default:
      setup.read(key, value)
      system.read(key, value)
      disks.read(key, words)
    }
  }

  static func append<Item: Equatable>(_ item: Item, to list: inout [Item]) {
    if list.count < listLimit, !list.contains(item) { list.append(item) }
  }

  private mutating func readOS(_ value: String) {
    let parts = value.split(separator: "=", maxSplits: 1).map(String.init)
    guard parts.count == 2 else { return }
    let text = parts[1].filter { $0 != "\"" && $0 != "'" }
    if parts[0] == "ID" { found.osID = text } else { found.osVersion = text }
  }

  /// Reads the class and machine in the ELF header (elf(5)) of the host's sh.
  private mutating func readELF(_ value: String) {
    elf = value
    let digits = Array(value.utf8)
    guard digits.count == 40, value.hasPrefix("7f454c46") else { return }
    func byte(_ index: Int) -> Int {
      Int(String(decoding: digits[(index * 2)..<(index * 2 + 2)], as: UTF8.self), radix: 16) ?? 0
    }
    switch (byte(4), byte(18) | byte(19) << 8) {
    case (2, 62): architecture = .amd64
    case (1, 3): architecture = .x86
    case (2, 183): architecture = .arm64
    case (1, 40): architecture = .arm
    default: architecture = nil
    }
  }

  /// Reads a port from ss (`8080 users:(("sshd",pid=1,fd=3))`) or the kernel (`0x1F90`).
  private mutating func readPort(_ words: [String]) {
    guard let text = words.first else { return }
    let port = text.hasPrefix("0x") ? Int(text.dropFirst(2), radix: 16) : Int(text)
    guard let port, (1...65535).contains(port), found.listening.count < Self.listLimit else {
      return
    }
    let names = words.dropFirst().joined(separator: " ").split(
      separator: "\"",
      omittingEmptySubsequences: false
    )
    let binary = names.count > 2 ? String(names[1]) : ""
    guard !found.listening.contains(where: { $0.port == port }) else { return }
    found.listening.append(ListeningPort(port: port, binary: binary))
  }

  /// Finds the version in `containerd github.com/containerd/containerd 1.6.20~ds1 …` or `v1.7.2`.
  private static func version(in text: String) -> String? {
    for word in text.split(separator: " ") {
      let bare = word.hasPrefix("v") ? word.dropFirst() : word
      let number = bare.prefix { $0.isNumber || $0 == "." }
      if number.split(separator: ".").count == 3 { return String(number) }
    }
    return nil
  }

  /// Returns the facts.
  ///
  /// - Throws: `Failure` (`preflight`) if the userland's architecture is not supported.
  func facts(manifest: some Collection<String>) throws -> HostFacts {
    let header = manifest.first ?? ""
    guard let architecture else {
      throw Failure(
        .preflight,
        "the architecture of its userland is not supported",
        why: "the ELF header of sh starts with \(elf)",
        remedy: "use a host with one of these: "
          + Architecture.allCases.map(\.rawValue).joined(separator: ", ")
      )
    }
    var facts = found
    facts.architecture = architecture
    facts.setup = setup
    facts.system = system
    facts.disks = disks.result
    facts.rebootReasons = reboot.reasons(running: facts.kernel)
    facts.hasNameServer = !setup.podResolvers.allSatisfy(HostSetup.isLocal)
    if runsSystemd { facts.initSystem = "systemd" }
    // openSUSE may have dnf as well, but its repositories are configured for zypper.
    let managers: [(binary: String, PackageManager)] = [
      ("apt-get", .apt), ("zypper", .zypper), ("dnf", .dnf), ("yum", .yum),
    ]
    facts.packageManager = managers.first { facts.tools[$0.binary] != nil }?.1
    facts.addresses.sort()
    facts.listening.sort { ($0.port, $0.binary) < ($1.port, $1.binary) }
    let words = header.split(separator: " ")
    if words.count == 3, words[0] == "kubewright-manifest" {
      facts.manifestCluster = Self.printable(String(words[2]))
      // Other installers use the same paths as Kubewright.
      facts.foreign = []
    }
    // The manifest lists Kubewright's own file, which always has the right driver.
    let isOurs =
      manifest.contains { $0.hasPrefix("file:\(Self.dockerConfiguration)") }
      || manifest.contains { $0.hasPrefix("link:\(Self.dockerConfiguration)") }
    facts.foreignDockerDriver = isOurs ? nil : dockerDriver
    let servers = Probe.serverUnits.filter { unit in
      manifest.contains { $0.prefix { $0 != " " } == "unit:\(unit)" }
    }
    facts.serverUnits = servers.isEmpty ? nil : servers
    facts.filtersInput = filters.filtersInput
    facts.filtersIPv6Input = filters.dropsIPv6 ? true : nil
    facts.firewalld = filters.firewalld
    facts.filterChains = filters.chains.isEmpty ? nil : filters.chains
    return facts
  }
}
