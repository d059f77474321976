// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing

/// Tests the labs' runtime for sandboxed pods, without starting a machine.
@Suite(.needsLinux, .needsPackages) struct KernelRuntimeTests {
  private let scratch: Scratch
  private let script: String

  init() throws {
    scratch = try Scratch()
    let root = #filePath.split(separator: "/").dropLast(3).joined(separator: "/")
    script = "/\(root)/Fixtures/kernel-runtime"
  }

  private func run(_ words: String...) async throws -> Command.Result {
    try scratch.write("#!/bin/sh\necho \"runc $*\"\n", to: "bin/runc", mode: 0o755)
    return try await Command.run(
      ["env", "PATH=\(scratch.path)/bin:/usr/bin:/bin", "/usr/bin/python3", script] + words
    )
  }

  /// runc runs the container that holds a pod's namespaces.
  @Test(arguments: ["io.kubernetes.cri.container-type", "io.kubernetes.cri-o.ContainerType"])
  func runcRunsSandboxContainers(annotation: String) async throws {
    try scratch.write("{\"annotations\": {\"\(annotation)\": \"sandbox\"}}", to: "b/config.json")
    let bundle = "\(scratch.path)/b"
    let result = try await run("--root", scratch.path, "create", "--bundle", bundle, "a")
    #expect(result.output == "runc --root \(scratch.path) create --bundle \(bundle) a\n")
  }

  @Test(arguments: ["state", "start", "kill", "delete"])
  func runcRunsOtherCommands(command: String) async throws {
    let result = try await run("--root", scratch.path, command, "a")
    #expect(result.output == "runc --root \(scratch.path) \(command) a\n")
  }

  @Test func unsupportedFeaturesAreLogged() async throws {
    let config =
      "{\"root\": {\"path\": \"r\"}, \"process\": {\"terminal\": true, \"args\": [\"/a\"]}}"
    try scratch.write(config, to: "b/config.json")
    let log = "\(scratch.path)/log"
    let result = try await run(
      "--root=\(scratch.path)",
      "--log",
      log,
      "create",
      "-b",
      "\(scratch.path)/b",
      "a"
    )
    #expect(result.exitCode == 1)
    #expect(
      try scratch.text(of: "log").contains("\"msg\": \"kernel-runtime: a machine has no terminal\"")
    )
  }

  /// The machine's disk has the bundle's files, the mounted files and the command.
  @Test func theDiskHasTheContainer() async throws {
    try scratch.write("inside", to: "b/r/etc/own")
    try scratch.write("below", to: "b/r/etc/hosts")
    try scratch.write("127.0.0.1 a", to: "mounted")
    let config = """
      {"root": {"path": "r"}, "hostname": "a", "mounts": [{"destination": "/etc/hosts",
       "type": "bind", "source": "\(scratch.path)/mounted"}, {"destination": "/proc", "type": "proc"}],
       "process": {"cwd": "/", "env": ["A=it's"], "args": ["/bin/sh", "-c", "uname -r"]}}
      """
    try scratch.write(config, to: "b/config.json")
    let unpack = """
      import json, runpy, sys
      program, bundle = sys.argv[1:]
      config = json.load(open(bundle + "/config.json"))
      runpy.run_path(program)["disk_of"](bundle, config).write(open(bundle + "/disk", "wb"))
      """
    let bundle = "\(scratch.path)/b"
    let made = try await Command.run(
      "/usr/bin/python3",
      "-c",
      unpack,
      script,
      bundle
    )
    #expect(made.exitCode == 0, "\(made.error)")
    let unpacked = try await Command.run(
      "sh",
      "-c",
      "mkdir \"$1/u\" && cd \"$1/u\" && busybox cpio -i <../disk",
      "sh",
      bundle
    )
    #expect(unpacked.exitCode == 0, "\(unpacked.error)")
    #expect(try scratch.text(of: "b/u/etc/own") == "inside")
    #expect(try scratch.text(of: "b/u/etc/hosts") == "127.0.0.1 a")
    #expect(
      try scratch.text(of: "b/u/.machine/process")
        == "cd / || exit 127\nexec /.machine/busybox env -i 'A=it'\"'\"'s' /bin/sh -c 'uname -r'\n"
    )
    let busybox = try await Command.run("\(bundle)/u/.machine/busybox", "echo", "static")
    #expect(busybox.output == "static\n")
  }
}
