// SPDX-License-Identifier: Apache-2.0

import Values

/// The AWS settings, credentials and clients of one run.
package struct AWSContext: Sendable {
  /// The options of the command line.
  package struct Options: Sendable, Equatable {
    /// Nil for AWS_REGION, AWS_DEFAULT_REGION, the profile's region or the instance's.
    package var region: String?
    /// Nil for AWS_PROFILE or `default`.
    package var profile: String?
    package var metadata: InstanceMetadata.Options = .init()
    package var retry: RetryPolicy
    /// The Unix socket that receives all requests, regardless of endpoint; nil to use the network.
    package var socket: String?
    /// Whether to use the instance's role, even if there are other credentials.
    package var usesInstanceRole: Bool = false

    package init(region: String? = nil, profile: String? = nil, retry: RetryPolicy = .init()) {
      self.region = region
      self.profile = profile
      self.retry = retry
    }
  }

  package let system: SystemAccess
  package let metadata: InstanceMetadata
  package let credentials: CredentialProvider
  private let options: Options
  private let configuration: SharedConfiguration

  /// Runs `body` with a context that uses the network, and closes the connections afterwards.
  /// - Throws: the errors of `body`; `Failure` (`invalidInput`) for an invalid environment or
  ///   shared file.
  package static func with<Result: Sendable>(
    _ options: Options = Options(),
    environment: [String: String],
    _ body: (AWSContext) async throws -> Result
  ) async throws -> Result {
    let settings = try ProxySettings(environment: environment)
    let configuration = try SharedConfiguration(
      profile: options.profile,
      system: SystemAccess(environment: environment, exchange: OfflineExchange())
    )
    let trust = NetworkExchange.trust(environment: configuration.settings(over: environment))
    return try await NetworkExchange.with(
      settings: settings,
      trust: trust,
      socket: options.socket
    ) { exchange in
      let system = SystemAccess(environment: environment, exchange: exchange)
      let context = try AWSContext(options, system: system)
      do {
        return try await body(context)
      } catch let error as ServiceError {
        throw await context.named(error).failure
      }
    }
  }

  /// - Throws: `Failure` (`invalidInput`) for an invalid environment or shared file.
  package init(_ options: Options = Options(), system given: SystemAccess) throws {
    self.options = options
    let configuration = try SharedConfiguration(profile: options.profile, system: given)
    let system = given.with(environment: configuration.settings(over: given.environment))
    self.system = system
    let metadata = try InstanceMetadata(options.metadata, system: system)
    self.configuration = configuration
    self.metadata = metadata
    let chain = CredentialChain(
      system: system,
      configuration: configuration,
      metadata: metadata,
      region: {
        try await Self.region(
          options.region,
          system: system,
          configuration: configuration,
          metadata: metadata
        ).value
      }
    )
    credentials = CredentialProvider(timing: system.timing) {
      try await chain.credentials(onlyOfInstance: options.usesInstanceRole)
    }
  }

  /// Returns the region and its source.
  /// - Throws: `Failure` (`invalidInput`, `preflight`).
  package func region() async throws -> SourcedValue<Region> {
    try await Self.region(
      options.region,
      system: system,
      configuration: configuration,
      metadata: metadata
    )
  }

  private static func region(
    _ option: String?,
    system: SystemAccess,
    configuration: SharedConfiguration,
    metadata: InstanceMetadata
  ) async throws -> SourcedValue<Region> {
    let said: [(String?, String)] = [
      (option, "given"),
      (system.variable("AWS_REGION"), "AWS_REGION"),
      (system.variable("AWS_DEFAULT_REGION"), "AWS_DEFAULT_REGION"),
      (configuration.region, "the profile \(configuration.profile)"),
    ]
    for case (let name?, let source) in said {
      guard let region = Region(name) else {
        throw Failure(
          .invalidInput,
          "the region (\(source)) is not an AWS region",
          remedy: "use a name such as us-west-2; us-west-2a is an availability zone"
        )
      }
      return SourcedValue(region, source)
    }
    do {
      let directory = "/latest/meta-data/placement"
      if let region = try await metadata.text("\(directory)/region").flatMap({ Region($0) }) {
        return SourcedValue(region, "instance metadata (placement/region)")
      }
      if let zone = try await metadata.text("\(directory)/availability-zone"),
        let region = Region(ofZone: zone)
      {
        return SourcedValue(region, "the availability zone \(zone)")
      }
    } catch let failure as Failure where [.unreachable, .preflight].contains(failure.kind) {
      throw Failure(
        .preflight,
        "the AWS region is not set",
        why: failure.kind == .preflight ? failure.description : failure.why ?? failure.what,
        remedy: "set AWS_REGION=REGION"
      )
    }
    throw Failure(.preflight, "the AWS region is not set", remedy: "set AWS_REGION=REGION")
  }

  /// Returns the details of this instance, or nil if this machine is not an EC2 instance.
  /// - Throws: `Failure` if instance metadata refuses the request.
  package func instance() async throws -> InstanceFacts? {
    if metadata.disabled != nil { return nil }
    do {
      return try await InstanceFacts(metadata)
    } catch let failure as Failure where failure.kind == .unreachable {
      return nil
    }
  }

  /// - Throws: `Failure` if the environment's endpoint is not a URL.
  package func eks(_ region: Region) throws -> EKS { EKS(client: try client(.eks, region)) }

  /// - Throws: `Failure` if the environment's endpoint is not a URL.
  package func ec2(_ region: Region) throws -> EC2 { EC2(client: try client(.ec2, region)) }

  /// - Throws: `Failure` if the environment's endpoint is not a URL.
  package func sts(_ region: Region) throws -> STS { STS(client: try client(.sts, region)) }

  private func client(_ service: Service, _ region: Region) throws -> ServiceClient {
    try ServiceClient(
      service,
      in: region,
      credentials: credentials,
      system: system,
      retry: options.retry
    )
  }
}
