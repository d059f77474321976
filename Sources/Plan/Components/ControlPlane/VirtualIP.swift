// SPDX-License-Identifier: Apache-2.0

package import Facts
import Resources
package import Spec
package import Values

/// keepalived on the control-plane hosts, which keeps the virtual IP on a host with a ready API
/// server.
///
/// The binary comes from the distribution. It has its own unit and files, so the user's keepalived
/// is not affected.
package enum VirtualIP: Component {
  private static let name = "keepalived"
  private static let unit = "kubewright-keepalived.service"
  private static let check = "\(Layout.kubernetes)/keepalived-check"

  /// Returns the VRRP virtual router ID for the address: its last byte, or 255 if that is 0.
  package static func routerID(of address: IPAddress) -> Int {
    address.octets.last.flatMap { $0 == 0 ? nil : Int($0) } ?? 255
  }

  /// Returns the host interface that gets the virtual IP: the interface with its `nodeIP`.
  /// - Throws: `Failure` (`preflight`) if the host cannot have the address.
  package static func interface(
    for address: IPAddress,
    on host: HostSpec,
    facts: HostFacts
  ) throws(Failure) -> String {
    func fault(_ why: String, _ remedy: String) -> Failure {
      let what = "cannot have the virtual IP \(address)"
      return Failure(.preflight, host: host.name, what, why: why, remedy: remedy)
    }
    let other = "use a load balancer as spec.controlPlane.endpoint instead"
    guard facts.packageManager != nil, host.profile(by: facts) != .eos else {
      throw fault("it cannot install keepalived, or loses packages at the next reload", other)
    }
    guard let own = host.nodeIP(address.family),
      let use = facts.setup?.networks.first(where: { $0.kind == .address(own) }),
      let interface = use.interface,
      interface.utf8.allSatisfy({ $0.isLetter || $0.isDigit || "._-".utf8.contains($0) })
    else {
      throw fault(
        "the interface of its nodeIP is unknown, or has an unusual name",
        "install iproute2 on the host, and run `kubewright plan`"
      )
    }
    // DHCPv6 addresses have prefix length 128, although their link is a /64.
    let length = address.family == .ipv6 ? min(use.network.prefix, 64) : use.network.prefix
    let subnet = CIDR(base: own, prefix: length)
    guard subnet.contains(address), address != subnet.base, address != subnet.last else {
      throw fault(
        "it is not an address for hosts in \(subnet), the subnet of \(interface)",
        "choose a free address in the subnet of all control-plane hosts; if they are in several, "
          + other
      )
    }
    return interface
  }

  /// Adapts another machine's facts to `host`, by adding an interface for the virtual IP.
  ///
  /// The interface is named like that machine's first one, or else eth0.
  package static func sample(_ facts: HostFacts, for host: HostSpec, in cluster: ClusterSpec)
    -> HostFacts
  {
    var facts = facts
    var setup = facts.setup ?? HostSetup()
    guard let address = cluster.controlPlane.virtualIP, let own = host.nodeIP(address.family),
      !setup.networks.contains(where: { $0.kind == .address(own) })
    else { return facts }
    let name = setup.networks.compactMap(\.interface).first { $0 != "lo" } ?? "eth0"
    setup.networks.append(
      AddressOrRoute(.address(own), network: CIDR(base: own, prefix: 8), interface: name)
    )
    facts.setup = setup
    return facts
  }

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isControlPlane, let address = context.cluster.controlPlane.virtualIP else {
      return []
    }
    let interface = try interface(for: address, on: context.host, facts: context.facts)
    let manager = context.packageManager?.rawValue ?? ""
    let package = Resource.package(
      Package(
        name: name,
        manager: manager,
        idle: "\(name).service",
        reason: "Moves the virtual IP between the control-plane hosts."
      )
    )
    let curl = Package(
      name: "curl",
      manager: manager,
      binary: "curl",
      reason: "Asks the API server whether it is ready."
    )
    let script = File(
      path: check,
      text: script(context),
      mode: 0o700,
      reason: "Tells keepalived whether this host's API server is ready."
    )
    let configuration = File(
      path: Probe.keepalivedConfiguration,
      text: configuration(context, address, interface),
      reason: "The virtual IP, and the other hosts that can have it."
    )
    let file = Resource.file(
      unitFile(address, interface)
        .unconfinedFile(on: context.facts, reason: "Starts keepalived with that configuration.")
    )
    let unit = Unit(
      name: unit,
      dependsOn: [package, file].dependencies,
      rereads: [configuration],
      reason: "The virtual IP works as long as one API server is ready."
    )
    // This is in the first stage, so that all hosts know a new peer before its API server is ready.
    // Otherwise the peer would receive no VRRP advertisements and claim the address too.
    return
      (CertificateFiles.directories(context)
      + [package, .package(curl), .file(script), .file(configuration), file, .unit(unit)])
      .staged(.prepare)
  }

  /// Returns the addresses of the other hosts that send VRRP; none without a virtual IP.
  static func peers(_ context: HostContext) -> [IPAddress] {
    guard let family = context.cluster.controlPlane.virtualIP?.family else { return [] }
    let servers = context.shared.sources.apiServers
    let others = servers.filter { $0.name != context.host.name }
    return others.count == servers.count
      ? [] : others.compactMap { $0.nodeIP(family) }.sorted(by: <)
  }

  private static func script(_ context: HostContext) -> String {
    """
    #!/bin/sh
    # Written by kubewright.
    pki=\(Layout.pki) server=\(context.localAPIServer)

    \(Shell.library(PackageResources.api_ready_sh))

    """
  }

  /// Returns keepalived's configuration; the host probe reads the virtual IP from its second line.
  ///
  /// The address is a /32 or /128, so the host never uses it as the source of its own connections.
  /// `min_ttl 255` accepts only packets that have passed no router, which excludes pods on other
  /// hosts. It is not set for IPv6, where keepalived sends a lower hop limit.
  private static func configuration(
    _ context: HostContext,
    _ address: IPAddress,
    _ interface: String
  ) -> String {
    // Without any peer, keepalived would use multicast, and could conflict with unrelated VRRP
    // routers.
    let peers = peers(context).isEmpty ? [address] : peers(context)
    let limit = address.family == .ipv4 ? " min_ttl 255" : ""
    return """
      # Written by kubewright.
      # virtual IP \(address)
      global_defs {
        script_user root
        enable_script_security
        vrrp_check_unicast_src
      }
      vrrp_script api_server {
        script "\(check)"
        interval 2
        timeout 5
        fall 2
        init_fail
      }
      vrrp_instance kubernetes {
        state BACKUP
        nopreempt
        interface \(interface)
        virtual_router_id \(routerID(of: address))
        unicast_src_ip \(context.host.nodeIP(address.family) ?? context.host.nodeIP)
        unicast_peer {
      \(peers.map { "    \($0)\(limit)\n" }.joined())  }
        virtual_ipaddress {
          \(CIDR(only: address))
        }
        track_script {
          api_server
        }
      }

      """
  }

  /// The command does not need sh, but changing its text would restart keepalived on all hosts.
  private static func unitFile(_ address: IPAddress, _ interface: String) -> UnitFile {
    let directory = "kubewright-keepalived"
    return UnitFile(
      name: unit,
      description: "Virtual IP of the Kubernetes API",
      after: ["network-online.target", PodRoutes.unit],
      wants: ["network-online.target"],
      command: [
        "/bin/sh", "-c",
        "exec /usr/sbin/keepalived --dont-fork --vrrp -f \(Probe.keepalivedConfiguration) "
          + "-p /run/\(directory)/pid -r /run/\(directory)/vrrp.pid",
      ],
      service: [
        ("RuntimeDirectory", directory), ("ExecReload", "/bin/kill -HUP $MAINPID"),
        // A keepalived that was killed leaves the address behind.
        (
          "ExecStopPost",
          "-/bin/sh -c 'ip addr del \(CIDR(only: address)) dev \(interface) 2>/dev/null'"
        ),
      ] + UnitFile.alwaysRestarted
        + [("NoNewPrivileges", "true"), ("ProtectSystem", "full"), ("ProtectHome", "true")]
    )
  }
}
