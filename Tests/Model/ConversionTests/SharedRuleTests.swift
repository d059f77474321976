// SPDX-License-Identifier: Apache-2.0

import Conversion
import Testing
import Values

/// What all tools must do alike.
struct SharedRuleTests {
  private static let k0sctl = """
    apiVersion: k0sctl.k0sproject.io/v1beta1
    spec:
      hosts: [{role: single, ssh: {address: 192.0.2.1}, installFlags: [--kubelet-extra-args=--v=2]}]
      k0s: {config: {spec: {network: {provider: calico, podCIDR: 10.7.0.1/16}}}}
    """
  private static let rke2 =
    "{cni: calico, node-ip: 192.0.2.1, cluster-cidr: 10.7.0.1/16, kubelet-arg: [v=2]}"
  private static let kubespray = """
    _meta: {hostvars: {a: {kube_pods_subnet: 10.7.0.1/16, kubelet_custom_flags: [--v=2]}}}
    all: {vars: {metallb_enabled: true, metallb_ip_range: [192.0.2.64/28]}}
    kube_control_plane: {hosts: [a]}
    kube_node: {hosts: [a]}
    """
  static let files = [k0sctl, rke2, kubespray]

  @Test(arguments: files, [23, 24, 32, 33])
  func calicoGivesAValidSpec(file: String, minor: Int) throws {
    var choices = Conversion.Choices()
    choices.release = KubernetesVersion(1, minor, 1)
    let conversion = try Conversion(file, file: "c", choices: choices)
    let isOld = minor < 33
    #expect(conversion.errors == [])
    #expect(conversion.text.contains("the chart tigera-operator") == isOld)
    try conversion.expect(["network/cni/type": .string(isOld ? "none" : "calico")])
    let charts: [Int: JSONValue] = [24: "v3.26.5", 32: "v3.29.6"]
    try conversion.expect(["charts/0/version": charts[minor] ?? .null])
    let values = conversion.files["calico-values.yaml"]
    #expect(values?.contains("10.7.0.0/16") == charts[minor].map { _ in true })
    #expect(conversion.privateFiles == [])
  }

  @Test(arguments: files) func aNetworkLosesTheBitsOfAHost(file: String) throws {
    try Conversion(file, file: "c").expect(["network/podCIDR": "10.7.0.0/16"])
  }

  static let flags = [
    ("image-credential-provider-config=/etc/a.yaml", "names a file on the old hosts"),
    ("cloud-provider=external", "one value for all nodes"),
  ]

  @Test(arguments: files, flags)
  func aKubeletsFlagGetsItsNote(file: String, row: (String, String)) throws {
    let text = try Conversion(file.replacing("v=2", with: row.0), file: "c").text
    #expect(text.contains(row.1))
  }

  @Test(arguments: files) func aHeaderStaysOutOfTheSpec(file: String) throws {
    let edited = file.replacing("v=2", with: "manifest-url-header=hunter2")
    let text = try Conversion(edited, file: "c").text
    #expect(text.contains("it holds a secret") && !text.contains("hunter2"))
  }

  @Test(arguments: files) func saysWhatChangesUnasked(file: String) throws {
    let text = try Conversion(file, file: "c").text
    #expect(text.contains("the new cluster is stricter"))
    #expect(text.contains("not their hostnames") == (file != Self.kubespray))
  }

  @Test func keysWithOneReasonShareAWarning() throws {
    let summary = try Conversion("cni: calico\na_b: 1\nc: 2\nd: 3", file: "c").summary
    let lost = summary.filter { $0.message.contains("no known equivalent") }
    #expect(lost.map(\.keyPath) == ["a_b"])
    #expect(lost.first?.message.hasSuffix("(also c in line 3, d in line 4)") == true)
  }
}
