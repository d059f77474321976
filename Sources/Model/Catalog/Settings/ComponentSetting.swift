// SPDX-License-Identifier: Apache-2.0

package import Values

/// A flag or a configuration field of a component, as its row in `settings.txt` describes it.
package struct ComponentSetting: Sendable, Equatable {
  /// Why a component has the setting.
  package struct Reason: Sendable, Equatable {
    /// A sentence.
    package var why: String
    /// The CIS benchmark check numbers; they refer to cis-1.12 unless another version is given.
    package var cis: String?
    /// The spec key that the value comes from.
    package var specKey: String?

    /// Returns the reason for a setting in a `flags` or `config` key of the spec.
    package static func setBy(_ key: String) -> Self {
      Self(why: "The spec sets it.", specKey: key)
    }
  }

  /// What `adopt` does if the running component has the setting.
  package enum Adoption: Sendable, Equatable {
    /// Kubewright's value has the same effect.
    case replace
    /// Kubewright's value has the same effect as these values; `adopt` rejects all others.
    case replaceIf([String])
    /// The component's behaviour changes, unless the setting has one of these values.
    case warn(String, unless: [String])
    /// The value of the flag moves to its field.
    case convert
  }

  /// What `adopt` does if the running component lacks a flag that Kubewright sets.
  package enum WhenMissing: Sendable, Equatable {
    /// Kubewright's value has the same effect as the component's default.
    case replace
    /// The component's behaviour changes.
    case warn(String)
    /// The spec gets the component's default, and a comment offers Kubewright's value.
    case keep(JSONValue, insteadOf: JSONValue)
  }

  /// A flag name without dashes, or a dotted field path; may end in `*`.
  package let name: String
  /// For a flag, the field that has the same meaning.
  package var field: String?
  package var reason: Reason?
  /// Why a spec cannot change the setting, and what to do instead; nil if a spec can change it.
  package var advice: String?
  /// Kubewright's value of an owned setting, if the value does not depend on the spec.
  package var value: JSONValue?
  package var adoption: Adoption?
  package var whenMissing: WhenMissing?
}

extension SettingNames {
  /// Creates the flags of a component, such as `etcd` or `kube-apiserver`.
  package init?(flagsOf component: String) {
    if let server = KubernetesComponent(rawValue: component) {
      self = .flags(server)
    } else if component == "etcd" {
      self = .etcdFlags
    } else {
      return nil
    }
  }

  /// The rows of `settings.txt`, in the order of the file.
  package var settings: [ComponentSetting] { SettingTable.standard.sections[self]?.rows ?? [] }

  /// Returns the row with this name, or else the first row whose pattern matches the name.
  package func setting(_ name: String) -> ComponentSetting? {
    SettingTable.standard.sections[self]?[name]
  }

  /// Returns why Kubewright sets a flag or a field; nested fields share the top-level reason.
  package func reason(for name: String) -> ComponentSetting.Reason? {
    setting(String(name.prefix { $0 != "." }))?.reason
  }
}

extension KubernetesComponent {
  /// The kind of the component's configuration file; nil if the component has only flags.
  package var configKind: ConfigKind? {
    switch self {
    case .kubelet: .kubelet
    case .proxy: .kubeProxy
    case .scheduler: .scheduler
    case .apiServer, .controllerManager: nil
    }
  }
}
