// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Engine
import PKI
import Spec
import Values

/// Signs approved certificate signing requests with the cluster CA's key on this machine.
package struct SigningOperation: Sendable {
  /// A certificate to sign, as the operator confirms it.
  package struct Proposal: Sendable {
    package let name: String
    package let requester: String
    package let signer: String
    package let subject: String
    package let names: [String]
    package let seconds: Int
  }

  private let session: ClusterSession

  package init(_ session: ClusterSession) {
    self.session = session
  }

  /// Signs the named requests, or all approved ones, if `confirm` returns.
  ///
  /// Requests that break the rules of their signer are marked as failed.
  /// - Returns: the names of the signed requests.
  /// - Throws: `Failures` with the requests that were not signed, after signing the others.
  package func run(
    _ names: [String],
    confirm: ([Proposal]) async throws -> Void
  ) async throws -> [String] {
    let signer = try await RecordedKeys(session: session).signer()
    let clients = try await session.stateReader.recordedControlPlane().clients
    guard let objects = try await clients.withAnyAPI({ try await SigningRequestAPI($0).all() })
    else {
      throw Failure(
        .invalidInput,
        "this command needs Kubernetes 1.19 or newer",
        remedy: "set spec.pki.requestSigner to controller-manager"
      )
    }
    var valid: [(request: SigningRequest, content: SigningRequest.Content)] = []
    var invalid: [(request: SigningRequest, reason: String)] = []
    for request in try Self.choose(names, from: objects.map(SigningRequest.init)) {
      do throws(SigningRequest.Fault) {
        valid.append((request, try request.content(in: session.cluster)))
      } catch { invalid.append((request, error.reason)) }
    }
    if !valid.isEmpty {
      try await confirm(
        valid.map { request, content in
          Proposal(
            name: request.name,
            requester: request.requester,
            signer: request.signerName,
            subject: content.subject.description,
            names: content.names,
            seconds: signer.lifetime(of: content)
          )
        }
      )
    }
    return try await Self(session.current()).answer(valid, invalid)
  }

  /// Reads the CA again, because a rotation may have replaced it while the user was asked.
  private func answer(
    _ valid: [(request: SigningRequest, content: SigningRequest.Content)],
    _ invalid: [(request: SigningRequest, reason: String)]
  ) async throws -> [String] {
    let signer: ClusterSigner = try await RecordedKeys(session: session).signer()
    let clients: ClusterClients = try await session.stateReader.recordedControlPlane().clients
    let failures = try await clients.withAnyAPI { api in
      let requests = SigningRequestAPI(api)
      var failures: [Failure] = []
      for (request, content) in valid {
        if try await requests.issue(signer.certificate(for: content), for: request.object) {
          await session.events(.note("signed \(Excerpt.quoted(request.name))"))
          continue
        }
        failures.append(Self.unsigned(request, "it has changed meanwhile", "run the command again"))
      }
      for (request, reason) in invalid {
        _ = try await requests.fail(request.object, because: reason)
        failures.append(Self.unsigned(request, reason, "its client has to make another request"))
      }
      return failures
    }
    guard failures.isEmpty else { throw Failures(failures) }
    return valid.map(\.request.name)
  }

  private static func choose(_ names: [String], from all: [SigningRequest]) throws
    -> [SigningRequest]
  {
    for name in names {
      let remedy = "see `kubectl get csr`; `kubectl certificate approve NAME` approves a request"
      guard let request = all.first(where: { $0.name == name }) else {
        throw Failure(.invalidInput, "there is no request \(Excerpt.quoted(name))", remedy: remedy)
      }
      guard request.signer != nil else {
        let why = "it is for the signer \(Excerpt.quoted(request.signerName))"
        throw unsigned(request, why, "use the controller that signs for that name")
      }
      guard request.state == .approved else {
        throw unsigned(request, "it is \(request.state.rawValue)", remedy)
      }
    }
    return all.filter {
      $0.signer != nil && $0.state == .approved && (names.isEmpty || names.contains($0.name))
    }
  }

  private static func unsigned(_ request: SigningRequest, _ why: String, _ remedy: String)
    -> Failure
  {
    Failure(.step, "cannot sign \(Excerpt.quoted(request.name))", why: why, remedy: remedy)
  }
}
