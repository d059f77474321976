// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Reads topology files of docker-topo, version 2, with an additional block `kubewright`.
///
/// The links define the machines. A machine's configuration is the file `PREFIX_NAME` or `NAME` in
/// `CONF_DIR`.
struct DockerTopologyReader {
  typealias Entry = TopologyEntry

  enum Driver {
    case veth
    case bridge
  }

  struct Device {
    /// The first spelling in the file.
    var spelling: String
    /// In lower case, as host names are.
    var name: String
    /// The first place in the file that names it.
    var entry: Entry
    var settings = MachineSettings()
    var configuration = SwitchConfiguration()
  }

  struct End {
    var entry: Entry
    var device: String
    var interface: String
    var address: InterfaceAddress?
  }

  struct Cabling {
    var entry: Entry
    var ends: [End]
    var isManagement: Bool
  }

  /// Settings of docker-topo that have no meaning in a lab.
  private static let ignoredKeys = [
    "CEOS_IMAGE", "CUSTOM_IMAGE", "OOB_PREFIX", "PUBLISH_BASE",
  ]

  /// Kinds of devices that a lab does not have; docker-topo recognizes them by a part of their
  /// names.
  private static let unsupportedKinds = ["csr", "cvp", "vmx", "xrv"]

  var document: DecodingContext
  let file: String
  let files: TopologyFiles
  var rules = TopologyRules()
  /// In the order in which links name them.
  var devices: [Device] = []

  /// Whether a document has this format and not Kubewright's own.
  static func isForm(of root: Entry) -> Bool {
    let keys = root.node.entries.map(\.key)
    return keys.contains("VERSION") || (keys.contains("links") && !keys.contains("spec"))
  }

  mutating func read(_ root: Entry) -> Topology? {
    let fields = document.fields(
      of: root,
      known: ["VERSION", "CONF_DIR", "PREFIX", "driver", "links", "kubewright"] + Self.ignoredKeys,
      required: ["VERSION", "links"]
    )
    for key in Self.ignoredKeys {
      guard let entry = fields[key] else { continue }
      let message: String = "ignored: it has no meaning in a lab"
      document.error(entry.path, at: entry.node.position, message, severity: .warning)
    }
    if let entry = fields["VERSION"], let version = document.text(of: entry), version != "2" {
      document.error(
        at: entry,
        "version '\(version)' of docker-topo's format is not supported",
        allowed: ["2"]
      )
    }
    let driver = fields["driver"].flatMap { self.driver($0) } ?? .bridge
    let cabling = fields["links"].map { cables($0, driver) } ?? []
    let block =
      fields["kubewright"].map {
        document.fields(of: $0, known: ["name", "management", "machines", "cluster"])
      } ?? [:]
    applySettings(block["machines"])
    let prefix = fields["PREFIX"].flatMap { document.text(of: $0) } ?? fileStem
    readConfigurations(fields["CONF_DIR"], prefix: prefix)
    let management = self.management(block["management"], cabling)
    let links = address(cabling.filter { !$0.isManagement }, management)
    return Topology(
      name: block["name"].flatMap { document.hostName($0) } ?? Self.labName(prefix),
      management: management,
      machines: machines(links, cabling, management),
      links: links,
      cluster: block["cluster"].map {
        document.specFields($0, without: ["hosts", "kubernetes"])
      } ?? []
    )
  }

  /// The file's name up to the first dot, which is docker-topo's default prefix.
  private var fileStem: String {
    let name = file.split(separator: "/").last ?? ""
    return String(name.prefix { $0 != "." })
  }

  /// Returns a valid name for the lab from a prefix.
  private static func labName(_ prefix: String) -> String {
    var name = String(
      prefix.lowercased().utf8.prefix(NameRules.longestHost).map {
        NameRules.isLowerOrDigit($0) ? Character(UnicodeScalar($0)) : "-"
      }
    )
    while name.hasPrefix("-") { name.removeFirst() }
    while name.hasSuffix("-") { name.removeLast() }
    return name.isEmpty ? "lab" : name
  }

