// SPDX-License-Identifier: Apache-2.0

import Addons
package import Manifests
import Planner
import Values

/// Finds the volumes and Secrets that Kubernetes deletes together with other objects.
///
/// Only the objects that a deletion can affect are read. When a function needs data that is not
/// read yet, it throws a `Query`; the caller fetches that data and calls it again.
package struct StoredData: Sendable {
  /// The objects of a core kind in one namespace, or in all.
  package struct List: Sendable, Hashable {
    package let kind: String
    package let namespace: String?
  }

  package enum Owner: Sendable {
    case live(APIObject)
    case gone
    case unreadable
  }

  package enum Query: Error {
    case list(List)
    case owner(APIObject)
    /// Requests everything that `trace` needs for these deleted objects at once, to avoid a retry
    /// for each owner.
    case dependents([APIObject])
  }

  /// The lists read so far, without objects that are already being deleted.
  package var lists: [List: [APIObject]] = [:]
  /// By identity.
  package var owners: [String: Owner] = [:]

  private static let claim = "PersistentVolumeClaim"
  private static let volume = "PersistentVolume"

  package init() {}

  /// Returns the removals with their losses, and keeps the Secrets that a volume may need.
  func addingLosses(to removals: [ObjectRemoval]) throws(Query) -> [ObjectRemoval] {
    var removals = removals
    func deleted() -> [APIObject] { removals.filter { $0.patch == nil }.compactMap(\.live) }
    let leaving = Set(
      try dependents(of: deleted()).filter { $0.unread == nil }.map(\.object.identity)
    )
    for (index, removal) in removals.enumerated() where removal.patch == nil {
      guard let secret = removal.live, secret.isSecret, !secret.isTemporaryHook,
        !Addons.isCopyOfCredential(secret)
      else { continue }
      if let volume = try volume(needing: secret, except: leaving) {
        removals[index].keep()
        removals[index].change.note = "\(TerminalText.escape(volume.title)) may need it"
      } else {
        removals[index].change.losses = [
          Loss(of: secret, "the spec no longer has it", isSideEffect: false)
        ]
      }
    }
    for found in try dependents(of: deleted()) {
      let index = removals.firstIndex { $0.live?.identity == found.root.identity }
      if let index { removals[index].change.losses.append(found.loss) }
    }
    for index in removals.indices {
      removals[index].change.losses += removals[index].finalizerLosses
    }
    return removals
  }

  /// Returns what an update or a replacement destroys.
  func losses(of pending: ObjectComparison.Pending) throws(Query) -> [Loss] {
    let object = pending.object
    if pending.step == .replace { return try losses(replacing: object) }
    guard !pending.lostClaims.isEmpty else { return [] }
    return try objects(in: List(kind: Self.claim, namespace: object.namespace ?? "default"))
      .filter { pending.lostClaims.contains($0.name) }
      .map {
        Loss(of: $0, "\(object.title) shrinks, and has whenScaled: Delete", isSideEffect: true)
      }
  }

  /// Returns the data that is deleted with the live version of a Job or a Pod.
  func losses(replacing object: APIObject) throws(Query) -> [Loss] {
    let place: JSONValue = ["metadata": ["namespace": .string(object.namespace ?? "default")]]
    return try dependents(of: [APIObject(object.content.merging(place), reason: "")])
      .map(\.loss)
  }

  /// Returns a volume that is kept, and whose data may depend on a chart's Secret.
  ///
  /// Controllers and users also create claims for a chart, so every claim in its namespace counts
  /// unless another chart created it.
  private func volume(needing secret: APIObject, except leaving: Set<String>) throws(Query)
    -> APIObject?
  {
    guard !secret.release.isEmpty else { return nil }
    let claims = try objects(in: List(kind: Self.claim, namespace: secret.namespace))
    let own = claims.filter { $0.release.isEmpty || $0.release == secret.release }
    if let claim = own.first(where: { !leaving.contains($0.identity) }) { return claim }
    return try objects(in: List(kind: Self.volume, namespace: nil)).first {
      let volume = VolumeView($0.content)
      return volume.isRetained && volume.claim?.namespace == secret.namespace
    }
  }

  package struct Dependent {
    var object: APIObject
    /// The deleted object whose deletion cascades to this object.
    let root: APIObject
    /// An owner that cannot be read, so that any deleted object may be the root.
    var unread: APIObject?

    var loss: Loss {
      let doubt: String? = unread.map { "it may go too: the API cannot read its owner \($0.title)" }
      return Loss(of: object, doubt ?? "it goes with \(root.title)", isSideEffect: true)
    }
  }

  /// Returns the lists that may have dependents of `deleted`.
  package static func lists(near deleted: [APIObject]) -> [List] {
    // An owner is either in the namespace of its dependents, or cluster-scoped.
    let isEverywhere = deleted.contains { $0.namespace == nil }
    let namespaces: [String?] = isEverywhere ? [nil] : deleted.map(\.namespace).distinct
    let kinds: [String] = [Self.claim, "Secret"] + (isEverywhere ? [Self.volume] : [])
    return namespaces.flatMap { namespace in kinds.map { List(kind: $0, namespace: namespace) } }
  }

  private func dependents(of deleted: [APIObject]) throws(Query) -> [Dependent] {
    guard let near = try? Self.lists(near: deleted).flatMap({ try objects(in: $0) }),
      let found = try? near.compactMap({ try trace($0, to: deleted) })
    else { throw .dependents(deleted) }
    return found
  }

  /// Finds the object in `deleted` whose deletion cascades to `object`, which is deleted once it
  /// has no owner left.
  package func trace(_ object: APIObject, to deleted: [APIObject], seen: [String] = [])
    throws(Query) -> Dependent?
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
      guard let known = owners[owner.identity] else { throw .owner(owner) }
      switch known {
      case .gone: continue
      case .unreadable:
        guard let root = near.first else { return nil }
        found.append(Dependent(object: object, root: root, unread: owner))
      case .live(let live):
        guard var next = try trace(live, to: deleted, seen: seen + [object.identity]) else {
          return nil
        }
        next.object = object
        found.append(next)
      }
    }
    return found.first { $0.unread != nil } ?? found.last
  }

  package func objects(in list: List) throws(Query) -> [APIObject] {
    guard let known = lists[list] else { throw .list(list) }
    return known
  }
}

extension Loss {
  fileprivate init(of object: APIObject, _ detail: String, isSideEffect: Bool) {
    self.init(
      object.isSecret ? .deletedSecret : .deletedVolume,
      TerminalText.escape(object.title),
      detail: TerminalText.escape(detail),
      isSideEffect: isSideEffect
    )
  }
}
