// SPDX-License-Identifier: Apache-2.0

import Synchronization
import Testing
import Values

@testable import AWS

struct ServiceClientTests {
  static let cluster = #"{"cluster": {"name": "prod", "status": "ACTIVE"}}"#
  static let throttled = HTTPResponse.status(
    429,
    #"{"__type": "com.amazonaws.eks#ThrottlingException", "message": "Rate exceeded"}"#
  )

  static func eks(
    _ exchange: ScriptedExchange,
    time: FakeTime,
    credentials: CredentialProvider? = nil,
    retry: RetryPolicy = RetryPolicy(),
    environment: [String: String] = [:]
  ) throws -> EKS {
    EKS(
      client: try ServiceClient(
        .eks,
        in: try #require(Region("us-west-2")),
        credentials: credentials ?? CredentialProvider(fixed: .example),
        system: .test(environment, time: time, exchange: exchange),
        retry: retry
      )
    )
  }

  @Test("throttled requests are retried with growing waits", arguments: [1, 4, 7])
  func throttling(_ times: Int) async throws {
    let time = FakeTime()
    let exchange = ScriptedExchange { _, count in count < times ? Self.throttled : .ok(Self.cluster)
    }
    #expect(try await Self.eks(exchange, time: time).cluster("prod").status == "ACTIVE")
    // The random number is the maximum: 0.5, 1, 2, 4, 8, then 10 s each.
    let bounds: [Duration] = [
      .milliseconds(500), .seconds(1), .seconds(2), .seconds(4), .seconds(8), .seconds(10),
      .seconds(10),
    ]
    #expect(time.sleeps == Array(bounds.prefix(times)))
    #expect(exchange.requests.count == times + 1)
  }

