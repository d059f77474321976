// SPDX-License-Identifier: Apache-2.0

package import Values

/// Lines between two markers in a file that Kubewright does not own, such as /etc/hosts.
package struct ManagedBlock: Sendable, Equatable {
  package let path: String
  /// The name in the markers: `# BEGIN kubewright NAME`.
  ///
  /// It becomes part of a sed pattern, so it has only letters, digits, dashes and spaces.
  package let label: String
  package let lines: [String]
  /// The lines as bytes, and the fingerprint, both computed once.
  let text: [UInt8]
  package let fingerprint: Digest
  /// The shebang line, such as `#!/bin/sh`, if a missing file must be created as an executable.
  package var interpreter: String?
  package var reason: String

  package init(
    path: String,
    label: String,
    lines: [String],
    interpreter: String? = nil,
    reason: String
  ) {
    self.interpreter = interpreter
    self.path = path
    self.label = label
    self.lines = lines
    self.reason = reason
    let joined = lines.map { $0 + "\n" }.joined()
    text = Array(joined.utf8)
    fingerprint = Digest(of: "\(path)\0\(label)\0" + joined)
  }
}

extension ManagedBlock: HostResource {
  package static let kind = "block"

  package var id: ResourceID { ResourceID(kind: Self.kind, name: path) }
  package var manifestFields: [String] {
    ["label=\(label)"] + (interpreter.map { ["interpreter=\($0)"] } ?? [])
  }

  private static func begin(_ label: String) -> String { "# BEGIN kubewright \(label)" }
  private static func end(_ label: String) -> String { "# END kubewright \(label)" }

  package func observe(as label: String, in script: inout ObservationScript) {
    script.add(
      [label, path, Self.begin(self.label), Self.end(self.label)],
      to: "blocks",
      definedBy: Self.observing
    )
    PreviousText.observeSeal(of: id, as: label, in: &script)
  }

  package func change(from observed: Observation, in context: PlanContext) -> Change? {
    guard observed.exists else {
      return change(
        .create,
        "\(lines.count.counting("line")), marked '\(label)'",
        contents: ContentChange(old: nil, new: text, path: path)
      )
    }
    guard observed.content != text else { return nil }
    return change(
      .update,
      "lines marked '\(label)'",
      contents: ContentChange(
        old: observed.content ?? [],
        new: text,
        path: path,
        showsOld: PreviousText.isSealed(observed)
      )
    )
  }

  package func converge(_ change: Change, in context: ApplyContext) -> String {
    let place = ManagedPath(path)
    let body =
      Array((Self.begin(label) + "\n").utf8) + text + Array((Self.end(label) + "\n").utf8)
    return place.fresh
      + "without_block \(Shell.command([path, Self.begin(label), Self.end(label)])) || return 1\n"
      + (interpreter.map {
        "[ -e \(Shell.quote(path)) ] || printf '%s\\n' \(Shell.quote($0)) >>\"$temp\" || return 1\n"
      } ?? "")
      + ShellContent.printing(body) + " >>\"$temp\" || return 1\n"
      + "replace_other \(Shell.command([path] + (interpreter == nil ? [] : ["755"]))) || return 1\n"
      + Self.loading(path)
  }

  package static func removal(of entry: ManifestEntry) -> String {
    let path = entry.id.name
    let label = entry["label"] ?? ""
    return "[ -f \(Shell.quote(path)) ] || return 0\n" + ManagedPath(path).fresh
      + "without_block \(Shell.command([path, begin(label), end(label)])) || return 1\n"
      + (entry["interpreter"].map { "drop_empty \(Shell.command([path, $0])) && return 0\n" } ?? "")
      + "replace_other \(Shell.quote(path)) || return 1\n" + loading(path)
  }

  /// The directory of local AppArmor overrides; each file is named after the profile it extends.
  package static let profileAdditions = "/etc/apparmor.d/local/"

  private static func loading(_ path: String) -> String {
    guard path.hasPrefix(profileAdditions) else { return "" }
    return "load_profile \(Shell.quote(String(path.dropFirst(profileAdditions.count))))\n"
  }

  private static let observing = Shell.library(PackageResources.observe_blocks_sh)

  package static let functions = [
    ManagedPath.functions, editing,
    Shell.library(PackageResources.blocks_sh),
  ]

  /// The shell functions that rewrite files that belong to other software.
  static let editing = Shell.library(PackageResources.replace_file_sh)
}
