// SPDX-License-Identifier: Apache-2.0

import Engine
import Spec
import Values

/// Checks that pods on other nodes see a pod's own address, as Kubernetes' network model demands.
///
/// Behind source NAT, connections work, but allow lists, access logs and clustered databases get
/// the address of a node. That fails the check only if Kubewright manages the pod network. In any
/// other network, the NAT may be intentional, and `up` cannot change it.
struct SourceAddressCheck {
  let cluster: ClusterSpec
  /// The addresses of the client pod, or why they are not known.
  let own: PodReport.Response?

  /// Evaluates the source address that the servers on `peers` saw; nil if none of them was reached.
  func check(_ report: PodReport, peers: [String], from source: String) -> Check? {
    let answers = peers.compactMap { node in
      report.answer(to: .source(node: node)).map { (node, $0) }
    }
    guard !answers.isEmpty else { return nil }
    let (passed, detail) = verdict(answers)
    return Check(
      area: "pod",
      subject: "source address of \(source)",
      passed: passed,
      detail: detail
    )
  }

  private func verdict(_ answers: [(node: String, answer: PodReport.Response)]) -> (Bool, String) {
    guard let own, own.succeeded else {
      return (false, "not tried: the pod cannot list its addresses: \(own?.text ?? "no result")")
    }
    let addresses = own.words.compactMap { IPAddress(String($0.prefix { $0 != "/" })) }
    var seen: IPAddress?
    for (node, answer) in answers {
      guard answer.succeeded, let address = Self.address(in: answer.text) else {
        return (false, "not tried: the pod on \(node) does not report the address: \(answer.text)")
      }
      guard addresses.contains(address) else {
        let isOurs = cluster.manages(.podNetwork)
        return (!isOurs, "the pod on \(node) sees \(address) instead (source NAT); \(remedy)")
      }
      seen = address
    }
    let nodes = NameList.of(answers.map(\.node))
    return (true, "seen as \(seen?.description ?? "") on \(nodes)")
  }

  /// Parses an address in the format of BusyBox's httpd: `[::ffff:10.244.1.5]`, `[fd00::5]`,
  /// `10.244.1.5`.
  static func address(in text: String) -> IPAddress? {
    let bare = text.filter { $0 != "[" && $0 != "]" }
    return IPAddress.ipv4(String(bare.trimmingPrefix("::ffff:"))) ?? IPAddress(bare)
  }

  private var remedy: String {
    if !cluster.manages(.podNetwork), !cluster.needsPodNetwork {
      return "add the pods' subnets to AWS_VPC_K8S_CNI_EXCLUDE_SNAT_CIDRS of the VPC CNI"
    }
    return cluster.needsPodNetwork
      ? "exclude the pods' networks from masquerading in the settings of your pod network"
      : "run `kubewright up`; if that changes nothing, exclude \(cluster.network.podCIDRs) from "
        + "masquerading in the firewalls of the hosts and of routers between them"
  }
}
