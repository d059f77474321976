// SPDX-License-Identifier: Apache-2.0

import Values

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
  case restic

  /// Returns the project that publishes a binary or an archive for hosts.
  package init?(ofFile name: String) {
    guard let found = Self.byFile[name] else { return nil }
    self = found
  }

  private static let byFile: [String: Self] = Dictionary(
    uniqueKeysWithValues: allCases.flatMap { software in
      software.upstream.files.map { ($0, software) }
    }
  )

  /// Whether its release is set outside of `artifacts.versions`.
  package var hasOwnKey: Bool { self == .kubernetes || self == .etcd }

  /// The key of the spec that sets its release.
  package var key: String { hasOwnKey ? "\(rawValue).version" : "artifacts.versions.\(rawValue)" }

  /// The table of downloads, which scripts/bump.py also reads.
  ///
  /// Mirrors, bundles and caches have their files under these URLs and names, so those must not
  /// change. `publications.txt` has the evidence for the URL of each release.
  package var upstream: Upstream {
    switch self {
    case .kubernetes:
      // Source: kubespray, roles/kubespray_defaults/vars/main/checksums.yml.
      Upstream(
        fact: nil,
        updates: .byHand,
        files: [
          "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy",
          "kubectl", "kubeadm", "hyperkube",
        ],
        url: "https://dl.k8s.io/v{version}/bin/linux/{arch}/{file}",
        checksums: .ofKubernetes,
        cachePrefix: "",
        prefersDirectories: false
      )
    case .etcd:
      // Source: kubernetes-sigs/etcdadm, etcd-manager/WORKSPACE.
      Upstream(
        fact: .etcdVersion,
        project: "etcd-io/etcd",
        updates: .patches,
        files: ["etcd", "etcdctl", "etcdutl"],
        url:
          "https://github.com/etcd-io/etcd/releases/download/v{version}/etcd-v{version}-linux-{arch}.tar.gz",
        packing: .tarball(member: "etcd-v{version}-linux-{arch}/{file}"),
        checksums: .list("SHA256SUMS"),
        prefersDirectories: false
      )
    case .cniPlugins:
      // Source: containernetworking/plugins, scripts/release.sh.
      Upstream(
        fact: .cniPluginsVersion,
        project: "containernetworking/plugins",
        updates: .patches,
        files: ["bridge", "host-local", "loopback", "portmap"],
        url:
          "https://github.com/containernetworking/plugins/releases/download/v{version}/cni-plugins-linux-{arch}-v{version}.tgz",
        olderName: (before: Minor(0, 8), name: "cni-plugins-{arch}-v{version}.tgz"),
        packing: .tarball(member: "./{file}"),
        prefersDirectories: false
      )
    case .containerd:
      // Source: containerd/containerd, Makefile. The dynamically linked archive needs glibc 2.35,
      // which RHEL 9 lacks.
      Upstream(
        fact: .containerdVersion,
        project: "containerd/containerd",
        updates: .minorsAfterSilence,
        files: ["containerd", "containerd-shim-runc-v2", "ctr"],
        url:
          "https://github.com/containerd/containerd/releases/download/v{version}/containerd-static-{version}-linux-{arch}.tar.gz",
        packing: .tarball(member: "bin/{file}"),
        checksums: .list("containerd-static-{version}-linux-{arch}.tar.gz.sha256sum")
      )
    case .runc:
      // Source: opencontainers/runc, its releases.
      Upstream(
        fact: .runcVersion,
        project: "opencontainers/runc",
        updates: .minorsAfterSilence,
        files: ["runc"],
        url: "https://github.com/opencontainers/runc/releases/download/v{version}/runc.{arch}",
        checksums: .list("runc.sha256sum")
      )
    case .flannel:
      // Source: flannel-io/flannel, its releases and SECURITY.md.
      Upstream(
        fact: .flannelVersion,
        project: "flannel-io/flannel",
        updates: .minors,
        files: ["flanneld"],
        url: "https://github.com/flannel-io/flannel/releases/download/v{version}/flanneld-{arch}"
      )
    case .flannelPlugin:
      // Source: flannel-io/cni-plugin, scripts/package.sh and scripts/version.sh.
      Upstream(
        fact: .flannelPluginVersion,
        project: "flannel-io/cni-plugin",
        updates: .minorsAfterSilence,
        files: ["flannel"],
        url:
          "https://github.com/flannel-io/cni-plugin/releases/download/v{version}/cni-plugin-flannel-linux-{arch}-v{numbers}.tgz",
        packing: .tarball(member: "flannel-{arch}")
      )
    case .kubeRouter:
      // Source: cloudnativelabs/kube-router, .goreleaser.yml.
      Upstream(
        fact: .kubeRouterVersion,
        project: "cloudnativelabs/kube-router",
        updates: .minorsAfterSilence,
        files: ["kube-router"],
        url:
          "https://github.com/cloudnativelabs/kube-router/releases/download/v{version}/kube-router_{version}_linux_{arch}.tar.gz",
        architectureNames: [.arm: "armv7"],
        packing: .tarball(member: "{file}"),
        checksums: .list("checksums.txt")
      )
    case .crictl:
      // Source: kubespray, crictl_checksums.
      Upstream(
        fact: .crictlVersion,
        project: "kubernetes-sigs/cri-tools",
        updates: .patches,
        files: ["crictl"],
        url:
          "https://github.com/kubernetes-sigs/cri-tools/releases/download/v{version}/crictl-v{version}-linux-{arch}.tar.gz",
        packing: .tarball(member: "{file}")
      )
    case .iamAuthenticator:
      // Source: kubernetes-sigs/aws-iam-authenticator, .goreleaser.yaml.
      Upstream(
        fact: .iamAuthenticatorVersion,
        project: "kubernetes-sigs/aws-iam-authenticator",
        updates: .minorsAfterSilence,
        files: ["aws-iam-authenticator"],
        url:
          "https://github.com/kubernetes-sigs/aws-iam-authenticator/releases/download/v{version}/aws-iam-authenticator_{version}_linux_{arch}",
        checksums: .list("authenticator_{version}_checksums.txt"),
        prefersDirectories: false
      )
    case .ecrCredentialProvider:
      // Source: kubernetes/k8s.io, artifacts/manifests/k8s-staging-provider-aws.
      Upstream(
        fact: .ecrCredentialProviderVersion,
        updates: .byHand,
        files: ["ecr-credential-provider"],
        url:
          "https://artifacts.k8s.io/binaries/cloud-provider-aws/v{version}/linux/{arch}/{file}-linux-{arch}",
        cachePrefix: "cloud-provider-aws-",
        prefersDirectories: false
      )
    case .kata:
      // Source: kata-containers/kata-containers, its releases.
      Upstream(
        fact: .kataVersion,
        project: "kata-containers/kata-containers",
        tagPrefix: "",
        updates: .patches,
        files: ["kata-static.tar.zst"],
        url:
          "https://github.com/kata-containers/kata-containers/releases/download/{version}/kata-static-{version}-{arch}.tar.zst",
        packing: .archiveForHosts
      )
    case .legacyKata:
      // Source: kubespray v2.29.0, roles/kubespray_defaults/vars/main/checksums.yml.
      Upstream(
        fact: .legacyKataVersion,
        project: "kata-containers/kata-containers",
        tagPrefix: "",
        updates: .byHand,
        files: ["kata-static.tar.xz"],
        url:
          "https://github.com/kata-containers/kata-containers/releases/download/{version}/kata-static-{version}-{arch}.tar.xz",
        onlyArchitecture: .amd64,
        packing: .archiveForHosts,
        cachePrefix: "kata-"
      )
    case .gvisor:
      // Source: google/gvisor, g3doc/user_guide/install.md.
      Upstream(
        fact: .gvisorVersion,
        tagPrefix: "",
        updates: .byHand,
        files: ["gvisor.tar.zstd"],
        url: "https://storage.googleapis.com/gvisor/releases/release/{version}/{arch}/{file}",
        architectureNames: [.amd64: "x86_64", .arm64: "aarch64"],
        packing: .archiveForHosts,
        checksums: .sha512File
      )
    case .helm:
      // Source: helm/helm, scripts/get-helm-4.
      Upstream(
        fact: .helmVersion,
        project: "helm/helm",
        updates: .minors,
        files: [],
        url: "https://get.helm.sh/helm-v{version}-{system}-{arch}.tar.gz",
        packing: .tarball(member: "{system}-{arch}/helm")
      )
    case .restic:
      // Source: restic/restic, helpers/build-release-binaries/main.go. It also runs on the operator's
      // machine.
      Upstream(
        fact: .resticVersion,
        project: "restic/restic",
        updates: .minors,
        files: ["restic"],
        url:
          "https://github.com/restic/restic/releases/download/v{version}/restic_{version}_{system}_{arch}.bz2",
        packing: .bzip2,
        checksums: .list("SHA256SUMS")
      )
    }
  }
}
