// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Testing
import Values

/// Lists of objects that are together larger than any response may be.
@Suite(
  .enabled(if: RealAPIServer.directory != nil, "KUBEWRIGHT_PROGRAMS has no API server and etcd")
)
struct ListRealBinaryTests {
  @Test func largeObjectsArriveOnceEach() async throws {
    try await RealAPIServer.with { api in
      func fill(_ path: String, count: Int, _ content: (Int) -> JSONValue) async throws {
        let names: [String] = (0..<count).map { "n\(100 + $0)" }
        for (index, name) in names.enumerated() {
          let metadata: JSONValue = ["name": .string(name), "labels": ["large": "yes"]]
          try await api.create(content(index).merging(["metadata": metadata]), in: path)
        }
        let all: String = "\(path)?labelSelector=large"
        await #expect(throws: Failure.self) { try await api.get(all) }
        func name(_ object: JSONValue) -> String { object["metadata"]?["name"]?.string ?? "" }
        #expect(try await api.list(all, name) == names)
        #expect(try await api.list(all, limit: 3, name) == Array(names.prefix(3)))
        #expect(try await api.listMetadata(all, name) == names)
        #expect(try await api.listCached(all).map(name).sorted() == names)
      }
      // Small Secrets come first, so that the pages have grown when the large ones begin.
      let release = JSONValue.string(String(repeating: "QUJD", count: 700_000 / 3))
      try await fill("/api/v1/namespaces/default/secrets", count: 40) {
        ["data": ["release": $0 < 10 ? "QUJD" : release]]
      }
      // The server writes each of these characters as six bytes.
      let markup = JSONValue.string(String(repeating: "<", count: 1_000_000))
      try await fill("/api/v1/namespaces/default/configmaps", count: 3) { _ in
        ["data": ["page": markup]]
      }
    }
  }
}
