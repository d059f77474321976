// SPDX-License-Identifier: Apache-2.0

import Values

/// A profile that needs a browser or a one-time code, so that only the AWS CLI can get its
/// credentials.
///
/// The CLI caches and refreshes these sessions, and asks for a code on the terminal itself.
struct SignInRequired: Error {
  enum Method {
    case identityCenter
    case console
    case oneTimeCode
  }

  let method: Method
  /// The profile that requires the sign-in, which may be a `source_profile` of the chosen one.
  let profile: String

  /// Returns the command that prints the credentials of the chosen profile.
  static func export(_ chosen: String, region: Region) -> [String] {
    ["aws", "configure", "export-credentials", "--format=process"]
      + ["--profile=\(chosen)", "--region=\(region)"]
  }

  /// Returns the error for the user, from the error of that command.
  func failure(_ cause: Failure) -> Failure {
    let name = Shell.quote(profile)
    let (setting, remedy) =
      switch method {
      case .identityCenter: ("IAM Identity Center", "run `aws sso login --profile \(name)`")
      case .console: ("a console sign-in", "run `aws login --profile \(name)`")
      case .oneTimeCode:
        (
          "a one-time code (mfa_serial)",
          "enter it in a terminal: `aws sts get-caller-identity --profile \(name)`"
        )
      }
    return Failure(
      .preflight,
      "the profile \(profile) uses \(setting), and the AWS CLI returned no credentials",
      why: [cause.what, cause.why].compactMap(\.self).joined(separator: ": "),
      remedy: "\(remedy); this needs version 2 of the AWS CLI in PATH"
    )
  }
}
