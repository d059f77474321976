// SPDX-License-Identifier: Apache-2.0

import Values

/// The profiles in ~/.aws/config and ~/.aws/credentials.
package struct SharedConfiguration: Sendable, Equatable {
  /// The settings of each profile, kept per file because an access key ID and its secret must come
  /// from the same file.
  private(set) var inConfigFile: [String: [String: String]] = [:]
  private(set) var inCredentialsFile: [String: [String: String]] = [:]
  /// The keys of each profile; the credentials file takes precedence.
  package private(set) var profiles: [String: [String: String]] = [:]
  /// The settings by service in each `services` section, which profiles refer to.
  private var services: [String: [String: [String: String]]] = [:]
  /// The profile in use: the option, AWS_PROFILE or `default`.
  package let profile: String
  let choice: Choice
  /// The paths of both files, for messages.
  package let paths: [String]
  private let home: String

  /// How the user chose the profile.
  enum Choice: Sendable {
    /// With `--profile`: the profile must exist, and credentials in the environment are ignored.
    case option
    /// With an environment variable: the profile must exist.
    case variable
    case unnamed
  }

  /// Reads the files that exist.
  /// - Throws: `Failure` (`invalidInput`) with the position of an error.
  package init(profile option: String? = nil, system: SystemAccess) throws {
    let variable =
      system.variable("AWS_PROFILE") ?? system.variable("AWS_DEFAULT_PROFILE")
    profile = option ?? variable ?? "default"
    choice = option != nil ? .option : variable != nil ? .variable : .unnamed
    home = system.variable("HOME") ?? ""
    let config = system.path(in: "AWS_CONFIG_FILE", or: "~/.aws/config")
    let credentials = system.path(in: "AWS_SHARED_CREDENTIALS_FILE", or: "~/.aws/credentials")
    paths = [credentials, config]
    for section in try system.sections(of: config) {
      if section.name == "default" { inConfigFile["default"] = Self.keys(of: section) }
      guard let words = CommandLineWords.split(section.name), words.count == 2 else { continue }
      if section.name.hasPrefix("profile") { inConfigFile[words[1]] = Self.keys(of: section) }
      if section.name.hasPrefix("services") { services[words[1]] = section.groups }
    }
    for section in try system.sections(of: credentials) {
      inCredentialsFile[section.name] = Self.keys(of: section)
    }
    profiles = inConfigFile.merging(inCredentialsFile) { config, own in config.merging(own) { $1 } }
  }

  /// - Throws: `Failure` (`invalidInput`) if the user named a profile that does not exist.
  func requireProfile() throws {
    guard choice != .unnamed, profiles[profile] == nil else { return }
    throw Failure(
      .invalidInput,
      "there is no profile \(profile) in \(paths.joined(separator: " or "))",
      remedy: NearestSpelling.of(profile, among: profiles.keys).map { "did you mean \($0)?" }
    )
  }

  /// The keys whose values may have spaces.
  private static let freeText: Set = [
    "ca_bundle", "credential_process", "services", "source_profile", "web_identity_token_file",
  ]

  /// Removes comments after values, which botocore keeps and AWS then rejects.
  private static func keys(of section: INIFile.Section) -> [String: String] {
    var keys = section.values
    for (key, value) in keys where !freeText.contains(key) { keys[key] = withoutComment(value) }
    return keys
  }

  private static func withoutComment(_ value: String) -> String {
    let words = value.split(whereSeparator: \.isWhitespace)
    let isCommented = words.count > 1 && ["#", ";"].contains(words[1].first)
    return isCommented ? String(words[0]) : value
  }

  /// Settings that exist in profiles and as environment variables.
  ///
  /// Source: AWS SDKs and Tools Reference Guide, "Settings reference".
  private static let variables = [
    "ca_bundle": "AWS_CA_BUNDLE",
    "ec2_metadata_service_endpoint": "AWS_EC2_METADATA_SERVICE_ENDPOINT",
    "ec2_metadata_service_endpoint_mode": "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE",
    "ec2_metadata_v1_disabled": "AWS_EC2_METADATA_V1_DISABLED",
    "endpoint_url": "AWS_ENDPOINT_URL",
    "ignore_configured_endpoint_urls": "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS",
    "use_dualstack_endpoint": "AWS_USE_DUALSTACK_ENDPOINT",
    "use_fips_endpoint": "AWS_USE_FIPS_ENDPOINT",
  ]

  /// Returns the environment, with unset variables filled in from the chosen profile.
  package func settings(over environment: [String: String]) -> [String: String] {
    let keys = profiles[profile] ?? [:]
    var merged = environment
    func fill(_ variable: String, _ value: String?) {
      guard let value, !value.isEmpty, merged[variable]?.isEmpty ?? true else { return }
      merged[variable] = value
    }
    // AWS_ENDPOINT_URL takes precedence over the profile's endpoint for one service.
    if environment["AWS_ENDPOINT_URL"]?.isEmpty ?? true {
      let own = keys["services"].flatMap { services[$0] } ?? [:]
      for service in Service.allCases {
        fill(
          service.endpointVariable,
          own[service.rawValue]?["endpoint_url"].map(Self.withoutComment)
        )
      }
    }
    for (key, variable) in Self.variables {
      fill(variable, key == "ca_bundle" ? keys[key].map { expanded($0) } : keys[key])
    }
    return merged
  }

  private func expanded(_ path: String) -> String {
    path.hasPrefix("~/") ? home + path.dropFirst() : path
  }

  /// The region of the chosen profile.
  package var region: String? { profiles[profile]?["region"] }
}

extension SystemAccess {
  /// Returns the path in a variable or else `fallback`, with `~` and `$NAME` expanded.
  func path(in name: String, or fallback: String) -> String {
    let path = (environment[name] ?? fallback).replacing(/\$(?:(\w+)|\{([^}]*)\})/) { match in
      environment[String(match.1 ?? match.2 ?? "")] ?? String(match.0)
    }
    return path.hasPrefix("~/") ? (variable("HOME") ?? "") + path.dropFirst() : path
  }

  /// Returns the sections of a file; none if it does not exist.
  func sections(of path: String) throws -> [INIFile.Section] {
    try readFile(path).map { try INIFile($0, file: path).sections } ?? []
  }
}
