// SPDX-License-Identifier: Apache-2.0

package import Values

/// How objects are applied, which depends on the version of the API server.
package enum ApplyMethod: Sendable, Equatable {
  /// The API server merges, and knows which fields Kubewright manages.
  case serverSide
  /// Kubewright merges, with the help of `LastApplied`.
  case merge
}

/// The result of applying an object.
package enum ApplyResult: Sendable, Equatable {
  /// The object after the change; in a dry run, as it would be.
  case applied(JSONValue)
  case refused(Rejection)

  /// Why the API server rejected an object.
  package struct Rejection: Sendable, Equatable {
    package var status: Int
    package var message: String
    /// The invalid field, if the API server names one: `spec.replicas`.
    package var field: String?
    /// Whether the object violates the schema of its kind, for example with an unknown field.
    package var breaksSchema: Bool

    package init(status: Int, message: String, field: String? = nil, breaksSchema: Bool = false) {
      self.status = status
      self.message = message
      self.field = field
      self.breaksSchema = breaksSchema
    }

    /// Whether the object's namespace or kind does not exist (yet).
    package var isNotFound: Bool { status == 404 }
    /// Whether admission or authorization denies the request.
    package var isForbidden: Bool { status == 403 }
    /// Whether validation rejects the value of a field.
    package var isInvalid: Bool { status == 422 && field != nil }
    /// Whether another Service may already use the node port or the address.
    package var isTaken: Bool {
      isInvalid
        && (field?.hasSuffix(".nodePort") == true || field?.hasPrefix("spec.clusterIP") == true)
    }
    /// Whether a webhook does not support dry runs.
    package var rejectsDryRun: Bool {
      status == 400 && (message.contains("dry run") || message.contains("dryRun"))
    }
    /// Whether a retry may succeed, because the server of a webhook or an API is not ready yet.
    package var mayPass: Bool { !breaksSchema && (status == 404 || status == 429 || status >= 500) }
  }
}
