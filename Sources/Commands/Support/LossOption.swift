// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

/// The option of the commands that timers and pipelines run.
struct LossOption: ParsableArguments {
  @Flag(help: "Refuse a plan that wipes a host, strands or deletes a volume, or deletes a Secret.")
  var noDestroy = false
}
