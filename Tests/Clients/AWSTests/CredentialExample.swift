// SPDX-License-Identifier: Apache-2.0

/// Settings for `BotocoreTests`, and the access key that they give; `A<B` is the role A, assumed by B.
struct CredentialExample {
  var name: String
  var key: String?
  /// The value of `--profile`.
  var option: String?
  var environment: [String: String] = [:]
  var config = ""
  var credentials = ""

  init(
    _ name: String,
    gives key: String?,
    option: String? = nil,
    environment: [String: String] = [:],
    config: String = "",
    credentials: String = ""
  ) {
    self.name = name
    self.key = key
    self.option = option
    self.environment = environment
    self.config = config
    self.credentials = credentials
  }

  private static func keys(_ id: String) -> String {
    "aws_access_key_id = \(id)\naws_secret_access_key = secret-\(id)\n"
  }

  private static func role(_ name: String, from source: String? = nil) -> String {
    "role_arn = \(arn)\(name)\n" + (source.map { "source_profile = \($0)\n" } ?? "")
  }

  private static let arn = "arn:aws:iam::123456789012:role/"
  private static let base = "[base]\n" + keys("BASE")
  private static let variables = ["AWS_ACCESS_KEY_ID": "ENV", "AWS_SECRET_ACCESS_KEY": "s"]
  private static let web = ["AWS_WEB_IDENTITY_TOKEN_FILE": "HOME/token", "AWS_ROLE_ARN": arn + "W"]
  private static let container = ["AWS_CONTAINER_CREDENTIALS_FULL_URI": "SERVER/container"]
  private static let sso = """
    sso_start_url = https://start.example
    sso_region = us-east-1
    sso_account_id = 123456789012
    sso_role_name = Admin

    """

  /// The places in their order, with the keys of the profile but without its section.
  private static let places = [
    Self("environment", gives: "ENV", environment: variables),
    Self("role", gives: "R<BASE", config: role("R", from: "base")),
    Self("web identity", gives: "W<web", environment: web),
    Self("Identity Center", gives: "SSO", config: sso),
    Self("credentials file", gives: "FILE", credentials: keys("FILE")),
    Self("process", gives: "PROCESS", config: "credential_process = HOME/give PROCESS\n"),
    Self("config file", gives: "CONFIG", config: keys("CONFIG")),
    Self("EC2 tools", gives: "EC2", environment: ["AWS_CREDENTIAL_FILE": "~/ec2"]),
    Self("boto 2", gives: "BOTO", environment: ["BOTO_CONFIG": "~/boto"]),
    Self("container", gives: "CONTAINER", environment: container),
    Self("instance", gives: "INSTANCE"),
  ]

  /// Each two places, with a profile that AWS_PROFILE names and with one that `--profile` names.
  static var pairs: [Self] {
    var examples: [Self] = []
    for (index, first) in places.enumerated() {
      for second in places[(index + 1)...] {
        var example = Self(
          "\(first.name) and \(second.name)",
          gives: first.key,
          environment: first.environment.merging(second.environment) { $1 },
          config: "[profile dev]\n" + first.config + second.config,
          credentials: base + "[dev]\n" + first.credentials + second.credentials
        )
        example.environment["AWS_PROFILE"] = "dev"
        examples.append(example)
        let kept = [first, second].filter { !["environment", "web identity"].contains($0.name) }
        guard kept.count < 2 else { continue }
        example.name += " with --profile"
        example.key = kept.first?.key ?? "INSTANCE"
        example.environment["AWS_PROFILE"] = "base"
        example.option = "dev"
        examples.append(example)
      }
    }
    return examples
  }

  static var details: [Self] { environments + files + roles + processes }

  private static let environments = [
    Self("a key without its secret", gives: nil, environment: ["AWS_ACCESS_KEY_ID": "A"]),
    Self(
      "a secret without its key",
      gives: "INSTANCE",
      environment: ["AWS_SECRET_ACCESS_KEY": "s"]
    ),
    Self("an empty key", gives: "INSTANCE", environment: ["AWS_ACCESS_KEY_ID": ""]),
    Self(
      "both names of the token",
      gives: "ENV",
      environment: variables.merging(["AWS_SECURITY_TOKEN": "a", "AWS_SESSION_TOKEN": "b"]) { $1 }
    ),
    Self(
      "expired keys",
      gives: nil,
      environment: variables.merging(["AWS_CREDENTIAL_EXPIRATION": "2015-01-01T00:00:00Z"]) { $1 }
    ),
    Self(
      "a missing profile",
      gives: nil,
      environment: variables.merging(["AWS_PROFILE": "x"]) { $1 }
    ),
    Self(
      "the older name",
      gives: "BASE",
      environment: ["AWS_DEFAULT_PROFILE": "base"],
      credentials: base
    ),
    Self(
      "an empty path",
      gives: "INSTANCE",
      environment: ["AWS_CONFIG_FILE": ""],
      config: "[default]\n" + keys("A")
    ),
    Self(
      "a container's URL with a slash, a query and a token",
      gives: "CONTAINER",
      environment: [
        "AWS_CONTAINER_CREDENTIALS_FULL_URI": "SERVER/container/?id=a%20b",
        "AWS_CONTAINER_AUTHORIZATION_TOKEN": "unused",
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": "HOME/token",
      ]
    ),
    Self("no place", gives: nil, environment: ["AWS_EC2_METADATA_DISABLED": "true"]),
  ]

