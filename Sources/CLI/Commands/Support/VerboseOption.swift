// SPDX-License-Identifier: Apache-2.0

import ArgumentParser

/// The `--verbose` option, for commands that otherwise shorten their output.
struct VerboseOption: ParsableArguments {
  @Flag(name: .shortAndLong, help: "Show each change, step, upload and passed check.")
  var verbose: Bool = false

  /// Makes the console print no more than `usual`, unless the option is given.
  func apply(to console: Console, usual: Console.Detail = .stages) async {
    await console.use(verbose ? .everything : usual)
  }
}
