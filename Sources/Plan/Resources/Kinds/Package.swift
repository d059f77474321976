// SPDX-License-Identifier: Apache-2.0

package import Values

/// A package of the host's package manager.
///
/// Kubewright installs it if it is missing, and removes it only if Kubewright installed it and no
/// other package needs it. The same applies to the dependencies installed with it. A package is
/// upgraded only together with the binary named in its `PackageUpgrade`. An installation fails if
/// it would remove one of the host's own packages.
package struct Package: Sendable, Equatable {
  package var name: String
  package var manager: String
  /// A command that the package provides; if the host already has it, the package is skipped.
  ///
  /// Installing the distribution's package anyway could remove another vendor's package.
  package var binary: String?
  /// Whether the package is installed only if `binary` is still missing after the earlier packages.
  ///
  /// Where an earlier package provides the command, this package may not even exist.
  package var isFallback = false
  /// A kernel module that this RPM provides; if the running kernel lacks it, the version for that
  /// kernel is installed.
  package var kernelModule: String?
  /// The file of the package's repository, if an earlier step installs it.
  package var repository: String?
  /// A unit that the package would start, but that must not run.
  package var idle: String?
  /// The rule for upgrading the package to a new minor version; nil if it is never upgraded.
  package var upgrade: PackageUpgrade?
  package var reason: String

  package init(
    name: String,
    manager: String,
    binary: String? = nil,
    repository: String? = nil,
    idle: String? = nil,
    upgrade: PackageUpgrade? = nil,
    reason: String
  ) {
    self.name = name
    self.manager = manager
    self.binary = binary
    self.repository = repository
    self.idle = idle
    self.upgrade = upgrade
    self.reason = reason
  }

  /// A key shared by the packages that one run of the package manager can install together.
  var batch: String {
    let isAlone: Bool = isFallback || kernelModule != nil
    return "\(manager) \(repository ?? "") \(idle ?? "") \(isAlone ? name : "")"
  }
}

/// Ties a package's minor version upgrade to that of a binary, such as CRI-O's to the kubelet's.
package struct PackageUpgrade: Sendable, Equatable {
  package var minor: Minor
  /// The path of the binary, which prints its release if it is called with `--version`.
  package var binary: String
  package var binaryMinor: Minor

  package init(minor: Minor, binary: String, binaryMinor: Minor) {
    self.minor = minor
    self.binary = binary
    self.binaryMinor = binaryMinor
  }

  /// Returns the package's installed minor version if both the package and the binary are older
  /// than their targets.
  ///
  /// `versions` are the package's version and the output of the binary, such as
  /// `1.36.2-1.1 Kubernetes v1.36.4`.
  func previous(in versions: String) -> Minor? {
    let words = versions.split(separator: " ")
    guard words.count > 1, let first = words.first, let last = words.last,
      let previous = Self.minor(of: first), previous < minor,
      let previousBinaryMinor = Self.minor(of: last), previousBinaryMinor < binaryMinor
    else { return nil }
    return previous
  }

  /// Returns the minor of a version such as `v1.36.4`, `1.36.2-1.1` or `1:1.36.2~rc1`.
  private static func minor(of version: Substring) -> Minor? {
    let bare = version.split(separator: ":").last ?? ""
    let numbers = (bare.hasPrefix("v") ? bare.dropFirst() : bare)
      .prefix { $0.isNumber || $0 == "." }
    return Minor(numbers.split(separator: ".").prefix(2).joined(separator: "."))
  }
}

extension Package: HostResource {
  package static let kind = "package"

  /// The file with the variables of a proxy for the package manager; packages.sh reads it.
  package static let proxySettings = "/etc/kubewright-proxy.env"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: name) }
  package var manifestFields: [String] {
    var fields: [String] = ["manager=\(manager)"]
    if let idle { fields.append("idle=\(idle)") }
    if let kernelModule { fields.append("module=\(kernelModule)") }
    return fields
  }
  package var prior: PriorState { idle.map { .mask($0) } ?? .nothing }
  package var fingerprint: Digest { Digest(of: "\(manager)\0\(name)") }

  package func observe(as label: String, in script: inout ObservationScript) {
    if let kernelModule {
      script.add([label, kernelModule], to: "packages_modules", definedBy: Self.observing)
      return
    }
    script.add(
      [label, name, binary ?? "-"],
      to: "packages_\(family)",
      definedBy: Self.observing
    )
    if let upgrade {
      script.add(
        [label, name, upgrade.binary],
        to: "versions_\(family)",
        definedBy: Self.observing
      )
    }
  }

  private var family: String { kernelModule == nil ? Self.family(of: manager) : "modules" }

  private static func family(of manager: String) -> String { manager == "apt" ? "deb" : "rpm" }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    guard observed.exists else {
      return change(.create, "install with \(manager)" + (isFallback ? ", if it is needed" : ""))
    }
    guard let upgrade, let previous = upgrade.previous(in: observed["value"] ?? "") else {
      return nil
    }
    return change(.update, "\(previous) -> \(upgrade.minor)")
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    let start =
      "leaving=\(Shell.quote(context.leavingPackages.joined(separator: " ")))\n" + preparation
    if change.action == .update, let upgrade {
      let words = [
        manager, name, upgrade.minor.description, upgrade.binary, upgrade.binaryMinor.description,
      ]
      return start + "upgrade_\(family) \(Shell.command(words)) || return 1\n"
    }
    // Mask the unit only when Kubewright installs the package, so that a service that was there
    // before keeps running.
    let mask = idle.map { "systemctl mask \(Shell.quote($0)) || return 1\n" } ?? ""
    // The first step installs the whole batch, which saves time. Packages from a repository that a
    // later step adds are in another batch, because one unavailable package fails the whole
    // installation.
    let names = [name] + (context.packages[batch] ?? []).filter { $0 != name }
    let skip = binary.map { "! command -v \(Shell.quote($0)) || return 0\n" }
    return (isFallback ? skip ?? "" : "") + mask + start
      + "install_\(family) \(Shell.command([manager] + names)) || return 1\n"
  }

  /// The statement that lets the package manager use the repository.
  private var preparation: String {
    guard let repository else { return "" }
    switch manager {
    // zypper's automatic key import would trust the keys of all repositories, so import only this
    // one.
    case "zypper": return "import_key \(Shell.quote(repository)) || return 1\n"
    case "yum": return "forget_lists \(Shell.quote(repository)) || return 1\n"
    default: return ""
    }
  }

  package static func removal(of entry: ManifestEntry) -> String {
    let manager = entry["manager"] ?? "apt"
    let unmask = entry["@prior"] == "masked" ? nil : entry["idle"]
    let family: String = entry["module"] == nil ? Self.family(of: manager) : "modules"
    return "remove_\(family) \(Shell.command([manager, entry.id.name])) || return 1\n"
      + (unmask.map { "systemctl unmask \(Shell.quote($0)) || return 1\n" } ?? "")
  }

  static let observing = Shell.library(PackageResources.observe_packages_sh)

  package static let functions = [
    observing,
    Shell.library(PackageResources.packages_sh),
  ]
}
