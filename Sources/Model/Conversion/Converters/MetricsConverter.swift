// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Converts settings that expose metrics to `addons.componentMetrics`.
enum MetricsConverter {
  static func opensMetrics(_ flag: Flag, of component: SpecPath) -> Bool {
    if flag.name == "listen-metrics-urls" { return flag.value == "http://0.0.0.0:2381" }
    return flag.name == "bind-address" && ["0.0.0.0", "::"].contains(flag.value)
      && [SpecDraft.controlPlane["controllerManager"], SpecDraft.controlPlane["scheduler"]]
        .contains(
          component
        )
  }

  static func openMetrics(_ source: Source, in draft: inout SpecDraft) {
    draft.set(SpecPath("addons", "componentMetrics"), [:], from: source)
    draft.remark(
      source,
      "addons.componentMetrics opens the metrics of all components to the cluster"
    )
  }
}
