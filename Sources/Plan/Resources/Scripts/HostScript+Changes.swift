// SPDX-License-Identifier: Apache-2.0

package import Values

extension HostScript {
  /// Returns the changes that a host needs.
  ///
  /// Removals come first, in the same order as in a reset, but a node's packages go last. The rest
  /// has the order of `desired`.
  package static func changes(
    desired: [Resource],
    observed: [ResourceID: Observation],
    manifest: [ManifestEntry]
  ) -> [Change] {
    let wanted = Set(desired.map(\.id))
    var listed = [ResourceID: ManifestEntry](minimumCapacity: manifest.count)
    for entry in manifest { listed[entry.id] = entry }
    let isKept = keepsImages(desired)
    let unwanted = manifest.filter { !wanted.contains($0.id) && !isKept($0.id) }
    let removals = unwanted.inRemovalOrder.map { entry in
      Change(
        id: entry.id,
        action: .remove,
        summary: "no longer needed",
        reason: "kubewright installed it, and the spec no longer needs it"
      )
    }
    let removedFiles = Set(removals.map(\.id).filter { $0.kind == File.kind })
    var context = PlanContext(changed: removedFiles, fingerprints: fingerprints(of: desired))
    var changes: [Change] = []
    for resource in desired {
      let body = resource.body
      let id = body.id
      context.entry = listed[id]
      let found = observed[id] ?? Observation(exists: false)
      let change = body.change(from: found, in: context) ?? recorded(body, as: context.entry)
      guard let change else { continue }
      context.changed.insert(change.id)
      changes.append(change)
    }
    changes = changes.addingRestarts(of: desired)
    // Removals go first, because a file that must not exist may be a script that would undo the
    // other changes. Static pods are the exception: each stops right before the service that
    // replaces it starts.
    func isFirst(_ change: Change) -> Bool {
      change.action == .remove && change.id.kind != StaticPod.kind
    }
    // kube-proxy needs the packages of its previous mode until it has removed that mode's rules.
    let hasProxy = desired.contains { ($0.body as? Unit)?.proxyMode != nil }
    func isLast(_ removal: Change) -> Bool { hasProxy && removal.id.kind == Package.kind }
    return changes.filter(isFirst) + removals.filter { !isLast($0) }
      + changes.filter { !isFirst($0) } + removals.filter(isLast)
  }

  /// Returns the changes needed to take a host from the resources `old` to `new`.
  package static func changes(from old: [Resource], to new: [Resource]) -> [Change] {
    let previous = Dictionary(old.map { ($0.id, $0) }, uniquingKeysWith: { first, _ in first })
    let new = new.map { resource in
      guard case .file(let file) = resource, case .file(let old) = previous[resource.id],
        file.previous.contains(old.content)
      else { return resource }
      return .file(old)
    }
    let before = fingerprints(of: old)
    let after = fingerprints(of: new)
    let isKept = keepsImages(new)
    let removals = old.reversed().filter { after[$0.id] == nil && !isKept($0.id) }.map {
      $0.body.change(.remove, "no longer needed")
    }
    return removals
      + new.compactMap { resource -> Change? in
        switch (previous[resource.id], resource) {
        case (_, .binary(let binary)) where binary.isKept: return nil
        case (nil, _): return resource.body.change(.create, "new")
        case (.binary(let old), .binary(let new)) where old.fingerprint != new.fingerprint:
          return new.installation(.update, "another release")
        case (.unit(let old), .unit(let new)):
          guard old.configHash(before) != new.configHash(after) else { return nil }
          return new.change(new.reloads ? .reload : .restart, "for its new files")
        case (.file(let old), .file(let new)) where old.fingerprint != new.fingerprint:
          let contents = new.contents(from: old.bytes, showsOld: !old.isSecret)
          return new.change(.update, "other contents", contents: contents)
        case (.package(let old), .package(let new)) where old.upgrade?.minor != new.upgrade?.minor:
          return new.change(.update, "another release")
        default:
          guard before[resource.id] != after[resource.id] else { return nil }
          return resource.body.change(.update, "another release")
        }
      }.addingRestarts(of: new)
  }

  /// Returns a predicate for the container images that stay although they are not in `desired`.
  ///
  /// Nodes keep old images, because pods of the previous release still start during an upgrade, and
  /// a node may have no registry access. Kubelets remove unused images when a disk gets full, and
  /// `reset` removes all of them.
  private static func keepsImages(_ desired: [Resource]) -> (ResourceID) -> Bool {
    let isNode = desired.contains { $0.id.kind == ContainerImage.kind }
    return { isNode && $0.kind == ContainerImage.kind }
  }

  package static func fingerprints(of desired: [Resource]) -> [ResourceID: Digest] {
    var fingerprints = [ResourceID: Digest](minimumCapacity: desired.count)
    for resource in desired { fingerprints[resource.id] = resource.body.fingerprint }
    return fingerprints
  }

  /// Returns a change if only the resource's entry in the manifest is out of date.
  private static func recorded(_ resource: any HostResource, as entry: ManifestEntry?) -> Change? {
    guard let entry, entry.plannedFields != resource.manifestFields else { return nil }
    return resource.change(.update, "recorded for reset")
  }
}
