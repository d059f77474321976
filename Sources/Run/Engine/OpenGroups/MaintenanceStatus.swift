// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Essentials
package import Planner
package import Values

/// The status that `kubewright maintain` publishes in a ConfigMap for all operators.
///
/// It changes too often for the shared state, and nothing breaks if it is lost.
package struct MaintenanceStatus: Sendable {
  private static let collection: String = "/api/v1/namespaces/kube-system/configmaps"
  private static let name: String = "kubewright-maintenance"

  /// Each key of the ConfigMap has one value, in JSON.
  package enum Key: String, Sendable {
    case heartbeat, notes, repairs, errors, patches, patchDelay, unlistedSince, rebooted, userData
  }

  private let data: JSONValue?

  package init(readFrom clients: ClusterClients) async throws {
    data = try await clients.withAnyAPI { try await $0.get("\(Self.collection)/\(Self.name)") }?[
      "data"
    ]
  }

  private func value<Value: Decodable>(_ key: Key) -> Value? {
    data?[key.rawValue]?.string.flatMap {
      try? JSONDecoder().decode(Value.self, from: Data($0.utf8))
    }
  }

  /// When the service has last reported; nil if it has never run.
  package var heartbeat: Timestamp? { value(.heartbeat).map { Timestamp(seconds: $0) } }
  package var notes: [MachineNote] { value(.notes) ?? [] }
  package var repairs: MemberRepairs { value(.repairs) ?? MemberRepairs() }
  /// The last error of each failing job, by job name.
  package var errors: [String: String] { value(.errors) ?? [:] }
  package var patches: PatchChoice { value(.patches) ?? PatchChoice() }
  /// Why the last attempt at a patch or a reboot was postponed.
  package var patchDelay: String? { value(.patchDelay) }
  /// Since when no source has named the newest patch.
  package var unlistedSince: Timestamp? { value(.unlistedSince).map { Timestamp(seconds: $0) } }
  /// The members that still needed a reboot after the last reboots.
  package var rebooted: [String] { value(.rebooted) ?? [] }
  /// What `render` has written last, by group name.
  package var userData: [String: RenderedUserData] { value(.userData) ?? [:] }

  /// Whether the service, which reports once a minute, is running.
  package var isLive: Bool {
    heartbeat.map { Timestamp.now().seconds - $0.seconds <= 300 } ?? false
  }

  package static func write(_ value: some Encodable, as key: Key, to clients: ClusterClients)
    async throws
  {
    let text: String = String(decoding: try JSONEncoder().encode(value), as: UTF8.self)
    let data: JSONValue = .object([key.rawValue: .string(text)])
    try await clients.withAnyAPI { api in
      do {
        _ = try await api.merge(["data": data], into: "\(collection)/\(name)")
      } catch let failure as Failure where failure.status == 404 {
        try await api.create(["metadata": ["name": .string(name)], "data": data], in: collection)
      }
    }
  }
}
