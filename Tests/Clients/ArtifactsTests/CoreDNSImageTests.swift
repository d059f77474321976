// SPDX-License-Identifier: Apache-2.0

import Catalog
import TestTraits
import Testing
import Values

@testable import Artifacts

@Suite(.needsLinux, .needsPackages) struct CoreDNSImageTests {
  private static func published(_ architecture: String) -> String {
    "coredns/coredns/releases/download/v1.8.4/coredns_1.8.4_linux_\(architecture).tgz"
  }

  /// Prints the architecture, the user and the binary's permitted capabilities.
  private static let reader = """
    import json, struct, sys, tarfile
    archive = tarfile.open(sys.argv[1])
    image = json.load(archive.extractfile("manifest.json"))[0]
    config = json.load(archive.extractfile(image["Config"]))
    program = tarfile.open(fileobj=archive.extractfile(image["Layers"][0])).getmember("coredns")
    value = program.pax_headers.get("SCHILY.xattr.security.capability")
    permitted = value and struct.unpack("<5I", value.encode())[1]
    print(config["architecture"], config["config"].get("User"), permitted, end="")
    """

  @Test(arguments: [
    (Architecture.amd64, "amd64", "amd64 65532:65532 1024"),
    (Architecture.arm64, "arm64", "arm64 65532:65532 1024"),
    (Architecture.x86, "amd64", "386 None None"),
  ])
  func hasThePublishedBinary(host: Architecture, binary: String, expected: String) async throws {
    try await FakeUpstream.with { site in
      let file = Self.published(binary)
      try await site.put(archive: file, members: ["coredns"])
      let image = CoreDNSImage(for: host, in: "\(site.root)/lab")
      for _ in 1...2 {
        try site.put(Array("former".utf8), at: "lab/\(host.rawValue)/images/coredns.tar.source")
        #expect(!image.isCurrent)
        let reasons = try await site.store().make(image) { _ in }
        #expect(reasons == nil && image.isCurrent)
      }
      #expect(site.requests == ["/\(file).sha256", "/\(file)"])
      let read = try await Tool.output("python3", ["-c", Self.reader, image.path], purpose: "read")
      #expect(read == expected)
      let names = try ArchivedNames(of: image.path).references.map(\.description)
      #expect(names.contains("registry.k8s.io/coredns:1.7.0"))
      #expect(
        names.contains(Catalog.standard.fact(.coreDNSImage, at: Catalog.standard.proven.minor))
      )
    }
  }

  @Test func isNotMadeOfAMissingOrDamagedDownload() async throws {
    try await FakeUpstream.with { site in
      let file = Self.published("arm64")
      let store = try site.store()
      let image = CoreDNSImage(for: .arm64, in: "\(site.root)/lab")
      let reasons = try await store.make(image) { _ in }
      #expect(reasons?.contains("\(file) does not exist") == true)
      try await site.put(archive: file, members: ["coredns"])
      try site.put(Array("other".utf8), at: file)
      let failure = await #expect(throws: Failure.self) { try await store.make(image) { _ in } }
      #expect(failure?.what.contains("does not match its published digest") == true)
      #expect(!image.exists)
    }
  }
}
