// SPDX-License-Identifier: Apache-2.0

import Values

/// Warnings about settings that break a guarantee in docs/security.md.
enum SecurityRules {
  static let all: [SpecRule] = [plugins, tokens, readOnlyPort, sources]

  private static let plugins: SpecRule = SpecRule(
    "Disabling the admission plugin NodeRestriction causes a warning; so does PodSecurity, if "
      + "`podSecurity` restricts pods."
  ) { spec, context in
    let path: SpecPath = SpecPath("spec", "controlPlane", "disabledAdmissionPlugins")
    guard context.isSound(path) else { return }
    let restrictsPods: Bool = [.baseline, .restricted].contains(spec.controlPlane.podSecurity)
    for (index, plugin) in spec.controlPlane.disabledAdmissionPlugins.enumerated() {
      if plugin == "NodeRestriction" {
        context.warning(
          path[index],
          "without NodeRestriction, each worker can change all nodes and pods, and "
            + "`kubewright revoke` cannot keep pods away from a stolen worker"
        )
      } else if plugin == "PodSecurity", restrictsPods {
        context.warning(path[index], "without this plugin, controlPlane.podSecurity has no effect")
      }
    }
  }

  private static let tokens: SpecRule = SpecRule(
    "The API server's flags `token-auth-file`, `basic-auth-file` and `service-account-lookup: false` "
      + "cause a warning."
  ) { spec, context in
    let path: SpecPath = SpecPath("spec", "controlPlane", "apiServer", "flags")
    let flags: [String: [String]] = spec.controlPlane.apiServerFlags
    for name in ["token-auth-file", "basic-auth-file"]
    where flags[name] != nil && context.isSound(path[name]) {
      context.warning(
        path[name],
        "its credentials never expire, and `kubewright revoke` keeps them"
      )
    }
    if flags["service-account-lookup"]?.last.flatMap(GoSyntax.boolean) == false {
      context.warning(
        path["service-account-lookup"],
        "deleted service account tokens stay valid"
      )
    }
  }

  private static let readOnlyPort: SpecRule = SpecRule(
    "A kubelet's read-only port causes a warning."
  ) {
    spec,
    context in
    for (path, host) in context.hosts(of: spec, with: "kubelet") {
      let flag: Int? = host.kubelet.flags["read-only-port"]?.last.flatMap { Int($0) }
      guard flag ?? host.kubelet.config["readOnlyPort"]?.integer ?? 0 > 0 else { continue }
      context.warning(
        flag == nil ? path["config"]["readOnlyPort"] : path["flags"]["read-only-port"],
        "shows the node's pods and their environment variables to everybody, without authentication"
      )
    }
  }

  private static let sources: SpecRule = SpecRule(
    "A network with all addresses in `network.trustedSources` causes a warning."
  ) { spec, context in
    let path: SpecPath = SpecPath("spec", "network", "trustedSources")
    guard context.isSound(path) else { return }
    for (index, network) in spec.network.trustedSources.enumerated() where network.prefix == 0 {
      context.warning(
        path[index],
        "opens the cluster's ports to everybody, also those without authentication"
      )
    }
  }
}
