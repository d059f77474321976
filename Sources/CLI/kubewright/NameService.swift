// SPDX-License-Identifier: Apache-2.0

#if os(Linux)
import CNameService
#endif

/// Configures host name and user name lookups.
enum NameService {
  /// Restricts name resolution in a static binary to files and DNS, regardless of the host's
  /// nsswitch.conf.
  ///
  /// Other NSS services are libraries of the host's own glibc, which another glibc cannot load
  /// without breaking. Must be called before anything else runs.
  static func beIndependent() {
    #if os(Linux)
    // AT_BASE is the dynamic linker's address, so it is 0 only in a static binary.
    guard getauxval(UInt(AT_BASE)) == 0 else { return }
    for (database, services) in [("hosts", "files dns"), ("passwd", "files"), ("group", "files")] {
      // Fails only for databases that glibc does not know.
      _ = __nss_configure_lookup(database, services)
    }
    #endif
  }
}
