// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform

/// The place where a state directory got its keys, or where its cluster was reset.
///
/// Only there may its keys make a new cluster. Otherwise the directory and its copy would each make
/// one. Backups and shared state lack the file.
package struct StateOrigin {
  private static let file: String = "origin"

  private let state: StateDirectory

  package init(_ state: StateDirectory) {
    self.state = state
  }

  private var here: [UInt8] { Array((RealPath.of(state.path) ?? state.path).utf8) }

  package func mark() throws { try state.write(here, to: Self.file) }

  /// Whether the directory has keys that were copied or moved from another place.
  package var isElsewhere: Bool {
    let marked: Data? = FileManager.default.contents(atPath: "\(state.path)/\(Self.file)")
    return state.hasAuthorities && marked.map { Array($0) != here } == true
  }
}
