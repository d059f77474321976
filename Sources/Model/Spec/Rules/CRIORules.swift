// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum CRIORules {
  static let all = [foreignKeys, version, repository]

  private static let keys = ["version", "crio"]

  private static let firstPublished =
    Catalog.standard.minors.first {
      !Catalog.standard.fact(.crioRepository, at: $0).isEmpty
    }?.description ?? "none"

  private static let foreignKeys = SpecRule("`version` and `crio` of a runtime are for CRI-O only.")
  {
    spec,
    context in
    for (path, host) in context.hosts(of: spec, with: "runtime")
    where host.runtime.engine != .crio && context.isSound(path["engine"]) {
      for key in keys where context.isWritten(path[key]) {
        context.error(path[key], "needs the engine crio, not \(host.runtime.engine.rawValue)")
      }
    }
  }

  private static let version = SpecRule(
    "The CRI-O minor is supported. One that differs from the Kubernetes minor causes "
      + "a warning."
  ) { spec, context in
    let supported = Catalog.standard.supported
    for (path, host) in context.hosts(of: spec, with: "runtime") {
      let path = path["version"]
      guard let version = host.runtime.version, host.runtime.engine == .crio,
        context.isSound(path)
      else { continue }
      if !supported.contains(version) {
        context.error(
          path,
          "CRI-O \(version) is not supported: it is outside of \(supported.lowerBound) to \(supported.upperBound)"
        )
      } else if version != spec.kubernetes.version.minor,
        context.isSound(SpecPath("spec", "kubernetes", "version"))
      {
        context.warning(
          path,
          "CRI-O \(version) is made for Kubernetes \(version), not "
            + "\(spec.kubernetes.version.minor)"
        )
      }
    }
  }

  private static let repository = SpecRule(
    "Before CRI-O \(firstPublished), `source: repository` needs a repository in the spec, "
      + "because the project has none."
  ) { spec, context in
    guard context.isSound(SpecPath("spec", "kubernetes", "version")) else { return }
    for (path, host) in context.hosts(of: spec, with: "runtime")
    where host.runtime.engine == .crio && context.isSound(path["version"]) {
      let crio = host.runtime.crio ?? CRIOSpec()
      let url = path["crio"]["repository"]["url"]
      guard crio.source == .repository, crio.repository.url == nil,
        context.isSound(path["crio"]["source"]), context.isSound(url)
      else { continue }
      let minor = host.runtime.version ?? spec.kubernetes.version.minor
      guard Catalog.standard.fact(.crioRepository, at: minor).isEmpty else { continue }
      context.error(
        url,
        "is missing: the CRI-O project publishes no repository for CRI-O \(minor), only from "
          + "\(firstPublished) on; set one, or set crio.source to distribution or host"
      )
    }
  }
}