  @Test(
    "networks outside AWS that may have nodes",
    arguments: [
      ("", []), (#", "remoteNetworkConfig": {}"#, []),
      (
        #", "remoteNetworkConfig": {"remoteNodeNetworks": [{"cidrs": ["10.80.0.0/16", "192.168.4.0/24"]}]}"#,
        ["10.80.0.0/16", "192.168.4.0/24"]
      ),
    ] as [(String, [String])]
  )
  func remoteNetworks(_ member: String, _ networks: [String]) async throws {
    let answer = #"{"cluster": {"name": "prod", "status": "ACTIVE"\#(member)}}"#
    let exchange = ScriptedExchange { _, _ in .ok(answer) }
    let cluster = try await Self.eks(exchange, time: FakeTime()).cluster("prod")
    #expect(cluster.remoteNodeNetworks.map(\.description) == networks)
  }

  /// STS returns an ARN, an error or invalid text.
  @Test(
    "an error about permissions names the caller",
    arguments: [
      (
        200, "arn:aws:sts::123456789012:assumed-role/dev/me",
        "grant eks:DescribeCluster to arn:aws:sts::123456789012:assumed-role/dev/me, whose credentials come"
          + " from the environment (AWS_ACCESS_KEY_ID)"
      ),
      (
        403, "",
        "grant eks:DescribeCluster to the identity behind the credentials from the environment"
      ),
      (200, "no ARN", "grant eks:DescribeCluster to the identity behind the credentials from"),
    ]
  )
  func refused(_ status: Int, _ arn: String, _ remedy: String) async throws {
    let exchange = ScriptedExchange { request, _ in
      guard request.endpoint.host.hasPrefix("sts.") else {
        return .status(403, #"{"__type": "AccessDeniedException", "message": "no"}"#)
      }
      return .status(
        status,
        "<GetCallerIdentityResponse><GetCallerIdentityResult><Arn>\(arn)</Arn><UserId>u</UserId>"
          + "<Account>1</Account></GetCallerIdentityResult></GetCallerIdentityResponse>"
      )
    }
    let keys = [
      "AWS_ACCESS_KEY_ID": "AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY": "s", "AWS_REGION": "us-west-2",
    ]
    let context = try AWSContext(system: .test(keys, exchange: exchange))
    let error = await #expect(throws: ServiceError.self) {
      try await context.eks(try await context.region().value).cluster("prod")
    }
    let named = await context.named(try #require(error))
    #expect(named.failure.remedy?.hasPrefix(remedy) == true, "\(named)")
    #expect(exchange.requests.count == 2)
  }

  @Test("retries end after two minutes, with the service's error")
  func totalTimeout() async throws {
    let time = FakeTime()
    let exchange = ScriptedExchange { _, _ in Self.throttled }
    let error = await #expect(throws: ServiceError.self) {
      try await Self.eks(exchange, time: time).cluster("prod")
    }
    #expect(error?.code == "ThrottlingException" && error?.reason == .throttled)
    #expect(time.sleeps.reduce(.zero, +) <= .seconds(120))
    #expect(exchange.requests.count > 10)
  }

  @Test(
    "Retry-After counts up to the cap",
    arguments: [("3", 3), ("3600", 10), ("soon", 0), ("-5", 0)]
  )
  func retryAfter(_ value: String, _ seconds: Int) async throws {
    let time = FakeTime()
    var timing = time.timing
    timing.random = { _ in 0 }
    let exchange = ScriptedExchange { _, count in
      count == 0
        ? HTTPResponse(status: 503, headers: [.init("Retry-After", value)]) : .ok(Self.cluster)
    }
    var system = SystemAccess.test(time: time, exchange: exchange)
    system.timing = timing
    let client = try ServiceClient(
      .eks,
      in: try #require(Region("us-west-2")),
      credentials: nil,
      system: system
    )
    _ = try await EKS(client: client).cluster("prod")
    #expect(time.sleeps == [.seconds(seconds)])
  }

  @Test(
    "only some connection errors are retried",
    arguments: [
      (ExchangeError.refused, 5), (.timeout, 5), (.truncated, 5),
      (.unresolved("eks.x", isDefinite: true), 3), (.unresolved("eks.x", isDefinite: false), 5),
      (.tooLarge(10), 1), (.untrusted(Failure(.preflight, "nobody is trusted", why: "a\nb")), 1),
    ]
  )
  func connection(_ error: ExchangeError, _ tries: Int) async throws {
    let time = FakeTime()
    let exchange = ScriptedExchange { _, _ in throw error }
    let failure = await #expect(throws: Failure.self) {
      try await Self.eks(exchange, time: time, retry: RetryPolicy(attempts: 5)).clusters()
    }
    #expect(failure?.kind == .unreachable)
    #expect(failure?.why == error.description)
    #expect(exchange.requests.count == tries)
  }

  @Test("an unknown name is retried twice")
  func missingName() async throws {
    let time = FakeTime()
    let missing = ExchangeError.unresolved("eks.x", isDefinite: true)
    let never = ScriptedExchange { _, _ in throw missing }
    await #expect(throws: Failure.self) { try await Self.eks(never, time: time).clusters() }
    #expect(time.sleeps == [.milliseconds(500), .seconds(1)])
    let late = ScriptedExchange { _, count in
      if count < 2 { throw missing }
      return .ok(Self.cluster)
    }
    #expect(try await Self.eks(late, time: FakeTime()).cluster("prod").name == "prod")
  }

  struct Rejection: Sendable, CustomTestStringConvertible {
    let code: String
    var service = Service.eks
    var status = 400
    var message = "m"
    /// The server's clock minus ours, in seconds.
    var skew: Int64?
    let reason: ServiceError.Reason
    let remedy: String

    var testDescription: String { "\(service.rawValue) \(code) \(skew ?? 0)" }

