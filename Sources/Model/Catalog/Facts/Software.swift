// SPDX-License-Identifier: Apache-2.0

package import Values

/// A project whose binaries Kubewright downloads, by its name in the spec.
package enum Software: String, Sendable, CaseIterable {
  case kubernetes
  case etcd
  case cniPlugins = "cni-plugins"
  case containerd
  case runc
  case flannel
  case flannelPlugin = "flannel-cni-plugin"
  case kubeRouter = "kube-router"
  case crictl
  case iamAuthenticator = "aws-iam-authenticator"
  case ecrCredentialProvider = "ecr-credential-provider"
  case kata
  case legacyKata = "kata-legacy"
  case gvisor
  case helm

  /// Returns the project that publishes a binary or an archive for hosts.
  package init?(ofFile name: String) {
    guard let found = Self.allCases.first(where: { $0.files.contains(name) }) else { return nil }
    self = found
  }

  private var files: [String] {
    switch self {
    case .kubernetes:
      [
        "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy",
        "kubectl", "kubeadm", "hyperkube",
      ]
    case .etcd: ["etcd", "etcdctl", "etcdutl"]
    case .cniPlugins: ["bridge", "host-local", "loopback", "portmap"]
    case .containerd: ["containerd", "containerd-shim-runc-v2", "ctr"]
    case .flannel: ["flanneld"]
    case .flannelPlugin: ["flannel"]
    case .runc, .kubeRouter, .crictl, .iamAuthenticator, .ecrCredentialProvider: [rawValue]
    case .kata: ["kata-static.tar.zst"]
    case .legacyKata: ["kata-static.tar.xz"]
    case .gvisor: ["gvisor.tar.zstd"]
    case .helm: []
    }
  }

  /// The fact that holds its default release; nil for Kubernetes, which has no default.
  package var fact: FactKey? {
    switch self {
    case .kubernetes: nil
    case .etcd: .etcdVersion
    case .cniPlugins: .cniPluginsVersion
    case .containerd: .containerdVersion
    case .runc: .runcVersion
    case .flannel: .flannelVersion
    case .flannelPlugin: .flannelPluginVersion
    case .kubeRouter: .kubeRouterVersion
    case .crictl: .crictlVersion
    case .iamAuthenticator: .iamAuthenticatorVersion
    case .ecrCredentialProvider: .ecrCredentialProviderVersion
    case .kata: .kataVersion
    case .legacyKata: .legacyKataVersion
    case .gvisor: .gvisorVersion
    case .helm: .helmVersion
    }
  }

  /// Its repository at GitHub; nil if the tags there do not match the downloadable releases.
  package var project: String? {
    switch self {
    case .kubernetes, .ecrCredentialProvider, .gvisor: nil
    case .etcd: "etcd-io/etcd"
    case .cniPlugins: "containernetworking/plugins"
    case .containerd: "containerd/containerd"
    case .runc: "opencontainers/runc"
    case .flannel: "flannel-io/flannel"
    case .flannelPlugin: "flannel-io/cni-plugin"
    case .kubeRouter: "cloudnativelabs/kube-router"
    case .crictl: "kubernetes-sigs/cri-tools"
    case .iamAuthenticator: "kubernetes-sigs/aws-iam-authenticator"
    case .kata, .legacyKata: "kata-containers/kata-containers"
    case .helm: "helm/helm"
    }
  }

  /// Whether its release is set outside of `artifacts.versions`.
  package var hasOwnKey: Bool { self == .kubernetes || self == .etcd }

  /// The key of the spec that sets its release.
  package var key: String { hasOwnKey ? "\(rawValue).version" : "artifacts.versions.\(rawValue)" }
}

/// The versions and digests with which a spec overrides the catalog.
package struct Pins: Sendable, Equatable {
  /// The versions by software name, without a leading v.
  package var versions: [String: String]
  /// `sha256:HEX` or `source`, by `NAME` or `NAME/PLATFORM`.
  package var digests: [String: String]

  /// The keyword that selects the digest from the source's checksum file.
  package static let trustsSource: String = "source"

  package init(versions: [String: String] = [:], digests: [String: String] = [:]) {
    self.versions = versions
    self.digests = digests
  }

  /// Returns the release for a minor of Kubernetes; empty if there is none.
  package func version(of software: Software, at minor: Minor) -> String {
    if let chosen = versions[software.rawValue] { return chosen }
    return software.fact.map { Catalog.standard.fact($0, at: minor) } ?? ""
  }

  /// Returns the digest that the file at the publisher's `url` must have; nil if the source's
  /// checksum applies.
  package func pin(of software: Software, on platform: String, url: String) -> Pin? {
    let exact: String = "\(software.rawValue)/\(platform)"
    for key in [exact, software.rawValue] {
      guard let text = digests[key] else { continue }
      if text == Self.trustsSource { return nil }
      return Digest(hex: String(text.dropFirst("sha256:".count)))
        .map { Pin(digest: $0, key: key, isChosen: true) }
    }
    guard let known = Catalog.standard.publication(of: url)?.digest else { return nil }
    return Pin(digest: known, key: exact, isChosen: false)
  }
}

/// The digest that a download must have, regardless of the checksum that its source publishes.
package struct Pin: Sendable, Equatable {
  package let digest: Digest
  /// The key in `artifacts.digests` that sets or would override the digest.
  let key: String
  /// Whether the digest comes from the spec rather than the catalog.
  package let isChosen: Bool

  /// Returns the error for a `file` with the digest `found`.
  package func mismatch(of file: String, found: String, repair: String = "use another source")
    -> Failure
  {
    let origin: String = isChosen ? "its digest in the spec" : "the digest that Kubewright pins"
    return Failure(
      .artifact,
      "\(file) does not match \(origin)",
      why: "expected: \(digest)\nfound:    \(found)",
      remedy: "\(repair); or, if you trust this file, set \(key) in spec.artifacts.digests to its "
        + "digest (and name its release in the spec), or to `\(Pins.trustsSource)`"
    )
  }
}
