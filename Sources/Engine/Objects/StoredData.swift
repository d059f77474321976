// SPDX-License-Identifier: Apache-2.0

import Addons
import ClusterAPI
import Manifests
import Planner
import Values

/// Finds the volumes and Secrets that Kubernetes deletes together with other objects.
///
/// It reads only what a deletion can affect, and each list and owner once.
struct StoredData {
  private let api: KubernetesAPI
  private var lists: [String: [APIObject]] = [:]
  /// By identity; nil for an owner that no longer exists.
  private var owners: [String: APIObject?] = [:]

  private static let claim = "PersistentVolumeClaim"
  private static let volume = "PersistentVolume"

  init(api: KubernetesAPI) { self.api = api }

  /// Returns the removals with their losses, and keeps the Secrets that a volume may need.
  mutating func addingLosses(to removals: [ObjectRemoval]) async throws -> [ObjectRemoval] {
    var removals = removals
    func deleted() -> [APIObject] { removals.filter { $0.patch == nil }.compactMap(\.live) }
    let leaving = Set(try await dependents(of: deleted()).map(\.object.identity))
    for (index, removal) in removals.enumerated() where removal.patch == nil {
      guard let secret = removal.live, secret.isSecret, !secret.isTemporaryHook,
        !Addons.isCopyOfCredential(secret)
      else { continue }
      if let volume = try await volume(needing: secret, except: leaving) {
        removals[index].keep()
        removals[index].change.note = "\(TerminalText.escape(volume.title)) may need it"
      } else {
        removals[index].change.losses = [Loss(of: secret, "the spec no longer has it")]
      }
    }
    for found in try await dependents(of: deleted()) {
      let index = removals.firstIndex { $0.live?.identity == found.root.identity }
      if let index { removals[index].change.losses.append(found.loss) }
    }
    return removals
  }

  /// Returns what an update or a replacement destroys.
  mutating func losses(of pending: ObjectComparison.Pending) async throws -> [Loss] {
    let object = pending.object
    if pending.step == .replace { return try await losses(replacing: object) }
    guard !pending.lostClaims.isEmpty else { return [] }
    return try await list(Self.claim, in: object.namespace ?? "default")
      .filter { pending.lostClaims.contains($0.name) }
      .map { Loss(of: $0, "\(object.title) shrinks, and has whenScaled: Delete") }
  }

  /// Returns what goes with the live version of a Job or a Pod.
  mutating func losses(replacing object: APIObject) async throws -> [Loss] {
    let place: JSONValue = ["metadata": ["namespace": .string(object.namespace ?? "default")]]
    return try await dependents(of: [APIObject(object.content.merging(place), reason: "")])
      .map(\.loss)
  }

  /// Returns a volume that stays, and whose data may need a chart's Secret.
  ///
  /// Controllers and users also make claims for a chart, so all in its namespace count that no
  /// other chart has made.
  private mutating func volume(needing secret: APIObject, except leaving: Set<String>) async throws
    -> APIObject?
  {
    guard !secret.release.isEmpty else { return nil }
    let claims = try await list(Self.claim, in: secret.namespace)
    let own = claims.filter { $0.release.isEmpty || $0.release == secret.release }
    if let claim = own.first(where: { !leaving.contains($0.identity) }) { return claim }
    return try await list(Self.volume, in: nil).first { volume in
      let spec = volume.content["spec"]
      return spec?["persistentVolumeReclaimPolicy"]?.string == "Retain"
        && spec?["claimRef"]?["namespace"]?.string == secret.namespace
    }
  }

  private struct Dependent {
    let object: APIObject
    /// The deleted object that takes it along.
    let root: APIObject

    var loss: Loss { Loss(of: object, "it goes with \(root.title)") }
  }

  private mutating func dependents(of deleted: [APIObject]) async throws -> [Dependent] {
    // An owner is in the namespace of its dependents, or has none.
    let isEverywhere = deleted.contains { $0.namespace == nil }
    let namespaces: [String?] = isEverywhere ? [nil] : deleted.map(\.namespace).distinct
    var found: [Dependent] = []
    for namespace in namespaces {
      for kind in [Self.claim, "Secret"] + (isEverywhere ? [Self.volume] : []) {
        for object in try await list(kind, in: namespace) {
          guard let root = try await root(of: object, among: deleted) else { continue }
          found.append(Dependent(object: object, root: root))
        }
      }
    }
    return found
  }

  /// Returns one of `deleted` that takes `object` along: it goes when it has no owner left.
  private mutating func root(of object: APIObject, among deleted: [APIObject], seen: [String] = [])
    async throws -> APIObject?
  {
    guard !seen.contains(object.identity) else { return nil }
    var result = object.kind == Self.claim ? deleted.first { $0.takesAlong(claim: object) } : nil
    for owner in object.owners {
      let root = deleted.first {
        $0.groupKind == owner.groupKind && $0.name == owner.name
          && ($0.namespace == nil || $0.namespace == owner.namespace)
      }
      if let root {
        result = root
      } else if let live = try await read(owner) {
        result = try await self.root(of: live, among: deleted, seen: seen + [object.identity])
        if result == nil { return nil }
      }
    }
    return result
  }

  private mutating func read(_ owner: APIObject) async throws -> APIObject? {
    if let known = owners[owner.identity] { return known }
    var live: JSONValue?
    do {
      if let resource = try await api.resources(of: [], kinds: [owner.groupKind])[owner.groupKind] {
        live = try await api.get(resource.path(name: owner.name, namespace: owner.namespace))
      }
    } catch let failure as Failure where failure.isServerError {
      // The run may be what removes or repairs the webhook of this kind.
    }
    let found = live.map { APIObject($0, reason: "") }
    owners.updateValue(found, forKey: owner.identity)
    return found
  }

  /// Returns the objects of a core kind that are not being deleted, without the data of Secrets.
  private mutating func list(_ kind: String, in namespace: String?) async throws -> [APIObject] {
    let place = namespace.map { "namespaces/\($0)/" } ?? ""
    // Helm's records are large, and have no owners.
    let query = kind == "Secret" ? "?fieldSelector=type%21%3Dhelm.sh%2Frelease.v1" : ""
    let path = "/api/v1/\(place)\(kind.lowercased())s\(query)"
    if let known = lists[path] { return known }
    let all = try await api.list(path) {
      APIObject(item: $0.merging(["data": .null]), apiVersion: "v1", kind: kind)
    }
    let found = all.filter { $0.content["metadata"]?["deletionTimestamp"] == nil }
    lists[path] = found
    return found
  }
}

extension Loss {
  fileprivate init(of object: APIObject, _ detail: String) {
    self.init(
      object.isSecret ? .deletedSecret : .deletedVolume,
      TerminalText.escape(object.title),
      detail: TerminalText.escape(detail)
    )
  }
}
