// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts the hosts of a k0sctl.yaml.
struct K0sctlHosts {
  /// k0s's named configurations of kubelets, which become groups.
  private let profiles: [Source]
  private let folder: String
  private var names: [String] = []

  init(profiles: [Source], folder: String) {
    self.profiles = profiles
    self.folder = folder
  }

  mutating func convert(_ host: Source, into draft: inout Draft) {
    guard host["winRM"] == nil else { return draft.leaveOut(host, "hosts must run Linux") }
    guard host["reset"]?.isTrue != true else {
      return draft.leaveOut(host, "it is to be removed (`reset: true`)")
    }
    let path = SpecPath("hosts")[names.count]
    let login = host["ssh"] ?? host["openSSH"]
    let role = draft.take(host["role"]) ?? ""
    let name = name(host, address: login?["address"]?.text, role: role)
    names.append(name)
    draft.set(path["name"], .string(name), from: host["hostname"], .kept)
    if let login { connect(login, isOpenSSH: host["ssh"] == nil, path["ssh"], &draft) }
    draft.use(host["localhost"])
    draft.use(host["reset"])
    draft.skip(host, "os", "uploadBinary", "k0sBinaryPath", "k0sDownloadURL", "k0sInstallPath")
    if host["privateAddress"]?.text != nil {
      draft.copy(host["privateAddress"], to: path["nodeIP"], .kept)
      draft.use(host["privateInterface"])
    } else if let interface = host["privateInterface"], let name = interface.text {
      draft.say(interface, "set the host's nodeIP to its address on \(name)")
    } else if let address = login?["address"]?.text, IPAddress(address) != nil {
      draft.set(path["nodeIP"], .string(address), .kept)
    }
    let flags = (host["installFlags"]?.items ?? []).flatMap {
      Flag.all(inWords: $0.text ?? "", of: $0)
    }
    draft.use(host["noTaints"])
    roles(role, flags, hasNoTaints: host["noTaints"]?.isTrue == true, path, &draft)
    for flag in flags { install(flag, path, &draft) }
    for file in host["files"]?.items ?? [] { upload(file, path, &draft) }
    proxy(host["environment"], &draft)
    draft.leaveOut(host["hooks"], "Kubewright runs no commands of yours; see the host's key system")
  }

  private func name(_ host: Source, address: String?, role: String) -> String {
    if let name = host["hostname"]?.text { return name.lowercased() }
    if let address, IPAddress(address) == nil {
      let name = Conversion.label(String(address.prefix { $0 != "." }))
      if !names.contains(name) { return name }
    }
    let kind = role == "worker" ? "worker" : "controller"
    return "\(kind)-\(names.count { $0.hasPrefix("\(kind)-") } + 1)"
  }

  private func local(_ path: String) -> JSONValue {
    .string(path.hasPrefix("/") || path.hasPrefix("~/") ? path : folder + path)
  }

  private func connect(_ login: Source, isOpenSSH: Bool, _ path: SpecPath, _ draft: inout Draft) {
    draft.copy(login["address"], to: path["address"], .kept)
    // k0sctl's own client logs in as root, and OpenSSH asks ssh_config.
    if let user = draft.take(login["user"]) ?? (isOpenSSH ? nil : "root") {
      draft.set(path["user"], .string(user), .kept)
    }
    if let port = draft.take(login["port"]), port != "22" {
      draft.set(path["port"], Draft.scalar(port), .kept)
    }
    if let key = draft.take(login["keyPath"]) { draft.set(path["identityFile"], local(key), .kept) }
    draft.copy(login["hostKey"], to: path["hostKey"], .kept)
    guard let bastion = login["bastion"], let address = draft.take(bastion["address"]) else {
      return
    }
    let user = draft.take(bastion["user"]) ?? "root"
    let port = draft.take(bastion["port"]).map { $0 == "22" ? "" : ":\($0)" } ?? ""
    draft.set(path["jump"], "\(user)@\(address)\(port)", .kept)
    draft.leaveOut(bastion["keyPath"], "add the jump host's key to your agent or to ssh_config")
  }