  private static let files = [
    Self(
      "indented keys, colons, capitals and CR LF",
      gives: "A",
      credentials: " [default] x\r\n  AWS_ACCESS_KEY_ID: A\r\n  aws_secret_access_key:s=\r\n"
    ),
    Self("inherited keys", gives: "A", credentials: "[DEFAULT]\n" + keys("A") + "[default]\n"),
    Self("a name in quotes", gives: "A", option: "a b", config: "[profile  'a b']\n" + keys("A")),
    Self("a section without `profile`", gives: nil, option: "a", config: "[a]\n" + keys("A")),
    Self(
      "two names of the default profile",
      gives: "INSTANCE",
      config: "[default]\n" + keys("A") + "[profile default]\nregion = us-west-2\n"
    ),
    Self(
      "a key that is spread over both files",
      gives: nil,
      config: "[default]\naws_secret_access_key = s\n",
      credentials: "[default]\naws_access_key_id = A\n"
    ),
    Self(
      "a token in the other file",
      gives: "A",
      config: "[default]\naws_session_token = t\n",
      credentials: "[default]\n" + keys("A")
    ),
    Self("an empty token", gives: "A", credentials: "[default]\naws_session_token =\n" + keys("A")),
    Self("a session without a role", gives: "A", config: "[default]\nsso_region = a\n" + keys("A")),
    Self("a code without a role", gives: "A", config: "[default]\nmfa_serial = m\n" + keys("A")),
    Self("a damaged file", gives: nil, environment: variables, config: "[default]\nregion\n"),
  ]

  /// Returns a default profile with the role R, whose source is the profile `a`.
  private static func source(_ name: String, gives key: String?, _ settings: String) -> Self {
    let config = "[default]\n" + role("R", from: "a") + "[profile a]\n" + settings
    return Self(name, gives: key, environment: web, config: config, credentials: base)
  }

  private static func assumed(_ name: String, gives key: String?, _ settings: String) -> Self {
    let config = "[default]\n" + role("R") + settings
    let environment = variables.merging(container) { $1 }
    return Self(
      name,
      gives: key,
      option: "default",
      environment: environment,
      config: config,
      credentials: base
    )
  }

  private static let roles = [
    source("a chain of roles", gives: "R<A<BASE", role("A", from: "base")),
    source("a source with keys and a role", gives: "R<A", role("A", from: "base") + keys("A")),
    source("a source with a token", gives: "R<A", keys("A") + "aws_security_token = old\n"),
    source("a source with a process", gives: "R<P", "credential_process = HOME/give P\n"),
    source("a source in Identity Center", gives: "R<SSO", sso),
    source(
      "a source with a code",
      gives: "R<A<BASE",
      role("A", from: "base") + "mfa_serial = GAHT12345678\n"
    ),
    source(
      "a source with web identity",
      gives: "R<A<web",
      role("A") + "web_identity_token_file = HOME/other-token\n"
    ),
    source("a source without credentials", gives: nil, ""),
    source("a loop", gives: nil, role("A", from: "default")),
    assumed("its own source", gives: "R<A", "source_profile = default\n" + keys("A")),
    assumed("its own source without keys", gives: nil, "source_profile = default\n"),
    assumed("a missing source", gives: nil, "source_profile = none\n"),
    assumed("no source", gives: nil, keys("A")),
    assumed("two sources", gives: nil, "source_profile = base\ncredential_source = Environment\n"),
    assumed("from the environment", gives: "R<ENV", "credential_source = Environment\n"),
    assumed("from the container", gives: "R<CONTAINER", "credential_source = EcsContainer\n"),
    assumed("from the instance", gives: "R<INSTANCE", "credential_source = Ec2InstanceMetadata\n"),
    assumed("an unknown source", gives: nil, "credential_source = environment\n"),
    assumed(
      "all parameters",
      gives: "R<BASE",
      "source_profile = base\nexternal_id = id\nrole_session_name = me\nduration_seconds = 900\n"
    ),
    assumed(
      "a one-time code",
      gives: "R<BASE",
      "source_profile = base\nmfa_serial = GAHT12345678\n"
    ),
    assumed(
      "web identity in the profile",
      gives: "R<web",
      "web_identity_token_file = HOME/token\nduration_seconds = 900\nsource_profile = base\n"
    ),
    Self(
      "web identity from a variable and the profile",
      gives: "W<web",
      environment: ["AWS_ROLE_ARN": arn + "W", "AWS_ROLE_SESSION_NAME": "me"],
      config: "[default]\nweb_identity_token_file = HOME/token\n" + role("R")
    ),
    Self(
      "web identity without a role",
      gives: nil,
      config: "[default]\nweb_identity_token_file = HOME/token\n"
    ),
  ]

  private static func process(_ name: String, gives key: String?, _ command: String) -> Self {
    Self(name, gives: key, config: "[default]\ncredential_process = \(command)\n")
  }

  private static let processes = [
    process("quotes, and no comment", gives: "#a'b", "give \"#a'b\""),
    process("a command on two lines", gives: "A", "give\n  A"),
    process("a token", gives: "A", #"give A ',"SessionToken":"t"'"#),
    process("an expiration", gives: "A", #"give A ',"Expiration":"2099-01-01T00:00:00.5+01:00"'"#),
    process("expired output", gives: nil, #"give A ',"Expiration":"2015-01-01T00:00:00Z"'"#),
    process("another version", gives: nil, #"give A ',"Version":2'"#),
    process("a missing program", gives: nil, "none"),
    process("an open quote", gives: nil, "give 'A"),
    process(
      "the profile's settings stay out of the environment",
      gives: "A",
      "give A\nuse_fips_endpoint = false"
    ),
  ]
}
