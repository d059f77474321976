// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts the hosts of a k0sctl.yaml.
struct K0sctlHosts {
  /// k0s's named kubelet configurations, which become groups.
  private let profiles: [Source]
  private let directory: String
  private var names: Set<String> = []
  private var count: Int = 0
  /// How many host names begin with `worker-`, or with `controller-`.
  private var countsOfKinds: [Substring: Int] = [:]

  init(profiles: [Source], directory: String) {
    self.profiles = profiles
    self.directory = directory
  }

  mutating func convert(_ host: Source, into draft: inout SpecDraft) {
    guard host["winRM"] == nil else { return draft.leaveOut(host, "hosts must run Linux") }
    guard host["reset"]?.isTrue != true else {
      return draft.leaveOut(host, "it is to be removed (`reset: true`)")
    }
    let path = SpecPath("hosts")[count]
    let login = host["ssh"] ?? host["openSSH"]
    let role = host["role"]?.text ?? ""
    let name = name(host, address: login?["address"]?.text, role: role)
    names.insert(name)
    count += 1
    if let dash = name.firstIndex(of: "-") { countsOfKinds[name[..<dash], default: 0] += 1 }
    draft.set(path["name"], .string(name), from: host["hostname"], .kept)
    if let login { connect(login, isOpenSSH: host["ssh"] == nil, path["ssh"], &draft) }
    draft.same(host, keys: K0sctlDefaults.host)
    for key in [
      "installFlags", "files", "environment", "hooks", "privateAddress", "privateInterface",
    ] {
      draft.same(host[key], as: "", [], [:])
    }
    draft.skip(host, "os", "uploadBinary", "k0sBinaryPath", "k0sDownloadURL", "k0sInstallPath")
    draft.copy(host["privateAddress"], to: path["nodeIP"], .kept)
    let flags = FlagReader.flags(inWords: host["installFlags"], &draft)
    roles(host, flags, path, &draft)
    profile(flags, path, &draft)
    for flag in flags { install(flag, path, &draft) }
    if !draft.has(path["nodeIP"]) {
      draft.copy(host["privateInterface"], to: path["nodeInterface"], .kept)
    }
    draft.leaveOut(host["privateInterface"], "the host has a nodeIP")
    if login != nil || !draft.same(host["localhost"]?["enabled"], as: true) {
      HostConverter.requireSSH(of: path, in: &draft)
    } else {
      draft.warn(host["localhost"], "\(name) is the machine that runs kubewright: it has no ssh")
    }
    for file in host["files"]?.items ?? [] { upload(file, path, &draft) }
    proxy(host["environment"], &draft)
    draft.leaveOut(
      host["hooks"],
      "Kubewright does not run custom commands; see the host's key system"
    )
  }

  private func name(_ host: Source, address: String?, role: String) -> String {
    if let name = host["hostname"]?.text { return name.lowercased() }
    if let address, IPAddress(address) == nil {
      let name = Conversion.label(String(address.prefix { $0 != "." }))
      if !names.contains(name) { return name }
    }
    let kind = role == "worker" ? "worker" : "controller"
    var number: Int = countsOfKinds[kind[...], default: 0] + 1
    while names.contains("\(kind)-\(number)") { number += 1 }
    return "\(kind)-\(number)"
  }

  private func local(_ path: String) -> JSONValue {
    .string(
      path.hasPrefix("/") || path.hasPrefix("~/") ? path : directory + path.trimmingPrefix("./")
    )
  }

  private func connect(_ login: Source, isOpenSSH: Bool, _ path: SpecPath, _ draft: inout SpecDraft)
  {
    draft.copy(login["address"], to: path["address"], .kept)
    // k0sctl's own client logs in as root, and OpenSSH reads the user from ssh_config.
    if !isOpenSSH { draft.set(path["user"], "root", .kept) }
    draft.copy(login["user"], to: path["user"], .kept)
    if let port = login["port"]?.text, !draft.same(login["port"], as: 22) {
      draft.set(path["port"], SpecDraft.scalar(port), from: login["port"], .kept)
    }
    if let key = login["keyPath"]?.text {
      draft.set(path["identityFile"], local(key), from: login["keyPath"], .kept)
    }
    draft.copy(login["hostKey"], to: path["hostKey"], .kept)
    draft.emptyIsUnset(in: login)
    guard let bastion = login["bastion"], let address = bastion["address"]?.text else { return }
    let user = bastion["user"]?.text ?? "root"
    draft.set(
      path["jump"],
      HostConverter.jump(user: user, address: address, port: bastion["port"]?.text),
      from: [bastion["user"], bastion["address"], bastion["port"]],
      .kept
    )
    draft.leaveOut(bastion["keyPath"], "add the jump host's key to your agent or to ssh_config")
  }

