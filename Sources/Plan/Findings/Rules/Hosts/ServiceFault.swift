// SPDX-License-Identifier: Apache-2.0

import Spec

extension HostEvidence {
  /// Returns a finding for each of the `chosen` services that is stopped, crashes or hangs.
  func serviceFaults(in cluster: ClusterSpec, of chosen: (String) -> Bool) -> [Finding] {
    cluster.services(on: spec).filter { chosen($0.binary) }.compactMap { service in
      guard let unit = sample?.units[service.unit] else { return nil }
      let binary = service.binary
      let subject = Subsystem.service(binary: service.binary, name)
      let said: [String] = [sample?.errors[service.unit]].compactMap(\.self)
      let logs = Remedies.log(of: service.unit, on: name)
      let restart = Remedies.restart(service.unit)
      let repair = Remedies.up + ", which restores its files and starts it"
      switch (unit.state, unit.reply) {
      case (_, .starting): return nil
      case ("active", .silent):
        return Finding(
          .broken,
          subject,
          "\(binary) runs, but does not answer",
          evidence: said,
          remedies: [restart]
        )
      case ("active", .failing):
        return Finding(
          .broken,
          subject,
          "\(binary) fails its health check",
          evidence: said,
          log: service.unit,
          remedies: [logs, restart]
        )
      case ("inactive", .waiting):
        return Finding(
          .broken,
          subject,
          "\(binary) waits for another unit",
          remedies: ["on the host, run `systemctl list-jobs`, and repair the unit that is running"]
        )
      case ("active", .crashing), ("activating", _), ("failed", _):
        return Finding(
          .broken,
          subject,
          unit.reply == .waiting ? "\(binary) hangs during startup" : "\(binary) does not start",
          log: service.unit,
          repair: repair,
          remedies: ["if it rejects a setting in the spec, correct the setting", logs]
        )
      case ("active", _): return nil
      default:
        return Finding(.broken, subject, "\(binary) is stopped", repair: repair, remedies: [logs])
      }
    }
  }
}
