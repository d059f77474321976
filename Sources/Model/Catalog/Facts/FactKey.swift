// SPDX-License-Identifier: Apache-2.0

/// A value that the catalog knows for each minor.
package enum FactKey: String, Sendable, CaseIterable {
  /// The etcd version for the minor: `3.4.13`.
  case etcdVersion
  /// The file extension of the strongest checksum that Kubernetes publishes for its binaries:
  /// `sha256`.
  case releaseChecksum
  /// The oldest etcd that the API server works with: `3.4.0`.
  case etcdMinimum
  /// The CNI plugins that the minor is tested with: `0.8.7`.
  case cniPluginsVersion
  /// The pause image, which holds a pod's namespaces: `k8s.gcr.io/pause:3.2`.
  case pauseImage
  /// The cluster's DNS: `registry.k8s.io/coredns:1.7.0`.
  case coreDNSImage
  /// metrics-server: `registry.k8s.io/metrics-server/metrics-server:v0.7.2`.
  case metricsServerImage
  /// local-path-provisioner; empty where it does not work.
  case localPathProvisionerImage
  /// An image with BusyBox, for test pods and for the helper of local-path-provisioner.
  case testImage
  /// The release of flanneld.
  case flannelVersion
  /// flannel's CNI plugin, with a suffix such as `-flannel1`.
  case flannelPluginVersion
  /// The release of kube-router.
  case kubeRouterVersion
  /// The release of cri-tools, which has crictl.
  case crictlVersion
  /// The oldest containerd that serves the CRI version that the kubelet needs: `1.6.0`.
  case containerdMinimum
  /// The containerd that Kubewright installs from upstream releases.
  case containerdVersion
  /// The runc version for that containerd.
  case runcVersion
  /// The oldest kernel that Kubernetes is tested with: `4.19.0`.
  case kernelMinimum
  /// The API server's flag for encryption at rest, without dashes.
  case encryptionFlag
  /// The API version and kind of the file that this flag names.
  case encryptionAPIVersion
  case encryptionKind
  /// The API version of the --authentication-config file; empty for minors without that file.
  case authenticationConfigAPIVersion
  /// The API version of the Pod Security configuration in the --admission-control-config-file file;
  /// empty for minors that do not enable the PodSecurity plugin by default.
  case podSecurityAPIVersion
  /// The API version of the audit policy file.
  case auditPolicyAPIVersion
  /// The API versions of the components' configuration files.
  case kubeletConfigAPIVersion
  case kubeProxyConfigAPIVersion
  /// The API version of the scheduler's configuration; empty before it became stable.
  case schedulerConfigAPIVersion
  /// The API version of the image credential provider configuration; empty for minors without it.
  case credentialProviderConfigAPIVersion
  /// The API version of roles and bindings.
  case rbacAPIVersion
  /// The API version of PodDisruptionBudget.
  case disruptionBudgetAPIVersion
  /// The API version of RuntimeClass; empty where it is not built in.
  case runtimeClassAPIVersion
  /// The API version for credential plugins in kubeconfig files.
  case execCredentialAPIVersion
  /// The API server's gauge of open watches; empty where its counts are unreliable.
  case watchGauge
  /// The label of control-plane nodes.
  case controlPlaneLabel
  /// The CRI-O project's package repository for a CRI-O minor, without its last directory (`rpm`,
  /// `deb`); empty if there is none.
  case crioRepository
  /// The email address in the user ID of this repository's signing key; empty if there is none.
  case crioSigner
  /// The cloud provider that EKS's own nodes give their kubelets: `aws` or `external`.
  case eksCloudProvider
  /// The aws-iam-authenticator for EKS workers: `0.7.6`.
  case iamAuthenticatorVersion
  /// The ecr-credential-provider for the minor; empty where the kubelet needs none.
  case ecrCredentialProviderVersion
  /// The default runtime of CRI-O: `runc` or `crun`.
  case crioDefaultRuntime
  /// The Kata Containers version that Kubewright installs; empty if no version works.
  case kataVersion
  /// The Kata Containers version for kernels on which `kataVersion` does not start.
  case legacyKataVersion
  /// The gVisor version that Kubewright installs: `20261012.0`.
  case gvisorVersion
  /// The Helm version that renders charts on the operator's machine.
  case helmVersion
  /// The release of restic, which sends copies off the hosts.
  case resticVersion
  /// The versions of the presets' charts; empty for minors that are too old.
  case ciliumChart
  case calicoChart
  case metalLBChart
  case traefikChart
  case gatewayAPIChart
  /// The chart that `init --from` writes if `calicoChart` is empty; empty if none is known.
  case previousCalicoChart = "formerCalicoChart"
}

/// A value that applies from one Kubernetes 1.x minor until the next step.
struct FactStep: Sendable {
  let since: Int
  let value: String
  /// The values that earlier versions of Kubewright used, newest first.
  let previous: [String]
  let source: String
}

extension FactKey {
  /// The values of the fact, oldest minor first.
  var steps: [FactStep] { Self.table[rawValue] ?? [] }

  /// `Tables/facts.txt`: the name of a fact with the usual source, and its steps below.
  ///
  ///     etcdVersion # cmd/kubeadm/app/constants/constants.go of kubernetes at the minor
  ///       1.11 3.2.18
  ///       1.37 3.7.1 was 3.7.0 # 1.37 release notes, PR #140333
  private static let table: [String: [FactStep]] = {
    var table: [String: [FactStep]] = [:]
    var fact = ""
    var usual = ""
    for line in String(decoding: PackageResources.facts_txt, as: UTF8.self).split(separator: "\n")
    where !line.hasPrefix("#") {
      let parts = line.split(separator: "#", maxSplits: 1)
      let words = parts[0].split(separator: " ").map(String.init)
      let source = parts.count > 1 ? String(parts[1].dropFirst()) : nil
      if line.hasPrefix(" ") {
        let since = Int(words[0].dropFirst("1.".count)) ?? 0
        let value = words.count > 1 ? words[1] : ""
        let previous: [String] = Array(words.dropFirst(3))
        table[fact, default: []].append(
          FactStep(since: since, value: value, previous: previous, source: source ?? usual)
        )
      } else {
        fact = words[0]
        usual = source ?? ""
      }
    }
    return table
  }()
}
