// SPDX-License-Identifier: Apache-2.0

import Conversion
import Facts
import Values

/// Finds problems that prevent an adoption in the static pods, files and units that start the
/// components.
struct ComponentBlockers {
  let cluster: ExistingCluster

  var all: [Failure] {
    cluster.hosts.flatMap { podFaults($0) + fileFaults($0) + serviceFaults($0) }
  }

  private func podFaults(_ host: ExistingHost) -> [Failure] {
    var faults: [Failure] = []
    // Backup copies count too: the kubelet runs a manifest whatever its file extension.
    let copies = host.files.pods.filter { name in
      ExistingCluster.components.contains { name != $0 && name.hasPrefix("\($0).") }
    }
    if !copies.isEmpty {
      faults.append(
        Failure.blocker(
          host,
          "has copies in /etc/kubernetes/manifests, which start when the originals are removed: "
            + TerminalText.words(copies),
          "move them to another directory"
        )
      )
    }
    let others = host.otherPods
    if host.flags(of: "kube-apiserver") == nil, !others.isEmpty {
      faults.append(
        Failure.blocker(
          host,
          "has static pods, which only control planes can have: \(TerminalText.words(others))",
          "run them as a DaemonSet or a service instead"
        )
      )
    }
    return faults
  }

  private func fileFaults(_ host: ExistingHost) -> [Failure] {
    ["kubelet", "kube-proxy", "kube-scheduler"].compactMap { name -> Failure? in
      guard let component = host.flags(of: name), let file = component["config"] else { return nil }
      if case .object? = component.config { return nil }
      return Failure.blocker(
        host,
        "its \(name) has the configuration file \(TerminalText.escape(file)), which is missing or not YAML",
        "restore the file: \(name) would not start without it either"
      )
    }
  }

  /// Returns errors for settings of a handwritten service that Kubewright's service would lack.
  private func serviceFaults(_ host: ExistingHost) -> [Failure] {
    var faults: [Failure] = []
    for component in ExistingCluster.components + ["kubelet", "kube-proxy"] {
      guard let files = host.files["drop-in:\(component)"]?.revealText() else { continue }
      faults.append(
        Failure.blocker(
          host,
          "has files that would change Kubewright's \(component).service too: \(TerminalText.words([files]))",
          "move their settings into /etc/systemd/system/\(component).service, and remove them"
        )
      )
    }
    if cluster.isByHand, host.facts.clusterCA == nil,
      host.isService("kubelet") || host.isService("kube-apiserver")
    {
      let unit = host.flags(of: "kubelet") == nil ? "kube-apiserver.service" : "kubelet.service"
      faults.append(
        Failure.blocker(
          host,
          "its \(unit) does not name the cluster's CA",
          """
          set --client-ca-file in /etc/systemd/system/\(unit), by which Kubewright identifies the \
          host
          """
        )
      )
    }
    // Do not quote rc.eos in the error, because its command lines may contain a token.
    if host.files["boot"] != nil {
      faults.append(
        Failure.blocker(
          host,
          "its /mnt/flash/rc.eos starts the previous services after a reload",
          "remove its lines with `etcd` and `kube`, and run `kubewright up` soon, which adds its own"
        )
      )
    }
    guard host.isService("etcd"), let etcd = host.flags(of: "etcd") else { return faults }
    if etcd["data-dir"] == nil || etcd["data-dir"] != host.facts.etcdData {
      faults.append(
        Failure.blocker(
          host,
          "its etcd.service does not set a data directory",
          "set --data-dir in /etc/systemd/system/etcd.service"
        )
      )
    }
    // Kubewright's etcd.service runs unprivileged and sandboxed, and cannot use these directories.
    let directory = "\(host.facts.etcdData ?? "")/"
    let hidden = ["/home/", "/root/", "/run/", "/tmp/", "/var/tmp/", "/etc/", "/usr/", "/boot/"]
      .first { directory.hasPrefix($0) }
    if let closed = host.files["closed"]?.revealText() ?? hidden {
      faults.append(
        Failure.blocker(
          host,
          "its etcd data is under \(TerminalText.words([closed])), where only root may write",
          host.facts.isEOS
            ? "run `chmod o+x` for that directory"
            : "move the data to /var/lib/etcd while etcd is stopped, and change --data-dir"
        )
      )
    }
    return faults
  }
}
