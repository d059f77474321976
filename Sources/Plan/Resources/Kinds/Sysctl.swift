// SPDX-License-Identifier: Apache-2.0

package import Values

/// A kernel setting, changed now and set again at boot by a drop-in; `reset` restores the old
/// value.
package struct Sysctl: Sendable, Equatable {
  /// The key, such as `net.ipv4.ip_forward`.
  ///
  /// A `*` matches network interfaces, which are created and deleted at run time. For such a key,
  /// plans compare only the drop-in, and `reset` undoes only the drop-in.
  package var key: String
  package var value: String
  /// Whether the kernel may lack the key, because a module is missing or a container hides it.
  package var optional: Bool
  package var reason: String

  package init(key: String, value: String, optional: Bool = false, reason: String) {
    self.key = key
    self.value = value
    self.optional = optional || key.contains("*")
    self.reason = reason
  }
}

extension Sysctl: HostResource {
  package static let kind = "sysctl"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: key) }
  package var prior: PriorState { .setting(Self.file(of: key), dropIn: Self.dropIn(of: key).path) }
  package var fingerprint: Digest { Digest(of: "\(key)=\(value)") }

  /// Returns the key's file; the first dot or slash is the separator, as in sysctl.d(5).
  private static func file(of key: String) -> String {
    let separator = key.first { $0 == "." || $0 == "/" } ?? "."
    let swapped: [Character: Character] = separator == "." ? [".": "/", "/": "."] : [:]
    return "/proc/sys/" + String(key.map { swapped[$0] ?? $0 })
  }

  /// Returns the key's drop-in; each key has its own, so that changes do not affect other keys.
  ///
  /// It takes precedence over 99-sysctl.conf, through which Debian reads the user's
  /// /etc/sysctl.conf, because nodes must not lose a setting at boot.
  private static func dropIn(of key: String) -> ManagedPath {
    ManagedPath("/etc/sysctl.d/99-zz-kubewright-\(Token.encode(key.replacingSlashes)).conf")
  }

  package var dropInPath: String { Self.dropIn(of: key).path }

  private var dropInBytes: [UInt8] {
    Array("# Made by kubewright: \(reason)\n\(key) = \(value)\n".utf8)
  }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add([label, Self.file(of: key)], to: "settings", definedBy: Self.observing)
    script.digest(label + ".dropin", Self.dropIn(of: key).path, showingUnless: nil)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    var differences = Differences()
    let found = observed["value"].map { $0.normalizedBlanks }
    // A missing optional key is not drift, but it still gets its drop-in: this run or a later boot
    // may load the module that adds the key, and systemd-sysctl ignores missing keys.
    if !optional || found != nil { differences.compare("value", found, value.normalizedBlanks) }
    if observed["dropin.sha256"] != Digest(of: dropInBytes).hex { differences.add("kept at boot") }
    guard !differences.isEmpty else { return nil }
    return change(context.entry == nil ? .create : .update, differences.summary)
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    let files = Self.file(of: key).split(separator: "*").map { Shell.quote(String($0)) }
      .joined(separator: "*")
    let rest = Shell.command([value, optional ? "optional" : "needed"])
    let now =
      key.contains("*")
      ? "set +f\nfor match in \(files); do setting \"$match\" \(rest) || return 1; done\n"
      : "setting \(files) \(rest) || return 1\n"
    return now
      + Self.dropIn(of: key).write(dropInBytes, mode: 0o644, owner: "root", group: "root")
  }

  package static func removal(of entry: ManifestEntry) -> String {
    let key = entry.id.name
    var text = dropIn(of: key).removal(entry)
    if let value = entry["@prior"].flatMap({ Hex.decode($0.utf8) }), !value.isEmpty {
      let words = [file(of: key), String(decoding: value, as: UTF8.self)]
      text += "leave_setting \(Shell.command(words)) || return 1\n"
    }
    return text
  }

  private static let observing = Shell.library(PackageResources.observe_settings_sh)

  package static let functions = [
    ManagedPath.functions,
    Shell.library(PackageResources.settings_sh),
  ]
}

extension String {
  fileprivate var replacingSlashes: String { String(map { $0 == "/" ? "." : $0 }) }

  /// The text with whitespace collapsed, because kernels separate values with tabs or spaces.
  fileprivate var normalizedBlanks: String {
    TerminalText.escape(split { $0 == " " || $0 == "\t" }.joined(separator: " "))
  }
}
