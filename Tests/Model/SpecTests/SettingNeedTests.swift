// SPDX-License-Identifier: Apache-2.0

import Essentials
import Spec
import TestSupport
import Testing
import Values

/// Settings that need a second setting.
struct SettingNeedTests {
  private static func read(minor: Int = 34, gates: String = "", _ keys: String) -> [Diagnostic] {
    let text = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: a}
      spec:
        kubernetes: {version: v1.\(minor).3, featureGates: {\(gates)}}
        hosts: [{name: a, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}]
        \(keys)
      """
    return SpecReader.read(text: text, file: "").diagnostics
  }

  private static func expect(_ diagnostics: [Diagnostic], toName second: String?) {
    let errors: [String] = diagnostics.filter { $0.severity == .error }.map(\.message)
    #expect(errors.count == (second == nil ? 0 : 1), "\(errors)")
    if let second { #expect(errors.joined().contains(second), "\(errors)") }
  }

  private static let policy: String = "MutatingAdmissionPolicy: true"
  private static let api: String = "admissionregistration.k8s.io"

  /// The minor, the gates, the flag `runtime-config`, and the setting that the error names.
  static let gates: [(Int, String, String, String?)] = [
    (34, policy, "api/ga", "runtime-config: \(api)/v1beta1=true"),
    (33, policy, "\(api)/v1beta1", "runtime-config: \(api)/v1alpha1=true"),
    (36, policy, "api/ga", nil),
    (34, "MutatingAdmissionPolicy: false", "api/ga", nil),
    (34, policy, "\(api)/v1beta1=true", nil),
    (34, policy, "'api/ga=true, \(api)/v1beta1'", nil),
    (34, policy, "[api/ga=true, api/beta=true]", nil),
    (34, policy, "api/all=true", nil),
    (34, policy, "\(api)/v1beta1/mutatingadmissionpolicies=true", nil),
    (34, policy, "api/alpha=true", api),
    (34, policy, "[api/all=true, \(api)/v1beta1=false]", api),
    (34, "AllBeta: true", "\(api)/v1beta1", "coordination.k8s.io/v1beta1"),
    (34, "AllBeta: true, CoordinatedLeaderElection: false", "\(api)/v1beta1", nil),
    (36, "ClusterTrustBundleProjection: true", "api/ga", "featureGates.ClusterTrustBundle: true"),
    (36, "ClusterTrustBundleProjection: true, ClusterTrustBundle: true", "api/ga", nil),
    (36, "ClusterTrustBundleProjection: true, AllBeta: true", "api/beta", nil),
    (36, "PodLevelResources: false", "api/ga", "InPlacePodLevelResourcesVerticalScaling: false"),
  ]

  @Test(arguments: gates)
  func aGateNeedsItsAPIOrAnotherGate(minor: Int, gates: String, flag: String, second: String?) {
    let keys = "controlPlane: {apiServer: {flags: {runtime-config: \(flag)}}}"
    Self.expect(Self.read(minor: minor, gates: gates, keys), toName: second)
  }

  /// Fields that the kubelet of 1.34 validates, and the setting that the error names.
  static let fields: [(String, String?)] = [
    ("enforceNodeAllocatable: [pods, system-reserved]", "kubelet.config.systemReservedCgroup"),
    ("enforceNodeAllocatable: [kube-reserved], kubeReservedCgroup: ''", "kubeReservedCgroup"),
    ("enforceNodeAllocatable: [kube-reserved-compressible]", "kubeReservedCgroup"),
    ("enforceNodeAllocatable: [kube-reserved], kubeReservedCgroup: /kube.slice", nil),
    ("cgroupsPerQOS: false", "enforceNodeAllocatable: []"),
    ("cgroupsPerQOS: false, enforceNodeAllocatable: []", nil),
    ("cgroupsPerQOS: false, enforceNodeAllocatable: [none]", nil),
    ("systemCgroups: /system.slice", "cgroupRoot"),
    ("reservedSystemCPUs: '0', kubeReservedCgroup: /kube.slice", "remove one of them"),
    ("imageGCHighThresholdPercent: 70", "imageGCLowThresholdPercent"),
    ("imageGCHighThresholdPercent: 80", "imageGCLowThresholdPercent"),
    ("imageGCHighThresholdPercent: 81", nil),
    ("imageGCHighThresholdPercent: 70, imageGCLowThresholdPercent: 50", nil),
    ("imageGCLowThresholdPercent: 85", "imageGCHighThresholdPercent"),
    ("maxParallelImagePulls: 4, serializeImagePulls: true", "serializeImagePulls: true"),
    ("maxParallelImagePulls: 1, serializeImagePulls: true", nil),
    ("maxParallelImagePulls: 4", nil),
    ("cpuCFSQuotaPeriod: 10ms", "CustomCPUCFSQuotaPeriod"),
    ("cpuCFSQuotaPeriod: 0.1s", nil),
    ("enableSystemLogQuery: true", "NodeLogQuery"),
    ("enableSystemLogQuery: false", nil),
    ("crashLoopBackOff: {maxContainerRestartPeriod: 5s}", "KubeletCrashLoopBackOffMax"),
    ("imagePullCredentialsVerificationPolicy: AlwaysVerify", "KubeletEnsureSecretPulledImages"),
    (
      "shutdownGracePeriod: 30s, shutdownGracePeriodByPodPriority: [{priority: 0}]",
      "shutdownGracePeriodByPodPriority"
    ),
  ]

  @Test(arguments: fields)
  func aFieldNeedsAnother(fields: String, second: String?) {
    Self.expect(Self.read("hostDefaults: {kubelet: {config: {\(fields)}}}"), toName: second)
  }

  private static let pinned: String = "hostDefaults: {kubelet: {config: {cpuManagerPolicy: static"

  static let others: [(String, String?)] = [
    ("\(pinned)}}}", "reservedSystemCPUs or"),
    ("\(pinned), systemReserved: {memory: 1Gi}}}}", "systemReserved: cpu"),
    ("\(pinned), systemReserved: {cpu: 100m}}}}", nil),
    ("\(pinned)}, flags: {kube-reserved: 'memory=1Gi,cpu=1'}}}", nil),
    ("\(pinned)}, flags: {cpu-manager-policy: none}}}", nil),
    (
      "hostDefaults: {kubelet: {flags: {enforce-node-allocatable: 'pods,kube-reserved'}}}", "Cgroup"
    ),
    ("etcd: {flags: {heartbeat-interval: 250}}", "etcd.flags.election-timeout"),
    ("etcd: {flags: {heartbeat-interval: 250, election-timeout: 2500}}", nil),
    ("etcd: {flags: {heartbeat-interval: 200}}", nil),
  ]

  @Test(arguments: others)
  func flagsCountToo(keys: String, second: String?) {
    Self.expect(Self.read(keys), toName: second)
  }

  @Test func eksReservesCPUAndHasItsOwnAPIServers() {
    let text = """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: a}
      spec:
        kubernetes: {version: v1.34.3, featureGates: {\(Self.policy)}}
        controlPlane: {eks: {cluster: a, region: eu-west-1}}
        hosts: [{name: a, ssh: {address: 192.0.2.1}}]
        \(Self.pinned)}}}
      """
    Self.expect(SpecReader.read(text: text, file: "").diagnostics, toName: nil)
  }

  @Test(arguments: [("system-reserved", 1), ("system-reserved-compressible", 0)])
  func aMemoryLimitForTheControlPlaneIsAWarning(enforced: String, warnings: Int) {
    let fields = "enforceNodeAllocatable: [\(enforced)], systemReservedCgroup: /system.slice"
    let found: [Diagnostic] = Self.read("hostDefaults: {kubelet: {config: {\(fields)}}}")
    Self.expect(found, toName: nil)
    #expect(found.count { $0.message.contains("memory limit") } == warnings)
  }
}

private let programs: String = ProcessInfo.processInfo.environment["KUBEWRIGHT_PROGRAMS"] ?? ""

@Suite(.enabled(if: !programs.isEmpty, "KUBEWRIGHT_PROGRAMS names no directory"))
struct SettingNeedRealBinaryTests {
  @Test(arguments: SettingNeedTests.fields)
  func theKubeletRefusesTheSameFields(fields: String, second: String?) async throws {
    // The script appends more fields, so these cannot be in braces.
    let lines: String = fields.replacing(/, (?=\w+: )/, with: "\n")
    let script = "\(Manual.root)/Tests/Fixtures/accepts.sh"
    let answer = try await Command.run(["sh", script, programs, "kubeletFile"], input: lines)
    #expect((answer.exitCode == 0) == (second == nil), "\(answer)")
  }
}
