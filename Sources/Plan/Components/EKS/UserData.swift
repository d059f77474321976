// SPDX-License-Identifier: Apache-2.0

import Resources
package import Spec
package import Values

/// User data that make EC2 instances workers of an EKS cluster.
///
/// They carry a spec for one host and a script that runs `kubewright up` for it at every boot.
package struct UserData: Sendable {
  /// How an instance gets Kubewright.
  package enum BinarySource: Sendable, Equatable {
    /// The machine image contains the binary at this path.
    case image(path: String)
    case download(url: String, digest: Digest)
  }

  private struct File {
    var path: String
    var mode = "0600"
    var text: String
  }

  private let files: [File]

  /// - Throws: `Failure` (`invalidInput`) if hosts could not download their binaries, or if the user
  ///   data would hold passwords: every process on the instance can read them.
  package init(
    for host: HostSpec,
    of cluster: ClusterSpec,
    _ membership: EKSMembership,
    binary: BinarySource,
    registryFiles: RegistryFiles
  ) throws {
    var registries = cluster.registries
    var files: [File] = []
    for index in registries.indices {
      let name = registries[index].name
      guard registries[index].login == nil else {
        throw Failure(
          .invalidInput,
          host: host.name,
          "user data would hold the password of the registry \(name)",
          why: "every process on the instance can read its user data, and so can everybody who may "
            + "call ec2:DescribeInstanceAttribute",
          remedy: "remove the registry's login from the spec, or bring this host up over SSH"
        )
      }
      guard let authority = registryFiles.authorities[name] else { continue }
      let path = "\(Self.directory)/registry-\(index + 1).crt"
      registries[index].caFile = path
      files.append(File(path: path, text: authority))
    }
    let sources = cluster.artifacts.sources.filter { source in
      switch source {
      case .published, .mirror: true
      case .directory, .bundle, .build: false
      }
    }
    guard !sources.isEmpty else {
      throw Failure(
        .invalidInput,
        host: host.name,
        "a host that joins by user data has no place to download its binaries from",
        remedy: "add `published` or `{mirror: URL}` to spec.artifacts.sources"
      )
    }
    guard cluster.network.httpProxy?.login == nil else {
      throw Failure(
        .invalidInput,
        host: host.name,
        "user data would hold the password of the proxy",
        why: "every process on the instance can read its user data",
        remedy: "remove network.httpProxy.login from the spec, or bring this host up over SSH"
      )
    }
    var network = cluster.network
    // The CNI setting is left at its default, because `controlPlane.eks` implies the pod network.
    network.cni = NetworkSpec().cni
    let spec = ClusterSpec(
      name: cluster.name,
      kubernetes: cluster.kubernetes,
      controlPlane: ControlPlaneSpec(eks: cluster.controlPlane.eks?.completed(by: membership)),
      network: network,
      artifacts: ArtifactsSpec(
        sources: sources,
        versions: cluster.artifacts.versions,
        digests: cluster.artifacts.digests
      ),
      registries: registries,
      hosts: [host.here]
    )
    let source =
      switch binary {
      case .image(let path): path
      case .download(let url, let digest): "\(url) \(digest)"
      }
    self.files =
      [
        File(path: "\(Self.directory)/cluster.yaml", text: spec.text),
        File(path: "\(Self.directory)/program", text: source + "\n"),
      ] + files + [
        File(path: HostScript.bootScript, mode: "0700", text: Self.bootScript)
      ]
  }

  private static let directory = HostScript.bootDirectory

  /// The script that cloud-init runs at every boot.
  static let bootScript = String(decoding: PackageResources.boot_sh, as: UTF8.self)

  /// A cloud-config that writes all files before cloud-init runs its per-boot scripts.
  package var cloudConfig: String {
    "#cloud-config\n# Written by kubewright.\nwrite_files:\n"
      + files.map { file in
        """
        - path: \(file.path)
          permissions: '\(file.mode)'
          content: |
        \(file.text.indented(by: 4))
        """
      }.joined()
  }
}

extension EKSSpec {
  /// The spec with everything that is known about the cluster, so that hosts need not ask for it.
  fileprivate func completed(by membership: EKSMembership) -> Self {
    var spec = self
    spec.cluster = membership.cluster
    spec.region = membership.region
    spec.endpoint = membership.endpoint
    spec.certificateAuthority = membership.authority
    spec.serviceCIDR = membership.serviceNetwork
    return spec
  }
}

extension HostSpec {
  /// This host as listed in the spec that it applies to itself: without SSH settings, and with its
  /// address from instance metadata.
  fileprivate var here: Self {
    var host = self
    host.ssh = nil
    host.nodeIP = .unspecified
    return host
  }
}
