// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import TestSupport
import Testing
import Values

@testable import Components

/// Keys of the CRI-O project's repositories; gpg made these.
@Suite struct RepositoryKeyTests {
  /// Signs CRI-O up to 1.31, and is valid for ever.
  private static let previous = """
    -----BEGIN PGP PUBLIC KEY BLOCK-----
    Comment: made by gpg

    mDMEaVW5ABYJKwYBBAHaRw8BAQdAxdWAKMDZwKIZzrWRB9BxWdSHMIM3iwmN0w2f
    my0JxNy0PmlzdjprdWJlcm5ldGVzIE9CUyBQcm9qZWN0IDxpc3Y6a3ViZXJuZXRl
    c0BidWlsZC5vcGVuc3VzZS5vcmc+iJAEExYIADgWIQTjnEV9h/xzW7trZhpDDRRl
    0l1EdwUCaVW5AAIbAwULCQgHAgYVCgkICwIEFgIDAQIeAQIXgAAKCRBDDRRl0l1E
    d3IfAP9j9PV+bJrnQpZQzXKuwVcI/sITzt5bAoCEKpHAC5Y73wD8DKKyct6JAidu
    0knv/qDDiHBwQLbbNRO2BawzO5K81g8=
    =/g8l
    -----END PGP PUBLIC KEY BLOCK-----

    """

  /// Signs CRI-O from 1.32 on.
  private static let present = SigningKey.expiring

  private static func resources(_ minor: Int, _ manager: PackageManager, _ key: String) throws
    -> [StagedResource]
  {
    var fixture = Fixture.crio(Minor(1, minor))
    fixture.facts.packageManager = manager
    fixture.cluster.hosts[2].runtime.crio?.repository = RepositorySpec(key: key)
    return try fixture.resources("gamma")
  }

  @Test("a host gets the key that signs the packages of its minor", arguments: [false, true])
  func severalKeys(isReversed: Bool) throws {
    let keys = isReversed ? Self.present + Self.previous : Self.previous + Self.present
    for (minor, key) in [(31, Self.previous), (32, Self.present)] {
      let apt = try Self.resources(minor, .apt, keys)
      #expect(apt.text(CRIOPackages.debKey) == key)
      #expect(try Self.resources(minor, .dnf, keys).text(CRIOPackages.rpmKey) == key)
      let end = CRIOPackages.aptKeyExpiry(in: apt)
      #expect(end?.description == (minor == 31 ? nil : "2027-01-01T00:00:00Z"))
    }
  }

  @Test(arguments: [(previous, "pkgs.k8s.io"), (present, "download.opensuse.org")])
  func theKeyChoosesTheRepositoryOfOlderMinors(_ key: String, _ site: String) throws {
    let resources = try Self.resources(31, .apt, key)
    let source = resources.text("/etc/apt/sources.list.d/kubewright-cri-o.list")
    #expect(source.contains("] https://\(site)/") && resources.text(CRIOPackages.debKey) == key)
  }

  @Test(
    "without the key of a minor, nothing is rendered",
    arguments: [
      (32, PackageManager.apt, previous, "/v1.32/deb/Release.key"),
      (31, .apt, Fixture.key, "/v1.31/deb/Release.key"),
      (32, .dnf, previous, "/v1.32/rpm/repodata/repomd.xml.key"),
    ]
  )
  func missingKey(_ minor: Int, _ manager: PackageManager, _ key: String, _ published: String) {
    let failure = #expect(throws: Failure.self) { try Self.resources(minor, manager, key) }
    #expect(failure?.kind == .preflight && failure?.host == "gamma")
    #expect(failure?.remedy?.contains("\(published) under") == true)
  }

  @Test(
    "text that is no key has no owner",
    arguments: ["", "mDME", "mP8B", "/////w==", "xv///////w==", "wgYEAAAAAAk="]
  )
  func brokenKey(_ body: String) {
    let begin = "-----BEGIN PGP PUBLIC KEY BLOCK-----"
    let keys = RepositoryKey.all(in: "\(begin)\n\n\(body)\n-----END PGP PUBLIC KEY BLOCK-----\n")
    #expect(keys.count == 1 && keys.allSatisfy { $0.owners.isEmpty && $0.expires == nil })
  }
}
