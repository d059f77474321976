// SPDX-License-Identifier: Apache-2.0

import Catalog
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
      .filter { $0.names[0].family != .kubernetes }
    #expect(Set(releases.map { $0.names[0].family }).count == 13)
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
