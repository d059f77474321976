// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum RegistryRules {
  static let all = [ownMirror, plain, crio, docker]

  private static let path = SpecPath("spec", "registries")

  private static let firstWithMirrors =
    Catalog.standard.minors.first { Catalog.standard.has(.crioSearchRegistries, at: $0) }?
    .description ?? "none"

  private static func registries(
    _ spec: ClusterSpec,
    _ context: DecodingContext
  ) -> [(path: SpecPath, registry: RegistrySpec)] {
    spec.registries.enumerated().compactMap { index, registry in
      context.isSound(path[index]["name"]) ? (path[index], registry) : nil
    }
  }

  private static let ownMirror = SpecRule("A registry is not its own mirror.") { spec, context in
    for (path, registry) in registries(spec, context) where context.isSound(path["mirrors"]) {
      for (index, mirror) in registry.mirrors.enumerated()
      where mirror == RegistryMirror(registry: registry.name) {
        context.error(path["mirrors"][index], "is the registry itself: remove it")
      }
    }
  }

  private static let plain = SpecRule(
    "A registry with plain HTTP has no caFile. docker.io needs HTTPS."
  ) { spec, context in
    for (path, registry) in registries(spec, context) where registry.protocol == .http {
      if registry.caFile != nil {
        context.error(path["caFile"], "plain HTTP has no certificates: remove caFile")
      }
      if registry.name == RegistrySpec.dockerHub {
        context.error(path["protocol"], "Docker Hub supports only HTTPS: remove protocol")
      }
    }
  }

  private static let crio = SpecRule(
    "Mirrors and plain HTTP need CRI-O \(firstWithMirrors) or newer."
  ) { spec, context in
    guard context.isSound(SpecPath("spec", "kubernetes", "version")) else { return }
    let old = context.hosts(of: spec, with: "runtime").map(\.host).first { host in
      let minor = host.runtime.version ?? spec.kubernetes.version.minor
      return host.runtime.engine == .crio && host.roles.contains(.worker)
        && !Catalog.standard.has(.crioSearchRegistries, at: minor)
    }
    guard let old else { return }
    for (path, registry) in registries(spec, context) {
      let keys = [
        registry.mirrors.isEmpty ? nil : "mirrors", registry.protocol == .http ? "protocol" : nil,
      ]
      for key in keys.compactMap(\.self) where context.isSound(path[key]) {
        context.error(
          path[key],
          "the CRI-O on \(old.name) is older than \(firstWithMirrors) and does not support this: remove "
            + "it, or set runtime.version"
        )
      }
    }
  }

  private static let docker = SpecRule(
    "Mirrors that Docker ignores cause a warning: it supports only mirrors of docker.io, "
      + "without a path or a login."
  ) { spec, context in
    let hosts = context.hosts(of: spec, with: "runtime").map(\.host).filter {
      $0.runtime.engine == .docker && $0.roles.contains(.worker)
    }
    guard let first = hosts.first else { return }
    let more = hosts.count > 1 ? " and \(hosts.count - 1) more" : ""
    for (path, registry) in registries(spec, context) where context.isSound(path["mirrors"]) {
      for (index, mirror) in registry.mirrors.enumerated() {
        guard let why = spec.reasonDockerIgnores(mirror, of: registry) else { continue }
        context.warning(
          path["mirrors"][index],
          "is not used by \(first.name)\(more): Docker \(why)"
        )
      }
    }
  }
}

extension ClusterSpec {
  /// Returns the registry's entry in the spec, if it has one.
  package func registry(named name: String) -> RegistrySpec? {
    registries.first { $0.name == name }
  }

  /// Returns why Docker ignores a mirror, worded to follow `Docker`; nil if Docker uses it.
  ///
  /// Source: moby registry/config.go of 20.10, ValidateMirror, and registry/service_v2.go;
  /// moby issue 42022 for the login of docker.io.
  package func reasonDockerIgnores(_ mirror: RegistryMirror, of registry: RegistrySpec) -> String? {
    if registry.name != RegistrySpec.dockerHub { return "supports only mirrors of docker.io" }
    if !mirror.path.isEmpty { return "supports no mirrors with a path" }
    if self.registry(named: mirror.registry)?.login != nil { return "cannot log in to mirrors" }
    if registry.login != nil { return "would send the login of docker.io to mirrors" }
    return nil
  }
}
