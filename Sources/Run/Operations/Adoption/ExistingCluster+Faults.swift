// SPDX-License-Identifier: Apache-2.0

import Conversion
import Facts
import Spec
import Values

/// What a spec cannot express, or what would harm the cluster if Kubewright took it over.
extension ExistingCluster {
  func faults(_ spec: ClusterSpec) -> [Failure] {
    let hasEtcdService: Bool = hosts.contains { $0.isService("etcd") }
    return hosts.flatMap { podFaults($0) + fileFaults($0) + serviceFaults($0) } + encryptionFaults
      + (hasEtcdService ? controlPlaneFaults(spec) : []) + hosts.flatMap(differences)
      + zip(hosts, spec.hosts).compactMap { memberFault($0, $1) }
      + zip(hosts, spec.hosts).compactMap { balancerFault($0, $1, spec) }
      + zip(hosts, spec.hosts).compactMap { addressFault($0, $1) }
      + zip(hosts, spec.hosts).compactMap { dockerFault($0, $1) }
      + zip(hosts, spec.hosts).compactMap { pluginFault($0, $1) } + accessFaults(spec)
      + networkFaults(spec) + localProxyFaults(spec)
  }

  func fault(_ host: Host?, _ what: String, _ remedy: String) -> Failure {
    Failure(.preflight, host: host?.facts.hostname, what, remedy: remedy)
  }

  static func shown(_ words: [String]) -> String {
    words.map { TerminalText.escape($0) }.joined(separator: " ")
  }

  private func fileFaults(_ host: Host) -> [Failure] {
    ["kubelet", "kube-proxy", "kube-scheduler"].compactMap { name -> Failure? in
      guard let program = host.flags(of: name), let file = program["config"] else { return nil }
      if case .object? = program.config { return nil }
      return fault(
        host,
        "its \(name) has the configuration file \(TerminalText.escape(file)), which is missing or not YAML",
        "restore the file: \(name) would not start without it either"
      )
    }
  }

  private func podFaults(_ host: Host) -> [Failure] {
    var faults: [Failure] = []
    // kubelets run every file there, whatever its name.
    let copies = host.files.pods.filter { name in
      Self.programs.contains { name != $0 && name.hasPrefix("\($0).") }
    }
    if !copies.isEmpty {
      faults.append(
        fault(
          host,
          "has copies in /etc/kubernetes/manifests, which start when the originals end: "
            + Self.shown(copies),
          "move them to another folder"
        )
      )
    }
    let others = host.otherPods
    if host.flags(of: "kube-apiserver") == nil, !others.isEmpty {
      faults.append(
        fault(
          host,
          "has static pods, which only control planes can have: \(Self.shown(others))",
          "run them as a DaemonSet or a service instead"
        )
      )
    }
    return faults
  }

  /// `up` sets the usual folders, in which the runtime would not find another pod network.
  private func pluginFault(_ host: Host, _ spec: HostSpec) -> Failure? {
    let (program, settings): (String, [String]) =
      switch spec.runtime.engine {
      case .containerd: ("containerd", Self.pluginSettings(host.files["containerd"]))
      case .docker: ("kubelet", Self.pluginFlags(of: host.flags(of: "kubelet")))
      case .crio: ("CRI-O", [])
      }
    guard spec.roles.contains(.worker), !settings.isEmpty else { return nil }
    return fault(
      host,
      "no new pod would start after `up`, because its \(program) has other settings for pod "
        + "networks: \(Self.shown(settings))",
      "put the CNI plugins into /opt/cni/bin and their configuration into /etc/cni/net.d, and change "
        + "these settings accordingly first"
    )
  }

  /// The same for a kubelet that uses Docker itself.
  private static func pluginFlags(of kubelet: RunningProgram?) -> [String] {
    [
      ("cni-bin-dir", "/opt/cni/bin"), ("cni-conf-dir", "/etc/cni/net.d"),
      ("network-plugin", "cni"),
    ].compactMap { name, usual in
      guard let value = kubelet?[name], value != usual, value != "\(usual)/" else { return nil }
      return "--\(name)=\(value)"
    }
  }

  /// The folders of CNI plugins and their configuration in containerd's file, without the usual
  /// ones.
  private static func pluginSettings(_ file: Sensitive?) -> [String] {
    let usual = [
      "bin_dir": "/opt/cni/bin", "bin_dirs": "/opt/cni/bin", "conf_dir": "/etc/cni/net.d",
    ]
    var isOfCNI: Bool = false
    return (file?.revealText() ?? "").split(separator: "\n").compactMap { line in
      // The verifier of images has a bin_dir too.
      if line.drop(while: \.isWhitespace).hasPrefix("[") { isOfCNI = line.contains("cni]") }
      guard isOfCNI else { return nil }
      let parts = line.prefix { $0 != "#" }.split(separator: "=", maxSplits: 1)
      guard parts.count == 2, let folder = usual[parts[0].filter { !$0.isWhitespace }] else {
        return nil
      }
      let found = parts[1].split { " \t\r[]\"',".contains($0) }
      return found.allSatisfy { $0 == folder || $0 == "\(folder)/" }
        ? nil : line.filter { !$0.isWhitespace }
    }
  }

