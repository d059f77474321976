// SPDX-License-Identifier: Apache-2.0

import Essentials
import Synchronization
import SystemPackage
import Values

/// Decrypts a file with the user's own `sops`, which finds the keys itself.
struct SOPS {
  /// The file's name in errors.
  let path: String
  let format: SOPSFormat

  /// The environment for `sops`, including the PATH in which to find it.
  @TaskLocal static var environment: [String: String] = ProcessInfo.processInfo.environment

  /// Caches failures too, because each run of `sops` may ask for a passphrase or a hardware key
  /// touch.
  private static let results = Mutex<[Digest: Result<Sensitive, Failure>]>([:])

  /// Returns the plaintext, and blocks while `sops` runs; results are cached by file and content.
  func decrypt(_ text: String) throws(Failure) -> Sensitive {
    let key = Digest(of: "\(path)\0\(text)")
    let result = Self.results.withLock { results -> Result<Sensitive, Failure>? in
      if results[key] == nil, SpecFile.mayDecrypt {
        do { results[key] = .success(try run(on: text)) } catch {
          results[key] = .failure(error as? Failure ?? failure(Failure.reason(of: error)))
        }
      }
      return results[key]
    }
    guard let result else { throw Failure(.locked, "\(path) is not checked: it is encrypted") }
    return try result.get()
  }

  private func failure(_ why: String, remedy: String? = nil) -> Failure {
    Failure(.invalidInput, "cannot decrypt \(path)", why: why, remedy: remedy)
  }

  private func run(on text: String) throws -> Sensitive {
    guard let binary = Files.executable("sops", in: Self.environment["PATH"] ?? "") else {
      throw failure(
        "it is encrypted with SOPS, and sops is not in PATH",
        remedy: "install sops: https://getsops.io"
      )
    }
    let directory = try PrivateDirectory()
    defer { withExtendedLifetime(directory) {} }
    let input = "\(directory.path)/encrypted"
    let log = "\(directory.path)/log"
    // Git may have converted the line endings, which sops does not accept in every format.
    try directory.write(text.replacing("\r\n", with: "\n"), to: input)
    // A .sops.yaml of the working directory could change the indentation, and so a host's file.
    let words = [
      binary, "--config", "/dev/null", "--decrypt", "--input-type", format.rawValue,
      "--output-type", format.rawValue, input,
    ]
    let (exitCode, output) = try Self.output(of: words, log: log)
    if exitCode == 0, let output { return Sensitive(output) }
    // Once sops has the key, its messages quote values and their digests.
    switch exitCode {
    case 128:
      let message = try UserFile.text(log, limit: .smallFile, what: "log", remedy: "try again")
      let lines = message.split(separator: "\n").map { TerminalText.escape(String($0)) }
      throw failure(
        (["sops has no key for it"] + lines).joined(separator: "\n"),
        remedy: "give sops one of these keys, for example with SOPS_AGE_KEY_FILE"
      )
    case 24, 25, 51, 52:
      throw failure(
        "it was changed without sops, or it is damaged",
        remedy: "restore it, and change it only with `sops edit`"
      )
    default:
      throw failure(
        "sops exited with code \(exitCode); the file's syntax or metadata may be damaged",
        remedy: "to see why, run: sops --decrypt --input-type \(format.rawValue) "
          + "--output-type \(format.rawValue) \(Shell.quote(path))"
      )
    }
  }

  /// Runs a command synchronously, unlike `LocalCommand`, and reads its output from a pipe.
  private static func output(of words: [String], log: String) throws -> (Int32, [UInt8]?) {
    let (reader, writer) = try FileDescriptor.pipe()
    let (child, output) = try reader.closeAfter { () throws -> (pid_t, [UInt8]?) in
      for end in [reader, writer] { _ = fcntl(end.rawValue, F_SETFD, FD_CLOEXEC) }
      let started = try writer.closeAfter { try start(words, output: writer.rawValue, log: log) }
      return (started, try UserFile.read(reader, most: Limit.manifest.most))
    }
    var status: Int32 = 0
    while waitpid(child, &status, 0) < 0 {
      guard errno == EINTR else { throw Errno(rawValue: errno) }
    }
    let signal = status & 0x7F
    return (signal == 0 ? (status >> 8) & 0xFF : 128 + signal, output)
  }

  private static func start(_ words: [String], output: Int32, log: String) throws -> pid_t {
    #if canImport(Darwin)
    var actions: posix_spawn_file_actions_t?
    var attributes: posix_spawnattr_t?
    #else
    var actions = posix_spawn_file_actions_t()
    var attributes = posix_spawnattr_t()
    #endif
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO)
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
    posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, log, O_WRONLY | O_CREAT, 0o600)
    // Ctrl-C must terminate the child, although this process ignores or blocks the signal.
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    var signals = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    for number in Set([SIGHUP, SIGINT, SIGTERM, SIGPIPE]).subtracting(IgnoredSignals.atStart) {
      sigaddset(&signals, number)
    }
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))
    func list(_ texts: [String]) -> [UnsafeMutablePointer<CChar>?] {
      texts.map { (text: String) -> UnsafeMutablePointer<CChar>? in strdup(text) } + [nil]
    }
    let arguments = list(words)
    let variables = list(environment.map { "\($0.key)=\($0.value)" })
    defer { for text in arguments + variables { free(text) } }
    var child: pid_t = 0
    let code = posix_spawn(&child, words[0], &actions, &attributes, arguments, variables)
    guard code == 0 else { throw Errno(rawValue: code) }
    return child
  }
}
