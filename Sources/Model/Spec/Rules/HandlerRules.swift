// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

enum HandlerRules {
  static let all = [engine, type, kernel, reach, overhead]

  private static let lastForClearContainers =
    Catalog.standard.record(of: .crioClearContainers)?.last?.description ?? "none"

  private static let engines: Set<RuntimeEngine> = [.containerd, .crio]
  private static let reserved = ["runc", "crun"]

  private static func handlers(
    _ spec: ClusterSpec,
    _ context: DecodingContext
  ) -> [(path: SpecPath, host: HostSpec, handler: HandlerSpec)] {
    context.hosts(of: spec, with: "runtime").flatMap { path, host in
      host.runtime.handlers.enumerated().compactMap { index, handler in
        let path = path["handlers"][index]
        return context.isSound(path) ? (path, host, handler) : nil
      }
    }
  }

  private static let engine = SpecRule(
    "Handlers need the engine containerd or crio, and cannot be named runc or crun."
  ) { spec, context in
    for (path, host, handler) in handlers(spec, context) {
      if !engines.contains(host.runtime.engine), context.isSound(path["engine"]) {
        context.error(path, "the engine \(host.runtime.engine.rawValue) does not support handlers")
      }
      if reserved.contains(handler.name) {
        context.error(path["name"], "\(handler.name) is reserved for the engine's own runtime")
      }
    }
  }

  private static let type = SpecRule(
    "A handler of the type custom names its runtime, and the runtime of gvisor is a shim. One of "
      + "the type clear-containers needs CRI-O \(lastForClearContainers) or older."
  ) { spec, context in
    for (path, host, handler) in handlers(spec, context) where context.isSound(path["type"]) {
      switch handler.type {
      case .custom where handler.runtime == nil && context.isSound(path["runtime"]):
        context.error(path["runtime"], "is missing: a custom handler needs the path of its runtime")
      case .gvisor:
        guard let runtime = handler.runtime, ShimName(path: runtime) == nil else { continue }
        context.error(path["runtime"], "is not a shim: use containerd-shim-runsc-v1, not runsc")
      case .clearContainers where host.runtime.engine != .crio:
        context.error(path["type"], "Clear Containers work with CRI-O only: use kata")
      case .clearContainers:
        let minor = crioMinor(host, spec)
        guard !Catalog.standard.has(.crioClearContainers, at: minor) else { continue }
        context.error(
          path["type"],
          "Clear Containers work with CRI-O up to \(lastForClearContainers), not \(minor): use kata"
        )
      case .kata, .custom: continue
      }
    }
  }

  private static let kernel = SpecRule(
    "Only a handler of the type custom can share the host's kernel."
  ) { spec, context in
    for (path, _, handler) in handlers(spec, context)
    where handler.kernel == .host && handler.type != .custom {
      guard context.isSound(path["type"]), context.isSound(path["kernel"]) else { continue }
      context.error(
        path["kernel"],
        "pods of \(handler.type.rawValue) have their own kernel: remove this key"
      )
    }
  }

  private static let reach = SpecRule(
    "Kubernetes before 1.14 has no RuntimeClass, and CRI-O 1.11 has one handler: there, a "
      + "handler must be named untrusted, the only name that annotations can select."
  ) { spec, context in
    guard context.isSound(SpecPath("spec", "kubernetes", "version")) else { return }
    let hasClasses = Catalog.standard.has(.runtimeClass, at: spec.kubernetes.version.minor)
    for (path, host, handler) in handlers(spec, context) where handler.name != "untrusted" {
      let crio = crioMinor(host, spec)
      let hasTable =
        host.runtime.engine != .crio
        || Catalog.standard.has(field: "runtime.runtimes", of: .crio, at: crio)
      guard !hasClasses || !hasTable else { continue }
      let why =
        hasClasses
        ? "CRI-O \(crio) has one handler besides its own"
        : "Kubernetes \(spec.kubernetes.version.minor) has no RuntimeClass"
      context.error(
        path["name"],
        "\(why), so pods can select the handler only by annotation: name it untrusted"
      )
    }
  }

  private static let overhead = SpecRule(
    "Handlers with one name have the same type and overhead: they share a RuntimeClass."
  ) { spec, context in
    var first: [String: (path: SpecPath, handler: HandlerSpec)] = [:]
    for (path, _, handler) in handlers(spec, context) {
      guard let earlier = first[handler.name] else {
        first[handler.name] = (path, handler)
        continue
      }
      let isSame =
        earlier.handler.overhead == handler.overhead && earlier.handler.type == handler.type
      guard !isSame, let position = context.place(earlier.path) else { continue }
      context.error(
        path,
        "\(handler.name) has a different type or overhead at \(position), but both share a "
          + "RuntimeClass"
      )
    }
  }

  private static func crioMinor(_ host: HostSpec, _ spec: ClusterSpec) -> Minor {
    host.runtime.version ?? spec.kubernetes.version.minor
  }
}