    var reply: HTTPResponse {
      let body =
        switch service {
        case .eks: #"{"message": "\#(message)"}"#
        case .sts:
          "<ErrorResponse xmlns=\"u\"><Error><Type>Sender</Type><Code>\(code)</Code>"
            + "<Message>\(message)</Message></Error><RequestId>r-1</RequestId></ErrorResponse>"
        case .ec2:
          "<?xml version=\"1.0\"?>\n<Response><Errors><Error><Code>\(code)</Code>"
            + "<Message>\(message)</Message></Error></Errors><RequestID>r-1</RequestID></Response>"
        }
      var headers: [HTTPRequest.Field] = []
      if service == .eks {
        headers = [
          .init("x-amzn-errortype", "\(code):http://internal/"), .init("x-amzn-requestid", "r-1"),
        ]
      }
      // Our clock shows 12:36:00.
      if let skew {
        let minutes = 36 + skew / 60
        headers.append(.init("Date", "Sun, 30 Aug 2015 12:\(minutes):00 GMT"))
      }
      return HTTPResponse(status: status, headers: headers, body: Array(body.utf8))
    }
  }

  static let refusals: [Rejection] = [
    .init(
      code: "ExpiredTokenException",
      status: 403,
      reason: .expiredCredentials,
      remedy: "the credentials from a test have expired"
    ),
    .init(
      code: "ExpiredToken",
      service: .sts,
      status: 403,
      reason: .expiredCredentials,
      remedy: "get new ones"
    ),
    .init(
      code: "UnrecognizedClientException",
      status: 403,
      reason: .unknownCredentials,
      remedy: "the region us-west-2 is not enabled"
    ),
    .init(
      code: "InvalidClientTokenId",
      service: .sts,
      status: 403,
      reason: .unknownCredentials,
      remedy: "another partition"
    ),
    .init(
      code: "AuthFailure",
      service: .ec2,
      status: 401,
      reason: .unknownCredentials,
      remedy: "the access key from a test"
    ),
    .init(
      code: "AuthFailure",
      service: .ec2,
      status: 401,
      skew: 600,
      reason: .clock,
      remedy: "600 s behind AWS's"
    ),
    .init(
      code: "AccessDeniedException",
      status: 403,
      reason: .accessDenied,
      remedy: "grant eks:Ask to the identity behind the credentials from a test"
    ),
    .init(
      code: "AccessDenied",
      service: .sts,
      status: 403,
      reason: .accessDenied,
      remedy: "grant sts:Ask"
    ),
    .init(
      code: "UnauthorizedOperation",
      service: .ec2,
      status: 403,
      reason: .accessDenied,
      remedy: "grant ec2:Ask"
    ),
    .init(
      code: "SignatureDoesNotMatch",
      service: .sts,
      status: 403,
      skew: 300,
      reason: .clock,
      remedy: "300 s behind AWS's"
    ),
    .init(
      code: "SignatureDoesNotMatch",
      service: .sts,
      status: 403,
      skew: -300,
      reason: .clock,
      remedy: "300 s ahead of AWS's"
    ),
    .init(
      code: "SignatureDoesNotMatch",
      service: .sts,
      status: 403,
      skew: 0,
      reason: .badSignature,
      remedy: "does not belong to its access key"
    ),
    .init(
      code: "InvalidSignatureException",
      status: 403,
      message: "Signature expired: 2015 is now earlier than",
      reason: .clock,
      remedy: "clock is wrong"
    ),
    .init(code: "RequestTimeTooSkewed", status: 403, reason: .clock, remedy: "clock"),
    .init(code: "RequestExpired", service: .ec2, skew: 600, reason: .clock, remedy: "behind"),
    .init(
      code: "ResourceNotFoundException",
      status: 404,
      reason: .notFound,
      remedy: "check the name and the region (us-west-2)"
    ),
    .init(
      code: "OptInRequired",
      service: .ec2,
      status: 401,
      reason: .regionOff,
      remedy: "enable the region"
    ),
    .init(
      code: "ThrottlingException",
      status: 429,
      reason: .throttled,
      remedy: "endpoint and certificateAuthority"
    ),
    .init(
      code: "RequestLimitExceeded",
      service: .ec2,
      status: 503,
      reason: .throttled,
      remedy: "try again later"
    ),
    .init(
      code: "InternalFailure",
      service: .sts,
      status: 500,
      reason: .serverFault,
      remedy: "AWS's side"
    ),
    .init(code: "SomethingNew", reason: .other, remedy: ""),
  ]

