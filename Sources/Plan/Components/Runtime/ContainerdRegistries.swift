// SPDX-License-Identifier: Apache-2.0

import Resources
import Spec
import Values

/// containerd's registry settings, which it reads at each pull: a directory for each registry with
/// its CA, and a hosts.toml if there are mirrors or plain HTTP.
///
/// Source: containerd docs/hosts.md; remotes/docker/config/hosts.go of 1.6.20, core/… of 2.3.4.
enum ContainerdRegistries {
  static func resources(_ context: HostContext) -> [Resource] {
    context.registryAuthorities(in: Layout.containerdRegistries)
      + context.cluster.registries.filter(hasHosts).map { .file(hosts(of: $0, context)) }
  }

  /// Returns the table of config.toml that sets `config_path`; empty if it is not needed.
  ///
  /// It names one directory only: with several, the transfer service of containerd 2.1 to 2.3 finds
  /// none of them. EKS workers always get it, as AWS's own nodes do, because some DaemonSets write
  /// their mirrors there.
  static func table(_ context: HostContext) -> String {
    let isUsed = context.cluster.registries.contains { $0.caFile != nil || hasHosts($0) }
    let settings = context.host.runtime.containerd.settings
    let isAsked = settings.contains { $0.keys == OwnedContainerdSettings.registryDirectory }
    guard isUsed || isAsked || context.eks != nil else { return "" }
    return """

      # Registries' settings, which are read at each pull.
      [plugins."io.containerd.grpc.v1.cri".registry]
        config_path = "\(Layout.containerdRegistries)"

      """
  }

  /// Whether containerd keeps a registry's login, instead of the kubelet.
  ///
  /// The kubelet passes a login without its server, and containerd offers that to every mirror.
  static func keepsLogin(of registry: RegistrySpec, _ context: HostContext) -> Bool {
    context.host.runtime.engine == .containerd && !registry.mirrors.isEmpty
  }

  /// Returns config.toml with the logins that containerd keeps, each for its own server only.
  ///
  /// A header in hosts.toml would not do: before 2.1, containerd gets no token with it.
  ///
  /// Source: containerd internal/cri/server/images/image_pull.go of 2.4, PullImage.
  static func addingLogins(to configuration: File, _ context: HostContext) -> File {
    let table: [String] = ["plugins", "io.containerd.grpc.v1.cri", "registry", "configs"]
    var patch = TOMLPatch(String(decoding: configuration.bytes, as: UTF8.self))
    var file: File = configuration
    for registry in context.cluster.registries where keepsLogin(of: registry, context) {
      guard let login = context.login(to: registry.name) else { continue }
      patch.set(table + [server(of: registry), "auth", "auth"], to: .string(login))
      file.content = .secret(Sensitive(patch.text))
      file.mode = 0o600
    }
    return file
  }

  private static func server(of registry: RegistrySpec) -> String {
    registry.name == RegistrySpec.dockerHub ? "registry-1.docker.io" : registry.name
  }

  private static func hasHosts(_ registry: RegistrySpec) -> Bool {
    !registry.mirrors.isEmpty || registry.protocol == .http
  }

  private static func hosts(of registry: RegistrySpec, _ context: HostContext) -> File {
    let path = "\(Layout.containerdRegistries)/\(registry.name)/hosts.toml"
    var text = TOMLText()
    text.set(
      "server",
      in: "",
      to: .text("\(registry.protocol.rawValue)://\(server(of: registry))"),
      reason: "The registry itself, asked last."
    )
    setAuthority(of: registry.name, in: "", &text, context)
    // Up to 1.7, containerd ignores a file without this table.
    if registry.mirrors.isEmpty { text.open("host") }
    var holdsLogin = false
    for mirror in registry.mirrors {
      let login = context.login(to: mirror.registry)
      add(mirror, login: login, to: &text, context)
      holdsLogin = holdsLogin || login != nil
    }
    let reason = "Where containerd finds images of \(registry.name)."
    return holdsLogin
      ? File(path: path, content: .secret(Sensitive(text.text)), mode: 0o600, reason: reason)
      : File(path: path, text: text.text, reason: reason)
  }

  private static func add(
    _ mirror: RegistryMirror,
    login: String?,
    to text: inout TOMLText,
    _ context: HostContext
  ) {
    let scheme = context.cluster.registry(named: mirror.registry)?.protocol ?? .https
    let path = mirror.path.isEmpty ? "" : "/v2/\(mirror.path)"
    let table = "host.\("\(scheme.rawValue)://\(mirror.registry)\(path)".jsonQuoted)"
    text.set("capabilities", in: table, to: .texts(["pull", "resolve"]), reason: "")
    if !path.isEmpty {
      text.set("override_path", in: table, to: .flag(true), reason: "The path stands behind v2.")
    }
    setAuthority(of: mirror.registry, in: table, &text, context)
    guard let login else { return }
    // The kubelet passes the registry's credentials, not the mirror's.
    text.set(
      "Authorization",
      in: "\(table).header",
      to: .text("Basic \(login)"),
      reason: "The login of \(mirror.registry)."
    )
  }

  private static func setAuthority(
    of registry: String,
    in table: String,
    _ text: inout TOMLText,
    _ context: HostContext
  ) {
    guard context.registryFiles.authorities[registry] != nil else { return }
    let path = HostContext.authorityPath(of: registry, in: Layout.containerdRegistries)
    text.set("ca", in: table, to: .text(path), reason: "")
  }
}
