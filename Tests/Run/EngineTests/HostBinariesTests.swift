// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Components
import Facts
import PKI
import Planner
import Spec
import TestSupport
import TestTraits
import Testing
import Values

@testable import Engine

@Suite(.needsLinux) struct HostBinariesTests {
  /// The start of an x86 binary; a dynamic one has the program header PT_INTERP.
  private static func binary(is64Bit: Bool, isDynamic: Bool = false) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: 128)
    bytes.replaceSubrange(0..<6, with: [0x7f, 0x45, 0x4c, 0x46, is64Bit ? 2 : 1, 1])
    bytes[18] = is64Bit ? 62 : 3
    if isDynamic {
      for (place, value) in [28: 64, 42: 32, 44: 1, 64: 3] { bytes[place] = UInt8(value) }
    }
    return bytes
  }

  @Test func eachKindOfHostInOneClusterGetsItsOwnEtcd() async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let text: String = """
      {apiVersion: kubewright/v1alpha1, kind: Cluster, metadata: {name: a}, spec: {
        kubernetes: {version: v1.20.2}, artifacts: {sources: [{directory: "\(scratch.path)"}]},
        hosts: [{name: a, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}]}}
      """
    let cluster: ClusterSpec = try #require(SpecReader.read(text: text, file: "c").spec)
    for name in cluster.artifactRequest(for: .x86).needed where !name.rawValue.hasSuffix(".tar") {
      try scratch.write(Self.binary(is64Bit: true), to: "amd64/\(name.rawValue)")
      try scratch.write(Self.binary(is64Bit: false, isDynamic: true), to: "386/\(name.rawValue)")
    }
    var observedState = ObservedState(cluster)
    observedState.facts = [
      "server": HostFacts(hostname: "server"),
      "new": HostFacts(hostname: "new", architecture: .x86),
      "running": HostFacts(hostname: "running", architecture: .x86),
      "narrow": HostFacts(hostname: "narrow", architecture: .x86, kernelIs64Bit: false),
    ]
    observedState.facts["running"]?.binaries32Bit = ["etcd": .dynamic]
    let state = StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: "a")
    let renderer = Renderer(
      state: state,
      artifacts: ArtifactStore(cache: "\(scratch.path)/cache"),
      artifactEvents: { _ in },
      inputs: ReaderInputs(credentials: PKIStore(directory: state.pki))
    )
    let files = try await renderer.binaryFiles(for: observedState, naming: .archive)
    let found: [String: String] = files.compactMapValues {
      $0["etcd"].map { String($0.source.dropFirst(scratch.path.count)) }
    }
    let expected: [String: String] = [
      "server": "/amd64/etcd", "new": "/amd64/etcd", "running": "/386/etcd", "narrow": "/386/etcd",
    ]
    #expect(found == expected)
  }
}
