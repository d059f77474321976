// SPDX-License-Identifier: Apache-2.0

import Resources
import Values

/// Describes a host's activity while a step runs.
enum StepActivity {
  /// Returns the activity of the step `id` in `request`.
  static func of(_ id: ResourceID, in request: ApplyRequest) -> String {
    let rest = request.changes.drop { $0.id != id }
    let action = rest.first?.action ?? .update
    guard id.kind == Package.kind, action == .create else { return of(id, action) }
    let packages = rest.filter { $0.id.kind == Package.kind && $0.action == .create }
      .compactMap { change -> Package? in
        guard case .package(let package)? = request.desired.first(where: { $0.id == change.id })
        else { return nil }
        return package
      }
    guard let first = packages.first else { return of(id, action) }
    // The first step installs all packages of its repository.
    let names = packages.filter { $0.repository == first.repository }.map(\.name)
    return "installing \(names.joined(separator: ", ")) (\(first.manager))"
  }

  /// Returns `restarting unit:kubelet.service`.
  static func of(_ id: ResourceID, _ action: Change.Action) -> String {
    let verb =
      switch action {
      case .create: "installing"
      case .update: "changing"
      case .remove: "removing"
      case .start: "starting"
      case .restart: "restarting"
      case .reload: "reloading"
      }
    return "\(verb) \(TerminalText.escape(id.description))"
  }
}
