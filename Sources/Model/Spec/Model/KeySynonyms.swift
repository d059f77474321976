// SPDX-License-Identifier: Apache-2.0

/// The names that other installers use for keys and values, for hints in errors.
enum KeySynonyms {
  /// Synonyms for the keys below `spec`, in lower case and without `_` and `-`.
  private static let keys: KeyValuePairs<String, [String]> = [
    "hosts": ["nodes", "machines"],
    "hosts[].name": ["hostname", "nodename"],
    "hosts[].ssh.identityFile": [
      "key", "keypath", "keyfile", "privatekey", "privatekeyfile", "sshkey", "sshkeypath",
      "sshprivatekeyfile", "ansiblesshprivatekeyfile",
    ],
    "hosts[].ssh.jump": ["bastion", "bastionhost", "jumphost", "proxyjump"],
    "hosts[].ssh.user": ["username", "login", "sshusername", "ansibleuser"],
    "hosts[].nodeIP": ["ip", "internaladdress", "privateaddress", "ipaddress", "advertiseaddress"],
    "hosts[].ssh.address": ["host", "hostname", "ip", "publicaddress", "ansiblehost"],
    "hosts[].labels": ["nodelabel", "nodelabels"],
    "hosts[].taints": ["nodetaint", "nodetaints", "notaints"],
    "hosts[].kubelet.config": [
      "extraconfig", "kubeletconfig", "kubeletconfiguration", "kubeletconfigextraargs",
    ],
    "hosts[].kubelet.flags": ["kubeletarg", "kubeletextraargs", "installflags"],
    "hosts[].system.files": ["machinefiles", "extravolumes"],
    "hosts[].system.files[].from": ["src", "source"],
    "hosts[].system.files[].path": ["dst", "dest", "dstdir"],
    "hosts[].system.files[].content": ["data"],
    "hosts[].system.files[].mode": ["perm", "permissions"],
    "hosts[].system.kernelModules": ["modules"],
    "hosts[].system.sysctls": ["additionalsysctl"],
    "groups": ["workerprofiles", "nodegroups", "nodepools", "groupvars", "worker"],
    "hostDefaults": ["defaults"],
    "kubernetes.version": ["kubernetesversion", "kubeversion"],
    "controlPlane.endpoint": ["controlplaneendpoint", "externaladdress", "apiendpoint"],
    "controlPlane.virtualIP": ["vip", "virtualips", "kubevipaddress"],
    "controlPlane.extraSANs": [
      "sans", "certsans", "tlssan", "additionalapiservercertsans",
      "supplementaryaddressesinsslkeys",
    ],
    "controlPlane.oidc": ["openidconnect"],
    "controlPlane.apiServer.flags": ["kubeapiserverarg"],
    "controlPlane.controllerManager.flags": ["kubecontrollermanagerarg"],
    "controlPlane.scheduler.flags": ["kubeschedulerarg"],
    "etcd.flags": ["etcdarg"],
    "etcd.snapshots": ["backup", "backups", "etcdbackup", "etcdsnapshots"],
    "network": ["networking", "clusternetwork"],
    "network.podCIDR": ["podsubnet", "clustercidr", "kubepodssubnet", "clusterpodnets"],
    "network.serviceCIDR": [
      "servicesubnet", "servicecidr", "kubeserviceaddresses", "clustersvcnets",
    ],
    "network.dnsDomain": ["clusterdomain"],
    "network.nodePorts": ["servicenodeportrange", "nodeportrange"],
    "network.cni": ["cniconfig", "kubenetworkplugin"],
    "network.proxy": ["kubeproxy", "disablekubeproxy", "kubeproxyremove"],
    "network.proxy.config": ["kubeproxyarg"],
    "artifacts.sources[].directory": ["folder"],
    "charts": ["helm", "helmreleases", "extensions"],
    "charts[].chart": ["chartname"],
    "manifests": ["extramanifests"],
  ]

  private static func paths(for key: String) -> [String] {
    let name = key.lowercased().filter { $0 != "_" && $0 != "-" }
    return keys.filter { $0.value.contains(name) }.map(\.key)
  }

  /// Returns the key in `known` that means the same as `key`.
  static func key(_ key: String, among known: [String]) -> String? {
    let names: [String] = paths(for: key).compactMap {
      $0.split(separator: ".").last.map(String.init)
    }
    return (names + (setsFlags(key) ? ["flags"] : [])).first(where: known.contains)
  }

  /// Returns the spec path that corresponds to `key`.
  static func place(of key: String) -> String? {
    if let path = paths(for: key).first { return "spec.\(path)" }
    if ["extends", "include", "includes", "import", "base", "bases"].contains(key) {
      return "`extends` at the top level of the file"
    }
    guard setsFlags(key) else { return nil }
    return "`flags` of apiServer, controllerManager or scheduler in spec.controlPlane, of "
      + "spec.etcd, or of a host's kubelet"
  }

  /// Returns the suggested value for a word that is not in `known`.
  static func value(_ word: String, among known: [String]) -> String? {
    guard known.contains(Role.controlPlane.rawValue) else { return nil }
    return switch word.lowercased() {
    case "master", "controller", "server": "[etcd, control-plane]"
    case "node", "agent": "worker"
    default: nil
    }
  }

  /// Whether other tools use the key to turn a component on or off, such as `proxy.disabled`.
  static func turnsOnOrOff(_ key: String) -> Bool {
    ["enable", "enabled", "disable", "disabled"].contains(key)
  }

  /// Whether the key passes flags to a component: `extraArgs`, `kubelet-arg`.
  private static func setsFlags(_ key: String) -> Bool {
    ["arg", "args", "flags"].contains(where: key.lowercased().hasSuffix)
  }

  /// Returns the key in `name:shop`, which YAML parses as a single string.
  static func gluedKey(_ text: String, among known: [String]) -> String? {
    known.first { text.hasPrefix("\($0):") && !text.hasPrefix("\($0): ") }
  }
}
