// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// Rules for the control plane: our own, or that of EKS.
enum ControlPlaneRules {
  static let all = [
    endpointOfEKS, hosts, workers, foreignKeys, cloudProvider, ec2Endpoint, hybridNodes,
    rolesAnywhere,
  ]

  private static let lastInTree =
    Catalog.standard.minors.last { Catalog.standard.has(.cloudProviderAWS, at: $0) }?.description
    ?? "none"

  private static let firstWithEndpoints: String =
    Catalog.standard.record(of: .cloudProviderEndpoints)?.first?.description ?? "none"

  /// The keys that have an effect only on our own control plane.
  static let ownKeys =
    ["pki", "secretsEncryption", "audit", "etcd", "addons", "manifests", "charts"].map {
      SpecPath("spec", $0)
    }
    + [
      "extraSANs", "admissionPlugins", "disabledAdmissionPlugins", "podSecurity", "staticPodPath",
      "apiServer", "controllerManager", "scheduler",
      "virtualIP", "oidc", "apiPort",
    ].map { SpecPath("spec", "controlPlane", $0) }
    + ["podCIDR", "serviceCIDR", "nodePrefix", "nodePorts", "mtu", "proxy"].map {
      SpecPath("spec", "network", $0)
    }

  /// The keys that have an effect only on EC2 instances.
  static let instanceKeys = ["cloudProvider", "podAddresses", "instanceMetadata"].map { eks[$0] }

  static let eks = SpecPath("spec", "controlPlane", "eks")
  private static let version = SpecPath("spec", "kubernetes", "version")
  private static let cni = SpecPath("spec", "network", "cni", "type")

  /// Returns the spec with the defaults that EKS implies, and excludes missing keys from other
  /// rules.
  static func completed(_ spec: ClusterSpec, _ context: inout DecodingContext) -> ClusterSpec {
    var spec = spec
    let isEKS = spec.controlPlane.eks != nil
    if isEKS {
      // EKS has its own endpoint and networks, so these keys have no effect.
      for path in [NetworkRules.endpoint, NetworkRules.podCIDR, NetworkRules.serviceCIDR] {
        context.markBroken(path)
      }
    }
    if !context.isWritten(version) { context.markBroken(version) }
    for index in spec.hosts.indices {
      let path = SpecPath.host(index)
      if !context.isWritten(path["nodeIP"]) { context.postponed.insert(path["nodeIP"]) }
      guard !context.isWritten(path["roles"]) else { continue }
      if isEKS { spec.hosts[index].roles = [.worker] } else { context.markBroken(path["roles"]) }
    }
    if spec.lacksAddresses, NetworkRules.statedFamilies(spec, context) == nil {
      context.postponed.formUnion([NetworkRules.podCIDR, NetworkRules.serviceCIDR])
    }
    if isEKS, !context.isWritten(cni) { spec.network.cni = .none }
    // EKS runs kube-proxy, so the mode of the spec has no effect. Charts are not even fetched.
    if isEKS {
      spec.network.proxyMode = NetworkSpec().proxyMode
      spec.charts = []
    }
    if isEKS {
      spec.addons.loadBalancer = nil
      spec.addons.ingress = IngressType.none
    }
    return spec
  }

  private static let endpointOfEKS = SpecRule(
    "`controlPlane.endpoint` and `controlPlane.eks` are not given together."
  ) { spec, context in
    guard context.isWritten(NetworkRules.endpoint), context.isWritten(eks) else { return }
    context.error(eks, "cannot be combined with controlPlane.endpoint: EKS has its own endpoint")
  }

  private static let hosts = SpecRule(
    "The Kubernetes release and the `roles` of every host are required, unless "
      + "EKS is the control plane. Hybrid nodes need `nodeIP`. A host without `ssh` needs "
      + "`nodeIP` or `nodeInterface`, unless it is an EC2 instance that joins EKS."
  ) { spec, context in
    guard !spec.isEKS || spec.isHybrid, context.isSound(eks) else { return }
    if !spec.isEKS, !context.isWritten(version), context.isSound(SpecPath("spec", "kubernetes")) {
      context.error(version, ClusterModel.version.shape.missing)
    }
    for index in spec.hosts.indices {
      let path = SpecPath.host(index)
      guard context.isSound(path) else { continue }
      if spec.isHybrid, !context.isWritten(path["nodeIP"]) {
        context.error(path["nodeIP"], Codec<IPAddress>.address.shape.missing)
      } else if spec.hosts[index].ssh == nil, context.isSound(path["ssh"]),
        !context.isWritten(path["nodeIP"]), !context.isWritten(path["nodeInterface"])
      {
        // A forgotten `ssh` must not make the operator's machine a node.
        context.error(
          path["nodeIP"],
          "is missing: a host without ssh is this machine, and needs nodeIP or nodeInterface"
        )
      }
      if !spec.isEKS, !context.isWritten(path["roles"]) {
        context.error(path["roles"], "is missing")
      }
    }
  }

