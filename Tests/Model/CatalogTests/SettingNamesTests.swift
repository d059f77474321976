// SPDX-License-Identifier: Apache-2.0

import Catalog
import Testing
import Values

struct SettingNamesTests {
  static let cases: [(SettingNames, String, Minor?, SettingNames.MissingReason?)] = [
    (.featureGates, "SidecarContainers", Minor(1, 27), .added(in: Minor(1, 28))),
    (.featureGates, "SidecarContainers", Minor(1, 36), nil),
    (.featureGates, "SidecarContainers", Minor(1, 37), .removed(in: Minor(1, 37))),
    (.featureGates, "EphemeralContainers", Minor(1, 34), .removed(in: Minor(1, 27))),
    (.featureGates, "EphemeralContainers", nil, nil),
    (.featureGates, "AuthorizeWithSelectors", Minor(1, 37), .removed(in: Minor(1, 37))),
    (.featureGates, "H2CContainerProbe", Minor(1, 37), nil),
    (.featureGates, "DynamicResourceAllocation", Minor(1, 38), .removed(in: Minor(1, 38))),
    (.fields(.kubelet), "serverCertificateKeyAlgorithm", Minor(1, 37), .added(in: Minor(1, 38))),
    (.featureGates, "Nodeswap", Minor(1, 34), .unknown(nearest: "NodeSwap")),
    (.etcdFlags, "enable-v2", Minor(3, 5), nil),
    (.etcdFlags, "enable-v2", Minor(3, 6), .removed(in: Minor(3, 6))),
    (.flags(.apiServer), "insecure-port", Minor(1, 30), .removed(in: Minor(1, 24))),
    (.fields(.kubelet), "logging.formt", nil, .unknown(nearest: "logging.format")),
    (.fields(.scheduler), "profiles", Minor(1, 24), .added(in: Minor(1, 25))),
  ]

  @Test(arguments: cases)
  func tellsWhyAMinorLacksAName(
    names: SettingNames,
    name: String,
    minor: Minor?,
    absence: SettingNames.MissingReason?
  ) {
    #expect(names.absence(of: name, at: minor) == absence)
  }

  @Test(arguments: [(32, nil), (33, true), (37, nil)] as [(Int, Bool?)])
  func aStableGateIsLockedUntilItIsRemoved(minor: Int, value: Bool?) {
    #expect(Catalog.standard.lockedValue(ofGate: "SidecarContainers", at: Minor(1, minor)) == value)
  }
}
