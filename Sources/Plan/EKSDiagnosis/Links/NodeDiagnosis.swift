// SPDX-License-Identifier: Apache-2.0

import Findings
import Values

/// Checks the host's units, and the node's registration and conditions.
struct NodeDiagnosis: LinkDiagnosis {
  let input: DiagnosisInput

  var failures: [Failure] {
    var found: [Failure] = []
    if let runtime = stopped(evidence.runtime, unit: probe.runtimeUnit) { found.append(runtime) }
    if let kubelet = stopped(evidence.kubelet, unit: probe.kubeletUnit) {
      found.append(kubelet)
    } else if let unregistered {
      found.append(unregistered)
    }
    return found + conditions
  }

  /// Describes a unit that does not run; returns nil if it runs, or if the host has no systemd.
  private func stopped(_ service: JoinEvidence.Service, unit: String) -> Failure? {
    guard let active = service.properties["ActiveState"] else { return nil }
    if service.properties["LoadState"] == "not-found" {
      return finding(
        "\(unit) is not on the host",
        remedy: "run `kubewright up` again to install it"
      )
    }
    if active == "active" || active == "reloading" { return nil }
    let restarts = service.properties["NRestarts"].flatMap { Int($0) } ?? 0
    let code = service.properties["ExecMainStatus"] ?? ""
    var state = active == "activating" && restarts > 0 ? "keeps restarting" : "is \(active)"
    if !code.isEmpty, code != "0" { state += ": exit code \(code)" }
    if restarts > 0 { state += ", \(restarts) restarts" }
    return finding(
      as: .step,
      "\(unit) \(state)",
      why: UnitLog.lastError(in: service.log),
      remedy: "see `journalctl -u \(unit)`, fix the cause, and run `kubewright up` again"
    )
  }

  /// The error if the node does not exist, although the cluster accepts the host and the kubelet
  /// runs.
  private var unregistered: Failure? {
    guard evidence.node?.exitCode == 0, evidence.node?.status == 404,
      MappingDiagnosis(input: input).failure == nil
    else {
      return nil
    }
    return finding(
      as: .step,
      "the kubelet runs, but has not registered the node \(probe.nodeName)",
      why: UnitLog.lastError(in: evidence.kubelet.log),
      remedy: "see `journalctl -u \(probe.kubeletUnit)`: the cluster accepts the host's identity"
    )
  }

  // MARK: NotReady

  private var conditions: [Failure] {
    guard let node = evidence.node, node.status == 200 else { return [] }
    let pressure = node.conditions.filter { $0.type != "Ready" && $0.status == "True" }
      .compactMap(underPressure)
    guard let ready = node.conditions.first(where: { $0.type == "Ready" }) else {
      return [
        finding(
          as: .step,
          "the node is registered, but its kubelet has not reported yet",
          why: UnitLog.lastError(in: evidence.kubelet.log),
          remedy: "wait a moment; if the error persists, see `journalctl -u \(probe.kubeletUnit)`"
        )
      ]
    }
    return [notReady(ready)] + pressure
  }

  private func notReady(_ ready: JoinEvidence.Condition) -> Failure {
    let message = ready.message
    let says = { (words: [String]) in words.contains { message.contains($0) } }
    if says(["container runtime is down", "PLEG is not healthy", "failed to get runtime status"])
      || says(["RuntimeReady=false", "container runtime status check"])
    {
      return finding(
        as: .step,
        "the node is registered and NotReady: its container runtime does not answer",
        why: [message, UnitLog.lastError(in: evidence.runtime.log) ?? ""].filter { !$0.isEmpty }
          .joined(separator: "\n"),
        remedy:
          "see `journalctl -u \(probe.runtimeUnit)`, and check that the kubelet's runtime endpoint"
          + " is the runtime's socket"
      )
    }
    if says(["cni config uninitialized", "etwork plugin", "cni plugin", "NetworkReady=false"])
      || says(["NetworkPluginNotReady", "CNI"])
    {
      return finding(
        as: .step,
        "the node is registered and NotReady: the pod network is not set up on it",
        why: "\(message)\n\(networkState)",
        remedy: evidence.cniFiles.isEmpty
          ? missingNetworkRemedy
          : "the runtime does not accept this configuration: check its CNI directories and the plugins in"
            + " /opt/cni/bin, and restart \(probe.runtimeUnit)"
      )
    }
    if ready.status == "Unknown" {
      return finding(
        as: .step,
        "the node is registered, but its kubelet has stopped reporting",
        why: [message, UnitLog.lastError(in: evidence.kubelet.log) ?? ""].filter { !$0.isEmpty }
          .joined(separator: "\n"),
        remedy: "see `journalctl -u \(probe.kubeletUnit)`"
      )
    }
    return finding(
      as: .step,
      "the node is registered and NotReady",
      why: message.isEmpty ? ready.reason : message,
      remedy: "see `journalctl -u \(probe.kubeletUnit)`"
    )
  }

  private var missingNetworkRemedy: String {
    isHybrid
      ? "install a pod network for hybrid nodes in the cluster, such as Cilium; if there is one, check"
        + " its pods on this node (kubectl get pods -A -o wide --field-selector"
        + " spec.nodeName=\(probe.nodeName))"
      : "the DaemonSet aws-node writes that file: check its pods and their image (kubectl -n"
        + " kube-system get pods -o wide -l k8s-app=aws-node), and that the node's role has"
        + " AmazonEKS_CNI_Policy; in a cluster with IPv6, also ec2:AssignIpv6Addresses"
  }

  private var networkState: String {
    if !evidence.hasCNIDirectory { return "\(probe.cniDirectory) does not exist" }
    if evidence.cniFiles.isEmpty { return "\(probe.cniDirectory) is empty" }
    return "\(probe.cniDirectory) has \(evidence.cniFiles.joined(separator: ", "))"
  }

  private func underPressure(_ condition: JoinEvidence.Condition) -> Failure? {
    guard let pressure = NodePressure.kinds[condition.type] else { return nil }
    return finding(
      as: .step,
      "the node is short of \(pressure.resource): \(condition.type)",
      why: condition.message,
      remedy: pressure.remedy
    )
  }
}
