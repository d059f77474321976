// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// Rules for the names of flags, fields and feature gates.
enum SettingNameRules {
  static let all = [names, gates]

  private static let names = SpecRule(
    "Each flag and field exists in the release. A setting that has its own spec key, or that the "
      + "cluster depends on, keeps Kubewright's value: see [settings](settings.md)."
  ) { spec, context in
    let minor = context.minor(of: spec)
    func place(
      _ path: SpecPath,
      _ component: KubernetesComponent,
      _ names: SettingNames,
      on host: HostSpec? = nil
    ) -> Location {
      Location(
        path: path,
        component: component.rawValue,
        minor: minor,
        names: names,
        own: OwnedSettingValues(spec, on: host)
      )
    }
    let plane = SpecPath("spec", "controlPlane")
    let scheduler = spec.controlPlane.scheduler
    for (key, component, flags) in [
      ("apiServer", KubernetesComponent.apiServer, spec.controlPlane.apiServerFlags),
      ("controllerManager", .controllerManager, spec.controlPlane.controllerManagerFlags),
      ("scheduler", .scheduler, scheduler.flags),
    ] {
      place(plane[key]["flags"], component, .flags(component)).check(flags, &context)
    }
    place(plane["scheduler"]["config"], .scheduler, .fields(.scheduler))
      .check(scheduler.config, &context)
    place(SpecPath("spec", "network", "proxy", "config"), .proxy, .fields(.kubeProxy))
      .check(spec.network.proxyConfig, &context)
    let etcd = spec.etcd.version ?? minor.map { Catalog.standard.release(.etcdVersion, at: $0) }
    Location(
      path: SpecPath("spec", "etcd", "flags"),
      component: "etcd",
      minor: etcd?.minor,
      names: .etcdFlags,
      own: OwnedSettingValues(spec)
    ).check(spec.etcd.flags, &context)
    for (path, host) in context.hosts(of: spec, with: "kubelet") {
      place(path["flags"], .kubelet, .flags(.kubelet), on: host)
        .check(host.kubelet.flags, &context)
      place(path["config"], .kubelet, .fields(.kubelet), on: host)
        .check(host.kubelet.config, &context)
    }
  }

  /// The feature gates without which API servers reject the authentication file.
  private static let neededGates = [
    "AnonymousAuthConfigurableEndpoints", "StructuredAuthenticationConfiguration", "AllBeta",
  ]

  private static let gates = SpecRule(
    "The release has each feature gate, and has not locked it to the other value."
  ) { spec, context in
    let minor = context.minor(of: spec)
    let place = Location(
      path: SpecPath("spec", "kubernetes", "featureGates"),
      component: "Kubernetes",
      minor: minor,
      names: .featureGates,
      own: OwnedSettingValues(spec)
    )
    for (gate, value) in spec.kubernetes.featureGates.sorted(by: { $0.key < $1.key }) {
      let path = place.path[gate]
      guard place.accepts(gate, .bool(value), at: path, &context), let minor else { continue }
      if Catalog.standard.lockedValue(ofGate: gate, at: minor) == !value {
        context.error(path, "Kubernetes \(minor) has locked this feature gate to \(!value)")
      } else if !value, neededGates.contains(gate), spec.hasAuthenticationFile {
        context.error(path, "cannot be false: the API server's authentication depends on it")
      }
    }
  }

  /// A key of the spec that holds settings of one component.
  private struct Location {
    let path: SpecPath
    let component: String
    /// The component's minor; nil if it is not known yet.
    let minor: Minor?
    let names: SettingNames
    let own: OwnedSettingValues

    func check(_ flags: FlagValues, _ context: inout DecodingContext) {
      for (flag, values) in flags.sorted(by: { $0.key < $1.key }) {
        _ = accepts(flag, .string(values.joined(separator: ",")), at: path[flag], &context)
      }
    }

    func check(_ fields: JSONValue, within keys: [String] = [], _ context: inout DecodingContext) {
      for (key, value) in fields.entries {
        let name = (keys + [key]).joined(separator: ".")
        let path = (keys + [key]).reduce(path) { $0[$1] }
        guard !key.contains(".") else {
          context.error(path, "write each level as a nested mapping, without dots")
          continue
        }
        guard accepts(name, value, at: path, &context), names.isStructure(name) else { continue }
        if case .object = value {
          check(value, within: keys + [key], &context)
        } else {
          context.error(path, "must be a mapping of its fields")
        }
      }
    }

    /// Returns whether the component has the setting and the spec may set it, and reports it if
    /// not.
    func accepts(
      _ name: String,
      _ value: JSONValue,
      at path: SpecPath,
      _ context: inout DecodingContext
    )
      -> Bool
    {
      if own.owns(name, among: names), !own.has(value, for: name, among: names),
        let advice = names.setting(name)?.advice
      {
        context.error(path, "cannot be set here: \(advice)")
        return false
      }
      guard let absence = names.absence(of: name, at: minor) else { return true }
      let release = component + (minor.map { " \($0)" } ?? "")
      let lacks = "\(release) has no \(noun) \(Excerpt.quoted(name))"
      switch absence {
      case .removed(let minor): context.error(path, "\(lacks): it was removed in \(minor)")
      case .added(let minor): context.error(path, "\(lacks): it was added in \(minor)")
      case .unknown(let nearest):
        let isCertain = minor.map(names.areComplete(at:)) ?? (names != .featureGates)
        context.error(
          path,
          isCertain ? lacks : "Kubewright does not know whether \(release) has this \(noun)",
          suggestion: nearest?.split(separator: ".").last.map(String.init),
          severity: isCertain ? .error : .warning
        )
      }
      return false
    }

    private var noun: String {
      switch names {
      case .flags, .etcdFlags: "flag"
      case .fields: "field"
      case .featureGates: "feature gate"
      }
    }
  }
}

extension DecodingContext {
  /// Returns the spec's minor of Kubernetes; nil if it is invalid, or left to EKS.
  func minor(of spec: ClusterSpec) -> Minor? {
    isSound(VersionRules.version) ? spec.kubernetes.version.minor : nil
  }
}
