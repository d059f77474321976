// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import Spec
import Values

/// Adapts units to a systemd older than 219, as on EOS of 2018.
///
/// That systemd logs and ignores unknown settings. The units run without them, but are less
/// confined.
enum OldSystemd {
  static func lacksDropIns(_ context: HostContext) -> Bool {
    context.isEOS && context.facts.systemdVersion < SystemdRelease.dropIns
  }

  /// Makes timers count from the end of a run instead of its start.
  ///
  /// The old systemd stops a timer permanently if one run takes longer than the interval.
  ///
  /// Source: systemd v197 and v201, timer_enter_waiting in src/core/timer.c.
  static func adaptingTimers(in wanted: [StagedResource], _ context: HostContext)
    -> [StagedResource]
  {
    guard context.isEOS, context.facts.systemdVersion < SystemdRelease.minimum else {
      return wanted
    }
    return wanted.map { (item: StagedResource) -> StagedResource in
      guard case .file(var file) = item.resource, file.path.hasSuffix(".timer") else { return item }
      let text: String = String(decoding: file.bytes, as: UTF8.self)
        .replacing("\nOnUnitActiveSec=", with: "\nOnUnitInactiveSec=")
      file.content = .open(Array(text.utf8))
      return StagedResource(item.stage, .file(file))
    }
  }

  /// - Throws: `Failure` (`preflight`) if the host would silently ignore a drop-in.
  static func checkDropIns(in wanted: [StagedResource], _ context: HostContext) throws {
    guard lacksDropIns(context) else { return }
    for case .file(let file) in wanted.map(\.resource) where isDropIn(file.path) {
      throw Failure(
        .preflight,
        host: context.host.name,
        "cannot use the drop-in \(file.path)",
        why: "the host has systemd \(context.facts.systemdVersion), and drop-ins need "
          + "\(SystemdRelease.dropIns) or newer",
        remedy: "upgrade EOS, or \(workaround(for: file.path, context))"
      )
    }
  }

  private static func isDropIn(_ path: String) -> Bool {
    path.wholeMatch(of: #/.*/systemd/system/[^/]+\.d/[^/]+\.conf/#) != nil
  }

  private static func workaround(for path: String, _ context: HostContext) -> String {
    if context.host.system.files.contains(where: { $0.path == path }) {
      return "remove the file from the host's system.files"
    }
    guard context.host.runtime.engine == .docker else {
      return "set the host's runtime.engine to docker"
    }
    return "remove spec.network.httpProxy and use a registry mirror or a bundle"
  }
}
