// SPDX-License-Identifier: Apache-2.0

import AWS
import ArgumentParser
import Essentials
import Values

struct EKSCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "eks",
    abstract: "Work with Amazon EKS: tokens, cluster details, pod limits.",
    subcommands: [EKSTokenCommand.self, EKSDiscoverCommand.self, EKSMaxPodsCommand.self]
  )
}

struct AWSOptions: ParsableArguments {
  @Option(help: "The region (default: AWS_REGION, the profile's or the instance's).")
  var region: String?

  @Option(help: "The profile in ~/.aws, instead of AWS_PROFILE and keys in the environment.")
  var profile: String?

  @Flag(
    name: .customLong("require-imdsv2"),
    help: "Never use version 1 of the instance metadata service."
  )
  var requireIMDSv2 = false

  func with<Result: Sendable>(
    totalTimeout: Duration,
    _ body: (AWSContext) async throws -> Result
  ) async throws -> Result {
    var options = AWSContext.Options(region: region, profile: profile)
    options.metadata.allowsVersion1 = !requireIMDSv2
    options.metadata.totalTimeout = totalTimeout
    return try await AWSContext.with(
      options,
      environment: ProcessInfo.processInfo.environment,
      body
    )
  }
}

struct EKSTokenCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "token",
    abstract: "Print a token for kubectl or a kubelet, as an exec credential plugin.",
    discussion: "KUBERNETES_EXEC_INFO selects the API version of the output."
  )

  @OptionGroup var aws: AWSOptions

  @Option(name: [.customLong("cluster-name"), .customLong("cluster")], help: "The cluster's name.")
  var cluster: String

  @Option(help: ArgumentHelp("An IAM role to assume first.", valueName: "arn"))
  var roleARN: String?

  func run(_ console: Console) async throws {
    let credential = try await aws.with(totalTimeout: .seconds(5)) {
      try await $0.execCredential(cluster: cluster, role: roleARN)
    }
    if let warning = credential.warning { await console.say(warning) }
    await console.out(credential.json.revealText())
  }
}

struct EKSDiscoverCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "discover",
    abstract: "Show the cluster, this host and your AWS identity, with the source of each value."
  )

  @OptionGroup var aws: AWSOptions

  @Option(help: "The cluster's name (default: from the instance's tag).")
  var cluster: String?

  @Option(help: ArgumentHelp("The URL of its API server.", valueName: "url"))
  var endpoint: String?

  @Option(
    help: ArgumentHelp(
      "Its certificate authority, as PEM or in base64; with --endpoint, EKS is not asked.",
      valueName: "text"
    )
  )
  var certificateAuthority: String?

  @Option(help: ArgumentHelp("How long to wait for instance metadata.", valueName: "seconds"))
  var timeout: Int = 30

  @Option(name: .shortAndLong, help: "The output format: text or json.")
  var output: OutputFormat = .text

  func run(_ console: Console) async throws {
    let known = ClusterDiscovery.Known(
      cluster: cluster,
      endpoint: endpoint,
      certificateAuthority: certificateAuthority
    )
    let found = try await aws.with(totalTimeout: .seconds(max(0, timeout))) {
      try await ClusterDiscovery(known, context: $0).findings + $0.identity()
    }
    let text = try listing(found, output, "NAME VALUE SOURCE") {
      [$0.name, $0.value ?? "unknown: \($0.problem ?? "")", $0.source]
    }
    await console.out(text)
  }
}

struct EKSMaxPodsCommand: ConsoleCommand {
  static let configuration = CommandConfiguration(
    commandName: "max-pods",
    abstract: "Print the pod limit of an instance type, and explain it.",
    discussion: "The number goes to standard output, and the explanation to standard error."
  )

  @OptionGroup var aws: AWSOptions

  @Option(help: "The instance type (default: this instance's).")
  var instanceType: String?

  @Flag(help: "The VPC CNI uses prefix delegation.")
  var prefixDelegation = false

  @Flag(help: "The VPC CNI uses custom networking.")
  var customNetworking = false

  @Option(
    help:
      "Limit the result to 110 or 250 pods: automatic (with prefix delegation), always or never."
  )
  var cap: MaxPods.Cap = .automatic

  @Option(help: "Where to look up the instance type: automatic, table (built in) or ec2.")
  var source: AWSContext.TypeSource = .automatic

  @Flag(help: "Print a new table of all instance types from EC2 instead.")
  var refresh = false

  func run(_ console: Console) async throws {
    try await aws.with(totalTimeout: .seconds(5)) { context in
      if refresh {
        await console.out(try await context.instanceTypeTable().text)
        return
      }
      let pods = try await context.maxPods(
        instanceType: instanceType,
        settings: MaxPods.Settings(
          prefixDelegation: prefixDelegation,
          customNetworking: customNetworking,
          cap: cap
        ),
        source: source
      )
      for line in pods.explanation { await console.say(line) }
      await console.out(String(pods.value))
    }
  }
}

extension AWSContext.TypeSource: ExpressibleByArgument {}
extension MaxPods.Cap: ExpressibleByArgument {}
