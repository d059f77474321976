// SPDX-License-Identifier: Apache-2.0

import Essentials
package import PKI
import Resources
package import Spec
package import Values

/// The files on a host from which a lost state directory is rebuilt.
///
/// The only credential accepted from a worker is the kubelet's, whatever else the host sends.
package struct RecoverableFiles: Sendable {
  package let host: HostSpec
  private var files: [String: Sensitive] = [:]

  package static let tokenKeyPath: String = "\(Layout.pki)/sa.key"
  package static let encryptionPath: String = Layout.encryption
  private static let memberUnit: String = "\(UnitFile.directory)/etcd.service"
  private static let serverUnit: String = "\(UnitFile.directory)/\(APIServer.name).service"
  private static let routerUnit: String = "\(UnitFile.directory)/\(KubeRouter.unit)"

  /// The certificates that other hosts and pods verify, with their paths minus `.crt` or `.key`.
  private static func leaves(of host: HostSpec) -> [LeafName: String] {
    let name: String = host.name
    let byRole: [Role: [LeafName: String]] = [
      .etcd: [
        .etcdServer(host: name): "\(Layout.etcdPKI)/server",
        .etcdPeer(host: name): "\(Layout.etcdPKI)/peer",
      ],
      .controlPlane: [
        .apiServer(host: name): "\(Layout.pki)/apiserver",
        .apiServerKubeletClient(host: name): "\(Layout.pki)/apiserver-kubelet-client",
        .apiServerEtcdClient(host: name): "\(Layout.pki)/apiserver-etcd-client",
        .frontProxyClient(host: name): "\(Layout.pki)/front-proxy-client",
      ],
      .worker: [.kubeletServer(host: name): "\(Layout.kubeletPKI)/kubelet"],
    ]
    return host.roles.reduce(into: [:]) { $0.merge(byRole[$1] ?? [:]) { $1 } }
  }

  private static func paths(of host: HostSpec) -> [String] {
    var paths: [String] = leaves(of: host).values.flatMap { ["\($0).crt", "\($0).key"] }
    if host.roles.contains(.etcd) { paths.append(memberUnit) }
    if host.roles.contains(.worker) { paths += [routerUnit, Layout.networkScript] }
    if host.roles.contains(.controlPlane) {
      paths += ServerTrust.authorityFiles.values + [serverUnit, tokenKeyPath, encryptionPath]
      paths.append(APIServer.tokenKeysPath)
    }
    return paths.sorted()
  }

  /// Returns the script that reads the files; its output contains keys, so no error may quote it.
  package static func script(for host: HostSpec) -> String {
    let call: String = Shell.command(["print_files"] + paths(of: host))
    return "\(Shell.library(PackageResources.print_files_sh))\n\(call)\n"
  }

  package init(of host: HostSpec, output: String) {
    self.host = host
    let asked: [String] = Self.paths(of: host)
    for line in output.split(separator: "\n") {
      let words: [String] = line.split(separator: " ").map(String.init)
      guard words.count == 2, asked.contains(words[0]), let bytes = Data(base64Encoded: words[1]),
        bytes.count <= 65_536
      else { continue }
      files[words[0]] = Sensitive(Array(bytes))
    }
  }

  package var hasAPIServer: Bool { files[Self.serverUnit] != nil }
  package var tokenKey: Sensitive? { files[Self.tokenKeyPath] }
  package var encryption: Sensitive? { files[Self.encryptionPath] }

  package static func path(of name: AuthorityName) -> String {
    ServerTrust.authorityFiles[name] ?? ""
  }

  /// Returns each certificate that the API server trusts as this CA.
  package func authorities(_ name: AuthorityName) -> Set<String> {
    Set(PEMText.blocks("CERTIFICATE", in: files[Self.path(of: name)]?.revealText() ?? ""))
  }

  package var acceptedTokenKeys: [String] {
    PEMText.blocks("PUBLIC KEY", in: files[APIServer.tokenKeysPath]?.revealText() ?? "")
  }

  package var leaves: [LeafName: Credential] {
    Self.leaves(of: host).compactMapValues { base in
      files["\(base).crt"].map {
        Credential(certificate: $0.revealText(), key: files["\(base).key"])
      }
    }
  }

  /// The address that the host's servers advertise; nil if the host runs no server.
  package var address: IPAddress? {
    let peer: String? = flag("initial-advertise-peer-urls", in: Self.memberUnit).map {
      String($0.dropFirst("https://".count).dropLast(":2380".count)).filter { !"[]".contains($0) }
    }
    return (peer ?? flag("advertise-address", in: Self.serverUnit)).flatMap { IPAddress($0) }
  }

  /// The flags with which the host's etcd member first started; nil if the host has no member.
  package var initialCluster: EtcdInitialCluster? {
    guard let members = flag("initial-cluster", in: Self.memberUnit),
      let state = flag("initial-cluster-state", in: Self.memberUnit)
        .flatMap(EtcdInitialCluster.State.init)
    else { return nil }
    return EtcdInitialCluster(
      members: members.split(separator: ",").map(String.init),
      state: state,
      token: flag("initial-cluster-token", in: Self.memberUnit)
    )
  }

  /// Whether the host has its part of a protection.
  package func has(_ protection: SafeDefault) -> Bool {
    let script: String = files[Layout.networkScript]?.revealText() ?? ""
    switch protection {
    case .podSecurity:
      let plugins: String = flag("enable-admission-plugins", in: Self.serverUnit) ?? ""
      return flag("admission-control-config-file", in: Self.serverUnit) != nil
        || plugins.contains("PodSecurityPolicy")
    case .policy: return files[Self.routerUnit] != nil
    case .podFirewall:
      return script.contains("\nKUBEWRIGHT-PODS -") || script.contains("\nKUBEWRIGHT-FORWARD -")
    case .cloudMetadata: return script.contains("\nKUBEWRIGHT-METADATA -")
    }
  }

  /// Returns the flag's value, up to the first character that cannot occur in a name or URL.
  private func flag(_ name: String, in unit: String) -> String? {
    guard let text = files[unit]?.revealText(), let start = text.firstRange(of: "--\(name)=")
    else { return nil }
    return String(
      text[start.upperBound...].prefix {
        $0.isASCII && ($0.isLetter || $0.isNumber || "=:/,._-[]".contains($0))
      }
    )
  }
}
