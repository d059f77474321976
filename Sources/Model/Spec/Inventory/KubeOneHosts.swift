// SPDX-License-Identifier: Apache-2.0

import Values
import YAML

/// Reads the outputs of KubeOne's Terraform examples: pools with a list for each attribute.
struct KubeOneHosts {
  /// The spec's top-level `spec` node.
  let spec: YAMLNode

  static let outputs: [String] = ["kubeone_hosts", "kubeone_static_workers"]

  /// Keys that affect a node or SSH access, but have no equivalent in a host's spec.
  private static let lost: [String] = ["kubelet", "taints", "annotations", "bastion_host_key"]

  /// Warns of the workers that KubeOne's machine-controller would create.
  static func warnOfMachines(in outputs: [YAMLEntry], _ context: inout DecodingContext) {
    guard outputs.contains(where: { $0.key == "kubeone_workers" && !$0.value.entries.isEmpty })
    else { return }
    context.warning(
      HostsFrom.path,
      "the output kubeone_workers is not used, because Kubewright creates no machines: let "
        + "Terraform create them, and list them in kubeone_static_workers"
    )
  }

  func of(_ output: YAMLEntry, _ context: inout DecodingContext) -> [YAMLNode] {
    guard case .mapping = output.value.content else {
      context.error(SpecPath(output.key), at: output.value.position, "must be a map of pools")
      return []
    }
    var hosts: [YAMLNode] = []
    for pool in output.value.entries {
      let path = SpecPath(output.key, pool.key)
      let isServer: Bool = output.key == "kubeone_hosts"
      // Other pools of kubeone_hosts, such as a gateway, are not nodes.
      guard !isServer || pool.key == "control_plane" else {
        context.warning(HostsFrom.path, "\(path) is not used: only control_plane has nodes")
        continue
      }
      for key in Self.lost where Self.given(pool.value[key]) != nil {
        context.warning(
          HostsFrom.path,
          "\(path[key]) is not used: set it in the spec or ssh_config"
        )
      }
      guard let count = Self.count(of: pool.value) else {
        let message: String =
          "needs a list in private_address or public_address; these and hostnames must be empty "
          + "or have one item for each host: apply first"
        context.error(path, at: pool.keyPosition, message)
        continue
      }
      for index in 0..<count {
        guard let host = host(index, of: pool, isServer: isServer) else {
          let message: String = "has no address for its host \(index + 1): apply first"
          context.error(path, at: pool.keyPosition, message)
          continue
        }
        hosts.append(host)
      }
    }
    return hosts
  }

  /// Returns the number of hosts in a pool; nil if its lists would omit or mismatch hosts.
  private static func count(of pool: YAMLNode) -> Int? {
    var counts: Set<Int> = []
    for key in ["public_address", "private_address", "hostnames"] {
      if case .sequence(let items)? = pool[key]?.content {
        counts.insert(items.count)
      } else if given(pool[key]) != nil {
        return nil
      }
    }
    return counts.subtracting([0]).count > 1 ? nil : counts.max()
  }

  /// Returns nil for an unset value, which the examples write as an empty string or null.
  private static func given(_ node: YAMLNode?) -> YAMLNode? {
    guard let node, !node.isNull, node.text != "" else { return nil }
    return node.text == nil && node.items.isEmpty && node.entries.isEmpty ? nil : node
  }

  private func host(_ index: Int, of pool: YAMLEntry, isServer: Bool) -> YAMLNode? {
    func shared(_ key: String) -> YAMLNode? { Self.given(pool.value[key]) }
    func own(_ key: String) -> YAMLNode? { Self.given(shared(key)?.items.dropFirst(index).first) }
    guard let address = own("public_address") ?? own("private_address") else { return nil }
    let jump: YAMLNode? = shared("bastion").map { bastion in
      let user: String? = (shared("bastion_user") ?? shared("ssh_user"))?.text
      let port: String? = shared("bastion_port")?.text
      let text: String = bastion.text ?? ""
      let place: String = IPAddress(text) != nil && text.contains(":") ? "[\(text)]" : text
      let parts: [String?] = [user.map { "\($0)@" }, place, port.map { ":\($0)" }]
      return bastion.holding(parts.compactMap { $0 }.joined())
    }
    let name: String =
      own("hostnames")?.text?.lowercased()
      ?? OutputHosts.name(of: SSHSpec(address: (own("private_address") ?? address).text ?? ""))
    let group: YAMLNode? = spec["groups"]?[pool.key]
    var host: YAMLNode = address.holding(keys: [
      "name": address.holding(name), "group": group.map { _ in address.holding(pool.key) },
      "nodeIP": own("private_address"), "labels": shared("labels"),
      "ssh": address.holding(keys: [
        "address": address, "port": shared("ssh_port"), "user": shared("ssh_user"),
        "identityFile": shared("ssh_private_key_file"), "hostKey": own("ssh_hosts_keys"),
        "jump": jump,
      ]),
    ])
    guard group?["roles"] == nil else { return host }
    let roles: [Role] = isServer ? Role.allCases : [.worker]
    host["roles"] = YAMLNode(.strings(roles.map(\.rawValue))).moved(to: address.position)
    if isServer, shared("untaint")?.text != "true", group?["taints"] == nil {
      let taints: JSONValue = ["node-role.kubernetes.io/control-plane:NoSchedule"]
      host["taints"] = YAMLNode(taints).moved(to: address.position)
    }
    return host
  }
}
