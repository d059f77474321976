// SPDX-License-Identifier: Apache-2.0

import Facts
import Operations
import Spec
import Testing
import Values

/// What `kubewright adopt` makes of a cluster that runs as services, with the flags of a guide for
/// Arista switches.
@Suite struct ManualClusterTests {
  private static let apiServer = """
    /k8s/hyperkube kube-apiserver
    --admission-control=Initializers,NamespaceLifecycle,NodeRestriction,LimitRanger,ServiceAccount,ResourceQuota
    --advertise-address=1.1.1.1 --allow-privileged=true --apiserver-count=3 --audit-log-maxage=30
    --audit-log-maxbackup=3 --audit-log-maxsize=100 --audit-log-path=/k8s/audit.log
    --authorization-mode=Node,RBAC --bind-address=0.0.0.0 --client-ca-file=/k8s/ca.pem
    --enable-swagger-ui=true --etcd-cafile=/k8s/ca.pem --etcd-certfile=/k8s/kubernetes.pem
    --etcd-keyfile=/k8s/kubernetes-key.pem --etcd-servers=https://1.1.1.1:2379 --event-ttl=1h
    --experimental-encryption-provider-config=/k8s/encryption-config.yaml
    --insecure-bind-address=127.0.0.1 --kubelet-certificate-authority=/k8s/ca.pem
    --kubelet-client-certificate=/k8s/kubernetes.pem --kubelet-client-key=/k8s/kubernetes-key.pem
    --kubelet-https=true --runtime-config=api/all --service-account-key-file=/k8s/ca-key.pem
    --service-cluster-ip-range=10.10.0.0/22 --service-node-port-range=30000-32767
    --tls-cert-file=/k8s/kubernetes.pem --tls-private-key-file=/k8s/kubernetes-key.pem --v=2
    """
  private static let controllers = """
    /k8s/hyperkube kube-controller-manager --address=0.0.0.0 --cluster-cidr=10.16.0.0/16
    --cluster-name=kubernetes --cluster-signing-cert-file=/k8s/ca.pem
    --cluster-signing-key-file=/k8s/ca-key.pem --leader-elect=true --master=http://127.0.0.1:8080
    --root-ca-file=/k8s/ca.pem --service-account-private-key-file=/k8s/ca-key.pem
    --service-cluster-ip-range=10.10.0.0/22 --v=2
    """
  private static let etcd = """
    /k8s/etcd --name veos-b --cert-file=/k8s/kubernetes.pem --key-file=/k8s/kubernetes-key.pem
    --peer-cert-file=/k8s/kubernetes.pem --peer-key-file=/k8s/kubernetes-key.pem
    --trusted-ca-file=/k8s/ca.pem --peer-trusted-ca-file=/k8s/ca.pem --peer-client-cert-auth
    --client-cert-auth --initial-advertise-peer-urls https://1.1.1.1:2380
    --listen-peer-urls https://1.1.1.1:2380
    --listen-client-urls https://1.1.1.1:2379,http://127.0.0.1:2379
    --advertise-client-urls https://1.1.1.1:2379 --initial-cluster-token etcd-cluster-0
    --initial-cluster veos-b=https://1.1.1.1:2380 --initial-cluster-state new --data-dir=/k8s/etcd
    """
  private static let kubelet = """
    /k8s/hyperkube kubelet --allow-privileged=true --anonymous-auth=false
    --authorization-mode=Webhook --client-ca-file=/k8s/ca.pem --cloud-provider=
    --fail-swap-on=False --cluster-dns=10.10.0.10 --cluster-domain=cluster.local
    --container-runtime=docker --container-runtime-endpoint=unix://var/run/docker.sock
    --image-pull-progress-deadline=2m --kubeconfig=/k8s/kubeconfig --network-plugin=cni
    --pod-cidr=10.16.0.0/16 --register-node=true --runtime-request-timeout=15m
    --tls-cert-file=/k8s/veos-b.pem --tls-private-key-file=/k8s/veos-b-key.pem --v=2
    """
  private static let proxy =
    "/k8s/hyperkube kube-proxy --cluster-cidr=10.16.0.0/16 --kubeconfig=/k8s/kubeconfig "
    + "--proxy-mode=userspace --v=2"

  private static func encryption(
    resources: String = "secrets",
    provider: String = "aescbc",
    bytes: String = "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE="
  ) -> String {
    """
    kind: EncryptionConfig
    apiVersion: v1
    resources:
      - resources: [\(resources)]
        providers:
          - \(provider): {keys: [{name: key, secret: \(bytes)}]}
          - identity: {}
    """
  }

  /// A command line as the kernel shows it.
  private static func words(_ text: String) -> String {
    text.split { " \n".contains($0) }.joined(separator: "\0") + "\0"
  }

