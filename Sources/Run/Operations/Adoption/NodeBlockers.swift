// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Conversion
import Facts
import Spec
import Values

/// Finds problems with a node's address or container runtime that prevent an adoption.
struct NodeBlockers {
  let cluster: ExistingCluster

  func all(_ spec: ClusterSpec) -> [Failure] {
    let pairs = zip(cluster.hosts, spec.hosts)
    return pairs.compactMap(addressFault) + pairs.compactMap(dockerFault)
      + pairs.compactMap(pluginFault) + pairs.compactMap(driverFault) + crioFaults(spec)
  }

  private func crioFaults(_ spec: ClusterSpec) -> [Failure] {
    let hosts: [ExistingHost] = zip(cluster.hosts, spec.hosts).filter { $1.runtime.engine == .crio }
      .map(\.0)
    return hosts.compactMap(exampleFault)
      + hosts.compactMap { policyFault($0, at: spec.kubernetes.version.minor) }
  }

  /// Returns an error if the adoption would disable CRI-O's image signature policy.
  ///
  /// `up` gives CRI-O a policy that accepts all images, unless a later drop-in names another one.
  private func policyFault(_ host: ExistingHost, at minor: Minor) -> Failure? {
    let hasDropIns: Bool = Catalog.standard.has(.crioDropIns, at: minor)
    guard let path = host.files["crio-policy"]?.revealText(),
      !hasDropIns || host.files["crio-policy-stays"] == nil
    else { return nil }
    return Failure.blocker(
      host,
      "its CRI-O would accept the images that \(TerminalText.escape(path)) rejects",
      (hasDropIns ? "" : "upgrade Kubernetes and CRI-O to 1.17 first; then ")
        + "copy that file to /etc/crio/own-policy.json; set `signature_policy` to the copy, and your "
        + "`pause_image`, under [crio.image] in /etc/crio/crio.conf.d/99-own.conf; no later file, "
        + "flag or variable of the running CRI-O may name a policy"
    )
  }

  /// Returns an error if the active CNI configuration is an example from CRI-O's packages.
  ///
  /// CRI-O uses the first file in /etc/cni/net.d, and `up` deletes those examples.
  private func exampleFault(_ host: ExistingHost) -> Failure? {
    guard let name = host.facts.setup?.cniFiles.min(), CRIOFiles.packagedNetworks.contains(name)
    else { return nil }
    return Failure.blocker(
      host,
      "it would lose its pod network, because `up` deletes CRI-O's example \(name)",
      "rename the file: `mv /etc/cni/net.d/\(name) /etc/cni/net.d/00-\(name)`"
    )
  }

  /// Returns an error if `up` would change the cgroup driver of running pods.
  ///
  /// `up` takes the driver from the kubelet's configuration file, but a flag or the runtime may be
  /// overriding that file now. Source: getCgroupDriverFromCRI in cmd/kubelet/app/server.go of
  /// Kubernetes.
  private func driverFault(_ host: ExistingHost, _ spec: HostSpec) -> Failure? {
    let used: [String] = host.files.names(after: "cgroup-driver:")
    let next: String = CgroupDriver.name(on: spec, facts: host.facts)
    guard spec.roles.contains(.worker), !used.isEmpty, !used.contains(next) else { return nil }
    let driver: String = TerminalText.words(used)
    return Failure.blocker(
      host,
      "all its pods would restart, because they have the cgroup driver \(driver), and the kubelet's "
        + "files name \(next)",
      "set `cgroupDriver: \(driver)` in the kubelet's configuration file, and remove any other value "
        + "from its flags; the kubelet needs no restart"
    )
  }

