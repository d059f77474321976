// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Spec
import Values

/// The default runtime and the handlers of the spec, in crio.conf.
struct CRIOHandlers {
  let context: HostContext

  init(_ context: HostContext) {
    self.context = context
  }

  private var minor: Minor { context.crioMinor }

  private func has(_ key: String) -> Bool {
    Catalog.standard.has(field: "runtime.\(key)", of: .crio, at: minor)
  }

  /// - Throws: `Failure` (`internalError`) for a key that the minor lacks.
  func write(to keys: inout CRIOKeys) throws {
    let handlers = context.host.runtime.handlers
    if has("runtimes") {
      try usualRuntime(&keys)
    } else {
      try keys.set("runtime.runtime", .text(usualPath("runc")), "Runs pods that are trusted.")
    }
    // In 1.12 and 1.13, both the annotation and runtimeClassName select the handler `untrusted`.
    if Catalog.standard.has(.crioTrustedSandbox, at: minor) {
      try keys.set(
        "runtime.default_workload_trust",
        .text("trusted"),
        "Pods are, unless they say so."
      )
    }
    if handlers.contains(where: { $0.type == .kata }), isVirtualMachine { try namespaces(&keys) }
    for binary in context.handlerBinaries { try table(binary, &keys) }
  }

  /// Whether Kata is a shim in this minor, not an OCI runtime.
  private var isVirtualMachine: Bool { has("runtimes.runtime_type") }

  // MARK: The default runtime

  /// Sets the default runtime, unless a packaged CRI-O has drop-ins and so configures its own.
  private func usualRuntime(_ keys: inout CRIOKeys) throws {
    let isHosts = context.crio.source == .host
    if Catalog.standard.has(.crioDropIns, at: minor), !isHosts { return }
    let name = isHosts ? hostRuntime : Catalog.standard.fact(.crioDefaultRuntime, at: minor)
    try keys.set("runtime.default_runtime", .text(name), "Runs pods that name no handler.")
    let table = "runtime.runtimes.\(name)"
    if Catalog.standard.has(.crioRuntimeFromPath, at: minor) {
      try keys.set("\(table).runtime_path", .text(""), "The one in PATH.")
    } else {
      try keys.set("\(table).runtime_path", .text(usualPath(name)), "The program.")
    }
    try keys.setIfKnown("\(table).runtime_type", .text("oci"), "An OCI runtime.")
    try keys.setIfKnown("\(table).runtime_root", .text("/run/\(name)"), "Where it keeps its state.")
  }

  /// CRI-O's default runtime, if the host has it.
  ///
  /// crun does not run on hosts with hybrid cgroups.
  private var hostRuntime: String {
    let usual = Catalog.standard.fact(.crioDefaultRuntime, at: minor)
    let other = usual == "runc" ? "crun" : "runc"
    let tools = context.facts.tools
    if usual == "crun", context.facts.cgroup == .hybrid { return other }
    return tools[usual] == nil && tools[other] != nil ? other : usual
  }

  /// Returns the path for minors of CRI-O that do not search PATH.
  private func usualPath(_ name: String) -> String {
    let packaged = context.facts.packageManager == .apt ? "/usr/sbin/\(name)" : "/usr/bin/\(name)"
    guard context.crio.source == .host else { return packaged }
    return context.facts.tools[name] ?? packaged
  }

  // MARK: Handlers

  private func table(_ binary: HandlerBinary, _ keys: inout CRIOKeys) throws {
    let handler = binary.handler
    let path = binary.path
    let reason = "Runs pods of the handler \(handler.name): \(handler.type.rawValue)."
    if HandlerRequest.isByTrust(handler.name, crio: minor) {
      try keys.set("runtime.runtime_untrusted_workload", .text(path), reason)
      return
    }
    let table = "runtime.runtimes.\(handler.name)"
    try keys.set("\(table).runtime_path", .text(path), reason)
    let isMachine = binary.shim != nil
    try keys.setIfKnown(
      "\(table).runtime_type",
      .text(isMachine ? "vm" : "oci"),
      isMachine ? "A shim that keeps a machine for each pod." : "An OCI runtime."
    )
    try keys.setIfKnown(
      "\(table).runtime_root",
      .text(binary.isGVisor ? "/run/runsc" : isMachine ? "/run/vc" : "/run/\(handler.name)"),
      "Where it keeps its state."
    )
    if !isMachine, let monitor {
      try keys.setIfKnown("\(table).monitor_path", .text(monitor), "It is not in PATH.")
    }
    if handler.type == .kata {
      try keys.setIfKnown(
        "\(table).privileged_without_host_devices",
        .flag(true),
        "A privileged pod is so within its machine only."
      )
    }
    if isMachine, let configuration = binary.configuration {
      try keys.setIfKnown(
        "\(table).runtime_config_path",
        .text(configuration),
        "The program's own settings."
      )
    }
  }

  /// The conmon of the CRI-O project's packages; nil if CRI-O finds one in PATH.
  ///
  /// CRI-O does not start if an OCI runtime has no conmon.
  ///
  /// Source: cri-o/packaging templates/latest/cri-o/bundle/10-crio.conf.
  private var monitor: String? {
    guard context.crio.source == .repository, context.facts.tools["conmon"] == nil,
      !Catalog.standard.fact(.crioRepository, at: minor).isEmpty
    else { return nil }
    return "/usr/libexec/crio/conmon"
  }

  /// Makes CRI-O create a pod's namespaces, because Kata needs the network before its VM starts.
  ///
  /// From 1.21 on, CRI-O always does so.
  private func namespaces(_ keys: inout CRIOKeys) throws {
    let reason = "CRI-O makes pods' namespaces: Kata needs them before its machine starts."
    if try keys.setIfKnown("runtime.manage_ns_lifecycle", .flag(true), reason) { return }
    try keys.setIfKnown("runtime.manage_network_ns_lifecycle", .flag(true), reason)
  }
}
