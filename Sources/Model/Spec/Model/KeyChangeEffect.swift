// SPDX-License-Identifier: Apache-2.0

/// The effect on a running cluster of setting, changing or removing a key.
///
/// Texts are sentences for the reference and for plans.
indirect enum KeyChangeEffect: Sendable, Equatable {
  /// The edits that are deferred.
  enum Scope: Sendable, Equatable {
    case every
    /// The key, or an item of its list, is removed.
    case removal
    /// These settings in the key's mapping change.
    case settings([String])
  }

  /// The change is in effect when `up` finishes.
  case applied
  /// The key only controls how commands run, and is not part of the cluster's state.
  case nextRun
  /// `up` applies the change, but something keeps the previous value. The plan warns with this
  /// text, which says how to finish the change.
  case deferred(String, Scope = .every)
  /// `plan` rejects the change. The text is the workaround.
  case refused(String)
  /// `plan` refuses the edits that the text names.
  case limited(String, otherwise: Self = .applied)
  /// A mapping whose keys each define their own effect, or a constant.
  case ofKeys

  static let needsNewCluster: Self = .refused("Make a new cluster.")
  static let needsReset: Self = .refused("Run `kubewright reset --host` first.")
  static let keptByPods: Self = .deferred(
    "Running pods keep the previous value until they are created again, as by `kubewright reboot`."
  )
  static let keptByPackages: Self = .deferred(
    "Installed packages stay until `kubewright reboot --update`."
  )
  static let keptByKubeconfigs: Self = .deferred(
    "Users' kubeconfigs keep the previous address until `kubewright kubeconfig --merge`."
  )

  var deferral: (text: String, scope: Scope)? {
    switch self {
    case .deferred(let text, let scope): (text, scope)
    case .limited(_, let otherwise): otherwise.deferral
    case .applied, .nextRun, .refused, .ofKeys: nil
    }
  }
}
