// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Components
import Manifests
import Objects
import Planner
import Values

/// Applies API objects exactly as `ObjectReader` rendered them for the plan.
struct ObjectApplier: Sendable {
  let reader: ObjectReader

  /// Runs a step of the plan; the health check's time limit is for each hook and rollout.
  func run(_ step: ObjectStep, _ healthCheck: HealthCheck, events: @escaping EventSink) async throws
  {
    try await reader.clients.patient.withAnyAPI { api in
      try await ObjectStepRunner(
        desired: reader.planned(api),
        reusable: reader.reusable,
        isBlind: reader.isBlind,
        timeout: healthCheck.timeout,
        skippedNodes: reader.spec.skippedNodes,
        tolerated: healthCheck.tolerated,
        api: api,
        events: events
      ).run(step)
    }
  }

  /// Writes the data of the add-ons' secrets, if they exist.
  func renewSecrets() async throws {
    let secrets = try reader.wanted(hasForeignDNS: false)[.addons, default: []].filter {
      $0.kind == "Secret"
    }
    try await reader.clients.patient.withAnyAPI { api in
      for secret in secrets {
        let path = "/api/v1/namespaces/\(secret.namespace ?? "default")/secrets/\(secret.name)"
        guard let data = secret.content["data"], let present = try await api.get(path),
          present["data"] != data
        else { continue }
        _ = try await api.merge(["data": data], into: path)
      }
    }
  }
}
