// SPDX-License-Identifier: Apache-2.0

import Catalog
import Platform
import Synchronization
import TestSupport
import Values

@testable import Artifacts

/// A download site on loopback that can be made to fail.
///
/// If there is a file `FILE.cut`, the site sends only half of `FILE`. With `FILE.cut-once` it does
/// so once. With `FILE.no-range` it cannot resume a download. `FILE.status` has the statuses of
/// the next answers, and `FILE.redirect` another URL. With a file `token`, all other paths
/// need that token, which `/token` gives. As a proxy, it refuses with the status in `connect`.
struct FakeUpstream: Sendable {
  let root: String
  let base: String

  private static let server = """
    import http.server, os, sys
    root = sys.argv[1]
    class Handler(http.server.BaseHTTPRequestHandler):
        def reply(self, status, headers={}, body=b''):
            self.send_response(status)
            for name, value in headers.items(): self.send_header(name, value)
            self.send_header('Content-Length', str(len(body)))
            self.end_headers()
            self.wfile.write(body)
        def do_CONNECT(self):
            with open(root + '/requests', 'a') as log: log.write(self.path + '\\n')
            self.reply(int(open(root + '/connect').read()))
        def do_GET(self):
            with open(root + '/requests', 'a') as log: log.write(self.path + '\\n')
            path = root + self.path
            statuses = os.path.exists(path + '.status') and open(path + '.status').read().split()
            if statuses:
                with open(path + '.status', 'w') as rest: rest.write(' '.join(statuses[1:]))
                return self.reply(int(statuses[0]))
            if os.path.exists(path + '.redirect'):
                return self.reply(307, {'Location': open(path + '.redirect').read()}, b'moved')
            if os.path.exists(root + '/token'):
                token = open(root + '/token').read()
                if self.path.startswith('/token?'):
                    return self.reply(200, {}, b'{"token": "%s"}' % token.encode())
                if self.headers.get('Authorization') != 'Bearer ' + token:
                    realm = f'http://{self.headers["Host"]}/token'
                    challenge = f'Bearer realm="{realm}",service="a b",scope="r:x:pull,push"'
                    return self.reply(401, {'Www-Authenticate': challenge}, b'{}')
            if not os.path.isfile(path): return self.send_error(404)
            body = open(path, 'rb').read()
            start, end = 0, len(body) - 1
            wanted = self.headers.get('Range')
            if wanted and not os.path.exists(path + '.no-range'):
                first, last = wanted.split('=')[1].split('-')
                start, end = int(first), int(last or end)
                if start >= len(body): return self.send_error(416)
            part = body[start:end + 1]
            self.send_response(206 if part != body else 200)
            if part != body:
                self.send_header('Content-Range', f'bytes {start}-{end}/{len(body)}')
            self.send_header('Content-Length', str(len(part)))
            self.end_headers()
            if os.path.exists(path + '.cut-once'):
                os.remove(path + '.cut-once')
                part = part[:len(part) // 2]
            elif os.path.exists(path + '.cut'): part = part[:len(part) // 2]
            self.wfile.write(part)
        def log_message(self, *arguments): pass
    server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
    print(server.server_port, file=sys.stderr, flush=True)
    server.serve_forever()
    """

  /// Runs `body` with a site that serves the files which `body` puts there.
  static func with<Result: Sendable>(
    _ body: @escaping @Sendable (FakeUpstream) async throws -> Result
  ) async throws -> Result {
    try await withScratchDirectory { root in
      let (ports, announce) = AsyncStream.makeStream(of: String.self)
      return try await withThrowingTaskGroup(of: Result?.self) { group in
        group.addTask {
          let outcome = try await LocalCommand("python3", "-c", server, root).outcome { line in
            announce.yield(line)
            return false
          }
          throw Failure(.internalError, "the fake upstream ended", why: outcome.error)
        }
        group.addTask {
          for await port in ports {
            return try await body(FakeUpstream(root: root, base: "http://127.0.0.1:\(port)"))
          }
          return nil
        }
        defer { group.cancelAll() }
        guard let first = try await group.next(), let result = first else {
          throw Failure(.internalError, "the fake upstream did not start")
        }
        return result
      }
    }
  }

  /// The requested paths so far.
  var requests: [String] {
    let log = (try? Files.read("\(root)/requests")) ?? []
    return String(decoding: log, as: UTF8.self).split(separator: "\n").map(String.init)
  }

