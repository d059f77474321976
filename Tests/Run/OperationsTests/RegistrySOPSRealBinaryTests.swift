// SPDX-License-Identifier: Apache-2.0

import Spec
import TestSupport
import Testing
import Values

@testable import Artifacts
@testable import Operations
@testable import Platform

@Suite(.enabled(if: RealSOPS.isPresent, "KUBEWRIGHT_PROGRAMS has no sops"))
struct RegistrySOPSRealBinaryTests {
  @Test func curlGetsAnEncryptedAuthorityInClear() async throws {
    let sops = try await RealSOPS()
    let scratch = try Scratch()
    let directory = try PrivateDirectory()
    defer { withExtendedLifetime((sops, scratch, directory)) {} }
    let request = [
      "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=a", "-keyout",
      "\(scratch.path)/key",
    ]
    let certificate = try await Command.run(request).output
    let path = try scratch.write(try await sops.encrypt(certificate.utf8, as: "binary"), to: "ca")
    var cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 0)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "10.0.0.1")),
      hosts: []
    )
    cluster.registries = [RegistrySpec(name: "r.example", caFile: path)]
    let endpoints = try SOPS.$environment.withValue(sops.environment) {
      try cluster.registryEndpoints(decryptingInto: directory)
    }
    let file = try #require(endpoints["r.example"]?.first?.caFile)
    let read = try await Command.run("openssl", "x509", "-in", file)
    #expect(read.output == certificate)
  }
}
