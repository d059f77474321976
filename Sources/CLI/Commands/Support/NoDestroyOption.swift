// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

/// The `--no-destroy` option, for commands that timers and pipelines run.
struct NoDestroyOption: ParsableArguments {
  @Flag(help: "Refuse a plan that wipes a host, deletes data, strands a volume, or shrinks etcd.")
  var noDestroy = false
}
