// SPDX-License-Identifier: Apache-2.0

import Catalog

/// The allowed values of enumerated keys, with their descriptions.
enum Choices {
  static let cni = Codec.choice(of: "a kind of pod network") { (type: CNIType) in
    NetworkSpec(cni: type).podNetwork?.summary
      ?? type.preset.map { "\($0.title), from its chart. It also enforces NetworkPolicy." }
      ?? "You install a pod network. Nodes are NotReady until then."
  }

  static let flannelBackend = Codec.choice(of: "a backend of flannel") {
    (backend: FlannelBackend) in
    switch backend {
    case .vxlan: "VXLAN packets, which any network between the nodes can carry."
    case .hostGateway: "Routes, without encapsulation. The nodes must be in one subnet."
    case .wireguard: "Encrypted packets. Only for new clusters whose workers have WireGuard."
    }
  }

  static let policyEngine = Codec.choice(of: "a policy engine") { (engine: PolicyEngine) in
    switch engine {
    case .none: "Policies have no effect, unless the pod network enforces them."
    case .kubeRouter: "kube-router runs on each worker, as a firewall only."
    }
  }

  static let conntrackOwner = Codec.choice(of: "a conntrack sizing mode") {
    (owner: ConntrackOwner) in
    switch owner {
    case .kernel: "kube-proxy leaves the kernel's conntrack table alone."
    case .proxy:
      "kube-proxy sizes the table by the number of CPUs, except on EOS and on kernels before 4.0, "
        + "which can crash."
    }
  }

  static let delivery = Codec.choice(of: "a way to deliver binaries") {
    (delivery: ArtifactsSpec.Delivery) in
    switch delivery {
    case .download: "Hosts download binaries from their source."
    case .copy: "Your machine uploads each binary once, and hosts copy it from each other."
    case .upload: "Your machine uploads the binaries to each host."
    }
  }

  static let proxyMode = Codec.choice(of: "a mode of kube-proxy") { (mode: ProxyMode) in
    switch mode {
    case .userspace: "Every connection passes through kube-proxy; up to Kubernetes 1.25."
    case .iptables: "iptables rules; in every version."
    case .ipvs: "The kernel's load balancer; needs its modules on every node."
    case .nftables: "nftables rules; needs Kubernetes 1.29 and kernel 5.13 or newer."
    case .none: "No kube-proxy, for a pod network that replaces it, such as Cilium."
    }
  }

  static let keyAlgorithm = Codec.choice(of: "a key algorithm") { (algorithm: KeyAlgorithm) in
    switch algorithm {
    case .rsa2048: "RSA with 2048 bits."
    case .rsa3072: "RSA with 3072 bits."
    case .rsa4096: "RSA with 4096 bits: slow."
    case .ecdsaP256: "ECDSA with the curve P-256: fast, and as strong as RSA with 3072 bits."
    case .ecdsaP384: "ECDSA with the curve P-384."
    }
  }

  static let podSecurity = Codec.choice(of: "a level") { (level: PodSecurity) in
    switch level {
    case .restricted: "Like `baseline`, and containers run without root and drop all capabilities."
    case .baseline: "Ordinary containers, without privileges and without access to the node."
    case .privileged: "No restrictions: anyone who can create pods can become root on a node."
    }
  }

  static let encryptionProvider = Codec.choice(of: "an encryption provider") {
    (provider: EncryptionProvider) in
    switch provider {
    case .aescbc: "AES-CBC: weak against attackers who can write to etcd."
    case .aesgcm: "AES-GCM: the key must be rotated every 200000 writes."
    case .secretbox: "XSalsa20 and Poly1305: strong and fast."
    case .identity: "No encryption: anyone who can read etcd can read all secrets."
    }
  }

  static let podsDuringUpgrade = Codec.choice(of: "a drain policy") { (pods: PodsDuringUpgrade) in
    switch pods {
    case .move: "On other nodes, as their disruption budgets allow. Patch releases move no pods."
    case .stay: "On their node. Some containers may restart."
    }
  }

  static let role = Codec.choice(of: "a role") { (role: Role) in
    switch role {
    case .etcd: "Runs an etcd member."
    case .controlPlane: "Runs the API server, controller manager and scheduler."
    case .worker: "Runs pods."
    }
  }

  static let profile = Codec.choice(of: "a profile") { (profile: Profile) in
    switch profile {
    case .generic: "Files in the usual places: /etc/kubernetes, /var/lib and /usr/local/bin."
    case .eos:
      "The same paths, as links to /mnt/flash/kubernetes. /mnt/flash/rc.eos restores them "
        + "after a reload."
    }
  }

