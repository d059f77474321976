// SPDX-License-Identifier: Apache-2.0

import PKI
import Platform

extension StateDirectory {
  /// The remedy for missing keys, which may be beside this directory under the cluster's previous name.
  package var waysToGetKeys: String {
    let parent = String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
    let names: [String] = ((try? DirectoryListing.names(in: parent)) ?? []).filter {
      !$0.contains(".") && StateDirectory(path: "\(parent)/\($0)").hasAuthorities
    }
    guard !hasAuthorities, !names.isEmpty else { return MissingKeys.remedy }
    let previous: String = names.map { "'\($0)'" }.joined(separator: " or ")
    return "if you have renamed the cluster, set metadata.name back to \(previous)\n  "
      + MissingKeys.remedy
  }
}
