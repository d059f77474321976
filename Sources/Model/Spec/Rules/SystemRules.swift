// SPDX-License-Identifier: Apache-2.0

import Values

/// Rules for the preparation of hosts.
enum SystemRules {
  static let all = [contents, paths, sysctls, packages, swap]

  private static func files(
    _ spec: ClusterSpec,
    _ context: DecodingContext
  ) -> [(path: SpecPath, file: HostFileSpec)] {
    context.hosts(of: spec, with: "system").filter { path, _ in !context.isRepeated(path["files"]) }
      .flatMap { path, host in
        host.system.files.enumerated().map { (path: path["files"][$0], file: $1) }
      }
      .filter { context.isSound($0.path) }
  }

  private static let contents = SpecRule(
    "A file of `system.files` has either `from` or `content`, and a secret has `from`."
  ) { spec, context in
    for (path, file) in files(spec, context)
    where context.isSound(path["from"]) && context.isSound(path["content"]) {
      if file.from == nil, file.content == nil {
        context.error(path, "needs `from` with a file to copy, or `content` with its text")
      } else if file.from != nil, file.content != nil {
        context.error(path["content"], "cannot be combined with `from`")
      } else if file.isSecret, file.content != nil {
        context.error(path["content"], "is a secret: keep it in a file, and name that in `from`")
      }
    }
  }

  /// Paths that user files must not use, including everything below them.
  private static let reserved: [(paths: [String], why: String)] = [
    (["/proc/sys"], "is a kernel setting: use system.sysctls"),
    (["/proc", "/sys", "/dev"], "belongs to the kernel"),
    (["/etc/hosts"], "has lines that Kubewright changes: use system.hostAliases"),
    (["/etc/fstab"], "has lines that Kubewright changes"),
    (
      ["/etc/kubernetes/pki", "/etc/etcd", "/var/lib/etcd", "/var/lib/kubewright"],
      "is in a directory that belongs to Kubewright: choose another, such as /etc/kubernetes/extra"
    ),
  ]

  private static let paths = SpecRule(
    "`system.files` are not among the cluster's keys and data, and none is inside another. "
      + "`plan` refuses every other path that Kubewright writes on the host."
  ) { spec, context in
    let all = files(spec, context).filter { context.isSound($0.path["path"]) }
    let byHost: [SpecPath?: Set<String>] = Dictionary(grouping: all, by: \.path.parent)
      .mapValues { Set($0.map(\.file.path)) }
    for (path, file) in all {
      func isIn(_ other: String) -> Bool { (file.path + "/").hasPrefix(other + "/") }
      if let found = reserved.first(where: { $0.paths.contains(where: isIn) }) {
        context.error(path["path"], "\(file.path) \(found.why)")
      } else if let outer = file.path.indices.filter({ file.path[$0] == "/" })
        .map({ String(file.path[..<$0]) }).first(where: byHost[path.parent, default: []].contains)
      {
        context.error(path["path"], "\(file.path) is inside \(outer), which is a file")
      }
    }
  }

  /// The sysctls that kube-proxy sets each time that it starts (pkg/proxy/conntrack).
  private static let ofProxy = [
    "max", "tcp_timeout_established", "tcp_timeout_close_wait",
  ].map { "net.netfilter.nf_conntrack_\($0)" }

  private static let sysctls = SpecRule(
    "`system.sysctls` do not change what a node needs, or what kube-proxy sets."
  ) { spec, context in
    let needed = NodeSysctl.all(for: spec.network).filter(\.isNeeded)
    let proxySets = spec.network.conntrack == .proxy && spec.network.proxyMode != .none
    for (path, host) in context.hosts(of: spec, with: "system") where host.roles.contains(.worker) {
      for setting in needed
      where host.system.sysctls[setting.key, default: setting.value] != setting.value {
        let why = setting.reason.prefix(1).lowercased() + setting.reason.dropFirst().dropLast()
        context.error(path["sysctls"][setting.key], "must be \(setting.value) on a worker (\(why))")
      }
      let forwarding: [String: String] = host.system.sysctls.filter {
        $0.key.hasSuffix(".forwarding")
      }
      for (key, value) in forwarding.sorted(by: <) where key.contains("*") && value != "1" {
        context.error(path["sysctls"][key], "could block pod traffic: name each interface")
      }
      for key in ofProxy where proxySets && host.system.sysctls[key] != nil {
        context.error(
          path["sysctls"][key],
          "kube-proxy sets it too: set spec.network.proxy.conntrack to kernel"
        )
      }
    }
  }

  private static let packages = SpecRule("`system.packages` has neither kubelet nor kubeadm.") {
    spec,
    context in
    for (path, host) in context.hosts(of: spec, with: "system")
    where context.isSound(path["packages"]) {
      for (index, name) in host.system.packages.enumerated()
      where ["kubelet", "kubeadm"].contains(name) {
        context.error(
          path["packages"][index],
          "Kubewright installs Kubernetes itself: remove \(name), and set spec.kubernetes.version"
        )
      }
    }
  }

  private static let swap = SpecRule(
    "With `system.swap: keep`, the kubelet's `failSwapOn` is not true. Without it, `failSwapOn: "
      + "false` causes a warning."
  ) { spec, context in
    for (path, host) in context.hosts(of: spec, with: "kubelet") where host.roles.contains(.worker)
    {
      let field = host.kubelet.config["failSwapOn"]
      let flag = host.kubelet.flags["fail-swap-on"]
      // The flag wins over the field.
      let byFlag = flag?.last.map { GoSyntax.boolean($0) == false }
      guard let allowsSwap = byFlag ?? field.map({ $0 == .bool(false) }) else { continue }
      let key = flag == nil ? path["config"]["failSwapOn"] : path["flags"]["fail-swap-on"]
      if host.system.swap == .keep, !allowsSwap {
        context.error(key, "the kubelet would not start with system.swap: keep; remove this key")
      } else if host.system.swap == .disable, allowsSwap {
        context.warning(key, "Kubewright still turns swap off: set system.swap to keep instead")
      }
    }
  }
}