  private static let workers = SpecRule(
    "With EKS, every host is a worker only, and `cni.type` is `none`, because the cluster "
      + "has its own pod network."
  ) { spec, context in
    guard spec.controlPlane.eks != nil else { return }
    for (path, host) in context.hosts(of: spec, with: "roles") where host.roles != [.worker] {
      context.error(
        path,
        "EKS runs the control plane: hosts can only be workers",
        allowed: ["worker"]
      )
    }
    if context.isSound(cni), spec.network.cni != .none {
      context.error(
        cni,
        spec.isHybrid
          ? "you install the pod network of hybrid nodes in the cluster, such as Cilium"
          : "EKS installs the pod network with its DaemonSet aws-node",
        allowed: [CNIType.none.rawValue]
      )
    }
  }

  private static let foreignKeys = SpecRule(
    "With EKS, keys for a control plane of your own cause a warning."
  ) { spec, context in
    guard spec.controlPlane.eks != nil else { return }
    for path in ownKeys where context.isWritten(path) {
      context.warning(path, "has no effect: EKS runs the control plane and its add-ons")
    }
    for (path, _) in context.hosts(of: spec, with: "nodeInterface") where context.isWritten(path) {
      context.warning(path, "has no effect with EKS: use nodeIP")
    }
  }

  private static let cloudProvider = SpecRule(
    "The cloud provider in-tree needs Kubernetes \(lastInTree) or older."
  ) { spec, context in
    let path = eks["cloudProvider"]
    let minor = spec.kubernetes.version.minor
    guard spec.controlPlane.eks?.cloudProvider == .inTree,
      !Catalog.standard.has(.cloudProviderAWS, at: minor),
      context.isSound(path), context.isSound(version)
    else { return }
    context.error(
      path,
      "the kubelet of Kubernetes \(minor) has no in-tree cloud provider: \(lastInTree) is the last with one",
      allowed: [EKSSpec.CloudProvider.external.rawValue]
    )
  }

  private static let ec2Endpoint = SpecRule(
    "With the cloud provider in-tree, `eks.endpoints.ec2` needs Kubernetes \(firstWithEndpoints)."
  ) { spec, context in
    let path = eks["endpoints"]["ec2"]
    let minor = spec.kubernetes.version.minor
    guard let settings = spec.controlPlane.eks, settings.endpoints.ec2 != nil,
      settings.hybrid == nil, settings.cloudProvider != .external,
      !Catalog.standard.has(.cloudProviderEndpoints, at: minor),
      context.isSound(path), context.isSound(version)
    else { return }
    context.error(
      path,
      "the kubelet of Kubernetes \(minor) can use only the region's EC2 endpoint: remove this key, "
        + "or use \(firstWithEndpoints) or later"
    )
  }

  private static let hybridNodes = SpecRule(
    "Hybrid nodes need `eks.cluster`, because they have no tag that names it. Keys for EC2 "
      + "instances cause a warning."
  ) { spec, context in
    guard spec.isHybrid else { return }
    if !context.isWritten(eks["cluster"]) {
      context.error(eks["cluster"], "is missing: hybrid nodes have no tag that names it")
    }
    for path in instanceKeys where context.isWritten(path) {
      context.warning(path, "has no effect: hybrid nodes are not EC2 instances")
    }
  }

  private static let rolesAnywhere = SpecRule(
    "`hybrid` has all three of `trustAnchorARN`, `profileARN` and `certificates`, or none."
  ) { _, context in
    let paths = ["trustAnchorARN", "profileARN", "certificates"].map { eks["hybrid"][$0] }
    let missing = paths.filter { !context.isWritten($0) }
    guard missing.count < paths.count else { return }
    for path in missing {
      context.error(
        path,
        "is missing: IAM Roles Anywhere needs trustAnchorARN, profileARN and certificates; "
          + "AWS Systems Manager needs none of them"
      )
    }
  }
}
