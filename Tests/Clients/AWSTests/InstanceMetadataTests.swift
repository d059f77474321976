// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import AWS

struct InstanceMetadataTests {
  static let values = [
    "": "instance-id", "instance-id": "i-0abc", "instance-type": "m5.large",
    "placement/availability-zone": "us-west-2-lax-1a", "local-ipv4": "10.0.1.5",
    "local-hostname": "ip-10-0-1-5.us-west-2.compute.internal other.example.com",
    "mac": "02:29:96:8f:6a:2d",
    "network/interfaces/macs/02:29:96:8f:6a:2d/vpc-ipv4-cidr-blocks":
      "192.168.0.0/16\n100.64.0.0/16",
    "network/interfaces/macs/02:29:96:8f:6a:2d/ipv6s": "2001:db8::5\n2001:db8::6",
    "tags/instance": "Name",
  ]

  /// The behaviour of a service.
  enum Behavior: Sendable, Equatable {
    case version2
    case version1
    /// Token requests get no answer, and others get 401 or 200.
    case hopLimit(required: Bool)
    /// Refuses connections (`late`) or returns 503 (`busy`) for this many requests.
    case late(Int)
    case busy(Int)
    case switchedOff
    case hostile(String)
    case absent
  }

  static func exchange(_ mood: Behavior) -> ScriptedExchange {
    ScriptedExchange { request, count in
      let isPut = request.method == "PUT"
      let token = request.headers.first { $0.name == "X-aws-ec2-metadata-token" }?.value
      switch mood {
      case .version1 where isPut: return .status(404)
      case .hopLimit where isPut: throw ExchangeError.timeout
      case .hopLimit(required: true): return .status(401)
      case .late(let number) where count < number: throw ExchangeError.refused
      case .busy(let number) where count < number: return .status(503)
      case .switchedOff: return .status(403)
      case .hostile(let text) where !isPut: return .ok(text)
      case .absent: throw ExchangeError.timeout
      case .version2 where !isPut && token != "tok": return .status(401)
      default: break
      }
      if isPut { return .ok("tok") }
      let prefix = "/latest/meta-data/"
      guard request.path.hasPrefix(prefix) else { return .status(404) }
      return values[String(request.path.dropFirst(prefix.count))].map { .ok($0) } ?? .status(404)
    }
  }

  @Test(arguments: [true, false])
  func findsOutWhetherTokensAreRequired(isRequired: Bool) async throws {
    let exchange = Self.exchange(isRequired ? .version2 : .version1)
    let found: Bool = try await InstanceMetadata(system: .test(exchange: exchange)).requiresTokens()
    #expect(found == isRequired)
  }

  struct Case: Sendable, CustomTestStringConvertible {
    let name: String
    let mood: Behavior
    var allowsVersion1 = true
    var waited: Duration = .zero
    var kind: Failure.Kind?
    var says = ""

    var testDescription: String { name }
  }

  static let cases: [Case] = [
    Case(name: "version 2", mood: .version2),
    Case(name: "version 1 allowed", mood: .version1),
    Case(
      name: "version 1 forbidden",
      mood: .version1,
      allowsVersion1: false,
      kind: .preflight,
      says: "version 1 is forbidden"
    ),
    Case(name: "hop limit, tokens optional", mood: .hopLimit(required: false)),
    Case(
      name: "hop limit, tokens optional, version 1 forbidden",
      mood: .hopLimit(required: false),
      allowsVersion1: false,
      waited: .seconds(29),
      kind: .preflight,
      says: "http-put-response-hop-limit 2"
    ),
    Case(
      name: "hop limit, tokens required",
      mood: .hopLimit(required: true),
      waited: .seconds(29),
      kind: .preflight,
      says: "while GET is answered"
    ),
    Case(name: "20 s late", mood: .late(20), waited: .seconds(20)),
    Case(name: "busy for 5 s", mood: .busy(5), waited: .seconds(5)),
    Case(
      name: "later than the timeout",
      mood: .late(1000),
      waited: .seconds(29),
      kind: .unreachable,
      says: "connection refused"
    ),
    Case(
      name: "switched off",
      mood: .switchedOff,
      kind: .preflight,
      says: "--http-endpoint enabled"
    ),
    Case(
      name: "not on EC2",
      mood: .absent,
      waited: .seconds(29),
      kind: .unreachable,
      says: "run this on an EC2 instance"
    ),
    Case(
      name: "the page of a captive portal",
      mood: .hostile("<html>\u{1b}[2J</html>"),
      kind: .step,
      says: "not instance metadata"
    ),
    Case(
      name: "a long value",
      mood: .hostile(String(repeating: "x", count: 2000)),
      kind: .step,
      says: "not instance metadata"
    ),
  ]

