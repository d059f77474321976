// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum VersionRules {
  static let all = [supported, proxyMode, etcd, digests, lifetimes]

  static let version = SpecPath("spec", "kubernetes", "version")

  private static let supported = SpecRule(
    "The Kubernetes release is one of the minors \(Catalog.standard.supported.lowerBound) "
      + "to \(Catalog.standard.supported.upperBound). Newer ones cause a warning."
  ) { spec, context in
    guard context.isSound(version) else { return }
    let release = spec.kubernetes.version
    let installable = Catalog.standard.installable
    guard installable.contains(release.minor) else {
      context.reject(
        version,
        at: context.place(version),
        "\(release) is not supported: it is outside of \(installable.lowerBound) to "
          + "\(installable.upperBound)"
      )
      return
    }
    let known = Catalog.standard.supported.upperBound
    guard release.minor > known else { return }
    context.warning(
      version,
      "this Kubewright does not know \(release.minor) yet: hosts get the configuration for "
        + "\(known), if the components of \(release) accept it"
    )
  }

  private static let proxyMode = SpecRule("kube-proxy supports its mode in that minor.") {
    spec,
    context in
    let path = SpecPath("spec", "network", "proxy", "mode")
    guard context.isSound(version), context.isSound(path) else { return }
    let minor = spec.kubernetes.version.minor
    let modes = Catalog.standard.proxyModes(at: minor)
    guard spec.network.proxyMode != .none, !modes.contains(spec.network.proxyMode.rawValue) else {
      return
    }
    context.error(
      path,
      "kube-proxy of Kubernetes \(minor) has no mode '\(spec.network.proxyMode.rawValue)'",
      allowed: ProxyMode.allCases.map(\.rawValue).filter(modes.contains)
    )
  }

  private static let etcd = SpecRule(
    "The etcd release is a 3.x that works with that minor: 3.4 or later from "
      + "Kubernetes 1.28 on, 3.2 or later before."
  ) { spec, context in
    let path = SpecPath("spec", "etcd", "version")
    guard let etcd = spec.etcd.version, context.isSound(path) else { return }
    guard etcd.minor.major == 3 else {
      context.error(path, "Kubernetes works with etcd 3 only, not \(etcd)")
      return
    }
    let minor = spec.kubernetes.version.minor
    let oldest = Catalog.standard.release(.etcdMinimum, at: minor)
    guard context.isSound(version), etcd < oldest else { return }
    context.error(
      path,
      "etcd \(etcd) is too old for Kubernetes \(minor): set \(oldest) or later, or leave it out for "
        + "\(Catalog.standard.release(.etcdVersion, at: minor))"
    )
  }

  private static let digests = SpecRule(
    "A digest in `artifacts.digests` needs the component's release in the spec. `kubernetes` has "
      + "many files, and takes only `source`."
  ) { spec, context in
    for key in spec.artifacts.digests.keys.sorted()
    where spec.artifacts.digests[key] != Pins.trustsSource {
      let name: String = String(key.prefix { $0 != "/" })
      guard let software = Software(rawValue: name) else { continue }
      let path = SpecPath("spec", "artifacts", "digests")[key]
      let isNamed: Bool =
        software == .etcd ? spec.etcd.version != nil : spec.artifacts.versions[name] != nil
      if software == .kubernetes {
        context.error(path, "must be `source`: one digest cannot match all Kubernetes binaries")
      } else if !isNamed {
        context.error(path, "a digest matches only one release: set spec.\(software.key) too")
      }
    }
  }

  private static let lifetimes = SpecRule("No certificate is valid longer than its CA.") {
    spec,
    context in
    let pki = SpecPath("spec", "pki")
    guard context.isSound(pki["authorityHours"]) else { return }
    for (key, hours) in [("leafHours", spec.pki.leafHours), ("hostHours", spec.pki.hostHours ?? 0)]
    where context.isSound(pki[key]) && hours > spec.pki.authorityHours {
      context.error(
        pki[key],
        "\(hours) hours are longer than the \(spec.pki.authorityHours) hours of the CA "
          + "(authorityHours)"
      )
    }
  }
}
