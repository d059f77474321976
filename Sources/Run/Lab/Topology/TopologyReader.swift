// SPDX-License-Identifier: Apache-2.0

import Spec
package import Values
import YAML

extension Topology {
  /// Reads a topology file, and returns all errors at once, in the order of the file.
  ///
  /// The topology is nil if there is an error. The file has Kubewright's format or docker-topo's,
  /// which has a key `VERSION`. `files` gives access to the configurations that it names.
  package static func read(
    text: String,
    file: String,
    files: TopologyFiles = .onDisk
  ) -> (Topology?, [Diagnostic]) {
    let start = SourcePosition(file: file, line: 1, column: 1)
    let node: YAMLNode?
    do throws(YAMLError) { node = try YAMLReader.document(text, file: file) } catch {
      return (nil, [error.diagnostic])
    }
    guard let node else { return (nil, [Diagnostic(.error, at: start, "the file is empty")]) }
    let root = TopologyEntry(node: node, path: SpecPath())
    var document = DecodingContext(start: start)
    let topology: Topology?
    if DockerTopologyReader.isForm(of: root) {
      var reader = DockerTopologyReader(document: document, file: file, files: files)
      topology = reader.read(root)
      document = reader.document
    } else {
      var reader = TopologyReader(document: document)
      topology = reader.read(root)
      document = reader.document
    }
    let diagnostics = document.diagnostics.enumerated().sorted {
      ($0.element.position, $0.offset) < ($1.element.position, $1.offset)
    }.map(\.element)
    return (document.hasErrors ? nil : topology, diagnostics)
  }
}

/// Reads Kubewright's own topology format, `kind: Topology`.
struct TopologyReader {
  private typealias Entry = TopologyEntry

  /// The first automatic address, as an offset in the management network.
  private static let firstOffset: UInt32 = 11

  /// The `system` values that hosts can have; switches need a docker-topo file.
  private static let systems = [Machine.System.linux, .sshd, .vm].map {
    (name: $0.rawValue, value: $0)
  }

  private static let distributions = Distribution.allCases.map { (name: $0.rawValue, value: $0) }

  var document: DecodingContext
  private var rules = TopologyRules()
  /// Whether the shared userland sets a release.
  private var namesRelease = false

  init(document: DecodingContext) {
    self.document = document
  }

  mutating func read(_ root: TopologyEntry) -> Topology? {
    let fields = document.fields(
      of: root,
      known: ["apiVersion", "kind", "metadata", "spec"],
      required: ["apiVersion", "kind", "metadata", "spec"]
    )
    expect(fields["apiVersion"], toBe: "kubewright/v1alpha1")
    expect(fields["kind"], toBe: "Topology")
    var name = ""
    if let metadata = fields["metadata"] {
      let metadata = document.fields(of: metadata, known: ["name"], required: ["name"])
      name = metadata["name"].flatMap { document.hostName($0) } ?? ""
    }
    guard let spec = fields["spec"] else { return nil }
    let parts = document.fields(
      of: spec,
      known: ["userland", "management", "hosts", "links"],
      required: ["hosts"]
    )
    let userland = parts["userland"].map { self.userland($0) } ?? Userland()
    let management =
      parts["management"].flatMap { document.management($0) } ?? Topology.standardManagement
    let machines = parts["hosts"].map { self.machines($0, userland, management) } ?? []
    let links = parts["links"].map { self.links($0, machines, management) } ?? []
    return Topology(name: name, management: management, machines: machines, links: links)
  }

  private mutating func expect(_ entry: Entry?, toBe word: String) {
    guard let entry, let text = document.text(of: entry), text != word else { return }
    document.error(
      at: entry,
      "'\(text)' is not supported",
      allowed: [word],
      suggestion: NearestSpelling.of(text, among: [word])
    )
  }

  private mutating func userland(_ entry: Entry) -> Userland {
    let fields = document.fields(of: entry, known: ["distribution", "release", "arch", "packages"])
    var userland = Userland()
    namesRelease = fields["release"] != nil
    readSystem(fields, into: &userland)
    if let entry = fields["packages"] { userland.packages = document.packages(entry) }
    return userland
  }

  /// Reads the settings that the shared userland and a single host's userland have in common.
  private mutating func readSystem(_ fields: [String: Entry], into userland: inout Userland) {
    if let entry = fields["distribution"],
      let parsed = document.oneOf(Self.distributions, entry, what: "a distribution")
    {
      userland.distribution = parsed
      userland.release = parsed.standardRelease
    }
    if let entry = fields["release"], let parsed = document.release(entry) {
      userland.release = parsed
    }
    if let entry = fields["arch"], let parsed = document.architecture(entry) {
      userland.architecture = parsed
    }
  }

