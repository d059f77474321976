// SPDX-License-Identifier: Apache-2.0

/// Differences between minors that are neither a flag nor a field.
package enum Feature: String, Sendable, CaseIterable {
  /// The kubelet supports Docker Engine directly; later minors need cri-dockerd.
  case dockershim
  /// Each cri-dockerd that this kubelet can use has the flag `--streaming-bind-addr`.
  case criDockerdStreamingAddress
  /// The API server can limit anonymous requests to its health endpoints, without a feature gate.
  case anonymousPaths
  /// The API server accepts the tokens of several OIDC issuers.
  case severalIssuers
  /// The API server accepts service account tokens from several issuers.
  case severalTokenIssuers
  /// The API server also records Service IP allocations in a bitmap, which it never resizes.
  case allocatorDualWrite
  /// ValidatingAdmissionPolicy objects are served, also while an upgrade to this minor is planned.
  case admissionPolicies
  /// Webhooks of `admissionregistration.k8s.io/v1` are served, also while an upgrade to this minor
  /// is planned.
  case webhooks
  /// PodSecurityPolicy objects are served.
  case podSecurityPolicy
  /// RuntimeClass objects are served without a CRD.
  case runtimeClass
  /// The API server accepts dry-run requests (dryRun); 1.11 would apply them.
  case serverDryRun = "trialRequests"
  /// Server-side apply works reliably.
  case serverSideApply
  /// The kubelet requests a serving certificate (serverTLSBootstrap) without a feature gate.
  case serverTLSBootstrap
  /// The kubelet's seccompDefault works without a feature gate.
  case seccompDefault
  /// Nodes, pods and services can have IPv4 and IPv6 addresses.
  case dualStack
  /// Dual stack works without the feature gate IPv6DualStack.
  case dualStackDefault
  /// The CIS benchmark asks for the admission plugin DenyServiceExternalIPs, and no longer fails
  /// because of it.
  case externalIPsDenied
  /// EndpointSlices in `discovery.k8s.io/v1`.
  case endpointSlices
  /// API clients reload renewed certificates from the files that their kubeconfig references,
  /// within five minutes.
  case clientsRereadCertificates
  /// The API server reloads renewed certificates without a restart, within a minute.
  ///
  /// In 1.25 and before, its open connections to kubelets keep the previous certificate until
  /// kubelets restart.
  case apiServerRereadsCertificates
  /// Pods get expiring bound tokens instead of legacy tokens, which stay valid as long as their
  /// Secret holds them.
  case boundTokens
  /// The controller manager and the scheduler elect their leaders with nothing but a Lease.
  case leadersUseLeases
  /// The kubelet speaks CRI v1, the only version that containerd 2 has.
  case criV1
  /// The kubelet works on cgroup v2.
  case cgroupV2
  /// The kubelet keeps the OOM score of its configuration; older ones reset it to -999 periodically.
  case kubeletKeepsOOMScore
  /// On startup, the kubelet checks every 100 ms whether its node is Ready, for up to two minutes.
  case fastReadiness
  /// CRI-O reads files in /etc/crio/crio.conf.d; CRI-O's features depend on its own minor version.
  case crioDropIns
  /// CRI-O searches PATH for a runtime without a path.
  case crioRuntimeFromPath
  /// CRI-O searches PATH for conmon if its path is empty.
  case crioConmonFromPath
  /// CRI-O has a built-in seccomp profile.
  case crioBuiltInSeccomp
  /// CRI-O supports unqualified-search-registries in registries.conf.
  case crioSearchRegistries
  /// CRI-O reads files in /etc/containers/registries.conf.d.
  case crioRegistriesDropIns
  /// CRI-O accepts a registries.conf in the first format, with the table `registries.search`.
  case crioFirstRegistriesFormat
  /// CRI-O does not start without the program pinns.
  case crioPinns
  /// CRI-O keeps its images when its minor version changes.
  case crioKeepsImages
  /// CRI-O applies changes to its pinned images on reload, without a restart.
  case crioRereadsPins
  /// CRI-O needs socat for pod port forwarding.
  case crioSocat
  /// Clear Containers work with CRI-O.
  ///
  /// Their project ended in 2018, and they do not support the runtime specification of later CRI-O
  /// packages.
  case crioClearContainers
  /// CRI-O accepts shims whose name does not end in `-v2`, such as gVisor's.
  case crioAnyShim
  /// CRI-O supports the annotation io.kubernetes.cri-o.TrustedSandbox.
  case crioTrustedSandbox
  /// RuntimeClass supports `scheduling` without a feature gate.
  case runtimeClassScheduling
  /// RuntimeClass supports `overhead` without a feature gate.
  case runtimeClassOverhead
  /// An audit policy can have the group `*`.
  case auditAnyGroup
  /// An audit policy can have the versions v1alpha1 and v1beta1.
  case auditBetaVersions
  /// kube-proxy needs the conntrack binary.
  case conntrackBinary = "conntrackProgram"
  /// kube-proxy's nftables mode works without a feature gate.
  case nftablesProxy
  /// kube-proxy retries its first sync if that sync fails.
  case proxyRetriesFirstSync
  /// The kubelet logs in to ECR by itself.
  case kubeletECRCredentials
  /// Kubernetes includes the cloud provider for AWS.
  case cloudProviderAWS
  /// The in-tree cloud provider for AWS takes other endpoints than the region's (ServiceOverride).
  case cloudProviderEndpoints
  /// The in-tree cloud provider for AWS reads instance metadata with tokens (IMDSv2).
  case cloudProviderMetadataTokens
  /// The kubelet mounts shareable volumes with the SELinux label of one pod.
  case seLinuxMount
  /// kube-proxy ignores services with the label service.kubernetes.io/service-proxy-name.
  case serviceProxyName
  /// Kubernetes also has the all-in-one binary hyperkube.
  case hyperkube
}