  private mutating func driver(_ entry: Entry) -> Driver? {
    if entry.node.text == "macvlan" {
      document.error(
        at: entry,
        "macvlan is not supported: it would connect the lab to this machine's network",
        allowed: ["veth", "bridge"]
      )
      return nil
    }
    return document.oneOf(
      [("veth", Driver.veth), ("bridge", Driver.bridge)],
      entry,
      what: "a link's driver"
    )
  }

  private mutating func cables(_ entry: Entry, _ standard: Driver) -> [Cabling] {
    let items = document.items(of: entry)
    if items.isEmpty, entry.isList {
      document.error(at: entry, "a lab needs at least one link, because links define its machines")
    }
    return items.compactMap { link($0, standard) }
  }

  private mutating func link(_ entry: Entry, _ standard: Driver) -> Cabling? {
    let fields = document.fields(
      of: entry,
      known: ["endpoints", "driver", "driver_opts"],
      required: ["endpoints"]
    )
    let driver = fields["driver"].flatMap { self.driver($0) } ?? standard
    guard let list = fields["endpoints"] else { return nil }
    let items = document.items(of: list)
    let ends = items.compactMap { end($0) }
    guard list.isList, ends.count == items.count else { return nil }
    let isManagement =
      driver == .bridge && !ends.isEmpty && ends.allSatisfy { $0.interface == "eth0" }
    if isManagement { return Cabling(entry: list, ends: ends, isManagement: true) }
    for end in ends where end.interface == "eth0" {
      document.error(
        at: end.entry,
        "eth0 is the management interface of every machine: use another one, or driver bridge and eth0 at all ends"
      )
    }
    if ends.count < 2 {
      document.error(at: list, "a link needs two endpoints; this one has \(ends.count)")
      return nil
    }
    if driver == .veth, ends.count > 2 {
      document.error(
        at: list,
        "a veth link has two endpoints; this one has \(ends.count) and needs driver bridge"
      )
    }
    let plain = NetworkLink(ends.map { LinkEnd(machine: $0.device, interface: $0.interface) })
    if let problem = TopologyRules.problem(of: plain) {
      document.error(at: ends[ends.count - 1].entry, problem)
      return nil
    }
    return Cabling(entry: list, ends: ends, isManagement: false)
  }

  /// `DEVICE:INTERFACE[:ADDRESS/LENGTH]`.
  private mutating func end(_ entry: Entry) -> End? {
    guard let parts = document.endpoint(entry, host: "DEVICE"),
      let device = device(parts[0], entry)
    else { return nil }
    var end = End(entry: entry, device: device, interface: parts[1])
    if end.interface != "eth0", let problem = NameRules.interfaceProblem(end.interface) {
      document.error(at: entry, problem)
      return nil
    }
    if let problem = rules.claim(interface: end.interface, of: device) {
      document.error(at: entry, problem)
    }
    if parts.count == 3 {
      guard let address = document.interfaceAddress(parts[2], at: entry) else { return nil }
      end.address = address
    }
    return end
  }

  /// Returns the name of a device, and adds the device if it is new.
  private mutating func device(_ spelling: String, _ entry: Entry) -> String? {
    if devices.contains(where: { $0.spelling == spelling }) { return spelling.lowercased() }
    let name = spelling.lowercased()
    if let problem = NameRules.hostProblem(name) {
      document.error(at: entry, problem)
      return nil
    }
    if let other = devices.first(where: { $0.name == name }) {
      document.error(
        at: entry,
        "'\(spelling)' and '\(other.spelling)' are the same host, because host names ignore case"
      )
      return nil
    }
    if let kind = Self.unsupportedKinds.first(where: name.contains) {
      document.error(
        at: entry,
        "'\(spelling)' is a docker-topo \(kind) device, which a lab does not support"
      )
      return nil
    }
    _ = rules.claim(machine: name)
    devices.append(Device(spelling: spelling, name: name, entry: entry))
    return name
  }
}
