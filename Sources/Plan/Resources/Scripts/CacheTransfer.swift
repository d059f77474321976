// SPDX-License-Identifier: Apache-2.0

package import Values

/// Scripts that fill a host's cache of binaries.
///
/// Each prints the digests of the files that it has verified.
package enum CacheTransfer {
  private static let functions =
    [PackageResources.environment_sh, PackageResources.sha256_sh, PackageResources.transfers_sh]
    .map { Shell.library($0) + "\n" }.joined() + "cache=\(HostScript.stateDirectory)/cache\n"

  // MARK: Downloads

  /// A line of output from the download script.
  package enum Report: Sendable, Equatable {
    case verified(Digest)
    /// The cache has a member of an archive that the host has verified; `start` is its first bytes.
    case unpacked(key: Digest, digest: Digest, size: Int, start: [UInt8])
    /// The number of bytes received so far for unfinished downloads.
    case received(Int)
    case failed(String)

    package init?(line: String) {
      let words = line.split(separator: " ", maxSplits: 4).map(String.init)
      switch (words.first, words.dropFirst().first, words.last.flatMap { Int($0) }) {
      case ("bytes", _, let count?) where count >= 0: self = .received(count)
      case ("unpacked", _, let size?) where words.count == 5 && size > 0 && size <= Int32.max:
        guard let key = Digest(hex: words[1]), let digest = Digest(hex: words[2]),
          let start = Hex.decode(words[3].utf8)
        else { return nil }
        self = .unpacked(key: key, digest: digest, size: size, start: start)
      case ("failed", "unpack", _): self = .failed("it cannot unpack an archive")
      case ("failed", "digest", _): self = .failed("a download has the wrong digest")
      case ("failed", "tar", _), ("failed", "gzip", _):
        self = .failed("it has no \(words[1]) to unpack archives")
      case ("failed", "wget", 127): self = .failed("it has neither curl nor wget")
      case ("failed", "wget", let code?): self = .failed("wget exited with code \(code)")
      case ("failed", "curl", let code?):
        self = .failed(Self.curlErrors[code] ?? "curl exited with code \(code)")
      default:
        guard let digest = Digest(hex: line) else { return nil }
        self = .verified(digest)
      }
    }

    /// Messages for curl's exit codes, used because curl's own messages may contain a proxy
    /// password.
    ///
    /// Source: curl(1), EXIT CODES.
    private static let curlErrors = [
      5: "the name of the proxy does not resolve", 6: "the name of the site does not resolve",
      7: "there is no connection", 22: "the site answers with an error",
      23: "the file cannot be written", 28: "the site is too slow, or does not answer",
      60: "the host does not trust the site's certificate",
    ]
  }

  /// Whether hosts may try to download a binary themselves.
  ///
  /// They may not if the URL is plain HTTP, which means that the mirror runs on the operator's
  /// machine, or if it contains a password, which must not leave that machine.
  package static func canDownload(_ binary: Binary) -> Bool {
    guard let url = binary.url, url.hasPrefix("https://") else { return false }
    return !url.dropFirst("https://".count).prefix { $0 != "/" }.contains("@")
  }

  /// Returns a script that downloads all `binaries` at the same time, and prints `Report`s.
  ///
  /// The script embeds the package proxy settings from `desired`, because their file may not be
  /// installed on the host yet.
  package static func download(_ binaries: [Binary], desired: [Resource]) -> String {
    var proxy = ""
    for case .file(let file) in desired where file.path == Package.proxySettings {
      proxy = "set -a\n\(String(decoding: file.bytes, as: UTF8.self))\nset +a\n"
    }
    var files: [String: [String]] = [:]
    for binary in binaries {
      guard let parts = binary.url?.split(separator: "#", maxSplits: 1), let url = parts.first
      else { continue }
      let file = Shell.command([String(url), binary.member?.archive.hex ?? "-"])
      let name: Digest = binary.member?.key ?? binary.digest
      files[file, default: []] += [name.hex, parts.count > 1 ? "\(parts[1])" : "-"]
    }
    // Limit the file size so that a download cannot fill the disk. The 256 MiB margin is for
    // archives, which may hold much more than the wanted members.
    let blocks = ((binaries.map(\.size).max() ?? 0) + 256 << 20) / 512
    let downloads = files.sorted { $0.key < $1.key }.map {
      "download \($0.key) \(Shell.command($0.value)) &\n"
    }
    return functions + proxy + """
      mkdir -p "$cache" || exit 1
      ulimit -c 0
      ulimit -f \(blocks)
      show_progress &
      progress=$!
      (\(downloads.joined())wait)
      kill "$progress"

      """
  }

  // MARK: Uploads in pieces

  /// A script whose output `Pieces` reads.
  package static let listPieces = functions + "list_pieces\n"

  /// The pieces of earlier uploads on a host, and whether the host can decompress them.
  package struct Pieces: Sendable {
    private let names: Set<String>

    package init(output: String) { names = Set(output.byteLines.map { String($0) }) }

    package var hasGzip: Bool { names.contains("gzip") }

    package func containsAny(of binary: Digest) -> Bool {
      let start = "\(binary.hex)."
      return names.contains {
        $0.hasPrefix(start) && Digest(hex: String($0.dropFirst(start.count))) != nil
      }
    }

    package func contains(_ piece: Digest, of binary: Digest) -> Bool {
      names.contains("\(binary.hex).\(piece.hex)")
    }
  }

  /// Where a piece of a binary is uploaded to.
  package static func path(of piece: Digest, of binary: Digest) -> String {
    "\(HostScript.cachePath(binary)).\(piece.hex)"
  }

  /// The exit code of `join` if the assembled file has the wrong digest.
  package static let otherDigest: Int32 = 3

  /// Returns a script that assembles a binary from its uploaded pieces.
  package static func join(_ pieces: [Digest], into binary: Digest, isCompressed: Bool) -> String {
    let names = pieces.map { "\(binary.hex).\($0.hex)" }
    return functions
      + Shell.command(["join_pieces", binary.hex, isCompressed ? "gzip" : "none"] + names) + "\n"
  }
}
