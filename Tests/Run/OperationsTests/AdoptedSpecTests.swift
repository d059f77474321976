// SPDX-License-Identifier: Apache-2.0

import Conversion
import Essentials
import Facts
import Operations
import Spec
import Testing
import Values

/// What becomes of the settings of a cluster that people have lived in.
@Suite struct AdoptedSpecTests {
  private typealias Old = ExistingClusterTests

  /// A cluster of one host with Kubernetes 1.34.
  private static func takeover(_ flags: [String] = [], _ files: [String: String] = [:]) throws -> (
    spec: ClusterSpec, settings: ClusterAdoption
  ) {
    try Old.cluster(
      apiServer: Old.apiFlags + flags,
      nodes: ["one"],
      hosts: [1],
      others: ["version": #"{"gitVersion": "v1.34.3"}"#].merging(files) { $1 }
    ).takeover()
  }

  private static func words(_ text: String) -> String { text.replacing(" ", with: "\0") }

  @Test func theKubeletKeepsWhatItReports() throws {
    let (spec, settings) = try Self.takeover(
      [],
      [
        "service:kubelet": Self.words("kubelet --max-pods=120 --runtime-cgroups=/a"),
        "environment:kubelet": Self.words("PATH=/bin KUBELET_EXTRA_ARGS=a GOGC=secret"),
        "kubelet:one": """
        {"kubeletconfig": {"maxPods": 120, "podPidsLimit": -1, "seccompDefault": false,
          "syncFrequency": "1m0s", "registryPullQPS": 9, "clusterDNS": ["169.254.25.10"],
          "rotateCertificates": true, "evictionHard": {"memory.available": "1Gi"}}}
        """,
      ]
    )
    #expect(
      spec.hosts[0].kubelet.config == [
        "maxPods": 120, "podPidsLimit": -1, "seccompDefault": false, "registryPullQPS": 9,
        "clusterDNS": ["169.254.25.10"], "protectKernelDefaults": false,
        "shutdownGracePeriod": "0s",
        "evictionHard": [
          "memory.available": "1Gi", "nodefs.available": "0%", "nodefs.inodesFree": "0%",
          "imagefs.available": "0%",
        ],
      ]
    )
    #expect(spec.hosts[0].kubelet.flags.keys.sorted() == ["runtime-cgroups", "volume-plugin-dir"])
    #expect(settings.text.contains("podPidsLimit: -1  # Kubewright's default: 4096\n"))
    #expect(settings.warnings.contains { $0.hasSuffix("(rotateCertificates)") })
    #expect(settings.warnings.contains { $0.hasPrefix("kubelet on one: GOGC is not carried over") })
    #expect(!settings.text.contains("secret\n") && !settings.text.contains("KUBELET_EXTRA_ARGS"))
  }