  private static func cluster(
    _ changes: [String: String] = [:],
    etcdData: String? = "/k8s/etcd",
    server: String = "https://1.1.1.1:6443"
  ) throws -> ExistingCluster {
    let node = """
      {"metadata": {"name": "veos-b"}, "spec": {}, "status": {
        "addresses": [{"type": "InternalIP", "address": "1.1.1.1"}],
        "nodeInfo": {"containerRuntimeVersion": "docker://18.9.0"}}}
      """
    let files = [
      "service:etcd": words(etcd), "service:kube-apiserver": words(apiServer),
      "service:kube-controller-manager": words(controllers),
      "service:kube-scheduler": words(
        "/k8s/hyperkube kube-scheduler --leader-elect=true --master=http://127.0.0.1:8080 --v=2"
      ),
      "service:kubelet": words(kubelet), "service:kube-proxy": words(proxy), "server": server,
      "live-restore": "true\n", "subnets": "10.16.3.0/25 ", "encryption": encryption(),
      "version": #"{"gitVersion": "v1.12.4"}"#, "nodes": #"{"items": ["# + node + "]}",
    ].merging(changes) { $1 }
    var facts = HostFacts(hostname: "veos-b", addresses: [IPAddress(raw: 0x0101_0101)])
    facts.etcdData = etcdData
    facts.clusterCA = Digest(of: "CA")
    return try ExistingCluster(
      name: "old",
      hosts: [.init(ssh: nil, facts: facts, files: ClusterFiles(files))]
    )
  }

  @Test func theSpecDescribesTheCluster() throws {
    let spec = try Self.cluster().spec()
    #expect(spec.kubernetes.version == KubernetesVersion(1, 12, 4))
    #expect(spec.hosts.map(\.roles) == [Set(Role.allCases)])
    #expect(spec.hosts.map(\.runtime.engine) == [.docker])
    #expect(spec.network.serviceCIDR.description == "10.10.0.0/22")
    #expect(spec.network.podCIDR.description == "10.16.0.0/16")
    #expect(spec.network.nodePrefix == 25)
    #expect(spec.network.proxyMode == .userspace)
    #expect(spec.secretsEncryption.provider == .aescbc)
    #expect(spec.audit.maxBackup == 3)
    #expect(spec.controlPlane.endpoint == nil)
    #expect(spec.controlPlane.admissionPlugins == ["Initializers"])
  }

  @Test func `the address that kubelets use stays the endpoint`() throws {
    let spec = try Self.cluster(server: "https://api.example:6443").spec()
    #expect(spec.controlPlane.endpoint == Endpoint(host: "api.example", port: 6443))
  }

  struct Blocker: Sendable, CustomTestStringConvertible {
    var testDescription: String
    var file = ""
    var text = ""
    var etcdData: String? = "/k8s/etcd"
  }

  static let blockers = [
    Blocker(
      testDescription:
        "its kube-apiserver has settings that no key of the spec sets: --etcd-prefix=other",
      file: "service:kube-apiserver",
      text: words(apiServer.replacing("--event-ttl=1h", with: "--etcd-prefix=other"))
    ),
    Blocker(
      testDescription: "its kubelet has settings that no key of the spec sets: --root-dir=/data",
      file: "service:kubelet",
      text: words(kubelet + " --root-dir /data")
    ),
    Blocker(
      testDescription: "would change Kubewright's kubelet.service too: /etc/systemd/a.conf",
      file: "drop-in:kubelet",
      text: "/etc/systemd/a.conf"
    ),
    Blocker(
      testDescription:
        "encrypts data that Kubewright's API server could not read: resources: secrets, configmaps",
      file: "encryption",
      text: encryption(resources: "secrets, configmaps")
    ),
    Blocker(
      testDescription: "encrypts data that Kubewright's API server could not read: kms",
      file: "encryption",
      text: encryption(provider: "kms")
    ),
    Blocker(
      testDescription: "the key key of aescbc, which does not have 32 bytes",
      file: "encryption",
      text: encryption(bytes: "MDEyMzQ1Njc4OTAxMjM0NQ==")
    ),
    Blocker(
      testDescription: "its etcd data is under /k8s, where only root may write",
      file: "closed",
      text: "/k8s"
    ),
    Blocker(
      testDescription: "rc.eos starts the previous services after a reload",
      file: "boot",
      text: "systemctl start etcd"
    ),
    Blocker(
      testDescription: "its Docker stops all containers when it restarts",
      file: "live-restore",
      text: "false\n"
    ),
    Blocker(
      testDescription:
        "its Docker does not answer on /var/run/docker.sock, because the kubelet listens there",
      file: "live-restore",
      text: "malformed HTTP response"
    ),
    Blocker(
      testDescription: "its etcd.service does not set a data directory",
      etcdData: nil
    ),
  ]

  @Test(arguments: blockers) func whatASpecCannotExpressIsRefused(_ blocker: Blocker) {
    do {
      let changes = blocker.file.isEmpty ? [:] : [blocker.file: blocker.text]
      _ = try Self.cluster(changes, etcdData: blocker.etcdData).spec()
      Issue.record("it was accepted")
    } catch {
      #expect("\(error)".contains(blocker.testDescription))
    }
  }
}
