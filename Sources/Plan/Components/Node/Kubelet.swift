// SPDX-License-Identifier: Apache-2.0

import Catalog
import PKI
import Resources
import Spec
import Values

/// The kubelet.
///
/// Its API authenticates clients by certificate or token, and RBAC authorizes them.
package enum Kubelet: Component {
  package static let name = "kubelet"

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isWorker else { return [] }
    let binary = try context.binary(name, reason: "Runs this node's pods.")
    let files = try files(context)
    let unit = try unit(context).file(
      reason: "Starts the kubelet; most settings are in its configuration file."
    )
    let delivered = [binary] + (try EKSAccess.binaries(context))
    let read = files + delivered + [CertificateFiles.clusterCA(context), .file(unit)]
    let directories: [Resource] =
      CertificateFiles.directories(context) + [
        CertificateFiles.clusterCA(context),
        ProtectedData.pods.resource,
        .directory(
          Directory(path: Layout.kubeletPKI, mode: 0o700, reason: "The kubelet's server key.")
        ),
        .directory(
          Directory(path: "/var/log/pods", ownsContents: true, reason: "Logs of pods.")
        ),
        .directory(
          Directory(
            path: "/var/log/containers",
            ownsContents: true,
            reason: "Links to logs of pods."
          )
        ),
      ]
    let manifests = context.staticPods.map {
      Resource.directory(
        Directory(path: $0, mode: 0o700, reason: "Static pods of this host.")
      )
    }
    // The pod network of EKS uses some of the CNI plugins but does not install them all.
    let plugins = context.eks == nil ? [] : try CNIPlugins.resources(context)
    let content: [Resource] = delivered + (try HybridNode.files(context)) + files
    return (directories + [manifests].compactMap(\.self)).staged(.prepare) + plugins
      + (content + [
        .file(unit),
        .unit(
          Unit(
            name: "\(name).service",
            // The kubelet restarts when its certificates change. Up to 1.30 it reads its serving
            // certificate only at startup. Up to at least 1.34 it presents a new certificate only
            // to clients that connect by name, and API servers connect by address (measured with
            // 1.31.4 and 1.34.3).
            dependsOn: read.dependencies,
            reason: "The kubelet runs, now and after a reboot."
          )
        ),
      ]).staged(.workers)
  }

  package static func renewable(_ context: HostContext) throws -> [StagedResource] {
    guard context.isWorker, context.eks == nil else { return [] }
    return Credentials(read: try credentials(context)).renewable(for: name, in: .workers)
  }

  /// Returns `maxPods` of a configuration file, or Kubernetes' default.
  package static func podLimit(in config: [UInt8]) -> Int {
    let key: [UInt8] = Array("maxPods: ".utf8)
    let line: ArraySlice<UInt8>? = config.split(separator: 0x0A).first { $0.starts(with: key) }
    return line.flatMap { Int(String(decoding: $0.dropFirst(key.count), as: UTF8.self)) } ?? 110
  }

  private static func files(_ context: HostContext) throws -> [Resource] {
    let settings = Resource.file(
      File(
        path: Layout.kubeletConfig,
        text: try KubeletConfiguration.text(context),
        mode: 0o600,
        reason: "The kubelet's settings (CIS 4.1.9, 4.2)."
      )
    )
    return try (context.eks == nil ? credentials(context) : EKSAccess.files(context)) + [settings]
      + context.registryLogins + AdoptionLeftovers.kubeletSettings(context)
      + AdoptionLeftovers.cgroupDriver(context)
  }

  private static func credentials(_ context: HostContext) throws -> [Resource] {
    let host = context.host.name
    return try context.files(
      of: .kubeletServer(host: host),
      at: "\(Layout.kubeletPKI)/kubelet",
      reason: "The kubelet's serving certificate."
    )
      + [
        context.kubeconfig(
          at: Layout.kubeletKubeconfig,
          server: context.nearestAPIServer,
          user: "system:node:\(host)",
          leaf: .kubeletClient(host: host),
          reason: "Credentials of the kubelet for the API."
        )
      ]
  }

  private static func unit(_ context: HostContext) throws -> UnitFile {
    let user = UserSettings(context).flags(of: .kubelet)
    let arguments = try Arguments(.kubelet, at: context.minor, try flags(context), user: user)
    let runtime = KubeletRuntime(context)
    // Services such as zramswap turn swap on at each boot, and the kubelet would not start.
    let swapOff: [(key: String, value: String)] =
      context.host.system.swap == .keep ? [] : [("ExecStartPre", "-/sbin/swapoff -a")]
    let ofHost: [(key: String, value: String)] = swapOff + SwitchLimits.kubeletService(context)
    return UnitFile(
      name: "\(name).service",
      description: "Kubernetes node agent",
      after: ["network.target", runtime.unit],
      wants: [runtime.unit],
      command: ["\(Layout.binaries)/\(name)"] + arguments.words,
      // Pods keep running when the kubelet restarts.
      service: [("KillMode", "process")] + UnitFile.alwaysRestarted
        + [("LimitNOFILE", "65536"), ("CPUAccounting", "true"), ("MemoryAccounting", "true")]
        + ofHost
    )
  }

  private static func flags(_ context: HostContext) throws -> [Flag] {
    let host = context.host
    let runtime = KubeletRuntime(context)
    var flags: [Flag] = [
      .set("config", Layout.kubeletConfig),
      .set("kubeconfig", Layout.kubeletKubeconfig),
    ]
    flags += try names(context)
    flags += [
      .ifKnown("volume-plugin-dir", "\(Layout.kubelet)/volume-plugins"),
      .ifKnown("container-runtime", runtime.socket == nil ? "docker" : "remote"),
      .ifKnown(
        "pod-infra-container-image",
        context.pauseImage
      ),
    ]
    flags += runtime.shimFlags
    if let socket = runtime.socket,
      !KubeletConfiguration.has("containerRuntimeEndpoint", at: context.minor)
    {
      flags.append(.set("container-runtime-endpoint", socket))
    }
    let labels: [String: String] = ownLabels(context)
    if !labels.isEmpty {
      let text = labels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
      flags.append(.set("node-labels", text.joined(separator: ",")))
    }
    if !host.taints.isEmpty, !KubeletConfiguration.has("registerWithTaints", at: context.minor) {
      let text = host.taints.map { "\($0.key)=\($0.value):\($0.effect.rawValue)" }
      flags.append(.set("register-with-taints", text.joined(separator: ",")))
    }
    return flags
  }

  /// Returns the labels with which the kubelet registers its node.
  ///
  /// The user may join EKS without permission to change nodes. In other clusters, `up` sets the labels
  /// together with the pod subnet, so that a new label needs no restart.
  private static func ownLabels(_ context: HostContext) -> [String: String] {
    guard let eks = context.eks else { return [:] }
    return context.host.labels.merging(RuntimeClasses.labels(of: context.host)) { own, _ in own }
      .merging(eks.hybrid?.nodeLabels ?? [:]) { $1 }
      .filter { Catalog.standard.kubeletMaySet(label: $0.key) }
  }

  /// Returns the flags for the name and address of the node.
  private static func names(_ context: HostContext) throws -> [Flag] {
    guard let eks = context.eks else {
      return [
        .set("node-ip", context.host.nodeIPs.description),
        .set("hostname-override", context.host.name),
      ]
    }
    let node = try context.eksNode()
    let provider = eks.cloudProvider(at: context.minor)
    var flags: [Flag] = [
      .set("node-ip", node.address), .set("cloud-provider", provider?.flag ?? ""),
    ]
    switch provider {
    case .inTree:
      // The provider names the node after its private DNS name.
      if eks.ec2Endpoint != nil { flags.append(.set("cloud-config", EKSAccess.cloudConfiguration)) }
    case .external, nil:
      flags.append(.set("hostname-override", node.name))
      if !KubeletConfiguration.has("providerID", at: context.minor) {
        flags.append(.set("provider-id", node.providerID))
      }
    }
    if EKSAccess.needsImageCredentials(context) {
      flags += [
        .set("image-credential-provider-config", EKSAccess.imageCredentials),
        .set("image-credential-provider-bin-dir", EKSAccess.imageCredentialBinaries),
      ]
    }
    return flags
  }
}
