// SPDX-License-Identifier: Apache-2.0

import Catalog
import Platform
import Testing
import Values

@testable import Artifacts

@Suite struct DownloadSiteTests {
  @Test func returnsTheProjectsURLs() throws {
    let releases = DownloadSite.official.releases(
      of: [.kubelet, .etcd, .etcdctl, .bridge],
      request(architecture: .arm64)
    )
    #expect(
      releases.map(\.url) == [
        "https://dl.k8s.io/v1.20.2/bin/linux/arm64/kubelet",
        "https://github.com/etcd-io/etcd/releases/download/v3.4.13/etcd-v3.4.13-linux-arm64.tar.gz",
        "https://github.com/containernetworking/plugins/releases/download/v0.8.7/"
          + "cni-plugins-linux-arm64-v0.8.7.tgz",
      ]
    )
    #expect(releases[1].names == [.etcd, .etcdctl])
  }

  /// A file, its directory in the cache, its path on a mirror with its member, and its checksums.
  private static let layouts: [[String]] = [
    ["kubelet", "v1.30.4", "v1.30.4/bin/linux/arm64/kubelet", "kubelet.sha256"],
    [
      "etcdctl", "etcd-v1.2.3",
      "etcd-io/etcd/releases/download/v1.2.3/etcd-v1.2.3-linux-arm64.tar.gz#etcd-v1.2.3-linux-arm64/etcdctl",
      "SHA256SUMS",
    ],
    [
      "portmap", "cni-plugins-v1.2.3",
      "containernetworking/plugins/releases/download/v1.2.3/cni-plugins-linux-arm64-v1.2.3.tgz#./portmap",
      "cni-plugins-linux-arm64-v1.2.3.tgz.sha256",
    ],
    [
      "ctr", "containerd-v1.2.3",
      "containerd/containerd/releases/download/v1.2.3/containerd-static-1.2.3-linux-arm64.tar.gz#bin/ctr",
      "containerd-static-1.2.3-linux-arm64.tar.gz.sha256sum",
    ],
    [
      "runc", "runc-v1.2.3", "opencontainers/runc/releases/download/v1.2.3/runc.arm64",
      "runc.sha256sum",
    ],
    [
      "flanneld", "flannel-v1.2.3", "flannel-io/flannel/releases/download/v1.2.3/flanneld-arm64",
      "flanneld-arm64.sha256",
    ],
    [
      "flannel", "flannel-cni-plugin-v1.2.3-flannel1",
      "flannel-io/cni-plugin/releases/download/v1.2.3-flannel1/cni-plugin-flannel-linux-arm64-v1.2.3.tgz#flannel-arm64",
      "cni-plugin-flannel-linux-arm64-v1.2.3.tgz.sha256",
    ],
    [
      "kube-router", "kube-router-v1.2.3",
      "cloudnativelabs/kube-router/releases/download/v1.2.3/kube-router_1.2.3_linux_arm64.tar.gz#kube-router",
      "checksums.txt",
    ],
    [
      "crictl", "crictl-v1.2.3",
      "kubernetes-sigs/cri-tools/releases/download/v1.2.3/crictl-v1.2.3-linux-arm64.tar.gz#crictl",
      "crictl-v1.2.3-linux-arm64.tar.gz.sha256",
    ],
    [
      "restic", "restic-v1.2.3",
      "restic/restic/releases/download/v1.2.3/restic_1.2.3_linux_arm64.bz2", "SHA256SUMS",
    ],
    [
      "aws-iam-authenticator", "aws-iam-authenticator-v1.2.3",
      "kubernetes-sigs/aws-iam-authenticator/releases/download/v1.2.3/aws-iam-authenticator_1.2.3_linux_arm64",
      "authenticator_1.2.3_checksums.txt",
    ],
    [
      "ecr-credential-provider", "cloud-provider-aws-v1.2.3",
      "binaries/cloud-provider-aws/v1.2.3/linux/arm64/ecr-credential-provider-linux-arm64",
      "ecr-credential-provider-linux-arm64.sha256",
    ],
    [
      "kata-static.tar.zst", "kata-1.2.3",
      "kata-containers/kata-containers/releases/download/1.2.3/kata-static-1.2.3-arm64.tar.zst",
      "kata-static-1.2.3-arm64.tar.zst.sha256",
    ],
    [
      "kata-static.tar.xz", "kata-1.2.3",
      "kata-containers/kata-containers/releases/download/1.2.3/kata-static-1.2.3-arm64.tar.xz",
      "kata-static-1.2.3-arm64.tar.xz.sha256",
    ],
    [
      "gvisor.tar.zstd", "gvisor-1.2.3", "gvisor/releases/release/1.2.3/aarch64/gvisor.tar.zstd",
      "gvisor.tar.zstd.sha512",
    ],
    [
      "pause.tar", "registry.k8s.io_pause_3.9", "images/arm64/registry.k8s.io_pause_3.9/pause.tar",
      "pause.tar.sha256",
    ],
  ]

  /// Users' mirrors and caches have their files under these names.
  @Test(arguments: layouts)
  func keepsTheLayoutOfMirrorsAndCaches(row: [String]) throws {
    let name = ArtifactName(rawValue: row[0])
    var pins = Pins()
    for software in Software.allCases { pins.versions[software.rawValue] = "1.2.3" }
    pins.versions["flannel-cni-plugin"] = "1.2.3-flannel1"
    var wanted = ArtifactRequest(
      version: KubernetesVersion(1, 30, 4),
      architecture: .arm64,
      pins: pins,
      needed: [name]
    )
    wanted.pauseReference = "registry.k8s.io/pause:3.9"
    let cached = ArtifactCache(directory: "cache").cachedPath(name, wanted, .published)
    #expect(cached == "cache/\(row[1])/arm64/published/\(row[0])")
    let site = try DownloadSite(mirror: "https://mirror.example/a")
    let release = try #require(site.releases(of: [name], wanted).first)
    let member: String = release.members[name].map { "#\($0)" } ?? ""
    #expect(release.url + member == "https://mirror.example/a/\(row[2])")
    let directory = release.url[...(try #require(release.url.lastIndex(of: "/")))]
    #expect(release.checksums.map { $0.url } == ["\(directory)\(row[3])"])
  }

  @Test(arguments: [
    ("0.7.1", "cni-plugins-amd64-v0.7.1.tgz"), ("1.6.2", "cni-plugins-linux-amd64-v1.6.2.tgz"),
  ])
  func pluginArchivesWereRenamed(version: String, file: String) {
    var wanted = request()
    wanted.cniVersion = version
    let url = DownloadSite.official.releases(of: [.bridge], wanted)[0].url
    #expect(url.hasSuffix("/v\(version)/\(file)"))
  }

  @Test(arguments: ["3.4.13", "v3.4.13", "3.4.13-0"])
  func acceptsEveryNotationOfARelease(version: String) {
    var wanted = request()
    wanted.etcdVersion = version
    #expect(wanted.version(of: .etcd) == "v3.4.13")
  }

  private static let digest = Digest(of: "x").hex
  private static let other = Digest(of: "y").hex

  @Test(arguments: [
    (digest, true), ("\(digest)\n", true), ("\(digest)  kubelet\n", true),
    ("\(digest) *kubelet\n", true), ("\(other)  kubectl\n\(digest)  ./kubelet\n", true),
    ("\(other)  kubectl\n", false), ("\(digest)  my-kubelet\n", false), ("", false),
    ("<html>", false), ("\(digest.dropLast())\n", false), ("\(digest)\n\(other)\n", false),
  ])
  func readsChecksums(text: String, isFound: Bool) {
    let checksum = Checksum(.sha256, published: text, file: "kubelet")
    #expect(checksum?.description == (isFound ? Self.digest : nil))
  }

  /// A name without evidence is probably a 404 for every user.
  @Test(arguments: Catalog.publishedArchitectures)
  func everyDownloadOfTheCatalogHasEvidence(architecture: Architecture) {
    let releases = DownloadSite.official.releasesOfCatalog(for: architecture)
      .filter { $0.names[0].software != .kubernetes }
    var expected: Set<Software> = Set(Software.allCases).subtracting([.kubernetes, .helm])
    if architecture != .amd64 { expected.remove(.legacyKata) }
    #expect(Set(releases.compactMap { $0.names[0].software }) == expected)
    #expect(releases.contains { $0.names == [ArtifactName(rawValue: "helm")] })
    for release in releases {
      #expect(Catalog.standard.publication(of: release.url) != nil, "\(release.url)")
      // Their publishers serve no checksums.
      if release.url.contains(/flanneld-|kata-|etcd-v3\.[23]\./) {
        #expect(release.pinned != nil, "\(release.url)")
      }
    }
  }

  @Test(arguments: [Catalog.standard.proven, Catalog.standard.newest])
  func theNamedReleasesOfKubernetesHaveEvidence(version: KubernetesVersion) {
    let url = DownloadSite.official.releases(of: [.kubectl], request(version: version))[0].url
    #expect(Catalog.standard.publication(of: url) != nil, "\(url)")
  }
}
