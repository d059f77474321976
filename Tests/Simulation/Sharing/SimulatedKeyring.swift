// SPDX-License-Identifier: Apache-2.0

import Essentials
import Synchronization

/// Lets simulated keys travel with the directory `pki`, whose only file has their number.
final class SimulatedKeyring: Sendable {
  private let states: Mutex<[SimulatedCredentials.State]> = Mutex([])

  /// Returns no keys if the directory has no file.
  func read(in directory: String) -> SimulatedCredentials.State {
    let bytes: Data = FileManager.default.contents(atPath: Self.file(in: directory)) ?? Data()
    guard let number = Int(String(decoding: bytes, as: UTF8.self)) else { return .init() }
    return states.withLock { $0[number] }
  }

  func write(_ state: SimulatedCredentials.State, in directory: String) throws {
    guard state != read(in: directory) else { return }
    let number: Int = states.withLock { states in
      states.append(state)
      return states.count - 1
    }
    try Data("\(number)".utf8).write(to: URL(filePath: Self.file(in: directory)))
  }

  private static func file(in directory: String) -> String { "\(directory)/authorities/simulated" }
}