  static let runtimeEngine = Codec.choice(of: "a container runtime") { (engine: RuntimeEngine) in
    switch engine {
    case .containerd: "containerd with runc."
    case .crio: "CRI-O, of the same minor as Kubernetes, with runc or crun."
    case .docker:
      "Docker Engine. From Kubernetes 1.24 on, you provide cri-dockerd in a directory."
    }
  }

  static let cloudProvider = Codec.choice(of: "a cloud provider") {
    (provider: EKSSpec.CloudProvider) in
    switch provider {
    case .inTree: "The kubelet's own code, up to Kubernetes 1.26."
    case .external: "The cloud controller manager, which EKS runs."
    }
  }

  static let podAddresses = Codec.choice(of: "a way to give pods addresses") {
    (way: EKSSpec.PodAddresses) in
    switch way {
    case .secondary: "Secondary addresses of every interface."
    case .prefixes: "Prefixes of 16 addresses (ENABLE_PREFIX_DELEGATION)."
    case .customSecondary:
      "Secondary addresses of all interfaces but the first "
        + "(AWS_VPC_K8S_CNI_CUSTOM_NETWORK_CFG)."
    case .customPrefixes: "Prefixes of 16 addresses on all interfaces but the first."
    }
  }

  static let metadataVersions = Codec.choice(of: "an IMDS version policy") {
    (versions: EKSSpec.MetadataVersions) in
    switch versions {
    case .any: "Version 2, or version 1 if an instance has no other."
    case .v2: "Version 2 only."
    }
  }

  static let registryProtocol = Codec.choice(of: "a registry protocol") {
    (word: RegistryProtocol) in
    switch word {
    case .https: "HTTPS."
    case .http:
      "Plain HTTP: anyone on the network can read the credentials and replace the images."
    }
  }

  static let containerdSource = Codec.choice(of: "a source of containerd") {
    (source: ContainerdSpec.Source) in
    switch source {
    case .distribution: "The containerd that the host has, or else the distribution's package."
    case .project: "The releases of containerd 2 and runc, from `artifacts.sources`."
    }
  }

  static let crioSource = Codec.choice(of: "a source of CRI-O") { (source: CRIOSource) in
    switch source {
    case .repository: "Signed packages from the CRI-O project's repository, or the one named."
    case .distribution: "The distribution's own package."
    case .host: "CRI-O is on the host already, with conmon and runc or crun."
    }
  }

  static let storageDriver = Codec.choice(of: "a storage driver") { (driver: StorageDriver) in
    switch driver {
    case .overlay: "The kernel's overlay file system."
    case .btrfs: "Subvolumes, if /var/lib/containers is on btrfs."
    case .vfs: "Full copies: works everywhere, but is slow and large."
    }
  }

  static let handlerType = Codec.choice(of: "a kind of runtime") { (type: HandlerType) in
    switch type {
    case .kata: "Kata Containers: each pod is a small virtual machine."
    case .gvisor: "gVisor: each pod has a kernel in user space. It needs no virtualization."
    case .clearContainers: "Clear Containers 3, Kata's predecessor: CRI-O up to 1.16."
    case .custom: "Another OCI runtime, such as NVIDIA's, or a containerd-shim-*-v1 or -v2."
    }
  }

  static let handlerKernel = Codec.choice(of: "a kernel isolation mode") {
    (kernel: HandlerKernel) in
    switch kernel {
    case .own: "A separate kernel: in a virtual machine, or in user space (gVisor)."
    case .host: "The host's kernel, as with runtimes for GPUs or WebAssembly."
    }
  }
}

extension Codec where Value == ArtifactsSpec.Source {
  static var artifactSource: Self {
    wordOrPair(
      "a source of binaries",
      words: [
        (
          "published", .published,
          "The projects' own download sites, checked against their published digests."
        ),
        ("build", .build, "Built on this machine from the distribution's source package."),
      ],
      pairs: [
        Pair(
          key: "mirror",
          doc: "A mirror with the same paths as the projects' sites.",
          codec: .url(),
          make: { .mirror($0) },
          get: { if case .mirror(let base) = $0 { base } else { nil } }
        ),
        Pair(
          key: "directory",
          doc: "A directory of binaries, as `ARCH/NAME` or `NAME`, and of image archives, as "
            + "`ARCH/images/*.tar` or `images/*.tar`, relative to this file. Every worker loads "
            + "the images.",
          codec: .path("a directory", example: "programs"),
          make: { .directory($0) },
          get: { if case .directory(let path) = $0 { path } else { nil } }
        ),
        Pair(
          key: "bundle",
          doc: "A file that `kubewright artifacts bundle` wrote, relative to this file: "
            + "everything that hosts need, for air-gapped sites. With `FILE@sha256:HEX`, the file "
            + "must have that digest.",
          codec: .path("a file", example: "my-cluster.tar"),
          make: { .bundle($0) },
          get: { if case .bundle(let path) = $0 { path } else { nil } }
        ),
      ]
    )
  }
}
