// SPDX-License-Identifier: Apache-2.0

import Spec
package import Values

/// A component running on one host of a cluster that another installer created.
package struct RunningComponent: Sendable {
  package let name: String
  /// The flag values by name, including etcd's environment variables; a flag without a value is
  /// `true`.
  package private(set) var flags: [String: [String]] = [:]
  /// The names of its other environment variables.
  package private(set) var variables: [String] = []
  /// Its configuration file; for containerd, only the non-default settings.
  package var config: JSONValue?
  /// The configuration that a kubelet reports, with its defaults, drop-ins and flags.
  package var effective: JSONValue?
  /// The contents of the files that the settings name, by the path that the component sees.
  package var files: [String: String] = [:]
  /// Maps paths in the component's pod to paths on the host.
  package var mounts: [String: String] = [:]

  /// `environment` has entries such as `NAME=VALUE`.
  package init(_ name: String, words: [String] = [], environment: [String] = []) {
    self.name = name
    for (word, next) in zip(words, words.dropFirst() + ["-"]) where word.hasPrefix("-") {
      let (key, value) = Flag.pair(String(word.drop { $0 == "-" }))
      // `--name value` is the same as `--name=value`.
      let alone: String = next.hasPrefix("-") ? "true" : next
      flags[key, default: []].append(word.contains("=") ? value : alone)
    }
    for (key, value) in environment.map(Flag.pair) {
      guard name == "etcd", key.hasPrefix("ETCD_"), !Self.isOfService(key) else {
        variables.append(key)
        continue
      }
      let flag: String = key.dropFirst("ETCD_".count).lowercased().replacing("_", with: "-")
      if flags[flag] == nil, !value.isEmpty { flags[flag] = [value] }
    }
  }

  package subscript(flag: String) -> String? { flags[flag]?.last }

  /// Splits a flag's value at commas.
  package func list(_ flag: String) -> [String] {
    (flags[flag] ?? []).flatMap { $0.split(separator: ",") }.map(String.init)
  }

  /// Whether the variable may be one of the Service environment variables that the kubelet injects
  /// into pods.
  static func isOfService(_ variable: String) -> Bool {
    variable.contains("_SERVICE_HOST") || variable.contains("_SERVICE_PORT")
      || variable.hasSuffix("_PORT") || variable.contains("_PORT_")
  }

  /// Returns the host's path for a path in the component's pod; nil if the pod does not mount it.
  func onHost(_ path: String) -> String? {
    guard !mounts.isEmpty else { return path }
    let mount = mounts.filter { (path + "/").hasPrefix($0.key + "/") || $0.key == path }
      .max { $0.key.count < $1.key.count }
    return mount.map { $0.value + path.dropFirst($0.key.count) }
  }
}

/// The components that run on a host of a cluster to adopt, and the host's Node data from the API.
package struct RunningHost: Sendable {
  package var components: [RunningComponent] = []
  package var labels: [String: String] = [:]
  /// The node's taints, as `key=value:Effect`.
  package var taints: [String] = []
  /// The resolv.conf that Kubewright would give its kubelet.
  package var resolvers: String = "/etc/resolv.conf"

  package init() {}
}
