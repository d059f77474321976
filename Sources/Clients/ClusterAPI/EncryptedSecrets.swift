// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// The Secrets in etcd, by whether one key has encrypted them.
package struct EncryptedSecrets: Sendable {
  package private(set) var count: Int = 0
  /// `NAMESPACE/NAME` of those that have another key, or none.
  package private(set) var others: [String] = []

  private static let prefix: String = "/registry/secrets/"
  /// The gateway of etcd 3.2 and 3.3 refuses answers of more than 4 MiB.
  private static let pageBytes: Int = 2 << 20

  /// Reads all Secrets, in pages whose length follows the size of the previous one.
  package init(in etcd: EtcdAPI, key: String) async throws {
    func text(_ bytes: Data) -> JSONValue { .string(bytes.base64EncodedString()) }
    let end = Data((Self.prefix.dropLast() + "0").utf8)
    var start = Data(Self.prefix.utf8)
    var size: Int = 8
    while true {
      let page: JSONValue
      do {
        page = try await etcd.call(
          "kv/range",
          ["key": text(start), "range_end": text(end), "limit": .string(String(size))],
          deadline: .seconds(60)
        )
      } catch let failure as Failure where failure.kind == .step && size > 1 {
        size = max(1, size / 8)
        continue
      }
      var bytes: Int = 1
      let first: Data = start
      for item in page["kvs"]?.array ?? [] {
        let (name, value): (Data, Data) = (
          try Self.field("key", of: item), try Self.field("value", of: item)
        )
        add(
          String(decoding: name.dropFirst(Self.prefix.utf8.count), as: UTF8.self),
          value,
          key: key
        )
        start = name + [0]
        bytes += value.count
      }
      guard page["more"]?.bool == true else { return }
      guard first.lexicographicallyPrecedes(start) else { throw Self.garbled }
      size = max(1, min(size * Self.pageBytes / bytes, size * 4, 2000))
    }
  }

  /// Makes an API server store a Secret with its current key, unless the Secret is gone.
  ///
  /// An empty patch does that, so the content does not travel. Source: `stale` in GuaranteedUpdate
  /// of k8s.io/apiserver/pkg/storage/etcd3.
  package static func rewrite(_ secret: String, through api: KubernetesAPI) async throws {
    let parts: [String] = secret.split(separator: "/").map { String($0).percentEncoded }
    guard parts.count == 2 else { throw garbled }
    let type: String = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"
    do {
      _ = try await SecureClient.$accepted.withValue("\(type),application/json") {
        try await api.merge([:], into: "/api/v1/namespaces/\(parts[0])/secrets/\(parts[1])")
      }
    } catch let failure as Failure where failure.status == 404 {}
  }

  private mutating func add(_ name: String, _ value: Data, key: String) {
    count += 1
    // The value starts with `k8s:enc:secretbox:v1:key2:`.
    let fields: [Data] = value.prefix(512).split(separator: UInt8(ascii: ":"))
    if !value.starts(with: "k8s:enc:".utf8) || fields.dropFirst(4).first != Data(key.utf8) {
      others.append(name)
    }
  }

  private static func field(_ name: String, of item: JSONValue) throws -> Data {
    guard let bytes = item[name]?.string.flatMap({ Data(base64Encoded: $0) }) else { throw garbled }
    return bytes
  }

  private static let garbled = Failure(.step, "etcd's list of secrets has an unknown format")
}