  func put(_ bytes: [UInt8], at path: String) throws {
    try Files.makeDirectory("\(root)/\(path)".parentDirectory)
    try Files.write(bytes, to: "\(root)/\(path)")
  }

  /// Adds a Kubernetes binary and its checksum.
  func put(_ binary: [UInt8], as name: String, version: String = "v1.20.2") throws {
    let path = "\(version)/bin/linux/amd64/\(name)"
    try put(binary, at: path)
    try put(Array(Digest(of: binary).hex.utf8), at: "\(path).sha256")
  }

  /// Makes the site fail for a file with `cut`, `cut-once` or `no-range`.
  func mark(_ path: String, _ fault: String, _ content: String = "") throws {
    try put(Array(content.utf8), at: "\(path).\(fault)")
  }

  /// Adds an archive with binaries at the paths `members`, and its checksum in the file `sums`.
  func put(archive path: String, members: [String], sums: String? = nil) async throws {
    let bytes = try await withScratchDirectory { directory in
      for member in members {
        try Files.makeDirectory("\(directory)/\(member)".parentDirectory)
        try Files.write(binary(member), to: "\(directory)/\(member)")
      }
      _ = try await Tool.output(
        "tar",
        ["-czf", "a"] + members,
        directory: directory,
        purpose: "packing"
      )
      return try Files.read("\(directory)/a")
    }
    try put(bytes, at: path)
    let line = "\(Digest(of: bytes))  \(path.dropFirst(path.parentDirectory.count + 1))\n"
    try put(Array(line.utf8), at: sums.map { "\(path.parentDirectory)/\($0)" } ?? "\(path).sha256")
  }

  /// Returns a store whose source `published` is this site, and that does not pause.
  func store() throws -> ArtifactStore {
    var store = ArtifactStore(hurried: "\(root)/cache")
    store.publishedSite = try DownloadSite(mirror: base)
    return store
  }
}

extension ArtifactStore {
  /// Creates a store that tries as often as usual, but does not pause.
  init(hurried cache: String) {
    self.init(cache: cache)
    download.pauses = download.pauses.map { _ in .zero }
  }
}

/// Runs `body` with a new directory, which is removed afterwards.
func withScratchDirectory<Result>(_ body: (String) async throws -> Result) async throws -> Result {
  let directory = try Scratch()
  defer { directory.remove() }
  return try await body(directory.path)
}

/// The start of a Linux binary for `architecture`, then `content`.
///
/// With `isDynamic` it has two program headers, of which the second names a dynamic linker.
func binary(
  _ content: String,
  for architecture: Architecture = .amd64,
  isDynamic: Bool = false
) -> [UInt8] {
  let (is64Bit, machine): (Bool, UInt8) =
    switch architecture {
    case .amd64: (true, 62)
    case .x86: (false, 3)
    case .arm64: (true, 183)
    case .arm: (false, 40)
    }
  var bytes = [UInt8](repeating: 0, count: 64)
  bytes.replaceSubrange(0..<7, with: [0x7f, 0x45, 0x4c, 0x46, is64Bit ? 2 : 1, 1, 1])
  bytes[18] = machine
  if isDynamic {
    let size = is64Bit ? 56 : 32
    bytes[is64Bit ? 32 : 28] = 64
    bytes[is64Bit ? 54 : 42] = UInt8(size)
    bytes[is64Bit ? 56 : 44] = 2
    var headers = [UInt8](repeating: 0, count: 2 * size)
    headers[0] = 1
    headers[size] = 3
    bytes += headers
  }
  return bytes + Array(content.utf8)
}

/// A request for these artifacts of v1.20.2 only, which accepts fakes.
func request(
  _ needed: ArtifactName...,
  version: KubernetesVersion = KubernetesVersion(1, 20, 2),
  architecture: Architecture = .amd64
) -> ArtifactRequest {
  var request = ArtifactRequest(
    version: version,
    architecture: architecture,
    etcdVersion: "3.4.13",
    cniVersion: "0.8.7",
    pauseReference: "k8s.gcr.io/pause:3.2",
    needed: needed
  )
  request.pins.digests = ["etcd": "source", "cni-plugins": "source"]
  return request
}

/// Collects a store's events.
final class EventLog: Sendable {
  private let events = Mutex<[ArtifactEvent]>([])

  var sink: ArtifactEventSink {
    { event in self.events.withLock { $0.append(event) } }
  }

  var notes: [String] {
    events.withLock { events in
      events.compactMap { if case .note(let text) = $0 { text } else { nil } }
    }
  }
}
