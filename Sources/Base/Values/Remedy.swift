// SPDX-License-Identifier: Apache-2.0

/// The suggested fix for a failure: a sentence, and the actions that it names.
///
///     Remedy("run \(.resetHost(name)), then `kubewright up`")
///
/// Each action renders its own text, so the message and the machine-readable actions always agree.
package struct Remedy: Sendable, Equatable, ExpressibleByStringInterpolation {
  package enum Action: Sendable, Equatable {
    case runAgain
    case resetHost(String)
    /// Reset a host that today's spec does not have.
    case resetDepartedHost(String)
    /// Restore with the data of the member on this host.
    case restoreFrom(String)
    /// Restore from a different host than the one that the user named.
    case nameSurvivor
    case restoreBackup
    case repeatRestore
    case giveEtcdRole([String])
    case keepControlPlaneRole([String])
    case restorePreviousRoles
    /// Add the hosts that hold etcd's data back to the spec; the list names the known ones.
    case returnHosts([String])
    case setRelease(Minor)
    /// Replace the certificate authority with this name.
    case replaceAuthority(String)

    var text: String {
      switch self {
      case .runAgain: "run the same command again"
      case .resetHost(let host): "`kubewright reset --host \(host)`"
      case .resetDepartedHost(let host):
        "`kubewright reset -f OLD.yaml --host \(host)` with a spec that has it"
      case .restoreFrom(let host): "`kubewright restore --from \(host)`"
      case .nameSurvivor: "name a host whose member has survived"
      case .restoreBackup: "`kubewright restore BACKUP`"
      case .repeatRestore: "the same `kubewright restore` again"
      case .giveEtcdRole(let hosts): "give \(hosts.joined(separator: ", ")) the role etcd"
      case .keepControlPlaneRole(let hosts):
        "let \(hosts.joined(separator: ", ")) keep the role control-plane"
      case .restorePreviousRoles: "restore the previous roles in the spec"
      case .returnHosts: "put the hosts that held the data back into the spec"
      case .setRelease(let minor): "set kubernetes.version to a release of \(minor)"
      case .replaceAuthority(let name): "`kubewright certs rotate-ca \(name)`"
      }
    }
  }

  package private(set) var text = ""
  /// The actions, in the order in which the sentence names them.
  package private(set) var actions: [Action] = []

  package init(stringLiteral text: String) {
    self.text = text
  }

  package init(stringInterpolation: StringInterpolation) {
    self = stringInterpolation.remedy
  }

  package struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var remedy: Remedy = ""

    package init(literalCapacity: Int, interpolationCount: Int) {}

    package mutating func appendLiteral(_ text: String) { remedy.text += text }

    package mutating func appendInterpolation(_ value: some CustomStringConvertible) {
      remedy.text += value.description
    }

    package mutating func appendInterpolation(_ action: Action) {
      remedy.text += action.text
      remedy.actions.append(action)
    }

    package mutating func appendInterpolation(_ part: Remedy) {
      remedy.text += part.text
      remedy.actions += part.actions
    }
  }
}
