// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum ChartRules {
  static let all = [origin, login, early, ownNamespace, replacedProxy, ownMTU]

  private static let origin = SpecRule(
    "A chart from a repository has a name and a `version`, and over http also a `digest`. A chart "
      + "without `repository` is a path, and has neither. An entry for a preset needs only `name`."
  ) { spec, context in
    for (index, chart) in spec.charts.enumerated() {
      let path = SpecPath("spec", "charts")[index]
      guard context.isSound(path["repository"]), context.isSound(path["chart"]) else { continue }
      let isPreset = spec.preset(ofChart: chart.name) != nil
      if chart.chart.isEmpty, !isPreset {
        context.error(
          path["chart"],
          "is missing: only an entry for a preset that the spec turns on can omit it"
            + (context.hasBases ? "; if it should change a chart of a base, correct its name" : "")
        )
      } else if chart.chart.contains("://") {
        context.error(
          path["chart"],
          "must be a name or a path: put the URL up to the chart's name into `repository`"
        )
      } else if !chart.isPath {
        // A digest fits only one version, and a preset's version changes.
        check(chart, needsVersion: !isPreset || chart.digest != nil, path, &context)
      } else {
        for key in ["version", "digest"] where context.isWritten(path[key]) {
          context.error(path[key], "needs `repository`: without one, `chart` is a path")
        }
      }
    }
  }

  private static func check(
    _ chart: ChartSpec,
    needsVersion: Bool,
    _ path: SpecPath,
    _ context: inout DecodingContext
  ) {
    if !chart.chart.isEmpty, !NameSyntax.isLabelValue(chart.chart) {
      context.error(
        path["chart"],
        "\(Excerpt.quoted(chart.chart)) is not the name of a chart in a repository",
        suggestion: chart.chart.split(separator: "/").dropFirst().last.map(String.init)
      )
    }
    if needsVersion, !context.isWritten(path["version"]), context.isSound(path["version"]) {
      context.error(path["version"], "is missing: a chart from a repository needs its version")
    }
    if chart.repository?.hasPrefix("http://") == true, !context.isWritten(path["digest"]) {
      context.error(path["repository"], "is not encrypted: use https, or add the chart's `digest`")
    }
  }

  private static let login = SpecRule("A chart's `login` needs a `repository` with https or oci.") {
    spec,
    context in
    for (index, chart) in spec.charts.enumerated() where chart.login != nil {
      let path: SpecPath = SpecPath("spec", "charts")[index]
      guard context.isSound(path["repository"]) else { continue }
      if chart.repository == nil {
        context.error(path["login"], "needs `repository`")
      } else if chart.repository?.hasPrefix("http://") == true {
        context.error(path["login"], "would send the password unencrypted: use https")
      }
    }
  }

  private static let early = SpecRule("An entry for a preset has no `beforePresets`.") {
    spec,
    context in
    for (index, chart) in spec.charts.enumerated()
    where chart.precedesPresets && spec.preset(ofChart: chart.name) != nil {
      let path: SpecPath = SpecPath("spec", "charts")[index]["beforePresets"]
      context.error(path, "is only for your own charts: remove it")
    }
  }

  private static let ownNamespace = SpecRule(
    "A chart's `podSecurity` cannot change the level of `default`, `kube-public` or `kube-system`."
  ) { spec, context in
    for (index, chart) in spec.charts.enumerated() where chart.isInBuiltInNamespace {
      let path = SpecPath("spec", "charts")[index]
      guard let level = chart.podSecurity, context.isSound(path["namespace"]),
        level != .privileged || chart.namespace != "kube-system"
      else { continue }
      context.error(
        path["podSecurity"],
        "would apply to all pods in \(chart.namespace): give the chart its own `namespace`"
      )
    }
  }

  private static let ownMTU = SpecRule(
    "`mtu` needs the pod network `bridge` or `flannel`, and the backend `wireguard` needs `flannel`."
  ) { spec, context in
    if spec.network.flannelBackend == .wireguard, spec.network.cni != .flannel,
      context.isSound(SpecPath.cniType)
    {
      context.error(
        SpecPath("spec", "network", "cni", "backend"),
        "encrypts nothing with the type \(spec.network.cni.rawValue): set network.cni.type to "
          + "flannel, or remove this key"
      )
    }
    guard spec.network.mtu != nil, !spec.isEKS, !spec.manages(.podNetwork) else { return }
    let network = spec.network.cni.preset?.title ?? "your own pod network"
    context.error(
      SpecPath("spec", "network", "mtu"),
      "has no effect on \(network): set the MTU in its settings"
    )
  }

  private static let replacedProxy = SpecRule(
    "`proxy.mode: none` needs Cilium, or `cni.type: none` and a network that replaces kube-proxy."
  ) { spec, context in
    let path = SpecPath("spec", "network", "proxy", "mode")
    guard spec.network.proxyMode == .none, spec.network.cni != .none,
      spec.network.cni.preset?.replacesProxy != true,
      context.isSound(SpecPath("spec", "network", "cni", "type"))
    else { return }
    context.error(
      path,
      "the pod network \(spec.network.cni.rawValue) needs kube-proxy: set network.cni.type to "
        + "cilium, or to none and install a pod network that replaces kube-proxy"
    )
  }
}