  /// Returns an error if the runtime has non-default CNI settings.
  ///
  /// `up` configures the default CNI directories, where the runtime would not find the pod network.
  private func pluginFault(_ host: ExistingHost, _ spec: HostSpec) -> Failure? {
    let (component, settings): (String, [String]) =
      switch spec.runtime.engine {
      case .containerd: ("containerd", Self.pluginSettings(host.files["containerd"]))
      case .docker: ("kubelet", Self.pluginFlags(of: host.flags(of: "kubelet")))
      case .crio: ("CRI-O", [])
      }
    guard spec.roles.contains(.worker), !settings.isEmpty else { return nil }
    return Failure.blocker(
      host,
      "no new pod would start after `up`, because its \(component) has other settings for pod "
        + "networks: \(TerminalText.words(settings))",
      "put the CNI plugins into /opt/cni/bin and their configuration into /etc/cni/net.d, and change "
        + "these settings accordingly first"
    )
  }

  /// Returns the non-default CNI flags of a kubelet that uses Docker directly.
  private static func pluginFlags(of kubelet: RunningComponent?) -> [String] {
    [
      ("cni-bin-dir", "/opt/cni/bin"), ("cni-conf-dir", "/etc/cni/net.d"),
      ("network-plugin", "cni"),
    ].compactMap { name, usual in
      guard let value = kubelet?[name], value != usual, value != "\(usual)/" else { return nil }
      return "--\(name)=\(value)"
    }
  }

  /// The non-default CNI plugin and configuration directories in containerd's configuration file.
  private static func pluginSettings(_ file: Sensitive?) -> [String] {
    let usual = [
      "bin_dir": "/opt/cni/bin", "bin_dirs": "/opt/cni/bin", "conf_dir": "/etc/cni/net.d",
    ]
    var isOfCNI: Bool = false
    return (file?.revealText() ?? "").split(separator: "\n").compactMap { line in
      // Read only the CNI section, because containerd's image verifier has a `bin_dir` too.
      if line.drop(while: \.isWhitespace).hasPrefix("[") { isOfCNI = line.contains("cni]") }
      guard isOfCNI else { return nil }
      let parts = line.prefix { $0 != "#" }.split(separator: "=", maxSplits: 1)
      guard parts.count == 2, let directory = usual[parts[0].filter { !$0.isWhitespace }] else {
        return nil
      }
      let found = parts[1].split { " \t\r[]\"',".contains($0) }
      return found.allSatisfy { $0 == directory || $0 == "\(directory)/" }
        ? nil : line.filter { !$0.isWhitespace }
    }
  }

  /// Returns an error unless Docker has `live-restore` on, because `up` restarts Docker once.
  private func dockerFault(_ host: ExistingHost, _ spec: HostSpec) -> Failure? {
    guard spec.runtime.engine == .docker else { return nil }
    switch host.files["live-restore"]?.revealText().filter({ !$0.isWhitespace }) {
    case "true": return nil
    case "false":
      return Failure.blocker(
        host,
        "its Docker stops all containers when it restarts",
        "set \"live-restore\": true in /etc/docker/daemon.json, and run `systemctl reload docker`"
      )
    default:
      // If this flag names docker.sock, the kubelet itself listens on that socket instead of
      // Docker.
      let flag = host.flags(of: "kubelet")?["container-runtime-endpoint"]
      let isTaken = flag?.hasSuffix("docker.sock") == true
      return Failure.blocker(
        host,
        "its Docker does not answer on /var/run/docker.sock"
          + (isTaken ? ", because the kubelet listens there" : ""),
        "set \"live-restore\": true in /etc/docker/daemon.json, run `systemctl reload docker`, "
          + (isTaken ? "remove --container-runtime-endpoint from kubelet.service, " : "")
          + "and run `systemctl daemon-reload; systemctl restart docker.socket docker kubelet`"
      )
    }
  }

  private func addressFault(_ host: ExistingHost, _ spec: HostSpec) -> Failure? {
    guard let address = host.flags(of: "kube-apiserver")?["advertise-address"],
      address != spec.nodeIP.description
    else { return nil }
    return Failure.blocker(
      host,
      "its API server advertises \(TerminalText.escape(address)), but its node has the address "
        + "\(spec.nodeIP)",
      "let kubelet and API server use the same address first (--node-ip)"
    )
  }
}