  @Test("each service error has its remedy", arguments: refusals)
  func refusal(_ example: Rejection) throws {
    let error = ServiceError(
      example.reply,
      service: example.service,
      operation: "Ask",
      region: try #require(Region("us-west-2")),
      credentials: "a test",
      now: Timestamp(seconds: 1_440_938_160)
    )
    #expect(error.code == example.code)
    #expect(error.message == example.message)
    #expect(error.requestID == "r-1")
    #expect(error.reason == example.reason)
    #expect((error.failure.remedy ?? "").contains(example.remedy))
    #expect(error.failure.what == "\(example.service.rawValue):Ask in us-west-2 was refused")
  }

  @Test(
    "the text of an unknown error format becomes one printable line",
    arguments: [
      ("", "HTTP 418"), ("<html>teapot</html>", "HTTP 418"), ("{", "HTTP 418"),
      ("{\"message\": 3}", "HTTP 418"), ("\u{1b}[2J\u{7}", "HTTP 418"),
      (#"{"__type": "a#B:c", "Message": "x\ny"}"#, "B"),
      ("<!DOCTYPE x [<!ENTITY a \"b\">]><Response/>", "HTTP 418"),
      (String(repeating: "<a>", count: 100_000), "HTTP 418"),
    ]
  )
  func formless(_ body: String, _ code: String) throws {
    let error = ServiceError(
      .status(418, body),
      service: .eks,
      operation: "Ask",
      region: try #require(Region("us-west-2")),
      credentials: nil,
      now: .now()
    )
    #expect(error.code == code)
    #expect(error.message.unicodeScalars.allSatisfy { $0.value >= 32 && $0.value != 127 })
    #expect(error.message.count <= 1000)
  }

  @Test("expired credentials are renewed once")
  func expired() async throws {
    let time = FakeTime()
    let fresh = Credentials(
      accessKeyID: "AK",
      secretAccessKey: Sensitive("s"),
      expiration: time.timing.now().advanced(bySeconds: 3600),
      origin: "a test"
    )
    let provider = CredentialProvider(timing: time.timing) { fresh }
    let answer = HTTPResponse(
      status: 403,
      headers: [.init("x-amzn-ErrorType", "ExpiredTokenException")]
    )
    let once = ScriptedExchange { _, count in count == 0 ? answer : .ok(Self.cluster) }
    _ = try await Self.eks(once, time: time, credentials: provider).cluster("prod")
    #expect(once.requests.count == 2)
    let always = ScriptedExchange { _, _ in answer }
    let error = await #expect(throws: ServiceError.self) {
      try await Self.eks(always, time: time, credentials: provider).cluster("prod")
    }
    #expect(error?.reason == .expiredCredentials && always.requests.count == 2)
  }

  @Test("a file with renewed keys is read again")
  func renewedFile() async throws {
    let reads = Mutex(0)
    let system = SystemAccess.test(
      exchange: ScriptedExchange { request, _ in
        let authorization = request.headers.first { $0.name == "Authorization" }?.value ?? ""
        guard authorization.contains("Credential=AKNEW/") else {
          return HTTPResponse(
            status: 403,
            headers: [.init("x-amzn-ErrorType", "ExpiredTokenException")]
          )
        }
        return .ok(Self.cluster)
      }
    )
    let provider = CredentialProvider(timing: system.timing) {
      let count = reads.withLock {
        $0 += 1
        return $0
      }
      return Credentials(
        accessKeyID: count == 1 ? "AKOLD" : "AKNEW",
        secretAccessKey: Sensitive("s"),
        origin: "a file"
      )
    }
    let client = try ServiceClient(
      .eks,
      in: try #require(Region("us-west-2")),
      credentials: provider,
      system: system
    )
    #expect(try await EKS(client: client).cluster("prod").name == "prod")
    #expect(reads.withLock { $0 } == 2)
  }

