// SPDX-License-Identifier: Apache-2.0

import Values

/// The network settings of an EOS startup configuration.
struct SwitchConfiguration: Sendable, Equatable {
  /// A value and its position.
  struct Located<Value: Sendable & Equatable>: Sendable, Equatable {
    var value: Value
    var position: SourcePosition
  }

  struct Interface: Sendable, Equatable {
    enum Kind: Sendable, Equatable {
      case ethernet
      case loopback
      case management
    }

    var kind: Kind
    /// The configuration's name: `Ethernet1`.
    var label: String
    /// The kernel's name: `eth1`; `eth0` for the management interface, `lo` for loopbacks.
    var name: String
    /// Where the section starts.
    var position: SourcePosition
    var address: Located<InterfaceAddress>?
    /// Only the management interface has one; nil for the default VRF.
    var vrf: String?
    var isPointToPoint = false
    var ospfCost: Int?
    /// The interval in seconds, like the next property; nil for the protocol's defaults, 10 and 40.
    var ospfHelloInterval: Int?
    var ospfDeadInterval: Int?
  }

  struct OSPFProcess: Sendable, Equatable {
    var number: Int
    var position: SourcePosition
    var routerID: IPAddress?
    var networks: [OSPF.Network] = []
    var redistributesConnected = false
    var redistributesStatic = false
    var isPassiveByDefault = false
    /// Labels of interfaces to which the default does not apply.
    var exceptions: Set<String> = []
  }

  var hostname: Located<String>?
  /// In the order of the file, each once.
  var interfaces: [Interface] = []
  var routes: [Located<StaticRoute>] = []
  var ospf: OSPFProcess?
  var forwardsPackets = false

  /// Returns the machine's OSPF settings, given the interfaces that have a cable.
  func ospf(over cabled: Set<String>) -> OSPF? {
    guard let process = ospf else { return nil }
    let active = interfaces.filter { interface in
      interface.kind != .loopback && cabled.contains(interface.name)
        && process.isPassiveByDefault == process.exceptions.contains(interface.label)
    }
    return OSPF(
      routerID: process.routerID,
      networks: process.networks,
      interfaces: active.map {
        OSPF.Interface(
          name: $0.name,
          isPointToPoint: $0.isPointToPoint,
          cost: $0.ospfCost,
          helloInterval: $0.ospfHelloInterval,
          deadInterval: $0.ospfDeadInterval
        )
      },
      redistributesConnected: process.redistributesConnected,
      redistributesStatic: process.redistributesStatic
    )
  }
}

/// Translates the interface names of EOS to those of Linux.
enum InterfaceLabel {
  private static let kinds: [(kind: SwitchConfiguration.Interface.Kind, words: [String])] = [
    (.ethernet, ["Ethernet", "Eth", "Et"]), (.loopback, ["Loopback", "Lo"]),
    (.management, ["Management", "Ma"]),
  ]

  /// Returns an interface's full label and its name in Linux: `Ethernet3/1` and `eth3_1` for
  /// `Et3/1`.
  ///
  /// Returns nil for interfaces that a lab does not have: VLANs, port channels, ranges.
  static func parse(
    _ word: String
  ) -> (kind: SwitchConfiguration.Interface.Kind, label: String, name: String)? {
    let letters = word.prefix { $0.isASCII && $0.isLetter }
    let number = word.dropFirst(letters.count)
    let parts = number.split(separator: "/", omittingEmptySubsequences: false)
    let isNumber = parts.allSatisfy { part in
      (1...5).contains(part.utf8.count) && part.utf8.allSatisfy { (48...57).contains($0) }
    }
    guard isNumber, (1...3).contains(parts.count),
      let match = kinds.first(where: { kind in
        kind.words.contains { $0.lowercased() == letters.lowercased() }
      })
    else { return nil }
    let label = match.words[0] + number
    switch match.kind {
    case .loopback: return (match.kind, label, "lo")
    case .management: return (match.kind, label, "eth0")
    case .ethernet:
      // docker-topo writes the slash of a modular switch's ports as an underscore.
      let name = "eth" + parts.joined(separator: "_")
      guard NameRules.interfaceProblem(name) == nil else { return nil }
      return (match.kind, label, name)
    }
  }
}
