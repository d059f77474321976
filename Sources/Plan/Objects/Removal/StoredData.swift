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
  /// By identity.
  private var owners: [String: Owner] = [:]

  private enum Owner {
    case live(APIObject)
    case gone
    case unreadable
  }

  private static let claim = "PersistentVolumeClaim"
  private static let volume = "PersistentVolume"

  init(api: KubernetesAPI) { self.api = api }

  /// Returns the removals with their losses, and keeps the Secrets that a volume may need.
  mutating func addingLosses(to removals: [ObjectRemoval]) async throws -> [ObjectRemoval] {
    var removals = removals
    func deleted() -> [APIObject] { removals.filter { $0.patch == nil }.compactMap(\.live) }
    let leaving = Set(
      try await dependents(of: deleted()).filter { $0.unread == nil }.map(\.object.identity)
    )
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
    var object: APIObject
    /// The deleted object that takes it along.
    let root: APIObject
    /// An owner that cannot be read, so that any deleted object may be the root.
    var unread: APIObject?

    var loss: Loss {
      let doubt: String? = unread.map { "it may go too: the API cannot read its owner \($0.title)" }
      return Loss(of: object, doubt ?? "it goes with \(root.title)")
    }
  }

  private mutating func dependents(of deleted: [APIObject]) async throws -> [Dependent] {
    // An owner is in the namespace of its dependents, or has none.
    let isEverywhere = deleted.contains { $0.namespace == nil }
    let namespaces: [String?] = isEverywhere ? [nil] : deleted.map(\.namespace).distinct
    var found: [Dependent] = []
    for namespace in namespaces {
      for kind in [Self.claim, "Secret"] + (isEverywhere ? [Self.volume] : []) {
        for object in try await list(kind, in: namespace) {
          if let dependent = try await trace(object, to: deleted) { found.append(dependent) }
        }
      }
    }
    return found
  }

  /// Finds one of `deleted` that takes `object` along: it goes when it has no owner left.
  private mutating func trace(_ object: APIObject, to deleted: [APIObject], seen: [String] = [])
    async throws -> Dependent?
  {
    guard !seen.contains(object.identity) else { return nil }
    let near: [APIObject] = deleted.filter {
      $0.namespace == nil || $0.namespace == object.namespace
    }
    var found: [Dependent] = near.filter {
      object.kind == Self.claim && $0.takesAlong(claim: object)
    }
    .map { Dependent(object: object, root: $0) }
    for owner in object.owners {
      if let root = near.first(where: { $0.groupKind == owner.groupKind && $0.name == owner.name })
      {
        found.append(Dependent(object: object, root: root))
        continue
      }
      switch try await read(owner) {
      case .gone: continue
      case .unreadable:
        guard let root = near.first else { return nil }
        found.append(Dependent(object: object, root: root, unread: owner))
      case .live(let live):
        guard var next = try await trace(live, to: deleted, seen: seen + [object.identity]) else {
          return nil
        }
        next.object = object
        found.append(next)
      }
    }
    return found.first { $0.unread != nil } ?? found.last
  }

  private mutating func read(_ owner: APIObject) async throws -> Owner {
    if let known = owners[owner.identity] { return known }
    var found: Owner = .gone
    do {
      if let resource = try await api.resources(of: [], kinds: [owner.groupKind])[owner.groupKind],
        let live = try await api.get(resource.path(name: owner.name, namespace: owner.namespace))
      {
        found = .live(APIObject(live, reason: ""))
      }
    } catch let failure as Failure where failure.isServerError {
      // The run goes on: it may be what removes or repairs the webhook of this kind.
      found = .unreadable
    }
    owners[owner.identity] = found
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
