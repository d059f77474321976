// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

/// Converts one node's labels, taints, container runtime and kubelet settings.
struct KubesprayNode {
  let variables: [String: Source]
  /// The host's entry in the spec.
  let path: SpecPath

  private static let kubeletFields: KeyValuePairs<String, String> = [
    "kubelet_max_pods": "maxPods", "kubelet_pod_pids_limit": "podPidsLimit",
    "kubelet_logfiles_max_nr": "containerLogMaxFiles",
    "kubelet_logfiles_max_size": "containerLogMaxSize",
    "kubelet_status_update_frequency": "nodeStatusUpdateFrequency",
    "kubelet_shutdown_grace_period": "shutdownGracePeriod",
    "kubelet_shutdown_grace_period_critical_pods": "shutdownGracePeriodCriticalPods",
    "kubelet_image_gc_high_threshold": "imageGCHighThresholdPercent",
    "kubelet_image_gc_low_threshold": "imageGCLowThresholdPercent",
    "kubelet_cpu_manager_policy": "cpuManagerPolicy",
    "kubelet_topology_manager_policy": "topologyManagerPolicy",
    "kubelet_seccomp_default": "seccompDefault", "kubelet_event_record_qps": "eventRecordQPS",
    "kubelet_streaming_connection_idle_timeout": "streamingConnectionIdleTimeout",
    "tls_min_version": "tlsMinVersion",
  ]

  func convert(_ draft: inout SpecDraft) {
    for (key, label) in variables["node_labels"]?.members ?? [] {
      guard !label.node.isNull, let text = label.node.text else { continue }
      draft.set(path["labels"][key], .string(text), from: label)
    }
    for taint in variables["node_taints"]?.items ?? [] {
      if let text = taint.text { draft.add(path["taints"], .string(text), from: taint) }
    }
    let engine = variables["container_manager"]
    if engine?.text == nil || draft.same(engine, as: "containerd") {
      draft.copy(variables["containerd_storage_dir"], to: path["runtime"]["containerd"]["root"])
    } else {
      HostConverter.set(engine: engine?.text ?? "", of: path, from: engine, in: &draft)
    }
    if let swap = variables["kubelet_fail_swap_on"], let fails = swap.ansibleBool {
      draft.set(path["system"]["swap"], fails ? "disable" : "keep", from: swap)
    }
    let config = path["kubelet"]["config"]
    for (name, field) in Self.kubeletFields {
      guard let text = variables[name]?.text else { continue }
      draft.set(config[field], SpecDraft.scalar(text), from: variables[name])
    }
    if let suites = variables["tls_cipher_suites"], !suites.isEmpty {
      draft.set(config["tlsCipherSuites"], suites.node.value, from: suites)
    }
    for scope in ["kube", "system"] {
      for resource in ["cpu", "memory", "ephemeral-storage", "pid"] {
        let name = "\(scope)_\(resource)_reserved".replacing("-", with: "_")
        draft.copy(variables[name], to: config["\(scope)Reserved"][resource])
      }
    }
    FieldConverter.set(fields: variables["eviction_hard"], at: config["evictionHard"], in: &draft)
    FieldConverter.set(fields: variables["kubelet_config_extra_args"], at: config, in: &draft)
    let flags = FlagReader.flags(inWords: variables["kubelet_custom_flags"], &draft)
    FlagConverter.set(flags: flags, of: path["kubelet"], host: path, in: &draft)
  }
}
