// SPDX-License-Identifier: Apache-2.0

package import Values

/// A system user without login, and a group of the same name.
package struct SystemUser: Sendable, Equatable {
  package var name: String
  package var home: String
  /// The user id, needed if the user's files survive a loss of /etc/passwd; nil if the host
  /// chooses.
  package var uid: Int?
  package var reason: String

  package init(name: String, home: String = "/nonexistent", uid: Int? = nil, reason: String) {
    self.name = name
    self.home = home
    self.uid = uid
    self.reason = reason
  }
}

extension SystemUser: HostResource {
  package static let kind = "user"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: name) }
  package var fingerprint: Digest { Digest(of: name) }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add([label, name], to: "users", definedBy: Self.observing)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    let number = uid.map { ", uid \($0)" } ?? ""
    guard observed.exists else {
      return change(.create, "system user and group without login\(number)")
    }
    guard let uid, observed["value"] != String(uid) else { return nil }
    return change(.update, "uid \(TerminalText.escape(observed["value"] ?? "none")) -> \(uid)")
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    "user \(Shell.command([name, home, uid.map(String.init) ?? "-"])) || return 1\n"
  }

  package static func removal(of entry: ManifestEntry) -> String {
    "remove_user \(Shell.quote(entry.id.name)) || return 1\n"
  }

  private static let observing = Shell.library(PackageResources.observe_users_sh)

  package static let functions = [
    observing,
    Shell.library(PackageResources.users_sh),
  ]
}
