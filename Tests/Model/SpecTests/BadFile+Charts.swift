// SPDX-License-Identifier: Apache-2.0

extension BadFile {
  /// Charts, and the pod network that replaces kube-proxy.
  static let charts: [Self] = [
    chart(
      "chart: a, repository: 'https://r'",
      "7: error: spec.charts[0].version: is missing: a chart from a repository needs its version"
    ),
    chart(
      "chart: a, repository: 'https://r', version: '^1.2'",
      "61: error: spec.charts[0].version: '^1.2' is not an exact version, such as 1.20.0"
    ),
    chart(
      "chart: r/a, repository: 'https://r', version: 1.0.0",
      "24: error: spec.charts[0].chart: 'r/a' is not the name of a chart in a repository; did you mean 'a'?"
    ),
    chart(
      "chart: a, repository: 'http://r', version: 1.0.0",
      "39: error: spec.charts[0].repository: is not encrypted: use https, or add the chart's `digest`"
    ),
    chart(
      "chart: r/a, version: 1.0.0",
      "38: error: spec.charts[0].version: needs `repository`: without one, `chart` is a path"
    ),
    chart(
      "chart: a, podSecurity: privileged",
      "40: error: spec.charts[0].podSecurity: would apply to all pods in default: give the chart its own `namespace`"
    ),
    chart(
      "chart: 'oci://r/a'",
      "24: error: spec.charts[0].chart: must be a name or a path: put the URL up to the chart's name into `repository`"
    ),
    chart(
      "chart: a, login: {username: u, passwordFile: p}",
      "34: error: spec.charts[0].login: needs `repository`"
    ),
    chart(
      "chart: a, ignoreFields: [{kind: A, paths: [a.b]}]",
      "60: error: spec.charts[0].ignoreFields[0].paths[0]: 'a.b' is not a JSON pointer, such as /spec/replicas"
    ),
    chart(
      "chart: a, ignoreFields: [{kind: A, paths: [/metadata]}]",
      "60: error: spec.charts[0].ignoreFields[0].paths[0]: of the metadata, name one label or annotation: /metadata/labels/a.example~1b"
    ),
    Self(
      "no kube-proxy with the default pod network",
      edits: [("mode: iptables", "mode: none")],
      expected: [
        "c.yaml:16:13: error: spec.network.proxy.mode: the pod network bridge needs kube-proxy: set network.cni.type to cilium, or to none and install a pod network that replaces kube-proxy"
      ]
    ),
  ]

  /// `expected` begins with the column.
  private static func chart(_ keys: String, _ expected: String) -> Self {
    Self(
      keys,
      edits: [("  hosts:", "  charts:\n    - {name: a, \(keys)}\n  hosts:")],
      expected: ["c.yaml:18:\(expected)"]
    )
  }
}
