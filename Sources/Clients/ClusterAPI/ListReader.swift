// SPDX-License-Identifier: Apache-2.0

import Values

/// Reads a collection in pages that each fit into one response, whatever the size of its objects.
///
/// An API server limits a page only by its number of objects, so that number follows the size of
/// the previous page. Source: kubernetes.io, "Kubernetes API Concepts", retrieving large results
/// sets in chunks.
struct ListReader {
  let api: KubernetesAPI
  /// The collection, which may have a query.
  let path: String
  /// The key path of the arrays in each object that are not parsed.
  var skipped: [String] = []
  /// The number of objects after which the list ends.
  var limit: Int = .max
  /// Whether the server may answer from its cache, which ignores the size of a page.
  var mayBeStale: Bool = false

  private static let mostObjects: Int = 250

  /// The intended size of a page, which leaves room for larger objects than the previous ones.
  private static let pageBytes: Int = SecureClient.largestReply / 2

  /// The maximum number of times that a list restarts because its continue token expired.
  private static let restartLimit: Int = 5

  /// Secrets and ConfigMaps often have 1 MiB, and the server holds a whole page in memory.
  private var firstSize: Int {
    let collection: Substring = path.prefix { $0 != "?" }
    return ["/secrets", "/configmaps"].contains(where: collection.hasSuffix) ? 8 : Self.mostObjects
  }

  /// Returns what `read` makes of each object, and the resourceVersion to start a watch from.
  ///
  /// Only one page is in memory at a time. A collection that does not exist is empty.
  func all<Item>(_ read: (JSONValue) -> Item) async throws -> (items: [Item], version: String?) {
    var items: [Item] = []
    var version: String?
    var size: Int = firstSize
    var position: String = mayBeStale ? "&resourceVersion=0" : ""
    var restarts: Int = 0
    while true {
      size = min(size, limit - items.count)
      let page: String = "\(path)\(path.contains("?") ? "&" : "?")limit=\(size)\(position)"
      let reply: SecureClient.Reply
      do {
        reply = try await api.settled { try await api.send("GET", page) }
      } catch let failure as Failure where failure.status == SecureClient.tooLarge && size > 1 {
        size = max(1, size / 8)
        if version == nil, items.isEmpty { position = "" }
        continue
      }
      if reply.status == 404 { return ([], nil) }
      let answer: JSONValue? = JSONValue.parse(
        reply.body,
        without: skipped.isEmpty ? [] : ["items"] + skipped
      )
      let rest: String = answer?["metadata"]?["continue"]?.string ?? ""
      position = rest.isEmpty ? "" : "&continue=\(rest.percentEncoded)"
      // A token expires after a few minutes. The refusal offers one for the remaining objects as
      // they are now, so that a slow list ends too. Without that offer, the list starts again.
      if reply.status == 410, restarts < Self.restartLimit {
        if rest.isEmpty { (items, version) = ([], nil) }
        restarts += 1
        continue
      }
      guard reply.succeeded, let answer else { throw api.refused("GET", path, reply) }
      let objects: [JSONValue] = answer["items"]?.array ?? []
      items += objects.prefix(limit - items.count).map(read)
      version = version ?? answer["metadata"]?["resourceVersion"]?.string
      if rest.isEmpty || items.count == limit { return (items, version) }
      let fitting: Int = max(1, objects.count) * Self.pageBytes / reply.body.count
      size = max(1, min(fitting, size * 4, Self.mostObjects))
    }
  }
}
