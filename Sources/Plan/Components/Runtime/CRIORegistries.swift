// SPDX-License-Identifier: Apache-2.0

import Catalog
import Resources
import Spec
import Values

/// The settings of registries for CRI-O, which reads CAs at each pull, and mirrors when it starts
/// or reloads.
///
/// Source: containers-registries.conf(5); docs/crio.conf.5.md of CRI-O 1.15 to 1.36.
struct CRIORegistries {
  private let context: HostContext
  /// Whether mirrors have their own drop-in file, so that changing them needs only a reload.
  private let hasDropIn: Bool

  init(_ context: HostContext) {
    self.context = context
    hasDropIn = Catalog.standard.has(.crioRegistriesDropIns, at: context.crioMinor)
  }

  /// Whether CRI-O needs credentials that the kubelet does not pass to it.
  var hasMirrorLogins: Bool {
    context.cluster.registries.contains { registry in
      registry.mirrors.contains { context.login(to: $0.registry) != nil }
    }
  }

  var resources: [Resource] {
    context.registryAuthorities(in: Layout.crioAuthorities) + reread.map(Resource.file)
      + (hasMirrorLogins ? context.registryLogins : [])
  }

  var reread: [File] {
    let tables = tables
    guard hasDropIn, !tables.isEmpty else { return [] }
    return [
      File(
        path: Layout.crioRegistries,
        text: "# Written by kubewright.\n" + tables,
        reason: "Mirrors, and registries with plain HTTP."
      )
    ]
  }

  /// The settings for the main file, if CRI-O reads no other.
  var inMainFile: String { hasDropIn ? "" : tables }

  private var tables: String {
    context.cluster.registries.filter { !$0.mirrors.isEmpty || $0.protocol == .http }
      .map { registry in
        "\n[[registry]]\n" + Self.lines(registry.name, isPlain: registry.protocol == .http)
          + registry.mirrors.map { mirror in
            let isPlain = context.cluster.registry(named: mirror.registry)?.protocol == .http
            return "\n[[registry.mirror]]\n" + Self.lines(mirror.description, isPlain: isPlain)
          }.joined()
      }.joined()
  }

  private static func lines(_ location: String, isPlain: Bool) -> String {
    "location = \(location.jsonQuoted)\n" + (isPlain ? "insecure = true\n" : "")
  }
}
