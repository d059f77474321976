// SPDX-License-Identifier: Apache-2.0

import Facts
import Manifests
import Spec
import Values

extension ExistingCluster.Host {
  /// A program's configuration file; nil if it has none, or one that is not YAML.
  func configuration(of program: String) -> JSONValue? {
    files["config:\(program)"].flatMap { ManifestReader.document($0.revealText()) }
  }

  /// The flags of the kubelet, as a service or from kubeadm.
  var kubeletFlags: ProgramFlags {
    flags(of: "kubelet")
      ?? ProgramFlags(kubeletEnvironment: files["kubelet-flags"]?.revealText() ?? "")
  }

  /// A setting of the kubelet, whose flags win over its file.
  ///
  /// Source: `kubeletConfigFlagPrecedence` in cmd/kubelet/app/server.go of Kubernetes.
  func kubelet(_ flag: String, or field: String) -> String? {
    flags(of: "kubelet")?[flag] ?? configuration(of: "kubelet")?[field]?.words
  }

  /// A setting of kube-proxy, which ignores its flags if it has a file.
  ///
  /// Source: `Options.Complete` in cmd/kube-proxy/app of Kubernetes.
  func proxy(_ flag: String, or field: String) -> String? {
    let flags = flags(of: "kube-proxy")
    return flags?["config"] == nil ? flags?[flag] : configuration(of: "kube-proxy")?[field]?.words
  }
}

/// What programs read from their configuration files, and Kubewright's would not have.
extension ExistingCluster {
  /// Settings whose loss would stop pods, or open the cluster to others.
  func settingFaults(_ spec: ClusterSpec) -> [Failure] {
    let proxies = configMap("kube-proxy", "config.conf").map { [(nil as Host?, $0)] } ?? []
    var faults: [Failure] = []
    for host in hosts {
      let flags = AdoptedFlags(
        ProgramFlags(kubeletEnvironment: host.files["kubelet-flags"]?.revealText() ?? "")
      ).refused
      faults += ["kubelet", "kube-proxy", "kube-scheduler"].compactMap { unreadableFault(host, $0) }
      faults += settingFault(host, "kubelet", host.configuration(of: "kubelet"), spec, flags)
      faults += settingFault(host, "kube-scheduler", host.configuration(of: "kube-scheduler"), spec)
      faults += settingFault(host, "kube-proxy", host.configuration(of: "kube-proxy"), spec)
    }
    return faults + proxies.flatMap { settingFault($0, "kube-proxy", $1, spec) }
  }

  private func settingFault(
    _ host: Host?,
    _ program: String,
    _ settings: JSONValue?,
    _ spec: ClusterSpec,
    _ flags: [String] = []
  ) -> [Failure] {
    let lost = flags + ForeignSettings(program, settings, spec).needed
    guard !lost.isEmpty else { return [] }
    let file = host?.flags(of: program)?["config"]
    return [
      fault(
        host,
        "\(host == nil ? "" : "its ")\(program) has settings that no key of the spec sets: "
          + Self.shown(lost),
        "remove them from "
          + (file.map { TerminalText.escape($0) }
            ?? (host == nil ? "the ConfigMap kube-proxy in kube-system" : "/var/lib/kubelet"))
          + ", if the cluster can do without"
      )
    ]
  }

  private func unreadableFault(_ host: Host, _ program: String) -> Failure? {
    guard let file = host.flags(of: program)?["config"] else { return nil }
    if case .object? = host.configuration(of: program) { return nil }
    return fault(
      host,
      "its \(program) has the configuration file \(TerminalText.escape(file)), which is missing or not YAML",
      "restore the file: \(program) would not start without it either"
    )
  }

  /// Other settings, which `up` replaces by Kubernetes' defaults or Kubewright's.
  func replacedSettings(_ spec: ClusterSpec) -> [String] {
    ["kubelet", "kube-proxy", "kube-scheduler"].flatMap { program in
      var names: [String: [String]] = [:]
      for host in hosts {
        // kubeadm's kube-proxy reads the same on all nodes.
        let settings =
          host.configuration(of: program)
          ?? (program == "kube-proxy" ? configMap(program, "config.conf") : nil)
        let found = ForeignSettings(program, settings, spec).others
          .map { TerminalText.escape($0) }.joined(separator: ", ")
        if !found.isEmpty { names[found, default: []].append(host.facts.hostname) }
      }
      return names.sorted { $0.key < $1.key }.map { settings, hosts in
        "\(program) on \(hosts.joined(separator: ", ")) no longer has these settings: \(settings)"
      }
    }
  }
}

extension JSONValue {
  /// A text or a list of them, as a flag has it.
  fileprivate var words: String? {
    string ?? (array.isEmpty ? nil : array.compactMap(\.string).joined(separator: ","))
  }
}