  @Test(
    "unexpected JSON is an error",
    arguments: [
      "", "{", "null", "[]", #"{"cluster": {}}"#, #"{"cluster": {"name": 1, "status": "x"}}"#,
      String(repeating: "[", count: 1_000_000), "\u{0}\u{1}",
    ]
  )
  func hostileJSON(_ body: String) async throws {
    let exchange = ScriptedExchange { _, _ in .ok(body) }
    await #expect(throws: Failure.self) {
      try await Self.eks(exchange, time: FakeTime()).cluster("prod")
    }
  }

  /// Entities that expand to a billion words.
  static let laughs =
    "<?xml version=\"1.0\"?><!DOCTYPE x [<!ENTITY a0 \"lol\">"
    + (1...9).map { number in
      "<!ENTITY a\(number) \"" + String(repeating: "&a\(number - 1);", count: 10) + "\">"
    }.joined()
    + "]><DescribeInstancesResponse><requestId>&a9;</requestId></DescribeInstancesResponse>"

  @Test(
    "unexpected XML is an error",
    arguments: [
      "", "<", "<a>", "hello", "{}", "<DescribeInstancesResponse><reservationSet><item>", "<a></b>",
      laughs, String(repeating: "<a>", count: 1_000_000),
      "<!DOCTYPE a SYSTEM \"file:///etc/passwd\"><DescribeInstancesResponse/>", "\u{0}",
    ]
  )
  func hostileXML(_ body: String) async throws {
    let exchange = ScriptedExchange { _, _ in .ok(body) }
    let client = try ServiceClient(
      .sts,
      in: try #require(Region("us-west-2")),
      credentials: CredentialProvider(fixed: .example),
      system: .test(exchange: exchange)
    )
    await #expect(throws: Failure.self) { try await STS(client: client).callerIdentity() }
    #expect(throws: Failure.self) { try XMLElement(reading: Array(body.utf8)) }
  }

  @Test("text has its entities and spaces")
  func readsXML() throws {
    let text = """
      <?xml version="1.0" encoding="UTF-8"?>
      <a xmlns="u>" b='/>'><c> x &lt;&amp;&#x41;&#66; é </c>
        <d/><list><item><e>1</e></item><item><e>2</e></item></list></a>

      """
    let element = try XMLElement(reading: Array(text.utf8))
    #expect(element["c"]?.text == " x <&AB é ")
    #expect(element["d"] == (try XMLElement(reading: Array("<d></d>".utf8))))
    #expect(element.items(of: "list").map { $0.number("e") } == [1, 2])
    #expect(element.items(of: "none").isEmpty)
  }

  @Test("all pages are read, up to 100")
  func pages() async throws {
    let exchange = ScriptedExchange { request, _ in
      switch request.query.first(where: { $0.name == "nextToken" })?.value {
      case nil: .ok(#"{"clusters": ["a"], "nextToken": "t/+="}"#)
      case "t/+=": .ok(#"{"clusters": ["b"], "nextToken": null}"#)
      default: .status(400)
      }
    }
    #expect(try await Self.eks(exchange, time: FakeTime()).clusters() == ["a", "b"])
    let endless = ScriptedExchange { _, _ in .ok(#"{"clusters": [], "nextToken": "t"}"#) }
    await #expect(throws: Failure.self) {
      try await Self.eks(endless, time: FakeTime()).clusters()
    }
    #expect(endless.requests.count == 100)
  }

  @Test("the environment's endpoint must be a URL")
  func endpoint() throws {
    #expect(throws: Failure.self) {
      try Self.eks(
        ScriptedExchange { _, _ in .status(500) },
        time: FakeTime(),
        environment: ["AWS_ENDPOINT_URL_EKS": "eks.local"]
      )
    }
  }
}
