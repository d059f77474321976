// SPDX-License-Identifier: Apache-2.0

import Conversion
import Testing
import Values

struct KubeadmValueTests {
  /// Converts one file for each kind, which is named after it.
  private func convert(hosts: Int = 1, _ kinds: KeyValuePairs<String, String>) throws -> Conversion
  {
    let files = kinds.map { kind, keys -> InputFile in
      let version = kind == "Kubelet" ? "kubelet.config.k8s.io/v1beta1" : "kubeadm.k8s.io/v1beta3"
      return InputFile(
        path: kind,
        text: "apiVersion: \(version)\nkind: \(kind)Configuration\n\(keys)"
      )
    }
    let conversion = try Conversion(files, choices: .naming(hosts))
    #expect(conversion.errors == [])
    #expect(try UnreportedChanges.of(files, choices: .naming(hosts)) == [])
    return conversion
  }

  @Test(arguments: [(":8443", 6443, 8443), ("", 7443, 7443), (":6443", 7443, 6443)])
  func serversKeepTheirPort(written: String, port: Int, outer: Int) throws {
    try convert([
      "Cluster": "controlPlaneEndpoint: k.example\(written)",
      "Init": "localAPIEndpoint: {bindPort: \(port)}",
    ])
    .expect(["controlPlane/endpoint": "k.example:\(outer)", "controlPlane/apiPort": .integer(port)])
  }

  @Test func settingsStayWithTheirNodes() throws {
    let conversion = try convert(
      hosts: 3,
      [
        "Init": """
        localAPIEndpoint: {advertiseAddress: 10.0.0.5}
        nodeRegistration: {kubeletExtraArgs: {node-labels: tier=control, provider-id: one}}
        """,
        "Join": """
        nodeRegistration:
          kubeletExtraArgs:
            {node-labels: tier=gpu, provider-id: two, register-with-taints: "gpu=yes:NoSchedule"}
        """,
      ]
    )
    try conversion.expect([
      "hostDefaults": ["ssh": ["user": "u"]], "hosts/0/nodeIP": "10.0.0.5",
      "hosts/0/ssh/address": "203.0.113.1",
      "hosts/0/labels/tier": "control", "hosts/0/kubelet/flags/provider-id": "one",
      "hosts/0/taints": ["node-role.kubernetes.io/control-plane:NoSchedule"],
      "hosts/0/group": .null, "hosts/2/group": "workers", "hosts/1/kubelet": .null,
      "groups/workers": ["labels": ["tier": "gpu"], "taints": ["gpu=yes:NoSchedule"]],
    ])
    #expect(conversion.lost == ["nodeRegistration.kubeletExtraArgs.provider-id"])
    #expect(conversion.text.contains("# Join:5:"))
  }

  @Test func noHostBecomesTheOperatorsMachine() throws {
    try convert(hosts: 0, ["Init": "nodeRegistration: {kubeletExtraArgs: {node-ip: 192.0.2.11}}"])
      .expect(["hosts/0/ssh/address": "192.0.2.11"])
  }

  @Test func eachFieldHasItsOwnOutcome() throws {
    let conversion = try convert([
      "Cluster": "networking: {serviceSubnet: 10.233.0.0/18}\nencryptionAlgorithm: ECDSA-P384",
      "Kubelet": """
      resolvConf: ""
      enforceNodeAllocatable: []
      clusterDNS: [10.233.0.3]
      authentication: {anonymous: {enabled: true}, webhook: {cacheTTL: 5m}}
      """,
    ])
    try conversion.expect([
      "pki/algorithm": "ecdsaP384",
      "hostDefaults/kubelet/config": [
        "resolvConf": "", "enforceNodeAllocatable": [],
        "authentication": ["webhook": ["cacheTTL": "5m"]],
      ],
    ])
    #expect(conversion.lost == ["clusterDNS", "authentication.anonymous.enabled"])
  }

  @Test func ourOwnValuesGetNoWarning() throws {
    let conversion = try convert([
      "Cluster": "apiServer: {extraArgs: {authorization-mode: 'Node,RBAC'}}\nscheduler: {}",
      "Kubelet": """
      cgroupDriver: systemd
      clusterDomain: cluster.local
      clusterDNS: [10.96.0.10]
      authorization: {mode: Webhook, webhook: {cacheAuthorizedTTL: 0s}}
      """,
    ])
    #expect(conversion.lost == [])
  }

  @Test func ofTwoValuesForOneKeyTheLoserIsNamed() throws {
    let conversion = try convert([
      "Cluster": """
      apiServer: {extraArgs: {feature-gates: AllAlpha=true}}
      scheduler: {extraArgs: {feature-gates: AllAlpha=false}}
      """
    ])
    #expect(conversion.lost == ["apiServer.extraArgs.feature-gates"])
  }

  @Test func aDocumentGoesToTheHostThatItNames() throws {
    try convert(hosts: 2, ["Init": "localAPIEndpoint: {advertiseAddress: 203.0.113.2}"])
      .expect(["hosts/0/ssh/address": "203.0.113.2", "hosts/1/ssh/address": "203.0.113.1"])
  }

  @Test func swapStaysOnWhereTheKubeletAllowsIt() throws {
    try convert(["Cluster": "", "Kubelet": "failSwapOn: false"])
      .expect(["hostDefaults/system/swap": "keep"])
    try convert(["Init": "nodeRegistration: {kubeletExtraArgs: {fail-swap-on: 'false'}}"])
      .expect(["hosts/0/system/swap": "keep"])
  }

  @Test func aWorkersDocumentGetsAHost() throws {
    let conversion = try convert(
      hosts: 3,
      [
        "Cluster": "controlPlaneEndpoint: k.example",
        "Join": "nodeRegistration: {kubeletExtraArgs: {node-labels: a=b}}",
      ]
    )
    try conversion.expect(["hosts/1/roles": ["worker"], "groups/workers/labels/a": "b"])
  }

  @Test(arguments: [(3, "", true), (4, "", false), (3, "nodeRegistration: {taints: []}", false)])
  func warnsIfNoNodeTakesPods(hosts: Int, keys: String, warns: Bool) throws {
    let conversion = try convert(
      hosts: hosts,
      ["Cluster": "controlPlaneEndpoint: k.example", "Init": keys]
    )
    #expect(conversion.text.contains("all hosts are tainted") == warns)
  }

  @Test(arguments: [1, 2]) func saysWhatTheFilesLack(hosts: Int) throws {
    let text = try convert(hosts: hosts, ["Init": "nodeRegistration: {name: a}"]).text
    #expect(text.contains("the files install no pod network"))
    #expect(text.contains("not their hostnames") == (hosts == 2))
  }
}
