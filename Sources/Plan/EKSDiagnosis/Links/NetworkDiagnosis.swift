// SPDX-License-Identifier: Apache-2.0

import Values

/// Checks the endpoint's name, the connection and the certificate.
///
/// Only the first error counts, because it causes the other errors.
struct NetworkDiagnosis: LinkDiagnosis {
  let input: DiagnosisInput

  var failure: Failure? {
    if case .failed = evidence.resolution { return unresolved }
    if evidence.connection?.exitCode == 6 { return unresolved }
    if evidence.authority != .ok { return noAuthority }
    guard let connection = evidence.connection, connection.exitCode != 0 else { return nil }
    if let tlsFault, connection.connected || connection.exitCode != 35 { return tls(tlsFault) }
    return connection.connected ? stalled(connection) : unconnected(connection)
  }

  var tlsFault: TLSFault? {
    guard let connection = evidence.connection, connection.exitCode != 0 else { return nil }
    return TLSFault(exitCode: connection.exitCode, message: connection.message)
  }

  var noCurl: Failure {
    finding(
      "curl is not on the host, so its connection to the cluster cannot be checked",
      remedy: "install curl, or see the kubelet's log"
    )
  }

  private var unresolved: Failure {
    let servers = evidence.nameservers
    return finding(
      as: .unreachable,
      "the name of the cluster's endpoint does not resolve: \(probe.endpointHost)",
      why: servers.isEmpty
        ? "/etc/resolv.conf has no name server"
        : "name servers: \(servers.joined(separator: ", "))",
      remedy: isHybrid
        ? "use a DNS server that resolves public names: private endpoints have public names too"
        : "use the VPC's DNS server (169.254.169.253, or the VPC's network + 2) with enableDnsSupport"
          + " and enableDnsHostnames; the name of a private endpoint exists only in the cluster's VPC"
    )
  }

  private var noAuthority: Failure {
    let state = evidence.authority == .missing ? "is missing" : "has no certificate"
    return finding(
      "the cluster's certificate authority file \(state): \(probe.authorityPath)",
      remedy: "run `kubewright up` again to restore it"
    )
  }

  private func unconnected(_ connection: JoinEvidence.Connection) -> Failure {
    var places: [String] = []
    if case .addresses(let addresses) = evidence.resolution { places = addresses }
    if !connection.address.isEmpty { places = [connection.address] }
    let place = places.isEmpty ? "" : " (\(places.prefix(4).joined(separator: ", ")))"
    let refused = connection.message.contains("refused")
    let silent = [28, 124, 137, 143].contains(connection.exitCode)
    let how = refused ? "refuses connections" : silent ? "does not answer" : "cannot be reached"
    return finding(
      as: .unreachable,
      "the cluster's endpoint \(how): \(probe.endpoint)\(place)",
      why: connection.message,
      remedy: isHybrid
        ? "allow TCP 443 from the host to the control plane: in your firewalls, and in the cluster's"
          + " security group (inbound). A private endpoint needs a VPN or Direct Connect and routes in"
          + " the VPC. A public endpoint needs the host's public address in publicAccessCidrs"
        : "allow TCP 443 from the node to the control plane: in the security groups of the cluster"
          + " (inbound) and the node (outbound), and in the subnets' network ACLs; a public endpoint"
          + " needs a NAT or internet gateway, and the node's address in publicAccessCidrs"
    )
  }

  /// The connection was established, but there was no response.
  private func stalled(_ connection: JoinEvidence.Connection) -> Failure {
    finding(
      as: .unreachable,
      "the cluster's endpoint accepts connections, but does not respond: \(probe.endpoint)",
      why: connection.message,
      remedy:
        "check the network for a small MTU and blocked ICMP, which drop large packets, and for"
        + " a proxy or filter that inspects TLS"
    )
  }

  private func tls(_ fault: TLSFault) -> Failure {
    let message = evidence.connection?.message
    switch fault {
    case .unknownIssuer:
      return finding(
        "the endpoint's certificate is not signed by the cluster's certificate authority",
        why: message,
        remedy: "if EKS has replaced the authority, run `kubewright up`. If the spec sets it,"
          + " use the endpoint and the certificate authority of the same cluster: aws eks"
          + " describe-cluster --name \(Shell.quote(probe.cluster)) --query"
          + " cluster.certificateAuthority.data; a proxy that inspects TLS also causes this error"
      )
    case .wrongName:
      return finding(
        "the endpoint's certificate is not valid for \(probe.endpointHost)",
        why: message,
        remedy: "use the endpoint's name from AWS, not an address or an alias: aws eks"
          + " describe-cluster --name \(Shell.quote(probe.cluster)) --query cluster.endpoint"
      )
    case .expired, .notYetValid:
      let state = fault == .expired ? "has expired" : "is not valid yet"
      return finding(
        "the endpoint's certificate \(state) by this host's clock",
        why: message,
        remedy: ClockDiagnosis(input: input).isClockOff
          ? "set the clock"
          : "check that this is the cluster's endpoint: AWS renews its certificates"
      )
    case .badAuthorityFile:
      return finding(
        "the cluster's certificate authority file is unreadable: \(probe.authorityPath)",
        why: message,
        remedy: "run `kubewright up` again to restore it"
      )
    case .handshake:
      return finding(
        as: .unreachable,
        "the TLS handshake with the endpoint fails: \(probe.endpoint)",
        why: message,
        remedy:
          "check that no proxy or filter inspects TLS, and that the host's TLS library supports TLS 1.2"
      )
    }
  }
}
