// SPDX-License-Identifier: Apache-2.0

import Spec

/// Chooses valid, unique names for the hosts of a new cluster.
enum HostNames {
  /// Returns a name for each host, in the same order.
  ///
  /// A host keeps its hostname if that is unique. Otherwise it gets the name by which ssh reaches
  /// it, or else `node-` and its position in the list.
  static func choose(for hosts: [(hostname: String, address: String)]) -> [String] {
    var names = [String?](repeating: nil, count: hosts.count)
    for wishes in [hosts.map { label(of: $0.hostname) }, hosts.map { label(of: $0.address) }] {
      for (index, wish) in wishes.enumerated()
      where names[index] == nil && !names.contains(wish) && wishes.count(where: { $0 == wish }) == 1
      {
        names[index] = wish
      }
    }
    var taken = Set(names.compactMap(\.self))
    return names.enumerated().map { index, name in
      if let name { return name }
      var number = index + 1
      while !taken.insert("node-\(number)").inserted { number += 1 }
      return "node-\(number)"
    }
  }

  /// Returns the first part of a name as a DNS label; nil for an address and for `localhost`.
  private static func label(of name: String) -> String? {
    let label = String(name.prefix { $0 != "." }.lowercased().map { $0 == "_" ? "-" : $0 })
    return ClusterSpec.isName(label) && !label.allSatisfy(\.isNumber) && label != "localhost"
      ? label : nil
  }
}