  private func roles(_ host: Source, _ flags: [Flag], _ path: SpecPath, _ draft: inout SpecDraft) {
    let role = host["role"]?.text ?? ""
    guard ["single", "controller", "controller+worker"].contains(role) else {
      return draft.set(path["roles"], .strings([role]), from: host["role"], .kept)
    }
    func on(_ name: String) -> Source? {
      flags.last { $0.name == name && $0.value == "true" }?.source
    }
    var sources: [Source?] = [host["role"], on("single"), on("enable-worker")]
    var isTainted = role != "single" && on("single") == nil
    if role == "controller", isTainted, on("enable-worker") == nil {
      draft.remark(
        host["role"],
        "becomes a tainted node: without k0s's tunnel, an API server reaches pods only from a node"
      )
    } else {
      let free: [Source?] = [on("no-taints"), host["noTaints"].flatMap { $0.isTrue ? $0 : nil }]
      if free.contains(where: { $0 != nil }) { isTainted = false }
      sources += free
    }
    draft.set(path["roles"], .strings(Role.allCases.map(\.rawValue)), from: sources, .kept)
    if isTainted { draft.add(path["taints"], SpecDraft.controlPlaneTaint) }
  }

  private func profile(_ flags: [Flag], _ path: SpecPath, _ draft: inout SpecDraft) {
    let flag = flags.last { $0.name == "profile" }
    let name = flag?.value ?? "default"
    guard let profile = profiles.first(where: { $0["name"]?.text == name }) else { return }
    draft.set(path["group"], .string(name), from: [flag?.source, profile["name"]], .kept)
    guard !draft.has(SpecPath("groups", name)) else { return }
    draft.set(SpecPath("groups", name), [:], .kept)
    FieldConverter.set(
      fields: profile["values"],
      at: SpecPath("groups", name, "kubelet", "config"),
      in: &draft
    )
  }

  /// Converts a flag of `k0s install`.
  private func install(_ flag: Flag, _ path: SpecPath, _ draft: inout SpecDraft) {
    func kubelet(_ flags: [Flag]) {
      FlagConverter.set(flags: flags, of: path["kubelet"], host: path, in: &draft)
    }
    func kubelet(_ name: String, _ value: String) {
      kubelet([Flag(name: name, value: value, source: flag.source)])
    }
    switch flag.name {
    case "profile": draft.leaveOut(flag.source, "workerProfiles has no such profile")
    case "labels": kubelet("node-labels", flag.value)
    case "taints": kubelet("register-with-taints", flag.value)
    case "enable-cloud-provider" where flag.value == "true": kubelet("cloud-provider", "external")
    case "kubelet-extra-args":
      let flags = FlagReader.flags(inWords: flag.source, &draft)
      kubelet(flags)
    case "disable-components":
      for name in FlagReader.names(in: flag.source, &draft) { disable(name, &draft) }
    default: draft.leaveOut(flag.source, "it is a k0s flag")
    }
  }

  private func disable(_ name: Source, _ draft: inout SpecDraft) {
    switch name.text {
    case "metrics-server": draft.set(SpecPath("addons", "metrics"), "none", from: name)
    case "coredns": draft.set(SpecPath("addons", "dns", "type"), "none", from: name)
    case "kube-proxy": draft.set(SpecDraft.network["proxy"]["mode"], "none", from: name, .kept)
    case "network-provider":
      draft.set(SpecDraft.network["cni"]["type"], "none", from: name)
      draft.set(SpecDraft.network["policy"], "none", from: name)
    default:
      draft.same(name, as: "konnectivity-server", "autopilot", "windows-node", "control-api")
      draft.leaveOut(name, "the spec cannot turn this component off")
    }
  }

  private func upload(_ file: Source, _ path: SpecPath, _ draft: inout SpecDraft) {
    let source = file["src"]?.text
    let name = file["dst"]?.text ?? String(source?.split(separator: "/").last ?? "")
    let parts = [name.hasPrefix("/") ? "" : file["dstDir"]?.text ?? "", name]
    let target = parts.flatMap { $0.split(separator: "/") }.map { "/\($0)" }.joined()
    guard source?.contains(where: "*?[:".contains) != true, source?.hasSuffix("/") != true else {
      return draft.leaveOut(file, "name each file, and download it first if it is a URL")
    }
    let places = [file["src"], file["dst"], name.hasPrefix("/") ? nil : file["dstDir"]]
    draft.leaveOut(file["name"], "files have no titles")
    if target.hasPrefix("/var/lib/k0s/manifests/"), let source {
      return draft.add(SpecPath("manifests"), local(source), from: places)
    }
    guard !target.hasPrefix("/var/lib/k0s/"), !target.hasPrefix("/etc/k0s/") else {
      return draft.leaveOut(file, "only k0s reads \(target)")
    }
    var entries: [JSONValue.Entry] = [("path", .string(target))]
    var sources = places + [file["perm"]]
    if let source {
      entries.append(("from", local(source)))
    } else if let data = file["data"]?.text {
      // The file may hold a password.
      entries.append(("from", draft.file(target, data)))
      if file["perm"]?.text?.hasSuffix("0") == true { entries.append(("secret", true)) }
      sources.append(file["data"])
    }
    if let mode = file["perm"]?.text { entries.append(("mode", .string(mode))) }
    draft.add(path["system"]["files"], .ordered(entries), from: sources)
    for key in ["user", "group"] {
      draft.same(file[key], as: "root", "")
      draft.leaveOut(file[key], "files belong to root")
    }
  }

  private func proxy(_ environment: Source?, _ draft: inout SpecDraft) {
    for key in ["HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy"] {
      ProxyConverter.set(proxy: environment?[key], in: &draft)
    }
    for key in ["NO_PROXY", "no_proxy"] {
      ProxyConverter.add(noProxy: environment?[key], in: &draft)
    }
  }
}
