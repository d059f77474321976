// SPDX-License-Identifier: Apache-2.0

package import Spec
package import Values

/// What restic needs to reach a repository.
package enum OffsiteCredentials: Sendable {
  case variables([String: Sensitive])
  case sshKey(Sensitive)

  /// - Throws: `Failure` (`invalidInput`), which shows no part of the file.
  package init(_ spec: OffsiteSpec, in files: UserFiles) throws {
    guard let path = spec.credentialsFile else {
      self = .variables([:])
      return
    }
    let lines: [Substring] = UserText.string(try files.bytes(of: path))
      .split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    if spec.repository.isSFTP {
      guard lines.contains(where: { $0.hasSuffix("PRIVATE KEY-----") }) else {
        throw Failure(.invalidInput, "\(path) is not a private SSH key, which SFTP needs")
      }
      self = .sshKey(Sensitive(lines.filter { !$0.isEmpty }.map { "\($0)\n" }.joined()))
      return
    }
    let remedy: String = "write the lines AWS_ACCESS_KEY_ID=VALUE and AWS_SECRET_ACCESS_KEY=VALUE"
    var found: [String: Sensitive] = [:]
    for (index, line) in lines.enumerated() where line.wholeMatch(of: #/\s*(#.*)?/#) == nil {
      guard
        let match = line.wholeMatch(of: #/\s*(?:export +)?(AWS_[A-Z_]+)=(["']?)([!#-&(-~]+)\2\s*/#)
      else {
        throw Failure(.invalidInput, "\(path):\(index + 1) is not AWS_NAME=VALUE", remedy: remedy)
      }
      found[String(match.1)] = Sensitive(String(match.3))
    }
    for name in ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"] where found[name] == nil {
      throw Failure(.invalidInput, "\(path) lacks \(name)", remedy: remedy)
    }
    self = .variables(found)
  }

  package var variables: [String: Sensitive] {
    if case .variables(let all) = self { all } else { [:] }
  }
}
