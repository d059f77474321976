// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import Testing
import Values

@testable import Addons

@Suite struct LocalPathTests {
  private let addons = AddonsSpec(dns: DNSSpec(type: DNSType.none), storage: .localPath)

  /// The provisioner reads config.json as JSON, and creates pods from helperPod.yaml.
  @Test func itsSettingsAreValid() throws {
    let data = try Addons.objects(.sample(addons)).first("ConfigMap")["data"]
    let settings = JSONValue.parse(Array((data?["config.json"]?.string ?? "").utf8))
    #expect(settings?["nodePathMap"]?[0]?["paths"] == ["/opt/local-path-provisioner"])
    let template = ManifestReader.read(text: data?["helperPod.yaml"]?.string ?? "", file: "pod")
    #expect(template.faults.isEmpty)
    let pod = try template.objects.first("Pod")
    #expect(pod["spec"]?["containers"]?[0]?["image"] == "shell:1")
  }

  @Test func nodesWithoutDiskGetNoVolumes() throws {
    let everywhere = try Addons.objects(.sample(addons)).first("StorageClass")
    #expect(everywhere["allowedTopologies"] == nil)
    let some = try Addons.objects(.sample(addons, nodesWithoutDisk: ["w1"]))
      .first("StorageClass")
    let rule = some["allowedTopologies"]?[0]?["matchLabelExpressions"]?[0]
    #expect(rule == ["key": "kubernetes.io/hostname", "values": ["w0", "w2"]])
  }

  /// Pods that mount directories of the node need a policy up to 1.24, and later a namespace label.
  @Test(arguments: [(20, true), (24, true), (25, false), (36, false)])
  func itsPodsMayMountDirectories(minor: Int, byPolicy: Bool) throws {
    let objects = try Addons.objects(.sample(addons, minor: minor))
    let rules = try objects.first("Role")["rules"]?.array ?? []
    #expect(rules.contains { $0["resources"] == ["podsecuritypolicies"] } == byPolicy)
    let labels = try objects.first("Namespace")["metadata"]?["labels"]
    #expect(labels?["pod-security.kubernetes.io/enforce"] == "privileged")
  }
}
