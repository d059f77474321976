// SPDX-License-Identifier: Apache-2.0

import Values

extension Fleet.Member {
  /// Returns the releases of the host's binaries, by their names in the spec.
  package func installedReleases() async throws -> [String: [String]] {
    let script: String = Shell.library(PackageResources.versions_sh) + "\ninstalled_releases\n"
    let text: String = try await output(of: script)
    var releases: [String: [String]] = [:]
    for line in text.split(separator: "\n").prefix(20) {
      guard let match = line.wholeMatch(of: /([a-z-]+) ([0-9a-z.-]{3,40})/) else { continue }
      releases[String(match.1), default: []].append(String(match.2))
    }
    return releases
  }
}
