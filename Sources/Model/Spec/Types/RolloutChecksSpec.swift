// SPDX-License-Identifier: Apache-2.0

/// The checks that must pass before the next host is disrupted.
package struct RolloutChecksSpec: Sendable, Equatable {
  package var workloads: [WorkloadName] = []
  /// A shell command for the operator's machine.
  package var command: String?
  /// The timeout in seconds, for the workloads and for the command separately.
  package var timeout = 1800

  package init() {}
}

/// A Deployment, StatefulSet or DaemonSet: `NAMESPACE/KIND/NAME`.
package struct WorkloadName: Sendable, Equatable, CustomStringConvertible {
  package enum Kind: String, Sendable {
    case deployment, statefulset, daemonset
  }

  package let namespace: String
  package let kind: Kind
  package let name: String

  package init?(_ text: String) {
    func isName(_ part: Substring) -> Bool {
      func isLetterOrDigit(_ character: Character?) -> Bool {
        character.map { $0.isASCII && ($0.isLowercase || $0.isNumber) } == true
      }
      return isLetterOrDigit(part.first) && isLetterOrDigit(part.last)
        && part.allSatisfy { isLetterOrDigit($0) || $0 == "-" || $0 == "." }
    }
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 3, isName(parts[0]), isName(parts[2]),
      let kind = Kind(rawValue: String(parts[1]))
    else { return nil }
    namespace = String(parts[0])
    self.kind = kind
    name = String(parts[2])
  }

  package var description: String { "\(namespace)/\(kind.rawValue)/\(name)" }
}
