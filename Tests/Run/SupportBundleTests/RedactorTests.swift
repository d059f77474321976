// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import TestSupport
import TestTraits
import Testing
import Values

@testable import Planner
@testable import SupportBundle

@Suite(.needsPackages) struct RedactorTests {
  private let unaware = Redactor([])

  /// `«` and `»` enclose what must go.
  @Test(arguments: [
    // curl -v, and client-go at a high verbosity.
    "> Authorization: Bearer «abc123.def»",
    #"curl -v -XGET -H "Authorization: Basic «dXNlcjpwYXNz»" https://a"#,
    #"headers="map[Authorization:[Bearer «t0ken]]»""#,
    "token «eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhIn0.c2ln-_x» is expired",
    #"{"status":{"x":"«k8s-aws-v1.aHR0cHM6Ly9zdHM»"}}"#,
    "kubeadm join with «abcdef.0123456789abcdef» failed",
    // Proxies and mirrors.
    #"Get "https://«me:p@ss»@proxy.example.com:3128/v2/a@sha256:1": EOF"#,
    "HTTPS_PROXY=http://«me:secret»@10.0.0.1:3128 NO_PROXY=a",
    #"GET "https://s3/blob?X-Amz-Date=1&X-Amz-Signature=«00ff&a=b»": 403"#,
    // Settings in all their notations.
    "AWS_SECRET_ACCESS_KEY=«abc» aws s3 cp", "password: «letmein»", "  secret: «a1b2»",
    "restic --password «letmein» backup", "password = '«two words»' next",
    #"{"auth":"«dTpw»","password": "«a\"b\\»","user":"u"}"#,
    #"msg="config {\"Password\":\"«a\\\"b»\",\"Username\":\"u\"}""#,
    #"password="«cut off here»"#,
    // The kubelet, about a container that does not start.
    "Env:[]EnvVar{EnvVar{Name:DB,Value:«a, b»,ValueFrom:nil,},}",
    // Keys: whole, in one line, without their end, and a line of one.
    "a: -----BEGIN EC PRIVATE KEY-----«\n12:00 a: MHcC\n12:00 a: »-----END EC PRIVATE KEY-----\nb",
    #"key "-----BEGIN PRIVATE KEY-----«\nMHcC\n»-----END PRIVATE KEY-----\n""#,
    "-----BEGIN RSA PRIVATE KEY-----« MHcC»\nnext line",
    #"unexpected\n«q8Zr3Lw0Xn5Vb7Kd2Ty9Hm4Pc6Gf1Js/Ua+EoRiWlQk»= at 1"#,
  ])
  func secretsAreFoundByTheirForm(line: String) {
    let text = line.filter { $0 != "«" && $0 != "»" }
    #expect(unaware.redact(text) == line.replacing(/«[^»]*»/, with: Redactor.mark))
  }

  @Test(arguments: [
    "failed to get token: connection refused", "[invalid bearer token, Token has been invalidated]",
    "image registry.k8s.io/pause@sha256:7031c1b283388d2c2e09b57badb803c05ebed362dc88d84b480cc47f72a2",
    "/var/lib/kubelet/pods/0b5c1f0e-7c1d-4c55-9d0a-3f1e2a6b7c8d/volumes/kubernetes.io~secret/a",
    "--service-account-key-file=/etc/kubernetes/pki/sa.pub --token-auth-file=/a --anonymous",
    "ValidatingAdmissionPolicyBindingV1beta1Informer https://10.0.0.1:6443/api?a=b@c",
    #"{"auth": {"a": 1}, "lacksSecretsKey": true}"#, "", "password", "größer: ü \\",
  ])
  func usefulTextStays(line: String) {
    #expect(unaware.redact(line) == line)
  }

  @Test(arguments: ["hunter", #"sw"ord\fi sh/ü"#, "correct-horse-battery-staple-of-a-long-kind"])
  func knownSecretsAreFoundInEachEncoding(secret: String) async throws {
    let encode = """
      import base64, json, sys, urllib.parse
      s = sys.argv[1]
      print(s, json.dumps(s, ensure_ascii=False)[1:-1], urllib.parse.quote(s, safe=""), sep="\\n")
      for user in ("", "a:", "ab:", "abc:"):
          print(base64.b64encode((user + s).encode()).decode())
      """
    let forms = try await Command.run("python3", "-c", encode, secret).output.split(separator: "\n")
    #expect(forms.count == 7)
    for form in forms {
      let text = Redactor([Sensitive(secret)]).redact("<\(form)>")
      // What stays of base64 is the user's name, and the padding.
      #expect(text.wholeMatch(of: /<\w{0,6}\[redacted\](\w?=*)>/) != nil, "\(form): \(text)")
    }
  }

  @Test func aPartOfAKnownSecretIsFound() {
    let secret = "0123456789abcdefghijklmnopqrstuvwxyz"
    let text = Redactor([Sensitive(secret)]).redact("got \(secret.prefix(24))... and\nmore")
    #expect(text == "got [redacted]... and\nmore")
  }

  @Test func theIndentationOfASecretFileIsNoSecret() {
    let indent = String(repeating: " ", count: 20)
    let redactor = Redactor([Sensitive("a:\n\(indent)pin: 12345678\n")])
    #expect(redactor.redact("\(indent)a: pin: 12345678") == "\(indent)a: [redacted]")
  }

  @Test func filesAndCommandsLeaveTheSpec() {
    func spec(_ text: JSONValue) -> JSONValue {
      ["etcd": ["copy": text], "hosts": [["files": [["path": "/a", "content": text]]]]]
    }
    #expect(Redactor.withoutFreeText(spec("pin")) == spec(.string(Redactor.mark)))
  }

  @Test func theRecordLosesItsCopyOfTheSpec() throws {
    var record = StateRecord()
    record.agreedSpec = "content: hunter"
    #expect(try !BundleDirectory.json(Redactor.withoutFreeText(record)).contains("hunter"))
  }

  @Test func aPlanLosesTheCommandOfTheUser() {
    var plan = ClusterPlan(cluster: "test", version: "v1.30.2", credentials: ["a key"], stages: [])
    plan.steps = [Step(action: .awaitCommand("mysqladmin -phunter ping"), hosts: ["a"])]
    #expect(Redactor.text(of: plan).contains("wait until `[redacted]` succeeds"))
  }

  @Test func anyTextIsRead() {
    let parts = [
      "password", "Bearer", "=", ":", "\"", "\\", " ", "\n", "://", "@", "[", "--token", ",Value:",
      "BEGIN ", "PRIVATE KEY-----", "-----END", "KEY", "ü", ",", "'", "hunter",
    ]
    var generator = SeededGenerator(seed: 1)
    let redactor = Redactor([Sensitive("hunter")])
    for _ in 0..<5000 {
      let text = (0..<6).compactMap { _ in parts.randomElement(using: &generator) }.joined()
      #expect(!redactor.redact(text).contains("hunter"))
    }
  }
}
