// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values

/// A flag that a component may not have in every version.
struct Flag: Sendable {
  enum Requirement: Sendable {
    /// The cluster needs the flag, so a missing flag is an internal error.
    case required
    /// Only some versions have the flag, and the others work without.
    case ifKnown
  }
  let name: String
  let value: String
  let need: Requirement
  /// Whether the flag may be given several times.
  var isRepeated = false

  static func set(_ name: String, _ value: String) -> Self {
    Self(name: name, value: value, need: .required)
  }

  static func repeated(_ name: String, _ value: String) -> Self {
    Self(name: name, value: value, need: .required, isRepeated: true)
  }

  static func ifKnown(_ name: String, _ value: String) -> Self {
    Self(name: name, value: value, need: .ifKnown)
  }
}

/// The command line of a component: only flags of its version, each with a reason for `explain`.
struct Arguments: Sendable {
  /// `--name=value`, in the order given, followed by the spec's flags, which override ours.
  let words: [String]

  /// - Throws: `Failure` (`internalError`) for a required flag that the minor lacks, a flag without a
  ///   reason, or one given twice.
  init(_ component: KubernetesComponent, at minor: Minor, _ flags: [Flag], user: FlagValues = [:])
    throws
  {
    try self.init(component: component.rawValue, version: minor.description, flags, user) {
      Catalog.standard.has(flag: $0, of: component, at: minor)
    }
  }

  /// Creates the command line of etcd, whose flags depend on its own version.
  init(etcd version: KubernetesVersion, _ flags: [Flag], user: FlagValues = [:]) throws {
    try self.init(component: "etcd", version: version.description, flags, user) {
      Catalog.standard.etcdHas(flag: $0, at: version)
    }
  }

  private init(
    component: String,
    version: String,
    _ flags: [Flag],
    _ user: FlagValues,
    knows: (String) -> Bool
  ) throws {
    var seen: Set<String> = []
    var words: [String] = []
    for flag in flags where user[flag.name] == nil {
      guard seen.insert(flag.name).inserted || flag.isRepeated else {
        throw Failure(.internalError, "--\(flag.name) is given to \(component) twice")
      }
      guard SettingNames(flagsOf: component)?.setting(flag.name)?.reason != nil else {
        throw Failure(.internalError, "--\(flag.name) of \(component) has no documented reason")
      }
      guard knows(flag.name) else {
        guard flag.need == .ifKnown else {
          throw Failure(.internalError, "\(component) \(version) has no flag --\(flag.name)")
        }
        continue
      }
      words.append("--\(flag.name)=\(flag.value)")
    }
    for (name, values) in user.sorted(by: { $0.key < $1.key }) {
      words += values.map { "--\(name)=\($0)" }
    }
    self.words = words
  }
}
