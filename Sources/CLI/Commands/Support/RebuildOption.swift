// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

struct RebuildOption: ParsableArguments {
  @Option(
    name: .customLong("rebuild"),
    help: ArgumentHelp(
      "Discard the state of this worker's runtime, kubelet and pod network, and install them again (repeat for more).",
      valueName: "host"
    ),
    completion: Completions.hosts
  )
  var hosts: [String] = []
}
