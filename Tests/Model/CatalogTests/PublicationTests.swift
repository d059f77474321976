// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Catalog

/// Every outside name in the catalog needs evidence.
///
/// `DownloadSiteTests` has the files.
struct PublicationTests {
  let catalog = Catalog.standard

  @Test func everyLineCanBeRead() {
    #expect(PublishedArtifact.table.malformed == [])
  }

  @Test func everyImageHasEvidenceAndADigest() {
    for image in catalog.images {
      #expect(catalog.publication(of: image)?.digest != nil, "\(image)")
    }
  }

  @Test func everyRepositoryHasEvidence() {
    for url in catalog.crioRepositories { #expect(catalog.publication(of: url) != nil, "\(url)") }
  }

  @Test func everyChartHasEvidence() {
    for preset in Preset.all {
      for release in preset.releases {
        for version in Set(catalog.values(release.version)) where !version.isEmpty {
          #expect(preset.publication(ofChart: release.chart, version: version) != nil, "\(version)")
        }
      }
    }
  }

  /// A new fact must not escape these tests.
  @Test(arguments: FactKey.allCases)
  func factsThatNameImagesAreListed(key: FactKey) {
    let namesImage = key.steps.contains { $0.value.wholeMatch(of: /[\w.-]+\/[^:]+:.+/) != nil }
    #expect(namesImage == Catalog.imageFacts.contains(key))
  }

  /// BusyBox 1.29 would take the seconds of `timeout 3 PROGRAM` for the command.
  @Test func theTestImageHasACurrentTimeout() throws {
    for step in FactKey.testImage.steps {
      let minor = try #require(step.value.firstMatch(of: /busybox:1\.(\d+)/).flatMap { Int($0.1) })
      #expect(minor >= 30)
    }
  }

  /// Source: etcd.io/blog/2026/july-23-patch-release.
  @Test(arguments: [KubernetesVersion(3, 5, 33), .init(3, 6, 14), .init(3, 7, 1)])
  func etcdHasTheFixForItsDenialOfService(fixed: KubernetesVersion) {
    let releases = catalog.minors.map { catalog.release(.etcdVersion, at: $0) }
      .filter { $0.minor == fixed.minor }
    #expect(releases.min().map { $0 >= fixed } == true)
  }

  /// A member does not start with the data of a newer minor.
  @Test func aPreviousEtcdHasTheSameMinor() {
    for step in FactKey.etcdVersion.steps {
      for previous in step.previous {
        #expect(KubernetesVersion(previous)?.minor == KubernetesVersion(step.value)?.minor)
      }
    }
  }
}