  /// Gives a virtual machine its standard release, and rejects what it cannot run.
  private mutating func completeGuest(
    _ userland: inout Userland,
    _ fields: [String: Entry],
    at host: Entry
  ) {
    // A host that names its distribution does not inherit the release of all hosts.
    let inheritsRelease = namesRelease && fields["distribution"] == nil
    if fields["release"] == nil, !inheritsRelease {
      userland.release = VirtualMachine.standardRelease
    }
    if let problem = VirtualMachine.problem(with: userland) { document.error(at: host, problem) }
  }

  private mutating func machines(
    _ entry: Entry,
    _ userland: Userland,
    _ management: CIDR
  ) -> [Machine] {
    var machines: [Machine] = []
    var withoutAddress: [(index: Int, entry: Entry)] = []
    let items = document.items(of: entry)
    if items.isEmpty, entry.isList {
      document.error(at: entry, "a lab needs at least one host")
    }
    for item in items {
      let fields = document.fields(
        of: item,
        known: [
          "name", "address", "system", "memory", "distribution", "release", "arch", "packages",
        ],
        required: ["name"]
      )
      guard let nameEntry = fields["name"], let name = document.hostName(nameEntry) else {
        continue
      }
      if let problem = rules.claim(machine: name) { document.error(at: nameEntry, problem) }
      var machine = Machine(name: name, address: management.base, userland: userland)
      if let entry = fields["system"] {
        machine.system = document.oneOf(Self.systems, entry, what: "a host's system") ?? .linux
      }
      readSystem(fields, into: &machine.userland)
      if machine.system == .vm { completeGuest(&machine.userland, fields, at: item) }
      if let entry = fields["packages"] {
        // A host's list adds packages, while the userland's list replaces the defaults.
        machine.userland.packages += document.packages(entry)
      }
      if let entry = fields["memory"] {
        machine.memory = document.memory(entry)
      }
      if let entry = fields["address"] {
        let parsed = document.value(of: entry, "an IPv4 address", example: "172.30.77.11") {
          IPAddress.ipv4($0)
        }
        if let address = parsed {
          machine.address = address
          if let problem = rules.claim(address, of: name, in: management) {
            document.error(at: entry, problem)
          }
        }
      } else {
        withoutAddress.append((machines.count, item))
      }
      machines.append(machine)
    }
    for (index, item) in withoutAddress {
      let free = rules.freeAddress(
        in: management,
        from: Self.firstOffset,
        for: machines[index].name
      )
      guard let free else {
        document.error(at: item, "the management network \(management) has no address left")
        continue
      }
      machines[index].address = free
    }
    return machines
  }

  private mutating func links(
    _ entry: Entry,
    _ machines: [Machine],
    _ management: CIDR
  ) -> [NetworkLink] {
    var links: [NetworkLink] = []
    for item in document.items(of: entry) {
      let fields = document.fields(of: item, known: ["endpoints"], required: ["endpoints"])
      guard let list = fields["endpoints"] else { continue }
      let entries = document.items(of: list)
      if entries.count != 2, list.isList {
        document.error(at: list, "a link has two endpoints; this one has \(entries.count)")
      }
      let ends = entries.compactMap { entry in
        linkEnd(entry, machines.map(\.name), management).map { (entry, $0) }
      }
      guard entries.count == 2, ends.count == 2 else { continue }
      let link = NetworkLink(ends[0].1, ends[1].1)
      if let problem = TopologyRules.problem(of: link) { document.error(at: ends[1].0, problem) }
      links.append(link)
    }
    return links
  }

  /// `HOST:INTERFACE[:ADDRESS/LENGTH]`.
  private mutating func linkEnd(
    _ entry: Entry,
    _ machines: [String],
    _ management: CIDR
  ) -> LinkEnd? {
    guard let parts = document.endpoint(entry, host: "HOST") else { return nil }
    let machine = parts[0]
    let interface = parts[1]
    guard machines.contains(machine) else {
      document.error(
        at: entry,
        "there is no host '\(machine)'",
        suggestion: NearestSpelling.of(machine, among: machines)
      )
      return nil
    }
    if let problem = NameRules.interfaceProblem(interface) {
      document.error(at: entry, problem)
      return nil
    }
    var end = LinkEnd(machine: machine, interface: interface)
    if let problem = rules.claim(interface: interface, of: machine) {
      document.error(at: entry, problem)
    }
    if parts.count == 3 {
      guard let address = document.interfaceAddress(parts[2], at: entry) else { return nil }
      if let problem = rules.claim(address, on: "\(machine):\(interface)", management) {
        document.error(at: entry, problem)
      }
      end.address = address
    }
    return end
  }
}
