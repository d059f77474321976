// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Values

@testable import Planner

/// What `up` says about hosts with these facts.
enum Preflight {
  static func faults(
    cluster: ClusterSpec,
    facts: [String: HostFacts],
    instanceProblems: [String: String] = [:]
  ) -> [Failure] {
    var observedState = ObservedState(cluster)
    observedState.facts = facts
    observedState.givenMachines.instanceProblems = instanceProblems
    do { return try PreflightCheck.failures(.hosts, of: observedState, for: .up) } catch {
      return [Failure(.internalError, "\(error)")]
    }
  }

  static func warnings(
    cluster: ClusterSpec,
    facts: [String: HostFacts],
    hosts: [HostState] = [],
    manifests: [String: [ManifestEntry]] = [:]
  ) -> [String] {
    var observedState = ObservedState(cluster)
    observedState.facts = facts
    observedState.hosts = hosts
    observedState.manifests = manifests
    return MachineChecks.warnings(observedState)
  }
}
