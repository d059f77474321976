// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Resources
import Spec
package import Values

/// Rejects API server settings that are incompatible with existing Services and tokens.
package struct APIServerSettingChecks {
  /// The addresses and node ports of a service in the API.
  package struct Service: Sendable, Equatable {
    let title: String
    let addresses: [IPAddress]
    let ports: [Int]

    package init(_ object: JSONValue) {
      let names: [String] = ["namespace", "name"].compactMap { object["metadata"]?[$0]?.string }
      let spec: JSONValue = object["spec"] ?? [:]
      title = names.joined(separator: "/")
      let written: [JSONValue?] = [spec["clusterIP"]] + (spec["clusterIPs"]?.array ?? [])
      addresses = written.compactMap { $0?.string }.compactMap { IPAddress($0) }
      let held: [JSONValue?] = (spec["ports"]?.array ?? []).map { $0["nodePort"] }
      ports = (held + [spec["healthCheckNodePort"]]).compactMap { $0?.integer }
    }
  }

  private let observedState: ObservedState
  /// The flags of the API servers that have run.
  private let previous: [UnitFlags]

  package init(_ observedState: ObservedState) {
    self.observedState = observedState
    let unit = ResourceID(kind: Unit.kind, name: "\(APIServer.name).service")
    previous = observedState.hosts.compactMap { host in
      guard host.observed[unit]?.attributes["stamp"] != nil || host.mayRunAPIServer else {
        return nil
      }
      return host.contents(of: "/system/\(unit.name)").flatMap { UnitFlags($0.old) }
    }
  }

  private var network: NetworkSpec { observedState.cluster.network }

  /// Whether services may have addresses or node ports that the spec no longer has.
  package var shrinksRanges: Bool { !lostNetworks.isEmpty || !lostPorts.isEmpty }

  var faults: [Failure] {
    [defaultNetwork ?? strayAddresses ?? fixedBitmap, strayPorts, otherIssuer].compactMap(\.self)
  }

  /// A warning if a range shrinks and the API did not list the Services.
  ///
  /// This does not block the run, because the new range may be what repairs the API.
  var warnings: [String] {
    guard observedState.services == nil, shrinksRanges else { return [] }
    return [
      "the API did not list its services; any outside the new network.serviceCIDR or "
        + "network.nodePorts may stop working, so keep the previous range until the API answers"
    ]
  }

  private var previousNetworks: [CIDR] {
    previous.flatMap { $0["service-cluster-ip-range"] }.flatMap {
      PerFamily<CIDR>(text: $0)?.all ?? []
    }
  }

  private var lostNetworks: [CIDR] { previousNetworks.filter { !network.hasServices(in: $0) } }

  private var lostPorts: [ClosedRange<Int>] {
    previous.flatMap { $0["service-node-port-range"] }.compactMap { text -> ClosedRange<Int>? in
      let ends: [Int] = text.split(separator: "-").compactMap { Int($0) }
      guard ends.count == 2, ends[0] <= ends[1], !ends.allSatisfy(network.nodePorts.contains) else {
        return nil
      }
      return ends[0]...ends[1]
    }
  }

  /// The error if the spec's service network does not contain the default ServiceCIDR.
  ///
  /// New Services would get addresses that the hosts' network rules do not cover.
  private var defaultNetwork: Failure? {
    let first: [CIDR] = observedState.running?.serviceNetworks ?? []
    guard !first.allSatisfy(network.hasServices) else { return nil }
    let text: String = first.map(\.description).joined(separator: ",")
    return Failure(
      .preflight,
      "network.serviceCIDR \(network.serviceCIDRs) does not contain the cluster's service network",
      why: "services get their addresses from the ServiceCIDR kubernetes, which cannot change",
      remedy: "set network.serviceCIDR to \(text); a smaller network needs a new cluster"
    )
  }

  private var fixedBitmap: Failure? {
    let kubernetes = observedState.cluster.kubernetes
    let gate = "DisableAllocatorDualWrite"
    let first: [CIDR] = observedState.running?.serviceNetworks ?? []
    guard Catalog.standard.has(.allocatorDualWrite, at: kubernetes.version.minor),
      kubernetes.featureGates[gate] != true,
      kubernetes.featureGates["MultiCIDRServiceAllocator"] != false,
      let old = (first.isEmpty ? previousNetworks : first)
        .first(where: { !network.serviceCIDRs.all.contains($0) })
    else { return nil }
    return Failure(
      .preflight,
      "Kubernetes \(kubernetes.version.minor) needs a feature gate for another network.serviceCIDR",
      why: "its API server keeps a table for \(old), and would refuse addresses of new services",
      remedy: "add `\(gate): true` to kubernetes.featureGates, or restore \(old)"
    )
  }

  private var strayAddresses: Failure? {
    let lost: [CIDR] = lostNetworks
    return stray("network.serviceCIDR \(network.serviceCIDRs) excludes some service IPs in use") {
      $0.addresses.first { address in
        lost.contains { $0.contains(address) } && !network.hasServices(in: CIDR(only: address))
      }?.description
    }
  }

  /// The error for node ports outside the new range, which firewalls would close.
  private var strayPorts: Failure? {
    let lost: [ClosedRange<Int>] = lostPorts
    return stray("network.nodePorts excludes some node ports in use") { service in
      guard service.title != "kube-system/\(ReservedNodePorts.name)" else { return nil }
      return service.ports.first { port in
        lost.contains { $0.contains(port) } && !network.nodePorts.contains(port)
      }?.description
    }
  }

  private func stray(_ what: String, _ value: (Service) -> String?) -> Failure? {
    guard let services = observedState.services else { return nil }
    let found: [String] = services.compactMap { service in
      value(service).map { "\(TerminalText.escape(service.title)) has \($0)" }
    }
    guard !found.isEmpty else { return nil }
    let rest: [String] = found.count > 10 ? ["and \(found.count - 10) more"] : []
    return Failure(
      .preflight,
      what,
      why: (found.prefix(10) + rest).joined(separator: "\n"),
      remedy:
        """
        restore the previous value; or delete these services, or recreate them inside the new range
        """
    )
  }

  private var otherIssuer: Failure? {
    let cluster = observedState.cluster
    let catalog = Catalog.standard
    let minor: Minor = (observedState.release ?? cluster.kubernetes.version).minor
    let issuers: [String] = previous.compactMap { $0["service-account-issuer"].first }
    guard catalog.has(.boundTokens, at: minor),
      let lost = issuers.first(where: { !cluster.tokenIssuers.contains($0) })
    else { return nil }
    let both: String =
      "[\(cluster.tokenIssuer.jsonQuoted), \(TerminalText.escape(lost).jsonQuoted)]"
    let before: String =
      catalog.has(.severalTokenIssuers, at: minor)
      ? "" : "restore it, and upgrade Kubernetes; then "
    return Failure(
      .preflight,
      "controlPlane.tokenIssuer lacks the cluster's issuer \(TerminalText.escape(lost))",
      why: "pods would lose API access until they get new tokens, which takes up to an hour",
      remedy: "\(before)set it to \(both) and run `kubewright up`; remove the second issuer an "
        + "hour later"
    )
  }
}
