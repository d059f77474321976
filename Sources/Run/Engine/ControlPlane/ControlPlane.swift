// SPDX-License-Identifier: Apache-2.0

import Components
package import Facts
import PKI
package import Planner
import Spec
package import Values

/// The cluster's control plane, which runs on hosts of the spec or in Amazon EKS.
package protocol ControlPlane: Sendable {
  /// Reads only the state directory.
  init(recordedBy stateReader: StateReader) async throws

  /// Finds the control plane, and returns it with the observed state that was read.
  /// - Throws: `Failure` or `Failures`, also for a `PreflightCheck`.
  static func read(
    _ source: ControlPlaneSource,
    after hosts: ObservedState,
    _ stateReader: StateReader
  )
    async throws -> (ObservedState, any ControlPlane)

  /// The cluster's credentials; nil if the state directory does not keep them.
  var keys: ObservedState.Keys? { get }

  var clients: ClusterClients { get }

  func credentials(of host: String, _ facts: HostFacts) -> HostCredentials

  /// Writes credentials and records to the state directory.
  func save(_ observedState: ObservedState, in state: StateDirectory) throws

  /// The operator's kubeconfig.
  func kubeconfig() throws -> Sensitive
}

/// The credentials that a host needs to join a control plane.
package struct HostCredentials {
  var pki = PKIBundle()
  var eks: EKSMembership?
  var certificate: Credential?
  /// Whether the boot script of user data started this run.
  var isBoot = false
}

/// The sources from which a control plane is read.
package enum ControlPlaneSource: Sendable, Equatable {
  /// The state directory and the facts of hosts; missing credentials are generated but not saved.
  case draft(Intent)
  /// Like `draft`, and also the running cluster.
  case live(Intent)
}

extension ClusterSpec {
  var controlPlaneType: any ControlPlane.Type {
    isEKS ? EKSControlPlane.self : SelfManagedControlPlane.self
  }
}
