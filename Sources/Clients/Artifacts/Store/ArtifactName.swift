// SPDX-License-Identifier: Apache-2.0

import Catalog

/// The binaries and image archives that clusters need, by file name.
package struct ArtifactName: RawRepresentable, Hashable, Codable, Sendable {
  package let rawValue: String

  package init(rawValue: String) { self.rawValue = rawValue }

  private init(_ name: String) { self.init(rawValue: name) }

  package static let apiServer = Self("kube-apiserver")
  package static let controllerManager = Self("kube-controller-manager")
  package static let scheduler = Self("kube-scheduler")
  package static let kubelet = Self("kubelet")
  package static let proxy = Self("kube-proxy")
  package static let kubectl = Self("kubectl")
  package static let kubeadm = Self("kubeadm")
  /// All of Kubernetes' servers and kubectl in one binary; the invocation name selects the
  /// component.
  package static let hyperkube = Self("hyperkube")
  package static let etcd = Self("etcd")
  package static let etcdctl = Self("etcdctl")
  package static let etcdutl = Self("etcdutl")
  package static let bridge = Self("bridge")
  package static let hostLocal = Self("host-local")
  package static let loopback = Self("loopback")
  package static let portmap = Self("portmap")
  /// The pause image archive; its process holds a pod's namespaces.
  package static let pause = Self("pause.tar")
  /// An image archive of `kubewright.local/busybox:1`, a shell for test pods.
  package static let busybox = Self("busybox.tar")
  package static let flanneld = Self("flanneld")
  package static let flannelPlugin = Self("flannel")
  package static let kubeRouter = Self("kube-router")
  package static let crictl: Self = Self("crictl")
  package static let containerd = Self("containerd")
  package static let runcShim = Self("containerd-shim-runc-v2")
  package static let ctr = Self("ctr")
  package static let runc = Self("runc")
  /// Connects kubelets from 1.24 on to Docker.
  package static let criDockerd = Self("cri-dockerd")
  /// Gets tokens for the kubelets of EKS workers.
  package static let iamAuthenticator = Self("aws-iam-authenticator")
  package static let kubewright = Self("kubewright")
  /// Exchanges the certificate of an EKS hybrid node for AWS credentials.
  package static let signingHelper = Self("aws_signing_helper")
  /// Gets ECR passwords for kubelets from 1.27 on.
  package static let ecrCredentialProvider = Self("ecr-credential-provider")
  package static let restic = Self("restic")
  /// The archives of sandbox runtimes, which hosts unpack.
  package static let kata = Self("kata-static.tar.zst")
  package static let legacyKata = Self("kata-static.tar.xz")
  package static let gvisor = Self("gvisor.tar.zstd")

  /// The artifacts that all hosts need; hyperkube can provide the first five.
  package static let hostBinaries: [Self] = [
    .apiServer, .controllerManager, .scheduler, .kubelet, .proxy, .etcd, .bridge, .hostLocal,
    .loopback, .portmap, .pause, .busybox,
  ]

  /// Whether the artifact is an archive, not a binary.
  var isArchive: Bool { isImage || software?.upstream.packing == .archiveForHosts }

  /// Whether the binary must be linked statically, because hosts do not have its libraries.
  var mustBeStatic: Bool { self == .kubewright }

  /// Whether clusters work without the artifact.
  ///
  /// Without image archives, nodes pull the images. Without etcd's tools, only snapshots and
  /// restores are unavailable.
  var isOptional: Bool { isImage || self == .etcdctl || self == .etcdutl }

  /// Whether a file in a user's directory takes precedence over a download, regardless of the order
  /// of sources.
  var prefersDirectories: Bool { software?.upstream.prefersDirectories ?? false }

  /// The upstream project; nil for images and for artifacts that only the user can supply.
  var software: Software? { Software(ofFile: rawValue) }

  var isImage: Bool { self == .pause || self == .busybox }

  /// Whether only the user can supply it, in a directory.
  var isSupplied: Bool { software == nil && !isImage }
}
