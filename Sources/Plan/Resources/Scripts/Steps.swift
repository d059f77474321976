// SPDX-License-Identifier: Apache-2.0

import Values

/// The steps of a script, each a shell function, and the functions that they call.
struct Steps {
  /// The shell function that runs a step.
  enum Runner: String {
    /// Stops after a failure, and takes each removed resource out of the manifest.
    case step
    /// Continues after a failure.
    case attempt
    /// Continues after a failure, at the boot of a switch.
    case again
  }

  private var items: [(id: ResourceID, body: String, isForgotten: Bool)] = []
  private var resumptions: [(id: ResourceID, command: String)] = []
  private(set) var functions: [String] = []

  mutating func add(
    _ id: ResourceID,
    _ body: String,
    using functions: [String],
    isForgotten: Bool = false
  ) {
    items.append((id, body, isForgotten))
    for chunk in functions where !self.functions.contains(chunk) { self.functions.append(chunk) }
  }

  /// Adds the step that undoes a resource.
  ///
  /// A unit that ran before Kubewright starts again after all steps, with its previous files.
  /// It stays in the manifest until then, so that the next run finishes an interrupted removal.
  mutating func remove(_ entry: ManifestEntry) {
    let resumption = Unit.resumption(of: entry)
    add(entry.id, entry.removal, using: entry.removalFunctions, isForgotten: resumption == nil)
    if let resumption { resumptions.insert((entry.id, resumption), at: 0) }
  }

  /// The shell functions, not indented, because that would change file contents.
  var definitions: String {
    items.enumerated().map { "step_\($0.offset + 1)() {\n\($0.element.body)}\n\n" }.joined()
  }

  func calls(by runner: Runner) -> String {
    func forget(_ id: ResourceID) -> String {
      runner == .step ? "  forget \(Shell.quote(id.token))\n" : ""
    }
    let steps: [String] = items.enumerated().map { index, item in
      "  \(runner.rawValue) \(Shell.quote(item.id.token)) step_\(index + 1)\n"
        + (item.isForgotten ? forget(item.id) : "")
    }
    let failure: String = runner == .step ? "exit 1" : "failed=$((failed + 1))"
    return (steps + resumptions.map { "  \($0.command) || \(failure)\n" + forget($0.id) }).joined()
  }
}

extension ManifestEntry {
  private var type: (any HostResource.Type)? {
    Self.kinds.first { $0.kind == id.kind }
  }

  /// Whether this version of Kubewright knows the entry's resource kind.
  var isKnown: Bool { type != nil }

  private static let kinds: [any HostResource.Type] = [
    File.self, Directory.self, Link.self, ManagedBlock.self, Sysctl.self, KernelModule.self,
    Package.self, ManualPackageMarks.self, RPMKey.self, Binary.self, SystemUser.self, SwapOff.self,
    ContainerImage.self, Unit.self, Footprint.self, AbsentFile.self, FirewalldPolicies.self,
    FirewalldDirect.self, StaticPod.self, EtcdData.self, UnpackedArchive.self, FlashImage.self,
    MemoryMount.self, AuthorizedKey.self, PackagedPrograms.self,
  ]

  /// Shell statements that remove the resource.
  var removal: String {
    type?.removal(of: self)
      ?? "refuse \(Shell.quote("this version cannot remove a \(id.kind)")) || return 1\n"
  }

  var removalFunctions: [String] { type?.functions ?? [] }
}

/// A script that changes a host: the checks and functions around its steps.
struct ChangeScript {
  var title: String
  var cluster: String
  /// The digest of the cluster's CA, which the host must trust; nil skips this ownership check.
  var authority: Digest?
  var functions: [String]
  var definitions: String
  var home: StateLocation?
  var main: String

  private static let library = [
    PackageResources.sha256_sh, PackageResources.steps_sh, PackageResources.lock_sh,
    PackageResources.manifest_sh,
  ].map(Shell.library)

  static let cutOffTrap: String = """
    trap 'echo "kubewright: the program did not arrive whole; nothing was done" >&2; exit 98' EXIT
    """

  /// The script is one compound command, so that no part of it runs if it is truncated.
  var text: String {
    """
    #!/bin/sh
    # kubewright: \(TerminalText.escape(title))
    # shellcheck disable=\(Shell.allowances)
    \(Self.cutOffTrap)
    {
    \(Shell.setting)
    state=\(HostScript.stateDirectory)
    header=\(Shell.quote(Manifest.header(cluster: cluster)))
    owner=\(authority?.hex ?? "")
    reload=1 outdated='' stopped='' needed='' spared=''
    \((Self.library + functions).joined(separator: "\n\n"))

    \(definitions)main() {
    \(home.map { "  trap - EXIT\n" + $0.settling } ?? "")  begin
    \(main)}
    main; exit; } </dev/null

    """
  }
}