  @Test func theControlPlaneKeepsItsDefaultsAndFlags() throws {
    let controllers = ["--cluster-signing-key-file=/k", "--controllers=*,tokencleaner"]
    let (spec, settings) = try Self.takeover(
      ["--event-ttl=24h", "--oidc-issuer-url=https://id.example", "--oidc-client-id=k"],
      [
        "pod:kube-controller-manager": Old.pod(
          "kube-controller-manager",
          Old.controllerFlags + controllers + ["--bind-address=0.0.0.0"]
        )
      ]
    )
    #expect(spec.controlPlane.apiServerFlags["service-account-extend-token-expiration"] == ["true"])
    #expect(spec.controlPlane.apiServerFlags["event-ttl"] == ["24h"])
    #expect(spec.controlPlane.controllerManagerFlags["controllers"] == ["*,tokencleaner"])
    #expect(spec.controlPlane.disabledAdmissionPlugins == ["DenyServiceExternalIPs"])
    #expect(spec.controlPlane.oidc.first?.usernamePrefix == "https://id.example#")
    #expect(spec.pki.requestSigner == .controllerManager && spec.addons.componentMetrics != nil)
    #expect(
      settings.text.contains("terminated-pod-gc-threshold: 12500  # Kubewright's default: 1000")
    )
  }

  @Test func filesGetCopiesWithTheFilesThatTheyName() throws {
    let prefix = "file:kube-apiserver:/etc/a/"
    let (spec, settings) = try Self.takeover(
      ["--admission-control-config-file=/etc/a/all.yaml", "--audit-policy-file=/etc/a/audit"]
        + ["--token-auth-file=/etc/a/users"],
      [
        prefix + "all.yaml": "plugins:\n- name: A\n  path: pods.yaml # a\n- path: /etc/other\n",
        prefix + "pods.yaml": "enforce: baseline\n", prefix + "audit": "rules: []\n",
        prefix + "users": "c0de,me,1\n",
      ]
    )
    #expect(
      settings.files["adopted/all.yaml"]
        == "plugins:\n- name: A\n  path: /etc/kubernetes/adopted/pods.yaml # a\n- path: /etc/other\n"
    )
    #expect(
      spec.hosts[0].system.files.map(\.from)
        == ["pods.yaml", "all.yaml", "users"].map { "adopted/\($0)" }
    )
    #expect(settings.secrets == ["adopted/users"] && spec.hosts[0].system.files[2].isSecret)
    #expect(
      spec.controlPlane.apiServerFlags["token-auth-file"] == ["/etc/kubernetes/adopted/users"]
    )
    #expect(
      settings.text.contains("group: control-plane") && !settings.text.contains("hostDefaults")
    )
    #expect(spec.audit.policyFile == "adopted/audit-policy.yaml" && spec.audit.maxAge == 0)
  }

  @Test(arguments: ["claim: email, prefix: ''", "expression: claims.sub"])
  func providersComeFromTheFileForAuthentication(username: String) throws {
    let file =
      "jwt: [{issuer: {url: 'https://id.example', audiences: [k]}, "
      + "claimMappings: {username: {\(username)}}}]"
    do {
      let spec = try Self.takeover(["--authentication-config=/a"], ["file:kube-apiserver:/a": file])
        .spec
      #expect(
        spec.controlPlane.oidc.map { [$0.usernameClaim, $0.usernamePrefix] } == [["email", ""]]
      )
    } catch {
      #expect("\(error)".contains("jwt[0].claimMappings.username.expression"))
      #expect(username.hasPrefix("expression"))
    }
  }

  @Test func containerdKeepsItsRuntimesAndRegistries() throws {
    let defaults = """
      version = 3
      [plugins.'io.containerd.cri.v1.images']
        snapshotter = 'overlayfs'
      [plugins.'io.containerd.cri.v1.runtime'.containerd]
        default_runtime_name = 'runc'
      """
    let dump = """
      version = 3
      imports = ['/etc/containerd/conf.d/*.toml']
      [plugins.'io.containerd.image-verifier.v1.bindir']
        bin_dir = '/opt/containerd/image-verifier/bin'
      [plugins.'io.containerd.cri.v1.images']
        snapshotter = 'zfs'
        [plugins.'io.containerd.cri.v1.images'.registry]
          config_path = '/etc/containerd/certs.d'
      [plugins.'io.containerd.cri.v1.runtime'.containerd]
        default_runtime_name = 'nvidia'
        [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.nvidia.options]
          BinaryName = '/usr/bin/nvidia-container-runtime'
          IoUid = 0
      """
    let path = "/etc/containerd/certs.d/docker.io/hosts.toml"
    let host = try Self.takeover(
      [],
      ["containerd": dump, "containerd-defaults": defaults, "file:containerd:\(path)": "[host]\n"]
    ).spec.hosts[0]
    let runtime: JSONValue = ["options": ["BinaryName": "/usr/bin/nvidia-container-runtime"]]
    #expect(
      host.runtime.containerd.config["plugins"]?["io.containerd.grpc.v1.cri"] == [
        "containerd": [
          "snapshotter": "zfs", "default_runtime_name": "nvidia", "runtimes": ["nvidia": runtime],
        ], "registry": ["config_path": "/etc/containerd/certs.d"],
      ]
    )
    #expect(host.system.files.map(\.path) == [path])
  }

  @Test func aWorkerSetsNothingForOthers() throws {
    let flags = "kubelet --oidc-issuer-url=https://evil.example --service-account-issuer=evil"
    let (spec, settings) = try Old.cluster(worker: ["service:kubelet": Self.words(flags)])
      .takeover()
    #expect(spec.controlPlane.oidc.isEmpty && spec.controlPlane.tokenIssuer == nil)
    #expect(settings.warnings.contains { $0.hasPrefix("kubelet on two: --oidc-issuer-url") })
    let files = ["containerd": "version = 2", "file:containerd:/passphrase": "a"]
    #expect(try Self.takeover([], files).settings.files.isEmpty)
  }

  @Test func labelsAndTaintsOfPeopleGoIntoTheSpec() throws {
    let worker: String = "node-role.kubernetes.io/worker"
    let node = """
      {"items": [{"metadata": {"name": "one", "labels": {"kubernetes.io/os": "linux", "disk": "ssd",
          "gpu": "1", "node-role.kubernetes.io/control-plane": "", "\(worker)": "true"},
        "managedFields": [{"manager": "nfd", "fieldsV1": {"f:metadata": {"f:labels": {"f:gpu": {},
          "f:\(worker)": {}}}}}]},
        "spec": {"taints": [{"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"},
          {"key": "team", "value": "a", "effect": "NoExecute"}]},
        "status": {"addresses": [{"type": "InternalIP", "address": "10.0.0.1"}]}}]}
      """
    let host = try Self.takeover([], ["nodes": node]).spec.hosts[0]
    #expect(
      host.labels == ["disk": "ssd", "node-role.kubernetes.io/control-plane": "", worker: "true"]
    )
    #expect(host.taints.map(\.description) == ["team=a:NoExecute"])
  }

  @Test func ciliumsPoolIsThePodNetwork() throws {
    let cluster = try Old.cluster(
      controllers: ["--leader-elect=true"],
      others: [
        "cilium-config":
          #"{"data": {"enable-ipv4": "true", "cluster-pool-ipv4-cidr": "10.64.0.0/10"}}"#,
        "cilium-nodes": #"{"items": [{"spec": {"ipam": {"podCIDRs": ["10.64.1.0/24"]}}}]}"#,
      ]
    )
    let spec = try cluster.spec()
    #expect(spec.network.podCIDR.description == "10.64.0.0/12", "services have 10.90.0.0/16")
    #expect(cluster.losses(spec).contains { $0.contains("of the pool 10.64.0.0/10") })
  }

  /// A new flag of Kubewright needs a `missing` cell in `settings.txt`.
  @Test func eachFlagThatHostsGetIsAccountedFor() throws {
    let directory = URL(filePath: #filePath).appending(
      path: "../../../Plan/ComponentsTests/Goldens"
    )
    .standardized
    let files = ["newest-alpha.txt"]
    let texts = files.compactMap { FileManager.default.contents(atPath: "\(directory.path)/\($0)") }
      .map { String(decoding: $0, as: UTF8.self) }
    let settings = try Self.takeover().settings
    let said = (settings.warnings + settings.notes + [settings.text]).joined(separator: "\n")
    var count = 0
    for component in ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"] {
      let start = "ExecStart=/usr/local/bin/\(component) "
      let golden = try #require(
        texts.first { $0.contains(start) }
      )
      let lines = golden.split(separator: "\n").drop { !$0.contains(start) }.dropFirst()
      for line in lines.prefix(while: { $0.contains(" --") }) {
        let flag = String(line.drop { $0 != "-" }.prefix { $0 != "=" })
        count += 1
        #expect(said.contains(flag) || Self.everyClusterHas.contains(flag), "\(component) \(flag)")
      }
    }
    #expect(count > 80)
  }

  private static let everyClusterHas = """
    --advertise-address --tls-cert-file --tls-private-key-file --client-ca-file --authorization-mode \
    --kubelet-client-certificate --kubelet-client-key --proxy-client-cert-file --allow-privileged \
    --proxy-client-key-file --requestheader-client-ca-file --requestheader-allowed-names \
    --etcd-servers --etcd-cafile --etcd-certfile --etcd-keyfile --service-account-issuer \
    --service-account-signing-key-file --service-account-key-file --data-dir --listen-client-urls \
    --advertise-client-urls --listen-peer-urls --initial-advertise-peer-urls --cert-file --key-file \
    --trusted-ca-file --peer-cert-file --peer-key-file --peer-trusted-ca-file
    """.split(separator: " ").map(String.init)
}
