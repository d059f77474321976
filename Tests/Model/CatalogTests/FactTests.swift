// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Catalog

struct FactTests {
  let catalog = Catalog.standard

  @Test(arguments: FactKey.allCases)
  func stepsAscendFromTheOldestMinor(key: FactKey) {
    let minors = key.steps.map(\.since)
    #expect(minors.first == 11)
    #expect(zip(minors, minors.dropFirst()).allSatisfy { $0 < $1 })
    #expect(minors.allSatisfy { $0 <= catalog.newest.minor.minor + 1 })
    #expect(key.steps.allSatisfy { !$0.source.isEmpty })
  }

  /// Only what came later than the oldest minor may be empty there, and never at the newest.
  @Test(arguments: FactKey.allCases)
  func hasAValueOnceItExists(key: FactKey) {
    let late: [FactKey: Int] = [
      .watchGauge: 19,
      .localPathProvisionerImage: 12, .runtimeClassAPIVersion: 14,
      .credentialProviderConfigAPIVersion: 20, .podSecurityAPIVersion: 23,
      .schedulerConfigAPIVersion: 25,
      .kataVersion: 22, .legacyKataVersion: 22, .ecrCredentialProviderVersion: 27,
      .crioRepository: 28, .crioSigner: 28, .authenticationConfigAPIVersion: 29,
      .metalLBChart: 25, .ciliumChart: 31, .traefikChart: 31, .gatewayAPIChart: 31,
      .calicoChart: 33, .previousCalicoChart: 24,
    ]
    for minor in catalog.minors {
      #expect(
        catalog.fact(key, at: minor).isEmpty == (minor < Minor(1, late[key] ?? 11)),
        "\(minor)"
      )
    }
  }

  @Test(arguments: [
    (FactKey.etcdVersion, 11, "3.2.18"), (.etcdVersion, 20, "3.4.13"),
    (.cniPluginsVersion, 20, "0.8.7"), (.pauseImage, 20, "k8s.gcr.io/pause:3.2"),
    (.pauseImage, 24, "k8s.gcr.io/pause:3.7"), (.pauseImage, 25, "registry.k8s.io/pause:3.8"),
    (.encryptionFlag, 12, "experimental-encryption-provider-config"),
    (.encryptionFlag, 13, "encryption-provider-config"), (.encryptionKind, 12, "EncryptionConfig"),
    (.encryptionKind, 13, "EncryptionConfiguration"),
    (.encryptionAPIVersion, 13, "apiserver.config.k8s.io/v1"),
    (.authenticationConfigAPIVersion, 32, "apiserver.config.k8s.io/v1beta1"),
    (.authenticationConfigAPIVersion, 34, "apiserver.config.k8s.io/v1"),
    (.auditPolicyAPIVersion, 11, "audit.k8s.io/v1beta1"),
    (.auditPolicyAPIVersion, 12, "audit.k8s.io/v1"),
    (.runtimeClassAPIVersion, 13, ""), (.runtimeClassAPIVersion, 19, "node.k8s.io/v1beta1"),
    (.runtimeClassAPIVersion, 20, "node.k8s.io/v1"),
    (.execCredentialAPIVersion, 36, "client.authentication.k8s.io/v1beta1"),
    (.controlPlaneLabel, 19, "node-role.kubernetes.io/master"),
    (.controlPlaneLabel, 20, "node-role.kubernetes.io/control-plane"),
  ])
  func knowsTheValue(key: FactKey, minor: Int, value: String) {
    #expect(catalog.fact(key, at: Minor(1, minor)) == value)
  }

  /// The flag that the fact names must be one that the API server takes.
  @Test func encryptionFlagIsAccepted() {
    for minor in catalog.minors {
      let flag = catalog.fact(.encryptionFlag, at: minor)
      #expect(catalog.has(flag: flag, of: .apiServer, at: minor), "\(minor)")
    }
  }

  @Test(arguments: [
    FactKey.etcdVersion, .etcdMinimum, .containerdMinimum, .cniPluginsVersion, .kernelMinimum,
  ])
  func isAReleaseOfThreeNumbers(key: FactKey) {
    for minor in catalog.minors {
      #expect(catalog.release(key, at: minor) != .unspecified, "\(minor)")
    }
  }
}
