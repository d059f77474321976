// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Platform
import Values

/// The topology, directories and lock of one lab.
///
/// All state is in the lab's directory, so another process can continue at any time.
package struct LabContext: Sendable {
  package let topology: Topology
  let directory: LabDirectory
  let names: LabNames
  let cache: RootFileSystemCache
  let artifacts: ArtifactStore
  let operatorMounts: OperatorMounts
  let progress: LabProgress

  /// Creates a context, without any effect on the machine.
  ///
  /// `directory` is for the hosts' disks, keys and logs, `cache` for root file systems that labs
  /// share. Both may be relative, and need not exist. `workspace` is a directory that the lab's
  /// operator machine, if there is one, sees under the same path.
  package init(
    topology: Topology,
    directory: String,
    cache: String,
    workspace: String? = nil,
    progress: @escaping LabProgress
  ) {
    self.topology = topology
    self.directory = LabDirectory(directory)
    names = LabNames(topology: topology.name, directory: self.directory.path)
    self.cache = RootFileSystemCache(cache: LabDirectory(cache).path)
    artifacts = ArtifactStore(cache: LabDirectory(cache).path + "/artifacts")
    operatorMounts = OperatorMounts(
      workspace: workspace.map { LabDirectory($0).path },
      cache: LabDirectory(cache).path
    )
    self.progress = progress
  }

  var shell: LabShell { LabShell(directory: directory) }
  var fabric: LabNetwork { LabNetwork(names: names, topology: topology) }

  func locked<Result>(_ body: () async throws -> Result) async throws -> Result {
    try await FileLock.hold(directory.lock) {
      throw Failure(
        .locked,
        "another process is changing the lab \(topology.name)",
        remedy: "wait until it has finished"
      )
    } body: {
      try await body()
    }
  }

  func machine(_ name: String) throws -> Machine {
    if let machine = topology.machine(named: name) { return machine }
    let names = topology.machines.map(\.name)
    throw Failure(
      .invalidInput,
      "the topology has no host '\(name)'",
      remedy: NearestSpelling.of(name, among: names).map { "did you mean '\($0)'?" }
        ?? "use one of \(names.joined(separator: ", "))"
    )
  }
}
