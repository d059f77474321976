// SPDX-License-Identifier: Apache-2.0

import Conversion
import Spec
import Testing
import Values

/// Values that depend on the old hosts, and warnings that must say what happens instead.
struct HostFileTests {
  private static func kubeadm(_ cluster: String, _ more: String = "", hosts: Int = 2) throws
    -> Conversion
  {
    let text = """
      {apiVersion: kubeadm.k8s.io/v1beta4, kind: ClusterConfiguration, kubernetesVersion: v1.34.3, \(cluster)}
      ---
      \(more)
      """
    return try Conversion(text, file: "c", choices: .naming(hosts))
  }

  private static func kubespray(_ variables: String, _ others: [InputFile] = []) throws
    -> Conversion
  {
    let text = """
      _meta: {hostvars: {a: {ip: 192.0.2.1}}}
      all: {vars: {kube_version: 1.33.4, enable_nodelocaldns: false, \(variables)}}
      k8s_cluster: {children: [kube_control_plane, kube_node]}
      kube_control_plane: {hosts: [a]}
      kube_node: {hosts: [a]}
      etcd: {hosts: [a]}
      """
    return try Conversion([InputFile(path: "listing.json", text: text)] + others)
  }

  @Test func valuesWithAPathOfK0sGetTheNewPath() throws {
    let text = """
      apiVersion: k0sctl.k0sproject.io/v1beta1
      kind: Cluster
      spec:
        hosts: [{role: single, ssh: {address: 192.0.2.1}}]
        k0s:
          config:
            spec:
              extensions:
                helm:
                  charts:
                    - {name: csi, chartname: "oci://r.example/csi", version: 1.0.0, values: "dir: /var/lib/k0s/kubelet"}
      """
    let notes = try Conversion(text, file: "c").notes.filter { $0.message.contains("/var/lib/k0s") }
    #expect(notes.map { $0.message.hasSuffix("change it to /var/lib/kubelet") } == [true])
  }

  @Test func onlyTheHostsOfAComponentGetItsFile() throws {
    let result = try Self.kubeadm(
      "apiServer: {extraArgs: {admission-control-config-file: /etc/a.yaml, client-ca-file: /etc/b, "
        + "audit-log-path: /var/lib/rancher/k3s/audit.log}}"
    )
    try result.expect([
      "hosts/0/system/files": [["path": "/etc/a.yaml", "from": "host-files/etc/a.yaml"]],
      "hosts/1/system": .null, "controlPlane/apiServer/flags/audit-log-path": .null,
    ])
  }

  @Test func theHostsOfAnExternalEtcdGetTheRole() throws {
    let urls = (2...4).map { "'https://203.0.113.\($0):2379'" }.joined(separator: ", ")
    let result = try Self.kubeadm("etcd: {external: {endpoints: [\(urls)]}}", hosts: 4)
    let hosts = try #require(SpecReader.read(text: result.text, file: "c").spec).hosts(with: .etcd)
    #expect(hosts.map(\.name) == ["node-2", "node-3", "node-4"])
    #expect(result.notes.contains { $0.message.contains("starts empty") })
  }

  @Test(arguments: [
    (
      "{apiVersion: kubeadm.k8s.io/v1beta4, kind: InitConfiguration, nodeRegistration: {criSocket: /var/run/cri-dockerd.sock}}",
      "gets containerd", true
    ),
    (
      "{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, serverTLSBootstrap: true}",
      "signed serving certificate", false
    ),
  ])
  func aNoteSaysWhatHappens(document: String, message: String, isWarning: Bool) throws {
    let notes = try Self.kubeadm("", document).notes.filter { $0.message.contains(message) }
    #expect(notes.map { $0.severity == .warning } == [isWarning])
  }

  @Test func kubespraysHardeningIsCarriedOver() throws {
    let result = try Self.kubespray(
      "ntp_enabled: true, tls_min_version: VersionTLS13, drain_nodes: false, kube_profiling: false, "
        + "kubelet_feature_gates: [ImageVolume=true], kubelet_streaming_connection_idle_timeout: 5m"
    )
    let spec = try #require(SpecReader.read(text: result.text, file: "c").spec)
    #expect(spec.controlPlane.apiServerFlags["tls-min-version"] == ["VersionTLS13"])
    #expect(
      spec.hosts[0].kubelet.config == [
        "tlsMinVersion": "VersionTLS13", "streamingConnectionIdleTimeout": "5m",
      ]
    )
    try result.expect(["upgrade/pods": "stay", "kubernetes/featureGates/ImageVolume": true])
    #expect(result.notes.filter(\.isOmission) == [])
  }

  @Test(arguments: [false, true])
  func aHiddenFileIsNamedOrPassedAsExtraVariables(isPassed: Bool) throws {
    let path = "group_vars/k8s_cluster.yml"
    let text = "kube_version: 1.34.3\n"
    let files =
      [
        InputFile(path: path, text: text, pathInDirectory: path),
        InputFile(path: "a.yml", text: "", pathInDirectory: "group_vars/k8s_cluster/a.yml"),
      ] + (isPassed ? [InputFile(path: path, text: text)] : [])
    let result = try Self.kubespray("", files)
    try result.expect(["kubernetes/version": isPassed ? "v1.34.3" : "v1.33.4"])
    #expect(result.notes.filter(\.isOmission).map(\.position.file) == (isPassed ? [] : [path]))
  }

  @Test func anINIFileGetsNoErrorAboutYAML() {
    #expect(InputFile(path: "i.ini", text: "[kube_control_plane]\nm1 a=b\n").isKubesprayInventory)
    let failure = #expect(throws: Failure.self) { try Conversion("[web]\nm1 a=b\n", file: "i.ini") }
    #expect(failure?.what == "cannot convert i.ini")
  }
}
