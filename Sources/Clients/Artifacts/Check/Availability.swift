// SPDX-License-Identifier: Apache-2.0

package import Values

/// Whether a file or an image exists for an architecture.
package struct Availability: Sendable, Equatable, Encodable {
  package enum State: String, Sendable, Encodable {
    case found
    /// The artifact exists, but its digest is not the one in the catalog.
    case differs
    /// The source reports that the artifact does not exist, or has no checksum for it.
    case missing
    /// The source could not be queried.
    case unknown
  }

  /// The binaries in a file, or the name of an image.
  package var name: String
  /// nil if the artifact is the same for all architectures.
  package var architecture: Architecture?
  package var state: State
  /// The URL, path or registry that was asked.
  package var location: String
  /// Why the state is not `found`.
  package var detail: String?
}

extension Availability {
  /// Creates the state of an image in an archive on this machine.
  package init(_ name: String, for architecture: Architecture, foundAt path: String) {
    self = SourceResponse(.found, at: path).of(name, architecture)
  }
}

/// The answer of one source.
struct SourceResponse: Sendable, Equatable {
  var state: Availability.State
  var location: String
  var detail: String?

  init(_ state: Availability.State, at location: String, _ detail: String? = nil) {
    self.state = state
    self.location = location
    self.detail = detail
  }

  /// Creates the response for a failed request.
  init(failed outcome: Download.Outcome, at location: String) {
    self.init(outcome == .absent ? .missing : .unknown, at: location, outcome.reason)
  }

  /// Creates the response for an artifact that exists with `digest`.
  init(digest: String, pinned: Digest?, at location: String) {
    if let pinned, pinned.hex != digest {
      self.init(.differs, at: location, "its digest is \(digest), but Kubewright expects \(pinned)")
    } else {
      self.init(.found, at: location)
    }
  }

  var exists: Bool { state == .found || state == .differs }

  /// Returns the response that decides the result, given the responses of sources in lookup order.
  ///
  /// An artifact is missing only if every source says so.
  static func decisive(_ findings: [Self]) -> Self? {
    findings.first(where: \.exists) ?? findings.first { $0.state == .unknown } ?? findings.first
  }

  func of(_ name: String, _ architecture: Architecture?) -> Availability {
    Availability(
      name: name,
      architecture: architecture,
      state: state,
      location: location,
      detail: detail
    )
  }
}
