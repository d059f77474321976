// SPDX-License-Identifier: Apache-2.0

package import Values

/// The identity that a script expects of the machine it runs on.
///
/// An address may point to a different machine at any time, even between two scripts of a run.
package struct HostGuard: Sendable, Equatable {
  package enum Machine: Sendable, Equatable {
    /// Any machine of the cluster will do.
    case any
    /// The run has not probed the machine. If the machine has an identity, it must have this host
    /// name.
    case named(String)
    /// The probe has found no identity, and the run may give it this ID.
    case new(id: String)
    /// The probe has found this ID.
    case known(id: String)
  }

  /// The text that a script prints when the guard refuses to run it and exits with
  /// `HostScript.foreignExitCode`.
  package static let refusal: String = "kubewright-mistaken"
  /// The lines around the script inside a guard.
  package static let opening: String = "\n# The guarded script begins.\n"
  package static let closing: String = "\n# The guarded script ends.\n"

  private static let flash: String = FlashImage.mountPoint + HostScript.stateDirectory
  private static let library: String =
    "state=\(HostScript.stateDirectory) flash=\(flash)\n"
    + Shell.library(PackageResources.identity_sh)

  private let cluster: String
  private let owner: Digest?
  package let machine: Machine
  private let home: StateLocation?

  /// Creates a guard for the cluster whose first CA has the digest `owner`.
  ///
  /// Set `isOnFlash` if the host loses its root file system at every boot, and so keeps its state
  /// directory on flash. `image` is the flash image that holds the directory, if there is one.
  package init(
    cluster: String,
    owner: Digest?,
    machine: Machine,
    isOnFlash: Bool = false,
    image: FlashImage? = nil
  ) {
    self.cluster = cluster
    self.owner = owner
    self.machine = machine
    home = isOnFlash ? StateLocation(target: Self.flash, image: image) : nil
  }

  private var check: String {
    let expected: [String] =
      switch machine {
      case .any: ["", "", ""]
      case .named(let host): ["", host, ""]
      case .new(let id): [id, "", ""]
      case .known(let id): [id, "", "required"]
      }
    return Shell.command(["recognize", owner?.hex ?? ""] + expected)
  }

  /// Returns `script` preceded by an owner and identity check that takes no lock and writes
  /// nothing.
  package func checked(_ script: String) -> String {
    "(\nLC_ALL=C\n\(Self.library)\n\(check)\n) </dev/null || exit\(Self.opening)\(script)"
  }

  /// Returns a script that runs `script` under the host's lock, after a check of cluster, owner and
  /// identity.
  ///
  /// Output and exit code are those of `script`, which must not take the lock itself. Nothing runs
  /// if the script arrives truncated. The check also runs before locking, so that the lock and its
  /// directory are never created on the wrong machine.
  package func locked(_ script: String) -> String {
    """
    \(ChangeScript.cutOffTrap)
    {
    \(Shell.setting)
    \(Self.library)
    \(HostScript.lockFunctions)
    \(Shell.library(PackageResources.guarded_sh))
    guarded() (
    :\(Self.opening)\(script)\(Self.closing))
    trap - EXIT
    \(check)
    \(home?.settling ?? "")
    hold_host \(Shell.quote(Manifest.header(cluster: cluster)))
    \(check)
    guarded; exit; } </dev/null

    """
  }

  /// Returns the statement for `locked` that gives a machine its ID and its host's name.
  package static func identifying(_ host: String, as id: String) -> String {
    Shell.command(["identify", id, host])
  }
}
