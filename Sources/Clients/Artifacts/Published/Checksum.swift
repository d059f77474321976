// SPDX-License-Identifier: Apache-2.0

import Catalog
import Crypto
import Essentials
import Platform
import SystemPackage
import Values

/// The digest that a download must have.
struct Checksum: Sendable, Equatable, CustomStringConvertible {
  /// The raw value is the extension of a file with such a digest.
  enum Algorithm: String, Sendable {
    case sha256
    case sha512
    case sha1

    fileprivate var digits: Int {
      switch self {
      case .sha256: 64
      case .sha512: 128
      case .sha1: 40
      }
    }
  }

  let algorithm: Algorithm
  /// Lower-case hexadecimal digits.
  let description: String

  init(_ digest: Values.Digest) {
    algorithm = .sha256
    description = digest.hex
  }

  /// Reads the file at `path`, which may be larger than memory.
  init(_ algorithm: Algorithm, ofFile path: String) throws {
    self.algorithm = algorithm
    description =
      switch algorithm {
      case .sha256: try Files.digest(of: path).hex
      case .sha512: try Self.hex(SHA512(), ofFile: path)
      case .sha1: try Self.hex(Insecure.SHA1(), ofFile: path)
      }
  }

  private static func hex(_ start: some HashFunction, ofFile path: String) throws -> String {
    var hash = start
    var piece = [UInt8](repeating: 0, count: 1 << 20)
    do {
      let file = try FileDescriptor.open(path, .readOnly)
      try file.closeAfter {
        while case let count = try piece.withUnsafeMutableBytes({ try file.read(into: $0) }),
          count > 0
        {
          hash.update(data: piece[..<count])
        }
      }
    } catch {
      throw Failure(.state, "cannot read \(path)", why: "\(error)")
    }
    return hash.finalize().withUnsafeBytes { Hex.encode($0) }
  }

  /// Reads a published checksum: a bare digest, or the line of `sha256sum` or a similar tool for
  /// `file`.
  init?(_ algorithm: Algorithm, published text: String, file: some StringProtocol) {
    let lines = text.split(whereSeparator: \.isNewline).map {
      $0.split(whereSeparator: \.isWhitespace)
    }
    let line = lines.first { words in
      guard words.count == 2 else { return words.count == 1 && lines.count == 1 }
      let name = words[1].hasPrefix("*") ? words[1].dropFirst() : words[1]
      return name == file || name.hasSuffix("/\(file)")
    }
    guard let hex = line?.first, hex.count == algorithm.digits,
      hex.allSatisfy({ $0.isASCII && $0.isHexDigit })
    else { return nil }
    self.algorithm = algorithm
    description = hex.lowercased()
  }
}

extension Download {
  /// The checksum of a release, or why there is none.
  enum Expectation: Sendable, Equatable {
    /// The site serves the checksum.
    case published(Checksum)
    /// The spec or the catalog pins the checksum.
    case pinned(Checksum)
    /// No checksum is available; the outcome is `absent` if neither the site nor a pin has one.
    case none(Outcome)

    var sha256: Values.Digest? {
      switch self {
      case .published(let checksum), .pinned(let checksum): Values.Digest(hex: checksum.description)
      case .none: nil
      }
    }
  }

  /// Returns the checksum that verifies `release`: its pinned digest, or else the site's.
  /// - Throws: `Failure(.artifact)` if the site publishes a checksum that differs from the pinned
  ///   digest.
  func requirement(of release: DownloadSite.Release) async throws -> Expectation {
    let found: Expectation = try await expectation(of: release)
    guard let pin = release.pin, case .published = found else { return found }
    if let announced = found.sha256, announced != pin.digest {
      throw pin.mismatch(of: release.url, found: announced.hex)
    }
    return .pinned(Checksum(pin.digest))
  }

  /// Returns the site's checksum of `release`, or else its pinned digest.
  ///
  /// Falls back to the next checksum only if the site reports that the previous one does not exist.
  func expectation(of release: DownloadSite.Release) async throws -> Expectation {
    let file = release.url.split(separator: "/").last ?? ""
    for (algorithm, url) in release.checksums {
      let (outcome, content) = try await text(url)
      switch outcome {
      case .done:
        guard let checksum = Checksum(algorithm, published: content, file: file) else {
          // A proxy may answer every request with a page of its own.
          return .none(.broken("\(url) does not contain a digest of \(file)"))
        }
        return .published(checksum)
      case .absent: continue
      case .unreachable: return .none(outcome)
      case .broken(let why): return .none(.broken("\(url): \(why)"))
      }
    }
    return release.pinned.map { .pinned(Checksum($0)) } ?? .none(.absent)
  }
}
