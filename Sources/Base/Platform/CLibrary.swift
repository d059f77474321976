// SPDX-License-Identifier: Apache-2.0

// The only place that knows the C library's name: everything else imports Platform.
#if canImport(Darwin)
@_exported import Darwin
#elseif canImport(Musl)
@_exported import Musl
#else
@_exported import Glibc
#endif

extension stat {
  /// When the content last changed, in nanoseconds since 1970.
  package var modified: Int {
    #if canImport(Darwin)
    let time = st_mtimespec
    #else
    let time = st_mtim
    #endif
    return Int(time.tv_sec) * 1_000_000_000 + Int(time.tv_nsec)
  }
}

/// The socket type constants, which are plain integers in only some C libraries.
package enum SocketType {
  #if canImport(Glibc)
  package static let stream = Int32(SOCK_STREAM.rawValue)
  package static let datagram = Int32(SOCK_DGRAM.rawValue)
  #else
  package static let stream = SOCK_STREAM
  package static let datagram = SOCK_DGRAM
  #endif
}
