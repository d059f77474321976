// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts the configuration files of the kubelet, kube-proxy and the scheduler.
enum FieldConverter {
  /// Go prints empty values for fields that are not set; only these fields treat an empty value as
  /// "off".
  private static let offIfEmpty: Set = [
    "resolvConf", "enforceNodeAllocatable", "shutdownGracePeriod",
    "shutdownGracePeriodCriticalPods", "tcpEstablishedTimeout", "tcpCloseWaitTimeout",
  ]

  /// Sets each leaf field separately, so that rejecting one field does not drop the others.
  ///
  /// `usual` has the values that match Kubewright's default behavior.
  static func set(
    fields source: Source?,
    at path: SpecPath,
    usual: JSONValue? = nil,
    except others: String...,
    in draft: inout SpecDraft
  ) {
    for (key, field) in source?.members ?? [] where !others.contains(key) && !field.node.isNull {
      if let value = usual?[key], draft.same(field, as: value) { continue }
      set(field: key, field, at: path, usual: usual?[key], in: &draft)
    }
  }

  private static func set(
    field key: String,
    _ field: Source,
    at path: SpecPath,
    usual: JSONValue?,
    in draft: inout SpecDraft
  ) {
    if key == "evictionHard", field.isEmpty {
      return draft.leaveOut(
        field,
        "Kubewright has its own default thresholds: set each to 0% to turn it off"
      )
    }
    if !offIfEmpty.contains(key), draft.same(field, as: "", "0s", [], [:]) { return }
    switch key {
    case "apiVersion":
      draft.same(field, as: "kubelet.config.k8s.io/v1beta1", "kubeproxy.config.k8s.io/v1alpha1")
    case "kind": draft.same(field, as: "KubeletConfiguration", "KubeProxyConfiguration")
    case "serverTLSBootstrap" where field.isTrue:
      draft.same(field, as: true)
      draft.remark(
        field,
        routine: "kubelets' certificates",
        "`kubewright up` gives each kubelet a signed serving certificate"
      )
    case "featureGates":
      for (gate, value) in field.members {
        FlagConverter.set(gate: gate, value.node.value, from: value, in: &draft)
      }
    case "metricsBindAddress" where ["0.0.0.0", "0.0.0.0:10249"].contains(field.text):
      MetricsConverter.openMetrics(field, in: &draft)
    case _ where field.members.isEmpty: draft.set(path[key], field.node.value, from: field)
    default: set(fields: field, at: path[key], usual: usual, in: &draft)
    }
  }
}
