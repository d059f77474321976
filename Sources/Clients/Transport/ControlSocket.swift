// SPDX-License-Identifier: Apache-2.0

import Platform

/// An idle connection to the control socket of an ssh master, which keeps the master running.
///
/// The kernel closes it when this process ends, even after a crash. The master then exits by itself
/// (ControlPersist).
final class ControlSocket: Sendable {
  let descriptor: Int32

  /// Connects; returns nil if no master listens at `path`.
  init?(path: String) {
    let bytes = Array(path.utf8)
    var address = sockaddr_un()
    guard bytes.count < MemoryLayout.size(ofValue: address.sun_path) else { return nil }
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
    let descriptor = socket(AF_UNIX, SocketType.stream, 0)
    guard descriptor >= 0 else { return nil }
    let result = withUnsafePointer(to: address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
    guard result == 0 else {
      close(descriptor)
      return nil
    }
    self.descriptor = descriptor
  }

  /// Whether the master is still running.
  ///
  /// It reads up to the end of the stream, because `poll` on macOS reports no hang-up by itself.
  /// The master's greeting and answers are discarded.
  var isAlive: Bool {
    var buffer = [UInt8](repeating: 0, count: 256)
    while true {
      let count = recv(descriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT))
      if count == 0 { return false }
      if count < 0, errno != EINTR { return errno == EAGAIN }
    }
  }

  /// Asks the master to end its sessions and exit.
  ///
  /// These are the messages that `ssh -O exit` sends, as specified in OpenSSH's PROTOCOL.mux: a
  /// hello with the protocol version, then the request with its ID. Each begins with its length and
  /// type.
  func endMaster() {
    let words: [UInt32] = [8, 0x0000_0001, 4, 8, 0x1000_0005, 0]
    let message = words.flatMap { word in withUnsafeBytes(of: word.bigEndian) { Array($0) } }
    _ = SignalDisposition.brokenPipesIgnored
    _ = write(descriptor, message, message.count)
  }

  deinit { close(descriptor) }
}
