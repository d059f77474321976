// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
package import PKI
import Spec
import Values

/// Replaces one of the cluster's certificate authorities, while everything works.
///
/// First everything trusts both CAs, then the new one signs all certificates, then the old one is
/// forgotten. An interrupted run continues.
///
/// After a CA has expired, nothing works that could be kept. Then all services restart with new CAs.
package struct AuthorityReplacement: Sendable {
  private let steps: RotationSteps
  private let name: AuthorityName

  private var session: ClusterSession { steps.session }
  private var store: any CredentialStore { steps.store }

  package init(_ steps: RotationSteps, of name: AuthorityName) {
    self.steps = steps
    self.name = name
  }

  /// What the user must agree to first.
  package var question: String {
    let start: String = "Replace the \(name.rawValue) CA of \(session.cluster.name)?"
    guard name == .cluster else { return "\(start) The control plane restarts, host by host." }
    let sentences: [String?] = [
      start, "Services and all workloads restart in turn, and everybody needs a new kubeconfig.",
      RotationSteps.commandNotice(session.cluster),
    ]
    return sentences.compactMap(\.self).joined(separator: " ")
  }

  /// - Throws: `Failure` or `Failures`; running it again continues.
  package func run() async throws {
    try await steps.run { try await replace() }
  }

  private func replace() async throws {
    let expired = try store.expiredAuthorities(isReplaced: false)
    let begun = try store.expiredAuthorities(isReplaced: true).filter { !expired.contains($0) }
    if !(expired + begun).isEmpty {
      try await replace(expired: expired, begun: begun)
      if (expired + begun).contains(name) { return }
    }
    try await steps.begin(at: try store.rotation(of: name))
    if name == .cluster { try await steps.requireOwnNodes() }
    if try store.rotation(of: name) == .none {
      // Nobody can tell a broken cluster from one that does not trust the new CA.
      try await steps.apply()
      try await steps.change("everything trusts a new \(name.rawValue) CA too") {
        try store.trustNew(name, in: session.cluster)
      }
    }
    if try store.rotation(of: name) == .trusted {
      try await steps.apply(needsAll: name == .cluster)
      if name == .cluster {
        try await steps.restartWorkloads(so: .newCA)
      }
      try await steps.change("the new CA signs all certificates") { try store.signWithNew(name) }
    }
    try await steps.apply(needsAll: name == .cluster)
    try await steps.change("nothing trusts the old CA any more") { try store.distrustOld(name) }
    try await steps.apply()
  }

  /// Replaces all CAs that have expired: those of one cluster usually expire together.
  ///
  /// `begun` are those that an interrupted run has replaced in the state folder.
  private func replace(expired: [AuthorityName], begun: [AuthorityName]) async throws {
    if !expired.isEmpty {
      let names = expired.map(\.rawValue).joined(separator: ", ")
      try await steps.change("new CAs sign all certificates, because these have expired: \(names)")
      {
        for name in expired {
          try store.trustNew(name, in: session.cluster)
          try store.signWithNew(name)
        }
      }
    }
    if expired.isEmpty {
      try await steps.begin(at: .signing)
    } else {
      try await steps.applyAgreed()
    }
    if (expired + begun).contains(.cluster) {
      try await steps.restartWorkloads(so: .newCA, isRepair: true)
    }
    try await steps.change("the old CAs are forgotten") {
      for name in expired + begun { try store.distrustOld(name) }
    }
    try await steps.apply()
  }
}
