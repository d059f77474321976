// SPDX-License-Identifier: Apache-2.0

import PackagePlugin

/// Compiles a target's scripts and tables into it: `Shell/a-b.sh` is `PackageResources.a_b_sh`.
///
/// SwiftPM's `embedInCode` does the same with one literal for each byte, which compiles slowly.
@main
struct Embed: BuildToolPlugin {
  private static let kinds: Set<String> = ["css", "go", "service", "sh", "toml", "txt", "yaml"]

  func createBuildCommands(context: PluginContext, target: any Target) -> [Command] {
    let files = (target.sourceModule?.sourceFiles.map(\.url) ?? [])
      .filter { Self.kinds.contains($0.pathExtension) }
    let script = context.package.directoryURL.appendingPathComponent("scripts/embed")
    let output = context.pluginWorkDirectoryURL.appendingPathComponent("PackageResources.swift")
    return [
      .buildCommand(
        displayName: "Embedding the files of \(target.name)",
        executable: script,
        arguments: [output.path] + files.map(\.path).sorted(),
        inputFiles: files + [script],
        outputFiles: [output]
      )
    ]
  }
}