  private func roles(
    _ role: String,
    _ flags: [Flag],
    hasNoTaints: Bool,
    _ path: SpecPath,
    _ draft: inout Draft
  ) {
    func has(_ name: String) -> Bool { flags.contains { $0.name == name && $0.value != "false" } }
    let isSingle = role == "single" || has("single")
    let isBoth =
      isSingle || role == "controller+worker" || role == "controller" && has("enable-worker")
    let roles =
      isBoth
      ? Role.allCases.map(\.rawValue) : role == "controller" ? ["etcd", "control-plane"] : [role]
    draft.set(path["roles"], .strings(roles), .kept)
    if isBoth, !isSingle, !hasNoTaints, !has("no-taints") {
      draft.add(path["taints"], Draft.controlPlaneTaint)
    }
    guard roles.contains("worker") else { return }
    let flag = flags.last { $0.name == "profile" }
    let name = flag?.value ?? "default"
    guard let profile = profiles.first(where: { $0["name"]?.text == name }) else { return }
    draft.use(profile["name"])
    draft.set(path["group"], .string(name), from: flag?.source, .kept)
    guard !draft.has(SpecPath("groups", name)) else { return }
    draft.set(SpecPath("groups", name), [:], .kept)
    draft.set(fields: profile["values"], at: SpecPath("groups", name, "kubelet", "config"))
  }

  /// Converts a flag of `k0s install`.
  private func install(_ flag: Flag, _ path: SpecPath, _ draft: inout Draft) {
    func kubelet(_ flags: [Flag]) { draft.set(flags: flags, of: path["kubelet"], host: path) }
    func kubelet(_ name: String, _ value: String) {
      kubelet([Flag(name: name, value: value, source: flag.source)])
    }
    switch flag.name {
    case "single", "enable-worker", "no-taints": draft.use(flag.source)
    case "profile": break
    case "labels": kubelet("node-labels", flag.value)
    case "taints": kubelet("register-with-taints", flag.value)
    case "enable-cloud-provider" where flag.value != "false": kubelet("cloud-provider", "external")
    case "kubelet-extra-args": kubelet(Flag.all(inWords: flag.value, of: flag.source))
    case "disable-components":
      for name in flag.list {
        switch name {
        case "metrics-server": draft.set(SpecPath("addons", "metrics"), "none", from: flag.source)
        case "coredns": draft.set(SpecPath("addons", "dns", "type"), "none", from: flag.source)
        case "kube-proxy": draft.set(Draft.network["proxy"]["mode"], "none", from: flag.source)
        case "network-provider": draft.set(Draft.network["cni"]["type"], "none", from: flag.source)
        case "kube-scheduler", "kube-controller-manager":
          draft.leaveOut(flag.source, "every control plane runs \(name)")
        default: draft.use(flag.source)
        }
      }
    default: draft.leaveOut(flag.source, "--\(flag.name) is a flag of k0s")
    }
  }

  private func upload(_ file: Source, _ path: SpecPath, _ draft: inout Draft) {
    let source = file["src"]?.text
    let name = file["dst"]?.text ?? String(source?.split(separator: "/").last ?? "")
    let parts = [name.hasPrefix("/") ? "" : file["dstDir"]?.text ?? "", name]
    let target = parts.flatMap { $0.split(separator: "/") }.map { "/\($0)" }.joined()
    guard source?.contains(where: "*?[:".contains) != true, source?.hasSuffix("/") != true else {
      return draft.leaveOut(file, "name each file, and download it first if it is a URL")
    }
    if target.hasPrefix("/var/lib/k0s/manifests/"), let source {
      return draft.add(SpecPath("manifests"), local(source), from: file)
    }
    guard !target.hasPrefix("/var/lib/k0s/"), !target.hasPrefix("/etc/k0s/") else {
      return draft.leaveOut(file, "only k0s reads \(target)")
    }
    var entries: [JSONValue.Entry] = [("path", .string(target))]
    if let source { entries.append(("from", local(source))) }
    if let data = file["data"]?.text { entries.append(("content", .string(data))) }
    if let mode = file["perm"]?.text { entries.append(("mode", .string(mode))) }
    draft.add(path["system"]["files"], .ordered(entries), from: file)
    for key in ["user", "group"] where file[key]?.text != "root" {
      draft.leaveOut(file[key], "files belong to root")
    }
  }

  private func proxy(_ environment: Source?, _ draft: inout Draft) {
    let path = Draft.network["httpProxy"]
    let variables = environment?.members ?? []
    let urls = variables.filter { ["http_proxy", "https_proxy"].contains($0.key.lowercased()) }
    guard !urls.isEmpty else { return }
    for url in urls { draft.copy(url.value, to: path["url"], .kept) }
    for (key, value) in variables where key.lowercased() == "no_proxy" {
      for item in Flag(name: key, value: value.text ?? "", source: value).list {
        draft.add(path["noProxy"], .string(item), from: value)
      }
    }
  }
}
