// SPDX-License-Identifier: Apache-2.0

/// The number of files and connections that this process may have open.
package enum OpenFileLimit {
  /// Enough for some 10,000 hosts.
  ///
  /// Child processes inherit the limit, and some old programs try to close every possible file.
  private static let enough: rlim_t = 65536

  #if canImport(Darwin)
  private static let resource = RLIMIT_NOFILE
  /// The system refuses more than OPEN_MAX.
  private static let highest: rlim_t = 10240
  #elseif canImport(Glibc)
  private static let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
  private static let highest = enough
  #else
  private static let resource = RLIMIT_NOFILE
  private static let highest = enough
  #endif

  /// The current limit.
  package static var current: Int {
    var limit = rlimit()
    return getrlimit(resource, &limit) == 0 ? Int(clamping: limit.rlim_cur) : 0
  }

  /// Whether enough file descriptors remain for SSH sessions, given that `descriptor` was the
  /// lowest free one.
  ///
  /// Each of 32 concurrent hosts needs up to 10 descriptors.
  package static func hasRoom(above descriptor: Int32, limit: Int = current) -> Bool {
    Int(descriptor) < limit - min(320, limit / 2)
  }

  /// Raises the limit as far as the system allows and `up` can use.
  ///
  /// The usual limit, 1024, is too low for a cluster of many hosts.
  package static func raise() {
    var limit = rlimit()
    guard getrlimit(resource, &limit) == 0 else { return }
    let wanted = min(limit.rlim_max, highest)
    guard limit.rlim_cur < wanted else { return }
    limit.rlim_cur = wanted
    setrlimit(resource, &limit)
  }
}
