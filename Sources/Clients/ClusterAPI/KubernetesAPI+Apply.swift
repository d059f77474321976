// SPDX-License-Identifier: Apache-2.0

package import Manifests
package import Values

extension KubernetesAPI {
  /// Applies `object` at `path`, or only checks the change if `isDryRun` is true.
  ///
  /// `present` is the current object, or nil if there is none. `warn` gets the server's warnings
  /// about an object that it accepts.
  ///
  /// - Throws: `Failure` if the server cannot be reached or denies access, as it may on EKS.
  package func apply(
    _ wanted: APIObject,
    at path: String,
    present: JSONValue?,
    by method: ApplyMethod,
    isDryRun: Bool = false,
    warn: @Sendable ([String]) async -> Void = { _ in }
  ) async throws -> ApplyResult {
    let object = wanted.recordingOwnership(of: present)
    let dryRun = isDryRun ? "&dryRun=All" : ""
    // Older API servers ignore fieldValidation.
    let query = "?fieldManager=\(ApplySet.manager)&fieldValidation=Strict\(dryRun)"
    // An object with the last-applied annotation stays on merge patches, because server-side apply
    // would not delete the fields that have been removed from it since.
    let method = present.map(LastApplied.isAnnotated) == true ? .merge : method
    let reply: SecureClient.Reply
    switch (method, present) {
    case (.serverSide, _):
      reply = try await settled {
        try await send(
          "PATCH",
          "\(path)\(query)&force=true",
          body: object.encoded,
          contentType: "application/apply-patch+yaml"
        )
      }
    case (.merge, let present?):
      reply = try await send(
        "PATCH",
        path + query,
        body: LastApplied.patch(object, onto: present).encoded,
        contentType: "application/merge-patch+json"
      )
    case (.merge, nil):
      let collection = String(path[..<(path.lastIndex(of: "/") ?? path.endIndex)])
      reply = try await send(
        "POST",
        collection + query,
        body: LastApplied.annotated(object).encoded
      )
    }
    if reply.succeeded, let answer = JSONValue.parse(reply.body) {
      if !reply.warnings.isEmpty { await warn(reply.warnings) }
      return .applied(answer)
    }
    // Quotas and admission policies also answer with 403. For the user's objects and ApplySet
    // members, it is therefore returned as a rejection instead of thrown as an access error.
    if reply.status == 401 || reply.status == 403 && !wanted.isFromUser && !wanted.isMember {
      throw refused("PATCH", path, reply)
    }
    return .refused(ApplyResult.Rejection(reply, to: object))
  }
}
