// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import AWS

@Suite(.needsPackages) struct MaxPodsTests {
  struct Case: Sendable, CustomTestStringConvertible {
    let type: String
    var settings = MaxPods.Settings()
    let value: Int

    var testDescription: String { "\(type) \(settings)" }
  }

  /// Expected: awslabs/amazon-eks-ami, eni-max-pods.txt and max-pods-calculator.sh.
  static let cases: [Case] = [
    Case(type: "t3.micro", value: 4), Case(type: "t3.medium", value: 17),
    Case(type: "m5.large", value: 29), Case(type: "m5.xlarge", value: 58),
    Case(type: "m5.4xlarge", value: 234), Case(type: "c5.18xlarge", value: 737),
    Case(type: "p4d.24xlarge", value: 737), Case(type: "i3.large", value: 29),
    Case(type: "i3.metal", value: 737), Case(type: "p3.2xlarge", value: 58),
    Case(type: "dl1.24xlarge", value: 737), Case(type: "g2.2xlarge", value: 58),
    Case(type: "i8ge.48xlarge", value: 590), Case(type: "i8ge.metal-48xl", value: 590),
    Case(type: "i7ie.48xlarge", value: 394), Case(type: "i7ie.metal-48xl", value: 394),
    Case(type: "m5.4xlarge", settings: .init(cap: .always), value: 110),
    Case(type: "c5.18xlarge", settings: .init(cap: .always), value: 250),
    Case(type: "m5.large", settings: .init(customNetworking: true), value: 20),
    Case(type: "m5.large", settings: .init(prefixDelegation: true), value: 110),
    Case(type: "m5.large", settings: .init(prefixDelegation: true, cap: .never), value: 434),
    Case(
      type: "m5.large",
      settings: .init(prefixDelegation: true, customNetworking: true, cap: .never),
      value: 290
    ),
    Case(type: "c5.18xlarge", settings: .init(prefixDelegation: true), value: 250),
    Case(type: "t3.nano", settings: .init(prefixDelegation: true), value: 34),
  ]