  /// With one control plane, nothing takes the place of the workers' proxy, which kubespray's Calico
  /// and Cilium use.
  private func localProxyFaults(_ spec: ClusterSpec) -> [Failure] {
    let key: String = "KUBERNETES_SERVICE_HOST"
    var users: [(String, JSONValue?)] = [
      (
        "configmap/kubernetes-services-endpoint",
        answer("kubernetes-services-endpoint")?["data"]?[key]
      )
    ]
    for set in answer("daemonsets")?["items"]?.array ?? [] {
      let variables: [JSONValue] = (set["spec"]?["template"]?["spec"]?["containers"]?.array ?? [])
        .flatMap { $0["env"]?.array ?? [] }
      let value: JSONValue? = variables.first { $0["name"] == .string(key) }?["value"]
      users.append(("daemonset/\(set["metadata"]?["name"]?.string ?? "")", value))
    }
    let names: [String] = users.filter { $0.1 == "localhost" || $0.1 == "127.0.0.1" }.map(\.0)
    guard !spec.balancesLocally, !names.isEmpty,
      hosts.contains(where: { $0.hasLocalProxy && $0.flags(of: "kube-apiserver") == nil })
    else { return [] }
    return [
      fault(
        nil,
        "pods reach the API through the workers' own proxy, which ends: \(Self.shown(names))",
        "set \(key) there to \(spec.apiAddress.host), and restart these pods in kube-system first"
      )
    ]
  }

  /// `up` restarts Docker once.
  private func dockerFault(_ host: Host, _ spec: HostSpec) -> Failure? {
    guard spec.runtime.engine == .docker else { return nil }
    switch host.files["live-restore"]?.revealText().filter({ !$0.isWhitespace }) {
    case "true": return nil
    case "false":
      return fault(
        host,
        "its Docker stops all containers when it restarts",
        "set \"live-restore\": true in /etc/docker/daemon.json, and run `systemctl reload docker`"
      )
    default:
      // The kubelet then listens there itself, in the place of Docker.
      let flag = host.flags(of: "kubelet")?["container-runtime-endpoint"]
      let isTaken = flag?.hasSuffix("docker.sock") == true
      return fault(
        host,
        "its Docker does not answer on /var/run/docker.sock"
          + (isTaken ? ", because the kubelet listens there" : ""),
        "set \"live-restore\": true in /etc/docker/daemon.json, run `systemctl reload docker`, "
          + (isTaken ? "remove --container-runtime-endpoint from kubelet.service, " : "")
          + "and run `systemctl daemon-reload; systemctl restart docker.socket docker kubelet`"
      )
    }
  }

  private func addressFault(_ host: Host, _ spec: HostSpec) -> Failure? {
    guard let address = host.flags(of: "kube-apiserver")?["advertise-address"],
      address != spec.nodeIP.description
    else { return nil }
    return fault(
      host,
      "its API server announces \(TerminalText.escape(address)), but its node has the address "
        + "\(spec.nodeIP)",
      "let kubelet and API server use the same address first (--node-ip)"
    )
  }

  private func accessFaults(_ spec: ClusterSpec) -> [Failure] {
    var faults: [Failure] = []
    let modes = apiServer["authorization-mode"] ?? "Node,RBAC"
    if Set(modes.split(separator: ",")) != ["Node", "RBAC"] {
      faults.append(
        fault(
          first,
          "its API server authorizes by \(TerminalText.escape(modes)), not Node,RBAC",
          "change --authorization-mode first, if the cluster can do without the others"
        )
      )
    }
    if apiServer["enable-admission-plugins"]?.contains("PodSecurityPolicy") == true {
      faults.append(
        fault(
          first,
          "PodSecurityPolicy is on, and Kubewright's own policies would allow more than yours",
          "turn the plugin off first, or upgrade to Kubernetes 1.25 with kubeadm, which ends it"
        )
      )
    }
    if !spec.hosts.contains(where: { $0.roles.contains(.etcd) }) {
      faults.append(
        fault(
          nil,
          "etcd runs outside of these hosts",
          "name the hosts of etcd too"
        )
      )
    }
    return faults
  }
}
