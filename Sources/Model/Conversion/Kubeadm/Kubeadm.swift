// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts a configuration of kubeadm, from v1beta1 to v1beta4.
struct Kubeadm: Tool {
  static let title = "kubeadm"
  static let group = "kubeadm.k8s.io/"

  private let documents: [Source]

  static func recognizes(_ files: [InputFile]) -> Bool { files.contains { $0.has(group: group) } }

  /// Returns a file's documents, and rejects outdated kinds: without them, the spec would be valid
  /// but describe a different cluster.
  static func documents(of file: InputFile) throws -> [YAMLNode]? {
    guard file.mayBeYAML else { return nil }
    let nodes: [YAMLNode] = try file.yaml()
    for node in nodes where node["apiVersion"]?.text?.hasPrefix(group) == true {
      let kind: String = node["kind"]?.text ?? ""
      guard ["MasterConfiguration", "NodeConfiguration"].contains(kind) else { continue }
      throw Failure(
        .invalidInput,
        "cannot convert the \(kind) at \(node.position)",
        why: "this kind is from kubeadm 1.11 or older, and the conversion reads v1beta1 to v1beta4",
        remedy: "run `kubeadm config migrate` of 1.12 and then of 1.13, or move its keys into a "
          + "ClusterConfiguration and an InitConfiguration or JoinConfiguration"
      )
    }
    return nodes
  }

  init(documents: [Source], files: [InputFile]) {
    self.documents = documents
  }

  private func first(_ kind: String) -> Source? { documents.first { $0["kind"]?.text == kind } }

  private var cluster: Source? { first("ClusterConfiguration") }
  var name: Source? { cluster?["clusterName"] }
  var version: Source? { cluster?["kubernetesVersion"] }

  func convert(into draft: inout SpecDraft, choices: Conversion.Choices) {
    let hosts = KubeadmHosts(documents, hasEndpoint: cluster?["controlPlaneEndpoint"]?.text != nil)
    KubeadmDefaults.compare(cluster, with: KubeadmDefaults.cluster, &draft)
    network(&draft)
    endpoint(bindPorts: hosts.bindPorts, &draft)
    controlPlane(&draft)
    kubelet(&draft)
    for phase in first("InitConfiguration")?["skipPhases"]?.items ?? [] { skip(phase, &draft) }
    hosts.convert(into: &draft, logins: choices.logins)
    HostConverter.set(externalEtcd: cluster?["etcd"]?["external"], in: &draft)
  }

  /// API servers listen on `bindPort`, whatever port the endpoint has.
  private func endpoint(bindPorts: [Source], _ draft: inout SpecDraft) {
    let port = bindPorts.first?.text.flatMap { Int($0) } ?? Endpoint.defaultPort
    var isUsual = port == Endpoint.defaultPort
    if let source = cluster?["controlPlaneEndpoint"], let text = source.text {
      let hasPort = text.contains(":") && IPAddress(text) == nil
      let endpoint = hasPort ? text : Endpoint(host: text, port: port).description
      draft.set(SpecDraft.controlPlane["endpoint"], .string(endpoint), from: source, .kept)
      isUsual = isUsual && endpoint.hasSuffix(":\(port)")
    }
    if !isUsual { draft.set(SpecDraft.controlPlane["apiPort"], .integer(port), .kept) }
    for source in bindPorts {
      draft.same(source, as: .integer(port))
      draft.leaveOut(source, "all API servers listen on port \(port)")
    }
  }

  private func kubelet(_ draft: inout SpecDraft) {
    let kubelet = first("KubeletConfiguration")
    FieldConverter.set(
      fields: kubelet,
      at: SpecPath("hostDefaults", "kubelet", "config"),
      usual: KubeadmDefaults.kubelet,
      except: "staticPodPath",
      "rotateCertificates",
      in: &draft
    )
    if kubelet?["failSwapOn"]?.node.value.bool == false { HostConverter.keepSwap(in: &draft) }
    draft.same(kubelet, keys: ["staticPodPath": "", "rotateCertificates": false])
    draft.leaveOut(
      kubelet?["rotateCertificates"],
      "kubelets do not renew their certificates here; `kubewright up` does"
    )
    guard let directory = kubelet?["staticPodPath"], directory.text != nil else { return }
    draft.copy(directory, to: SpecDraft.controlPlane["staticPodPath"])
    draft.remark(directory, "only control-plane hosts run static pods")
  }

