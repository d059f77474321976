// SPDX-License-Identifier: Apache-2.0

import Components
import Resources

/// Puts the change or removal of a file into the stage of the service that reads it.
///
/// The first stage changes all hosts at once. A bad file written there would break every host at
/// its next boot, even if the run stopped at the first host.
struct ServiceFiles {
  /// When a file is removed.
  enum Removal: Sendable, Equatable {
    /// A service's configuration still covers the file, so the service restarts when it is removed.
    case withRestart(Stage)
    /// A service may need the file until the service has its new settings.
    case notBefore(Stage)

    var stage: Stage {
      switch self {
      case .withRestart(let stage), .notBefore(let stage): stage
      }
    }
  }

  private(set) var desired: [StagedResource]
  private(set) var removals: [ResourceID: Removal] = [:]
  private let observed: [ResourceID: Observation]

  init(
    _ desired: [StagedResource],
    _ observed: [ResourceID: Observation],
    _ manifest: [ManifestEntry]
  ) {
    self.desired = desired
    self.observed = observed
    stageSandboxes()
    stageChanges()
    let wanted = Set(desired.map(\.resource.id))
    // If a desired resource needs the same path, the removal is not postponed.
    stageRemovals(
      manifest.map(\.id).filter { id in
        !wanted.contains(id) && !wanted.contains { ($0.name + "/").hasPrefix(id.name + "/") }
      }
    )
  }

  /// The units that the host has, in the order of their stages.
  ///
  /// A new host gets all files first, because its packages may need them too.
  private var services: [(index: Int, stage: Stage, unit: Unit)] {
    desired.enumerated().compactMap { index, item in
      guard case .unit(let unit) = item.resource, observed[unit.id]?.exists == true else {
        return nil
      }
      return (index, item.stage, unit)
    }
  }

  /// Makes a new release of a sandbox runtime restart the kubelet, so that it rolls out node by
  /// node.
  private mutating func stageSandboxes() {
    guard let kubelet = services.first(where: { $0.unit.id == Planner.kubeletUnit }) else { return }
    var unit: Unit = kubelet.unit
    for case .unpacked(let archive) in desired.map(\.resource)
    where archive.replaces(observed[archive.id]) {
      unit.otherFiles.append(archive.id)
    }
    desired[kubelet.index].resource = .unit(unit)
  }

  private mutating func stageChanges() {
    for file in Set(services.flatMap(\.unit.otherFiles)) {
      // A service that this run adds also needs the file when it starts.
      let first = desired.first { item in
        if case .unit(let unit) = item.resource { unit.otherFiles.contains(file) } else { false }
      }
      guard let first, let index = desired.firstIndex(where: { $0.resource.id == file }) else {
        continue
      }
      desired[index].stage = max(desired[index].stage, first.stage)
    }
  }

  private mutating func stageRemovals(_ ids: [ResourceID]) {
    let files = ids.filter { [File.kind, Link.kind].contains($0.kind) }
    // Pods need their sandbox runtime until the node is drained.
    for id in ids where id.kind == UnpackedArchive.kind { removals[id] = .notBefore(.workers) }
    guard !files.isEmpty else { return }
    let present = FileConsumers(desired.map(\.resource))
    let previous = FileConsumers(desired.map(\.resource), previous: observed)
    for (_, stage, unit) in services {
      for file in previous.files(among: files, readBy: unit) { removals[file] = .notBefore(stage) }
    }
    // Image pulls need the previous registry settings until the node has the new ones.
    for file in files where RegistryFiles.includes(file.name) {
      removals[file] = .notBefore(.workers)
    }
    for (index, stage, var unit) in services.reversed() {
      let read = present.files(among: files, readBy: unit)
      for file in read { removals[file] = .withRestart(stage) }
      unit.otherFiles += read
      desired[index].resource = .unit(unit)
    }
    guard let last = removals.values.map(\.stage).max() else { return }
    // The contents of removed files were not read, so any of them may be referenced by a file whose
    // removal is postponed. They therefore all wait for the last such stage.
    for file in files where removals[file] == nil && !Self.isForFirstStage(file.name) {
      removals[file] = .notBefore(last)
    }
    for directory in ids where directory.kind == Directory.kind {
      guard removals.keys.contains(where: { $0.name.hasPrefix(directory.name + "/") }) else {
        continue
      }
      removals[directory] = .notBefore(last)
    }
  }

  /// Whether package managers, modprobe or firewalld read the file.
  private static func isForFirstStage(_ path: String) -> Bool {
    path == Package.proxySettings
      || ["apt/", "dnf/", "yum", "zypp/", "modprobe.d/", "firewalld/"].contains {
        path.hasPrefix("/etc/" + $0)
      }
  }
}
