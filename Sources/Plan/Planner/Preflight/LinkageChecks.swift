// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
import Resources
package import Values

/// Finds dynamically linked binaries that a host cannot run.
package enum LinkageChecks {
  /// glibc's dynamic loader for 32-bit x86.
  private static let x86Loader = "/lib/ld-linux.so.2"
  private static let ownBinaries: String =
    "put statically linked binaries into a directory, and list it first in "
    + "spec.artifacts.sources as {directory: PATH}; Go builds them with CGO_ENABLED=0"

  /// Returns an error for each reason why the host cannot run binaries that the plan installs.
  package static func faults(of host: HostState) -> [Failure] {
    let installed = Set(host.changes.filter { $0.action != .remove }.map(\.id))
    var found: [(mismatch: Linkage.Mismatch, binary: Binary)] = []
    for case .binary(let binary) in host.desired.map(\.resource) where installed.contains(binary.id)
    {
      guard let observed = host.observed[binary.id],
        let mismatch = binary.linkage?.mismatch(with: observed)
      else { continue }
      found.append((mismatch, binary))
    }
    var reported: Set<Linkage.Mismatch> = []
    return found.filter { reported.insert($0.mismatch).inserted }.map { mismatch, first in
      let names: [String] = found.filter { $0.mismatch == mismatch }.map {
        String($0.binary.path.split(separator: "/").last ?? "")
      }
      let why: String =
        switch mismatch {
        case .missingLoader(let loader):
          "needs the dynamic loader \(TerminalText.escape(loader)), which the host does not have"
        case .oldGlibc(let needed, let found): "needs glibc \(needed), and the host has \(found)"
        }
      let remedy: String =
        first.linkage?.loader == x86Loader && names.allSatisfy(Catalog.isPublishedStatically)
        ? "a 64-bit kernel runs the published amd64 binaries, which are static: add `published` or "
          + "a mirror that this machine can reach to spec.artifacts.sources; or \(ownBinaries)"
        : ownBinaries
      return Failure(
        .preflight,
        host: host.host,
        "the host cannot run \(names.joined(separator: ", "))",
        why: "\(first.source) \(why)",
        remedy: remedy
      )
    }
  }
}