  @Test("the number and its explanation", arguments: cases)
  func number(_ example: Case) throws {
    let type = try #require(try InstanceTypeTable.embedded[example.type])
    let pods = try MaxPods(type, example.settings, source: "here")
    #expect(pods.value == example.value)
    #expect(pods.explanation.first?.contains("(here)") == true)
    #expect(pods.explanation.contains { $0.contains("= ") && $0.contains("+ 2") })
    #expect(
      pods.explanation.contains("\(example.value)")
        || pods.explanation.contains { $0.contains("\(example.value)") }
    )
  }

  @Test(
    "settings that the type does not support",
    arguments: [
      ("m4.large", MaxPods.Settings(prefixDelegation: true), "Nitro"),
      ("hpc6id.32xlarge", MaxPods.Settings(customNetworking: true), "one network interface"),
    ]
  )
  func refused(_ name: String, _ settings: MaxPods.Settings, _ says: String) throws {
    let type = try #require(try InstanceTypeTable.embedded[name])
    let failure = #expect(throws: Failure.self) { try MaxPods(type, settings, source: "here") }
    #expect(failure?.description.contains(says) == true)
  }

  @Test("the embedded table survives a round trip")
  func roundTrip() throws {
    let table = try InstanceTypeTable.embedded
    #expect(table.all.count > 1300)
    let rows = InstanceTypeTable.embeddedText.split(separator: "\n").filter { !$0.hasPrefix("#") }
    #expect(table.text == rows.joined(separator: "\n") + "\n")
    #expect(try InstanceTypeTable(parsing: table.text, file: "t") == table)
  }

  @Test("the script and the binary write the same table")
  func script() async throws {
    let scratch = try Scratch()
    let answer = try scratch.write(
      """
      {"InstanceTypes": [
      {"InstanceType": "m5.large", "Hypervisor": "nitro", "BareMetal": false,
       "VCpuInfo": {"DefaultVCpus": 2},
       "NetworkInfo": {"MaximumNetworkInterfaces": 9, "Ipv4AddressesPerInterface": 10,
        "DefaultNetworkCardIndex": 1, "NetworkCards": [
         {"NetworkCardIndex": 0, "MaximumNetworkInterfaces": 6},
         {"NetworkCardIndex": 1, "MaximumNetworkInterfaces": 3}]}}]}
      """,
      to: "answer.json"
    )
    let older = try scratch.write(
      """
      {"m5.large": {"VCpuInfo": {"DefaultVCpus": 1},
        "NetworkInfo": {"MaximumNetworkInterfaces": 1, "Ipv4AddressesPerInterface": 2}},
       "i3.metal": {"BareMetal": true, "VCpuInfo": {"DefaultVCpus": 72},
        "NetworkInfo": {"MaximumNetworkInterfaces": 15, "Ipv4AddressesPerInterface": 50}}}
      """,
      to: "older.json"
    )
    let root = #filePath.split(separator: "/").dropLast(4).joined(separator: "/")
    let result = try await Command.run(
      "python3",
      "/\(root)/scripts/instance-types",
      answer,
      older,
      "S",
      "2026-01-02"
    )
    #expect(result.exitCode == 0, "\(result.error)")
    let expected = InstanceTypeTable([
      InstanceType(
        name: "m5.large",
        interfaces: 3,
        addressesPerInterface: 10,
        vCPUs: 2,
        takesPrefixes: true
      ),
      InstanceType(
        name: "i3.metal",
        interfaces: 15,
        addressesPerInterface: 50,
        vCPUs: 72,
        takesPrefixes: true
      ),
    ])
    #expect(result.output.contains(expected.text))
    #expect(result.output.hasPrefix("# Source: S, 2026-01-02\n"))
  }

  @Test(
    "tables in the wrong form",
    arguments: [
      "x", "3 10 2 + large", "3 10 2 * large m5", "0 10 2 + large m5",
      "3 10 99999999999999999999 + large m5",
    ]
  )
  func wrongTable(_ text: String) {
    let failure = #expect(throws: Failure.self) {
      try InstanceTypeTable(parsing: "# fine\n" + text, file: "t")
    }
    #expect(failure?.what.hasPrefix("t:2:1: error: ") == true)
  }

  @Test("an unknown type has a remedy")
  func unknown() async throws {
    let context = try AWSContext(system: .test(["AWS_REGION": "us-east-1"]))
    let failure = await #expect(throws: Failure.self) {
      try await context.maxPods(instanceType: "m5.lagre", source: .table)
    }
    #expect(failure?.remedy?.contains("did you mean m5.large?") == true)
    #expect(failure?.remedy?.contains("set maxPods in the spec") == true)
  }

  @Test("types that the table lacks come from EC2")
  func asked() async throws {
    let environment = CredentialChainTests.keys.merging(["AWS_REGION": "us-east-1"]) { a, _ in a }
    let answer = """
      <DescribeInstanceTypesResponse><instanceTypeSet><item><instanceType>i99.metal</instanceType>
      <bareMetal>true</bareMetal><vCpuInfo><defaultVCpus>72</defaultVCpus></vCpuInfo><networkInfo>
      <maximumNetworkInterfaces>15</maximumNetworkInterfaces>
      <ipv4AddressesPerInterface>50</ipv4AddressesPerInterface></networkInfo></item></instanceTypeSet>
      </DescribeInstanceTypesResponse>
      """
    let known = try AWSContext(
      system: .test(environment, exchange: ScriptedExchange { _, _ in .ok(answer) })
    )
    let pods = try await known.maxPods(instanceType: "i99.metal")
    #expect(pods.value == 737)
    #expect(pods.explanation.first?.contains("ec2:DescribeInstanceTypes") == true)

    let error =
      "<Response><Errors><Error><Code>InvalidInstanceType</Code><Message>m</Message></Error></Errors></Response>"
    let unknown = try AWSContext(
      system: .test(environment, exchange: ScriptedExchange { _, _ in .status(400, error) })
    )
    let failure = await #expect(throws: Failure.self) {
      try await unknown.maxPods(instanceType: "z9.big")
    }
    #expect(failure?.remedy?.contains("EC2 does not know it") == true)

    let offline = try AWSContext(.init(retry: .init(attempts: 2)), system: .test(environment))
    let other = await #expect(throws: Failure.self) {
      try await offline.maxPods(instanceType: "z9.big")
    }
    #expect(other?.why?.contains("connection refused") == true)
  }
}
