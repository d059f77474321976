// SPDX-License-Identifier: Apache-2.0

import Conversion
import Testing
import Values

struct K0sctlValueTests {
  /// The first host is a controller, and `worker` has more keys of the second.
  private func convert(worker: String = "", config: String = "", options: String = "null") throws
    -> Conversion
  {
    let text = """
      apiVersion: k0sctl.k0sproject.io/v1beta1
      kind: Cluster
      spec:
        options: \(options)
        hosts:
          - {role: controller, ssh: {address: 192.0.2.1}}
          - {role: worker, ssh: {address: w.example}, \(worker)}
        k0s: {version: v1.34.1+k0s.0, config: {spec: {scheduler: {}, \(config)}}}
      """
    let conversion = try Conversion(text, file: "k")
    #expect(conversion.errors == [])
    return conversion
  }

  @Test func aControllerBecomesATaintedNode() throws {
    try convert(config: "network: {provider: custom}").expect([
      "hosts/0/roles": ["etcd", "control-plane", "worker"], "hosts/1/taints": .null,
      "hosts/0/taints": ["node-role.kubernetes.io/control-plane:NoSchedule"],
    ])
  }

  @Test func addressesAndThePortStay() throws {
    let conversion = try convert(
      worker: "privateInterface: eth1",
      config: "api: {address: 100.64.0.1, port: 7443}"
    )
    try conversion.expect([
      "controlPlane/extraSANs": ["100.64.0.1"], "controlPlane/apiPort": 7443,
      "hosts/1/nodeInterface": "eth1", "hosts/1/nodeIP": .null,
    ])
    #expect(conversion.lost == ["spec.k0s.config.spec.api.address"])
  }

  @Test func whatHasAKeyGetsIt() throws {
    let conversion = try convert(
      worker: "installFlags: [--labels, a=b, --kubelet-extra-args, --max-pods=200]",
      config: """
        api: {ca: {expiresAfter: 1000h, certificatesExpireAfter: 100h0m0s}}, \
        controllerManager: {extraArgs: {bind-address: 0.0.0.0}}, network: {dualStack: \
        {enabled: true, IPv6podCIDR: "fd00::/108", IPv6serviceCIDR: "fd01::/108"}}
        """,
      options: "{drain: {timeout: 2m30s}}"
    )
    try conversion.expect([
      "hosts/1/labels": ["a": "b"], "hosts/1/kubelet/config/maxPods": 200,
      "pki": ["authorityHours": 1000, "leafHours": 100], "upgrade/drainTimeout": 150,
      "addons/componentMetrics": [:], "network/nodePrefix": "24,117",
    ])
    #expect(conversion.lost == [])
  }

  @Test func eachFlagOfALineHasItsOwnOutcome() throws {
    let notes = try convert(
      worker: "installFlags: ['--labels=a=b --debug --disable-components=coredns,other']"
    ).notes
    let named = notes.filter { $0.severity == .warning }.map {
      String($0.message.prefix { $0 != ":" })
    }
    #expect(named == ["--debug", "other"])
  }

  @Test(arguments: ["$WORD", "${WORD}"]) func variablesAreNamed(word: String) throws {
    let conversion = try convert(
      config: "extensions: {helm: {charts: [{name: a, chartname: ./a, values: 'x: \(word)'}]}}"
    )
    #expect(conversion.lost == ["spec.k0s.config.spec.extensions.helm.charts[0].values"])
  }

  @Test func passwordsStayOutOfTheSpecAndTheNotes() throws {
    let conversion = try convert(
      worker: """
        environment: {HTTPS_PROXY: "http://u:hunter%402@p.example:3128", \
        HTTP_PROXY: "http://v:hunter3@q.example"}, files: [{dst: /etc/a.conf, data: hunter4}], \
        installFlags: [--token hunter5, "--kubelet-extra-args=--manifest-url=http://u:hunter6@m"]
        """
    )
    try conversion.expect([
      "network/httpProxy/url": "http://p.example:3128",
      "network/httpProxy/login": ["username": "u", "passwordFile": "proxy.password"],
    ])
    #expect(conversion.files == ["proxy.password": "hunter@2", "etc-a.conf": "hunter4"])
    #expect(conversion.lost.count == 3)
    #expect(!"\(conversion.text) \(conversion.notes)".contains("hunter"))
  }
}
