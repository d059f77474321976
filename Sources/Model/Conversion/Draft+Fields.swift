// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// The configuration files of the kubelet and kube-proxy.
extension Draft {
  /// Go prints empty values for fields that are not set; only these fields take them as "off".
  private static let offIfEmpty: Set = [
    "resolvConf", "enforceNodeAllocatable", "shutdownGracePeriod",
    "shutdownGracePeriodCriticalPods", "tcpEstablishedTimeout", "tcpCloseWaitTimeout",
  ]

  /// Sets each innermost field on its own, so that a refused one takes no other.
  ///
  /// `usual` has values with which the tool does what Kubewright does without them.
  mutating func set(
    fields source: Source?,
    at path: SpecPath,
    usual: JSONValue? = nil,
    except others: String...
  ) {
    for (key, field) in source?.members ?? [] where !others.contains(key) && !field.node.isNull {
      if let value = usual?[key], same(field, as: value) { continue }
      set(field: key, field, at: path, usual: usual?[key])
    }
  }

  private mutating func set(
    field key: String,
    _ field: Source,
    at path: SpecPath,
    usual: JSONValue?
  ) {
    if key == "evictionHard", field.isEmpty {
      return leaveOut(field, "Kubewright has thresholds of its own: set each to 0% to turn it off")
    }
    if !Self.offIfEmpty.contains(key), same(field, as: "", "0s", [], [:]) { return }
    switch key {
    case "apiVersion":
      same(field, as: "kubelet.config.k8s.io/v1beta1", "kubeproxy.config.k8s.io/v1alpha1")
    case "kind": same(field, as: "KubeletConfiguration", "KubeProxyConfiguration")
    case "serverTLSBootstrap" where field.isTrue:
      same(field, as: true)
      remark(
        field,
        routine: "kubelets' certificates",
        "`kubewright up` gives each kubelet a signed serving certificate"
      )
    case "featureGates":
      for (gate, value) in field.members { set(gate: gate, value.node.value, from: value) }
    case "metricsBindAddress" where ["0.0.0.0", "0.0.0.0:10249"].contains(field.text):
      openMetrics(field)
    case _ where field.members.isEmpty: set(path[key], field.node.value, from: field)
    default: set(fields: field, at: path[key], usual: usual)
    }
  }
}