  @Test("one value", arguments: cases)
  func value(_ example: Case) async throws {
    let time = FakeTime()
    let metadata = try InstanceMetadata(
      .init(allowsVersion1: example.allowsVersion1),
      system: .test(time: time, exchange: Self.exchange(example.mood))
    )
    if let kind = example.kind {
      let failure = await #expect(throws: Failure.self) {
        try await metadata.text("/latest/meta-data/instance-id")
      }
      #expect(failure?.kind == kind)
      #expect(failure?.description.contains(example.says) == true)
    } else {
      #expect(try await metadata.text("/latest/meta-data/instance-id") == "i-0abc")
      #expect(try await metadata.text("/latest/meta-data/none") == nil)
    }
    #expect(time.sleeps.reduce(.zero, +) == example.waited)
  }

  /// Answers token requests after a delay, and others at once.
  private struct Slow: Exchange {
    let delay: Duration
    let time: FakeTime

    func send(_ request: HTTPRequest, timeout: Duration, limit: Int) async throws -> HTTPResponse {
      guard request.method == "PUT" else {
        return request.headers.isEmpty ? .status(401) : .ok("i-0abc")
      }
      time.pass(min(delay, timeout))
      guard delay < timeout else { throw ExchangeError.timeout }
      return .ok("tok")
    }
  }

  @Test(
    "a slow answer to the token request is not reported as a hop limit",
    arguments: [(1, 30, nil), (3, 30, nil), (7, 30, nil), (3, 5, 2), (60, 30, 13)]
      as [(Int, Int, Int?)]
  )
  func slow(_ delay: Int, _ totalTimeout: Int, _ waited: Int?) async throws {
    let time = FakeTime()
    let metadata = try InstanceMetadata(
      .init(totalTimeout: .seconds(totalTimeout)),
      system: .test(time: time, exchange: Slow(delay: .seconds(delay), time: time))
    )
    if let waited {
      let failure = await #expect(throws: Failure.self) {
        try await metadata.text("/latest/meta-data/instance-id")
      }
      #expect(
        failure?.why
          == "the token request (PUT) got no answer within \(waited) s, while GET is answered"
      )
      #expect(time.timing.elapsed() <= .seconds(totalTimeout))
    } else {
      #expect(try await metadata.text("/latest/meta-data/instance-id") == "i-0abc")
    }
  }

  @Test("after one timeout, later requests fail at once")
  func gaveUp() async throws {
    let time = FakeTime()
    let metadata = try InstanceMetadata(
      system: .test(time: time, exchange: Self.exchange(.absent))
    )
    await #expect(throws: Failure.self) { try await metadata.text("/latest/a") }
    let before = time.sleeps.count
    await #expect(throws: Failure.self) { try await metadata.text("/latest/b") }
    #expect(time.sleeps.count == before)
  }

  @Test("a token is renewed after six hours and after a 401")
  func tokens() async throws {
    let time = FakeTime()
    let exchange = ScriptedExchange { request, count in
      if request.method == "PUT" { return .ok("tok\(count)") }
      return count == 3 ? .status(401) : .ok("x")
    }
    let metadata = try InstanceMetadata(system: .test(time: time, exchange: exchange))
    for _ in 0..<3 { _ = try await metadata.text("/latest/a") }
    #expect(exchange.requests.map(\.method) == ["PUT", "GET", "GET", "GET", "PUT", "GET"])
    time.pass(.seconds(21_600))
    _ = try await metadata.text("/latest/a")
    #expect(exchange.requests.suffix(2).map(\.method) == ["PUT", "GET"])
  }

  @Test(
    "the environment sets the endpoint",
    arguments: [
      (["AWS_EC2_METADATA_SERVICE_ENDPOINT": "http://127.0.0.1:1338/"], "127.0.0.1"),
      (["AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE": "IPv6"], "[fd00:ec2::254]"),
      ([:], "169.254.169.254"),
    ] as [([String: String], String)]
  )
  func environment(_ variables: [String: String], _ host: String) async throws {
    let exchange = Self.exchange(.version2)
    let metadata = try InstanceMetadata(system: .test(variables, exchange: exchange))
    _ = try await metadata.text("/latest/meta-data/instance-id")
    #expect(exchange.requests.allSatisfy { $0.endpoint.host == host })
  }

  @Test("version 1 can be forbidden by the environment")
  func version1Disabled() async throws {
    let metadata = try InstanceMetadata(
      system: .test(
        ["AWS_EC2_METADATA_V1_DISABLED": "true"],
        exchange: Self.exchange(.version1)
      )
    )
    await #expect(throws: Failure.self) { try await metadata.text("/latest/meta-data/mac") }
  }

  @Test("all details of an instance")
  func facts() async throws {
    let metadata = try InstanceMetadata(system: .test(exchange: Self.exchange(.version2)))
    let facts = try await InstanceFacts(metadata)
    #expect(facts.instanceID == "i-0abc" && facts.instanceType == "m5.large")
    #expect(facts.region?.name == "us-west-2")
    #expect(facts.providerID == "aws:///us-west-2-lax-1a/i-0abc")
    #expect(facts.address == IPAddress("10.0.1.5"))
    #expect(facts.vpcNetworks.map(\.description) == ["192.168.0.0/16", "100.64.0.0/16"])
    #expect(facts.showsTags)
  }
}
