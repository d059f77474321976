// SPDX-License-Identifier: Apache-2.0

import Values

/// The copies that hosts send to a repository with restic.
package struct OffsiteSpec: Sendable, Equatable {
  package var repository = Repository(checked: "")
  package var credentialsFile: String?
  /// The public key of an SFTP server.
  package var hostKey: String?
  package var hours: Int = 12
  package var keepDays: Int = 30

  package init() {}
}

/// A place on S3 or on an SFTP server, as restic names it.
package struct Repository: Sendable, Equatable, CustomStringConvertible {
  /// Each part is a repository of restic with a password of its own.
  package enum Part: Sendable, Equatable {
    /// The shared state, which its passphrase protects.
    case keys
    case etcd
    case volumes(host: String)

    package var path: String {
      switch self {
      case .keys: "keys"
      case .etcd: "etcd"
      case .volumes(let host): "hosts/\(host)"
      }
    }
  }

  package let description: String

  static let pattern: String = "^(s3|sftp):[A-Za-z0-9_/\\[][!-~]*$"

  fileprivate init(checked text: String) { description = text }

  /// Returns nil for text that is no such place, and may be a file.
  package init?(_ text: String) throws(ParseError) {
    guard text.hasPrefix("s3:") || text.hasPrefix("sftp:") else { return nil }
    let s3: Bool = text.wholeMatch(of: #/s3:(https?://)?[\w.:\[\]-]+(/[\w.=+-]+)+/?/#) != nil
    let sftp: Bool =
      text.wholeMatch(of: #/sftp:(\w[\w.-]*@)?\w[\w.-]*:[\w./=+-]+/#) != nil
      || text.wholeMatch(of: #/sftp://(\w[\w.-]*@)?[\w\[][\w.:\]-]*/[\w./=+-]+/#) != nil
    guard s3 || sftp, text.allSatisfy(\.isASCII) else {
      throw ParseError(
        "write s3:https://SERVER/BUCKET/PATH or sftp:USER@SERVER:/PATH, without a password"
      )
    }
    description = text.hasSuffix("/") ? String(text.dropLast()) : text
  }

  package var isSFTP: Bool { description.hasPrefix("sftp:") }

  package func url(of part: Part) -> String { "\(self)/\(part.path)" }
}

extension ClusterSpec {
  /// Whether etcd's hosts send the shared state elsewhere, and so must have it.
  package var copiesState: Bool { etcd.snapshots.copiesState || offsite != nil }
}
