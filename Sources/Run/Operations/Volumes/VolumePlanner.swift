// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Engine
import Findings
import Manifests
import Planner
import Spec
import Values

/// Reads what `kubewright volume` would change, and checks that it can work.
struct VolumePlanner: Sendable {
  let clients: ClusterClients
  let places: VolumeHosts
  let inventory: VolumeInventory
  let fleet: Fleet
  let state: StateDirectory

  func plan(_ request: VolumeOperation.Request) async throws -> VolumeChange {
    let nodes: [NodeView] = try await clients.withAnyAPI { api in
      try await api.skim("/api/v1/nodes") { NodeView($0) }
    }
    var items: [VolumeChange.Item] = []
    for name in request.names { items.append(try await item(name, request, nodes)) }
    let backup: BackupVolumes? = try await self.backup(in: request.source, for: items)
    for (index, item) in items.enumerated() {
      items[index].copy = try backup.map { try copy(of: item.claim, on: item.origin, in: $0.saved) }
    }
    let host: String = try target(request.host, for: items)
    var change = VolumeChange(
      items: items,
      host: host,
      node: places.nodes[host] ?? host,
      pods: try await ClaimPods(of: request.names, in: request.namespace, clients).read(),
      backup: backup
    )
    let found: NodeView? = nodes.first { $0.name == change.node }
    guard found?.isReady == true, found?.isSchedulable == true || change.changing.isEmpty else {
      throw Failure(
        .preflight,
        host: host,
        "cannot run pods now, because its node is not Ready or is cordoned",
        remedy: "repair it, or name another worker with --to"
      )
    }
    let elsewhere: [NodeVolume] = inventory.local.filter {
      $0.isPinned && !$0.nodes.contains(change.node)
    }
    if let fault = change.fault(pinned: Set(elsewhere.map(\.claim))) { throw fault }
    let taken: [String] = inventory.paths(on: host, places, except: items.map(\.object.name))
    for item in change.changing where SavedVolumes.collides(item.path, with: taken) {
      throw Failure(
        .preflight,
        host: host,
        "has another volume in \(TerminalText.escape(item.path)), where \(item.claim) would go",
        remedy:
          "name its claim too, or delete it if nothing needs it; or name another worker with --to"
      )
    }
    for index in items.indices {
      change.items[index].size = try await size(of: items[index], movingTo: host)
    }
    try await volumes(on: host).checkRoom(
      change.changing.map { ($0.path, $0.size) },
      remedy: "make room, or name another worker with --to"
    )
    return change
  }

  func volumes(on host: String) throws -> HostVolumes {
    guard let member = fleet[host] else { throw Failure(.invalidInput, "'\(host)' is not a host") }
    return HostVolumes(member, among: inventory.paths(on: host, places))
  }

  private func item(_ name: String, _ request: VolumeOperation.Request, _ nodes: [NodeView])
    async throws -> VolumeChange.Item
  {
    let title: String = "\(request.namespace)/\(name)"
    let path: String = VolumeBinder.claimPath(namespace: request.namespace, name: name)
    guard let claim = try await clients.withAnyAPI({ try await $0.get(path) }).map(ClaimView.init)
    else {
      let near: String? = NearestSpelling.of(title, among: inventory.local.map(\.claim))
      throw Failure(
        .invalidInput,
        "the cluster has no claim \(title)",
        remedy: near.map { "did you mean \(TerminalText.escape($0))?" }
          ?? "create it and start its pod first, as `kubewright up` does for your charts"
      )
    }
    // Anyone who can create a claim can write another's volume into it, so ask the volume too.
    guard let wanted = claim.volumeName, let found = try await VolumeBinder(clients).find(wanted),
      found.volume.claim?.uid == claim.uid
    else {
      throw Failure(
        .preflight,
        "the claim \(title) has no volume",
        remedy: "start a pod that uses it; `kubectl describe pvc` shows what it waits for"
      )
    }
    guard let volume = NodeVolume(found.volume, among: nodes), let directory = volume.path else {
      throw Failure(.invalidInput, "the storage of \(title) is not a directory on a node")
    }
    let origins: [String] = places.candidates(
      for: inventory.local.first { $0.name == volume.name } ?? volume
    )
    guard origins.count < 2 else {
      throw Failure(
        .preflight,
        "the volume of \(title) is not bound to one node",
        why: "it may be on \(NameList.of(origins))",
        remedy: "run its pod on the node that has the data, and repeat the command"
      )
    }
    let node: NodeView? = nodes.first { places.host(of: $0.name) == origins.first }
    let unpinned: NodeView? = volume.isPinned || origins.isEmpty ? nil : node
    return VolumeChange.Item(
      object: unpinned.map { VolumeBinder.pinning(found.volume, to: $0) } ?? found.volume,
      claim: title,
      path: directory,
      origin: origins.first,
      isReleased: found.isReleased
    )
  }

