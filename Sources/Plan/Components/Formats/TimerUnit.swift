// SPDX-License-Identifier: Apache-2.0

import Resources
import Values

/// A service that a timer of the same name starts at intervals.
struct TimerUnit: Sendable {
  var service: UnitFile
  /// The description of the timer.
  var description: String
  /// The time until the first run, such as `1min`.
  var delay: String
  /// The time from one run to the next.
  var interval: String
  var reason: String

  var resources: [Resource] {
    let name = service.name.replacing(".service", with: ".timer")
    let timer = Resource.file(
      File(
        path: "\(UnitFile.directory)/\(name)",
        text: """
          # Written by kubewright.
          [Unit]
          Description=\(description)

          [Timer]
          OnActiveSec=\(delay)
          OnUnitActiveSec=\(interval)

          [Install]
          WantedBy=timers.target

          """,
        mode: 0o600,
        reason: reason
      )
    )
    return [
      .file(service.file(reason: reason)), timer,
      .unit(Unit(name: name, dependsOn: [timer].dependencies, reason: reason)),
    ]
  }
}
