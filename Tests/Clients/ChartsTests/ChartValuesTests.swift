// SPDX-License-Identifier: Apache-2.0

import Spec
import Testing
import Values

@testable import Charts

struct ChartValuesTests {
  private func values(_ text: String, controlPlanes: Int = 1, endpoint: Endpoint? = nil) throws
    -> JSONValue
  {
    let cluster = ClusterSpec(
      name: "demo",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 34, 3)),
      controlPlane: ControlPlaneSpec(endpoint: endpoint),
      hosts: (1...controlPlanes).map {
        HostSpec(
          name: "h\($0)",
          ssh: nil,
          nodeIP: IPAddress(raw: 0xC000_0200 + UInt32($0)),
          roles: [.controlPlane]
        )
      }
    )
    return try ChartValues(of: cluster).parse(text, file: "v.yaml")
  }

  @Test(
    arguments: [
      ("a: $(kubewright.apiPort)", ["a": 6443]), ("a: '$(kubewright.apiPort)'", ["a": "6443"]),
      ("{a: [$(kubewright.podCIDR)]}", ["a": ["10.244.0.0/16"]]),
      ("a: $(kubewright.apiHost):$(kubewright.apiPort)/", ["a": "192.0.2.1:6443/"]),
      ("a: $(HOME) ${b} $$ # $(kubewright.x)", ["a": "$(HOME) ${b} $$"]),
      ("a: {b: 1, c: 2}\n---\na: {b: null}", ["a": ["b": .null, "c": 2]]),
      ("a: &a {b: yes}\nc: {<<: *a}", ["a": ["b": true], "c": ["b": true]]), ("# nothing", [:]),
    ] as [(String, JSONValue)]
  )
  func reads(text: String, expected: JSONValue) throws {
    #expect(try values(text) == expected)
  }

  @Test(arguments: [
    (1, nil, "192.0.2.1"), (3, nil, "127.0.0.1"), (3, "api.example", "api.example"),
  ])
  func everyNodeReachesTheAPIHost(controlPlanes: Int, endpoint: String?, expected: String) throws {
    let found = try values(
      "a: $(kubewright.apiHost)",
      controlPlanes: controlPlanes,
      endpoint: endpoint.map { Endpoint(host: $0) }
    )
    #expect(found["a"]?.string == expected)
  }

  @Test(arguments: [
    ("a: 1\nb: $(kubewright.apihost)", "v.yaml:2:4", "did you mean 'apiHost'?"),
    ("a: $(kubewright.podCIDRv6)", "v.yaml:1:4", "has no variable 'podCIDRv6'"),
    ("a: $(kubewright.podCIDR", "v.yaml:1:4", "has no closing"),
    ("- a", "v.yaml:1:1", "must be a mapping"),
  ])
  func rejects(text: String, position: String, message: String) {
    let what = #expect(throws: Failure.self) { try values(text) }?.what ?? ""
    #expect(what.hasPrefix(position) && what.contains(message), "\(what)")
  }
}