  private func backup(in source: VolumeOperation.Source?, for items: [VolumeChange.Item])
    async throws -> BackupVolumes?
  {
    switch source {
    case nil: return nil
    case .file(let volumes): return volumes
    case .repository(let reader):
      // The affinity still names a host that has left the spec.
      let origins: [String] = items.flatMap { item in
        item.origin.map { [$0] }
          ?? NodeVolume(any: item.object, among: []).namedNodes.filter {
            $0.wholeMatch(of: #/[a-z0-9][a-z0-9.-]*/#) != nil
          }
      }
      let removed: [String] = (try state.read().removedHosts ?? [:]).keys.sorted()
      return try await OffsiteVolumes(reader: reader, key: OffsiteReader.key(in: state))
        .copies(of: items.map(\.claim), from: origins, or: places.nodes.keys.sorted() + removed)
    }
  }

  private func copy(of claim: String, on host: String?, in saved: SavedVolumes) throws
    -> SavedVolumes.Copy
  {
    let all: [SavedVolumes.Copy] = saved.copies.filter { $0.claim == claim }
    if let copy = all.count == 1 ? all.first : all.first(where: { $0.host == host }) { return copy }
    let names: [String] = saved.copies.map { TerminalText.escape("\($0.claim) on \($0.host)") }
    throw Failure(
      .invalidInput,
      "the backup has no copy of \(claim)",
      why: names.isEmpty ? nil : "it has \(NameList.of(names))",
      remedy: "use another backup"
    )
  }

  private func target(_ named: String?, for items: [VolumeChange.Item]) throws -> String {
    let origins: [String?] = items.map(\.origin).distinct
    let host: String? = named ?? (origins.count == 1 ? origins[0] : nil)
    if let host, places.nodes[host] != nil { return host }
    throw Failure(
      .invalidInput,
      host.map { "'\($0)' is not a worker" } ?? "the volumes have no worker, or not the same one",
      remedy: "name one of \(NameList.of(places.nodes.keys.sorted())) with --to"
    )
  }

  private func size(of item: VolumeChange.Item, movingTo host: String) async throws -> DataSize {
    if let copy = item.copy { return copy.size }
    guard item.origin != host else { return item.size }
    var reason: String = "its node is not a worker of the spec"
    if let origin = item.origin {
      do {
        switch try await volumes(on: origin).measure([item.path]).first {
        case .measured(let size, _): return size
        case .foreign(let text), .failed(let text): reason = text
        case .missing, .copied, nil: reason = "\(TerminalText.escape(item.path)) does not exist"
        }
      } catch let failure as Failure where failure.kind == .unreachable {
        reason = failure.what
      }
    }
    throw Failure(
      .preflight,
      host: item.origin,
      "cannot read the volume of \(item.claim)",
      why: reason,
      remedy: "to take its data from a backup, add --from FILE"
    )
  }
}