  private func controlPlane(_ draft: inout SpecDraft) {
    NetworkConverter.add(names: cluster?["apiServer"]?["certSANs"], in: &draft)
    draft.skip(cluster, "certificatesDir", "useHyperKubeImage")
    draft.same(cluster?["imageRepository"], as: "registry.k8s.io", "k8s.gcr.io")
    draft.leaveOut(cluster?["imageRepository"], SpecDraft.mirrorAdvice)
    draft.skip(cluster?["apiServer"], "timeoutForControlPlane")
    for name in ["apiServer", "controllerManager", "scheduler"] {
      FlagConverter.set(
        flags: FlagReader.flags(in: cluster?[name]?["extraArgs"], &draft),
        of: SpecDraft.controlPlane[name],
        in: &draft
      )
      draft.leaveOut(
        cluster?[name]?["extraVolumes"],
        "the component sees the host's files, and system.files puts them there"
      )
    }
    let etcd = cluster?["etcd"]?["local"]
    FlagConverter.set(
      flags: FlagReader.flags(in: etcd?["extraArgs"], &draft),
      of: SpecPath("etcd"),
      in: &draft
    )
    draft.leaveOut(etcd?["dataDir"], "mount the disk at /var/lib/etcd instead")
    let periods = [
      ("caCertificateValidityPeriod", "authorityHours"), ("certificateValidityPeriod", "leafHours"),
    ]
    for (theirs, ours) in periods {
      draft.set(SpecPath("pki", ours), duration: cluster?[theirs], unit: 3600)
    }
    if let source = cluster?["encryptionAlgorithm"], let text = source.text {
      let name = text.replacing("RSA-", with: "rsa").replacing("ECDSA-", with: "ecdsa")
      draft.set(SpecPath("pki", "algorithm"), .string(name), from: source)
    }
  }

  private func network(_ draft: inout SpecDraft) {
    let networking = cluster?["networking"]
    NetworkConverter.set(network: "podCIDR", networking?["podSubnet"], in: &draft)
    NetworkConverter.set(
      network: "serviceCIDR",
      networking?["serviceSubnet"],
      usual: "10.96.0.0/12",
      in: &draft
    )
    draft.copy(networking?["dnsDomain"], to: SpecDraft.network["dnsDomain"], .kept)
    draft.set(SpecDraft.network["cni"]["type"], "none")
    draft.remark(networking ?? cluster ?? documents.first, PodNetworkConverter.noPodNetwork)
    let proxy = first("KubeProxyConfiguration")
    let path = SpecDraft.network["proxy"]
    draft.copy(proxy?["mode"], to: path["mode"])
    draft.same(proxy?["mode"], as: "")
    FieldConverter.set(
      fields: proxy,
      at: path["config"],
      usual: KubeadmDefaults.proxy,
      except: "mode",
      in: &draft
    )
    for (key, path) in [("proxy", path["mode"]), ("dns", SpecPath("addons", "dns", "type"))] {
      let disabled = cluster?[key]?["disabled"]
      draft.same(disabled, as: false)
      if disabled?.isTrue == true { draft.set(path, "none", from: disabled) }
    }
  }

  private func skip(_ phase: Source, _ draft: inout SpecDraft) {
    switch phase.text {
    case "addon/kube-proxy": draft.set(SpecDraft.network["proxy"]["mode"], "none", from: phase)
    case "addon/coredns": draft.set(SpecPath("addons", "dns", "type"), "none", from: phase)
    default: break
    }
  }
}
