// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

/// The `--tolerate` option, for commands that change hosts or workloads one after another.
struct TolerateOption: ParsableArguments {
  @Option(
    name: .customLong("tolerate"),
    help: ArgumentHelp(
      "Continue even if this workload (NAMESPACE/NAME) or finding regresses, or its "
        + "disruption budget forbids it. Repeatable.",
      valueName: "name"
    )
  )
  var names: [String] = []
}
