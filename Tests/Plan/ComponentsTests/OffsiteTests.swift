// SPDX-License-Identifier: Apache-2.0

import Components
import PKI
import Resources
import Spec
import Testing
import Values

struct OffsiteTests {
  private let key = OffsiteKey()

  private static func spec(_ repository: String = "s3:s3.example.com/b") throws -> OffsiteSpec {
    var spec = OffsiteSpec()
    spec.repository = try #require(try Repository(repository))
    spec.credentialsFile = "/env"
    return spec
  }

  private func secrets(roles: Set<Role>) throws -> [String: String] {
    var fixture = Fixture()
    fixture.supplied = ["restic", "kubectl"]
    fixture.cluster.offsite = try Self.spec()
    fixture.cluster.hosts[2].roles = .init(roles)
    var context = fixture.context("gamma", pki: PKIBundle(offsiteKey: key))
    context.userFiles = UserFiles([
      "/env": Array("AWS_ACCESS_KEY_ID=$(id)\nAWS_SECRET_ACCESS_KEY=b".utf8)
    ])
    var found: [String: String] = [:]
    for case .file(let file) in try Offsite.resources(context).map(\.resource) {
      guard case .secret(let text) = file.content else { continue }
      found[String(file.path.split(separator: "/").last ?? "")] = text.revealText()
    }
    return found
  }

  @Test func aWorkerGetsOnlyItsOwnPassword() throws {
    let own = key.password(of: .volumes(host: "gamma")).revealText()
    #expect(
      try secrets(roles: [.worker])
        == [
          "volumes.password": own,
          "credentials": "export AWS_ACCESS_KEY_ID='$(id)'\nexport AWS_SECRET_ACCESS_KEY=b\n",
        ]
    )
    let others = [key.password(of: .etcd), key.password(of: .volumes(host: "beta"))]
    #expect(Set(others.map { $0.revealText() } + [own]).count == 3)
    #expect(
      try secrets(roles: [.etcd]).keys.sorted() == [
        "credentials", "etcd.password", "keys.password",
      ]
    )
    #expect(try secrets(roles: [.controlPlane]).isEmpty)
  }

  @Test func aSwitchWithEtcdIsRefused() throws {
    var fixture = Fixture.eos()
    fixture.cluster.offsite = try Self.spec()
    let failure = #expect(throws: Failure.self) { try Offsite.resources(fixture.context("veos-b")) }
    #expect(failure?.kind == .preflight)
    fixture.cluster.hosts[0].roles = [.worker]
    #expect(try Offsite.resources(fixture.context(fixture.cluster.hosts[0].name)).isEmpty)
  }

  @Test(arguments: [
    ("AWS_ACCESS_KEY_ID=b/c+d=\n", "b/c+d="),
    ("# note\r\n\r\nexport AWS_ACCESS_KEY_ID=\"b\"\r\n", "b"),
    ("\u{FEFF}AWS_ACCESS_KEY_ID='b' ", "b"), ("AWS_ACCESS_KEY_ID = hidden", nil),
    ("LD_PRELOAD=hidden", nil),
    ("RESTIC_PASSWORD=hidden", nil), ("AWS_ACCESS_KEY_ID=\"hidden", nil),
    ("AWS_ACCESS_KEY_ID=", nil), ("", nil),
  ])
  func credentialsAreVariablesOfAWS(text: String, value: String?) throws {
    let files = UserFiles(["/env": Array("\(text)\nAWS_SECRET_ACCESS_KEY=s".utf8)])
    do {
      let found = try OffsiteCredentials(Self.spec(), in: files).variables
      #expect(
        found.mapValues { $0.revealText() } == [
          "AWS_ACCESS_KEY_ID": value, "AWS_SECRET_ACCESS_KEY": "s",
        ]
      )
    } catch let failure as Failure {
      #expect(value == nil && !failure.description.contains("hidden"))
    }
  }
}
