// SPDX-License-Identifier: Apache-2.0

import Platform
import TestSupport
import TestTraits
import Testing
import Values

@testable import Artifacts

@Suite(.needsLinux, .needsPackages) struct ELFLinkageTests {
  /// Debian's busybox-static has no loader.
  @Test(arguments: ["/bin/sh", "/usr/bin/openssl", "/usr/bin/busybox"])
  func agreesWithReadelf(path: String) async throws {
    let output = try await Command.run("readelf", "-lVW", path).output
    let words: [Substring] = output.split { " \n[]()".contains($0) }
    let loader = words.drop { $0 != "interpreter:" }.dropFirst().first.map { String($0) }
    let releases = words.filter { $0.hasPrefix("GLIBC_2.") }.compactMap {
      Int($0.split(separator: ".")[1])
    }
    let linkage = ELFLinkage(ofFile: path)
    #expect(linkage?.loader == loader)
    #expect(linkage?.glibc == releases.max().map { Minor(2, $0) })
  }

  /// A file that is cut off has no section headers, which are at its end.
  @Test(arguments: [(0, false), (19, false), (64, false), (4096, true)])
  func aTruncatedFileNamesNoRelease(size: Int, hasLoader: Bool) async throws {
    try await withScratchDirectory { directory in
      try Files.write(Array(try Files.read("/bin/sh").prefix(size)), to: "\(directory)/sh")
      let linkage = ELFLinkage(ofFile: "\(directory)/sh")
      #expect((linkage != nil) == hasLoader && linkage?.glibc == nil)
    }
  }
}
