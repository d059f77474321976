// SPDX-License-Identifier: Apache-2.0

package import Values

extension KubernetesAPI {
  /// The number of objects in one page of a list.
  ///
  /// A node with many images takes more than 20 KB.
  private static let pageSize = 250

  /// The maximum number of times that a list restarts because its continue token expired.
  private static let restartLimit = 5

  /// Returns all objects of the collection at `path`, which may have a query; none if it does not
  /// exist.
  ///
  /// - Throws: `Failure` for any other error than 404.
  package func list(_ path: String) async throws -> [JSONValue] {
    try await list(path) { $0 }
  }

  /// Like `list`, but keeps only what `read` returns for each object.
  ///
  /// It paginates, because a single response with all objects of a large cluster would be too
  /// large.
  package func list<Item>(
    _ path: String,
    _ read: (JSONValue) -> Item
  ) async throws -> [Item] {
    try await versionedList(path, without: [], read).items
  }

  /// Like `list`, but drops the objects' `managedFields`, which make up nearly half of a pod's
  /// JSON.
  package func skim<Item>(_ path: String, _ read: (JSONValue) -> Item) async throws -> [Item] {
    try await versionedList(path, without: Self.managedFields, read).items
  }

  static let managedFields: [String] = ["items", "metadata", "managedFields"]

  /// Like `list`, and also returns the resourceVersion to start a watch from.
  func versionedList<Item>(
    _ path: String,
    without keys: [String],
    _ read: (JSONValue) -> Item
  ) async throws -> (items: [Item], version: String?) {
    var items: [Item] = []
    var rest = ""
    var restarts = 0
    while true {
      let separator = path.contains("?") ? "&" : "?"
      let page =
        "\(path)\(separator)limit=\(Self.pageSize)"
        + (rest.isEmpty ? "" : "&continue=\(rest.percentEncoded)")
      let reply = try await settled { try await send("GET", page) }
      if reply.status == 404 { return ([], nil) }
      // The continue token expires after a few minutes, so start the list again.
      if reply.status == 410, !rest.isEmpty, restarts < Self.restartLimit {
        items = []
        rest = ""
        restarts += 1
        continue
      }
      guard reply.succeeded, let answer = JSONValue.parse(reply.body, without: keys) else {
        throw refused("GET", path, reply)
      }
      items += (answer["items"]?.array ?? []).map(read)
      rest = answer["metadata"]?["continue"]?.string ?? ""
      if rest.isEmpty { return (items, answer["metadata"]?["resourceVersion"]?.string) }
    }
  }

  /// Returns the pods that pass a test of their metadata, for which there is no selector.
  ///
  /// It lists the metadata of all pods, and reads only those that pass.
  package func pods(limit: Int = .max, where passes: (JSONValue) -> Bool) async throws
    -> [JSONValue]
  {
    let type: String = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"
    let listed: [NodePod?] = try await SecureClient.$accepted.withValue("\(type),application/json")
    {
      try await skim("/api/v1/pods") { passes($0) ? NodePod($0) : nil }
    }
    let chosen: [NodePod] = Array(listed.compactMap(\.self).prefix(limit))
    let whole: [JSONValue?] = try await chosen.concurrentMap(limit: 16) {
      try await get("/api/v1/namespaces/\($0.namespace)/pods/\($0.name)")
    }
    return whole.compactMap(\.self).filter(passes)
  }

  /// Returns all nodes, sorted by name.
  package func nodes() async throws -> [NodeStatus] {
    try await skim("/api/v1/nodes") { NodeStatus($0) }.sorted { $0.name < $1.name }
  }

  package static let serverEndpoints: String = "/api/v1/namespaces/default/endpoints/kubernetes"

  /// Returns the addresses of all API servers that run for the cluster.
  package func serverAddresses() async throws -> [IPAddress] {
    let endpoints = try await get(Self.serverEndpoints)
    return (endpoints?["subsets"]?.array ?? []).flatMap { subset in
      (subset["addresses"]?.array ?? []).compactMap { $0["ip"]?.string.flatMap(IPAddress.init) }
    }
  }
}

extension String {
  /// The text, percent-encoded for a URL.
  package var percentEncoded: String {
    utf8.map { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "_"),
        UInt8(ascii: "."):
        String(UnicodeScalar(byte))
      default: "%" + (byte < 16 ? "0" : "") + String(byte, radix: 16, uppercase: true)
      }
    }.joined()
  }
}
