// SPDX-License-Identifier: Apache-2.0

import Conversion
import Facts
import Manifests
import Spec
import Values

/// The warnings of `adopt` that do not follow from a single setting.
struct AdoptionWarnings {
  let cluster: ExistingCluster

  /// Returns warnings about features that the cluster and its clients will lose, and settings that
  /// stay unsafe.
  func all(_ spec: ClusterSpec) -> [String] {
    var losses: [String] = expiringPods + networkLosses(spec)
    let withCRIO: [String] = spec.hosts.filter { $0.runtime.engine == .crio }.map(\.name)
    if !withCRIO.isEmpty {
      losses.append(
        "CRI-O on \(TerminalText.words(withCRIO)) will use Kubewright's pause image, default "
          + "runtime and search registries, and new hosts accept unsigned images; to keep your "
          + "settings, see docs/adopt.md first"
      )
    }
    let renewing: [String] = cluster.hosts.filter { $0.files["renewal-timer"] != nil }
      .map(\.facts.hostname)
    if !renewing.isEmpty {
      losses.append(
        "kubespray's timer would overwrite Kubewright's certificates; run `systemctl disable --now "
          + "k8s-certs-renew.timer` on \(TerminalText.words(renewing))"
      )
    }
    if let authority = cluster.first.files["etcd/ca.crt"],
      authority == cluster.first.files["ca.crt"]
    {
      losses.append(
        "every node can read and change all data in etcd, because one CA signs all certificates; "
          + "`kubewright certs rotate-ca etcd` gives etcd its own CA"
      )
    }
    if cluster.apiServer["insecure-port"] != "0",
      cluster.controllers["master"]?.hasPrefix("http:") == true
    {
      losses.append("clients need credentials: port 8080 closes")
    }
    if cluster.first.files["sa.pub"]?.revealText().matches(of: /BEGIN [A-Z ]*(KEY|CERTIFICATE)/)
      .count ?? 0
      > 1
    {
      losses.append(
        "API servers accept only tokens signed with the signing key, not with the other keys in --service-account-key-file"
      )
    }
    let members: [IPAddress] = cluster.hosts.filter { $0.flags(of: "etcd") != nil }.flatMap(
      \.facts.addresses
    )
    let unnamed: [String] = cluster.apiServer.list("etcd-servers")
      .compactMap { $0.split(separator: "/").last.flatMap { HostAndPort(String($0))?.host } }
      .filter {
        !["127.0.0.1", "::1"].contains($0) && IPAddress($0).map(members.contains) == false
      }
    if !unnamed.isEmpty {
      losses.append(
        "the cluster no longer uses etcd on \(TerminalText.words(unnamed)); to keep these members, delete the "
          + "spec, and name their hosts too"
      )
    }
    return losses
  }

  /// Returns warnings about changes to proxies, and about pods in a network that the control plane
  /// was not configured with.
  private func networkLosses(_ spec: ClusterSpec) -> [String] {
    let pools: [CIDR] = ExistingNetwork(cluster: cluster).pools
    let narrowed: [String] = zip(pools, spec.network.podCIDRs.all).filter {
      $0.prefix < $1.prefix && $0.base == $1.base
    }.map {
      """
      network.podCIDR has only the part \($1) of the pool \($0); pods outside it would be treated \
      as external clients
      """
    }
    guard
      cluster.hosts.contains(where: { $0.hasLocalProxy && $0.flags(of: "kube-apiserver") == nil })
    else {
      return narrowed
    }
    return narrowed + [
      spec.balancesLocally
        ? "Kubewright's haproxy replaces the workers' own proxy, without its health port"
        : "workers have no proxy at 127.0.0.1 any more, and use \(spec.apiAddress): change the pods "
          + "that use 127.0.0.1 first"
    ]
  }

  /// A warning for each pod that uses credentials which only kubeadm renews.
  private var expiringPods: [String] {
    var hostsOfPods: [String: [String]] = [:]
    for host in cluster.hosts {
      for pod in host.otherPods {
        let paths = Self.mounts(host.files["pod:\(pod)"]).filter(Self.expires)
        guard !paths.isEmpty else { continue }
        let text = "\(TerminalText.words([pod])) uses: \(TerminalText.words(paths))"
        hostsOfPods[text, default: []].append(host.facts.hostname)
      }
    }
    return hostsOfPods.sorted { $0.key < $1.key }.map { text, names in
      "nothing renews kubeadm's credentials, which the static pod \(text); give it its own "
        + "service account on \(names.joined(separator: ", ")) before they expire, as "
        + "docs/load-balancers.md does for kube-vip"
    }
  }

  /// The host paths that a pod mounts.
  private static func mounts(_ manifest: Sensitive?) -> [String] {
    let pod = manifest.flatMap { ManifestReader.document($0.revealText()) }
    return pod.map(PodView.init)?.hostPaths ?? []
  }

  /// Whether a path has kubeadm certificates that will expire, because `up` does not renew them
  /// there.
  private static func expires(_ path: String) -> Bool {
    let parts = path.split(separator: "/")
    guard parts.starts(with: ["etc", "kubernetes"]) else { return false }
    guard parts.count > 2 else { return true }
    // CAs last for ten years. Users are responsible for their own files.
    return parts[2] == "pki"
      ? parts.last?.hasSuffix("ca.crt") != true : files.contains(String(parts[2]))
  }

  /// Source: cmd/kubeadm/app/constants of Kubernetes.
  private static let files: Set = [
    "admin.conf", "controller-manager.conf", "kubelet.conf", "scheduler.conf", "super-admin.conf",
  ]
}
