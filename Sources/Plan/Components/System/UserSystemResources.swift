// SPDX-License-Identifier: Apache-2.0

import Facts
package import Resources
package import Spec
import Values

/// Adds the packages, kernel modules, sysctls and files of a host's `system` to its resources.
///
/// It is not a component, because it must know what the components put on the host.
struct UserSystemResources {
  private let context: HostContext
  private var wanted: [StagedResource]
  /// The resources of the components, each with the path that it takes.
  private let managed: [(resource: Resource, path: String, isDirectory: Bool)]
  /// The words of each unit's file, by the name of the unit.
  private var unitWords: [String: Set<Substring>] = [:]

  private init(context: HostContext, wanted: [StagedResource]) {
    self.context = context
    self.wanted = wanted
    managed = wanted.map(\.resource).map { resource in
      if case .sysctl(let setting) = resource { return (resource, setting.dropInPath, false) }
      return (resource, resource.id.name, resource.id.kind == Directory.kind)
    }
    for case .file(let file) in wanted.map(\.resource) { noteWords(of: file) }
  }

  /// The reason for all resources from `system`.
  ///
  /// It is written into drop-ins, so it must not change when a value moves within the spec.
  private static let reason = "The spec asks for it."

  /// - Throws: `Failure` (`invalidInput`) if the spec conflicts with a component.
  static func added(to wanted: [StagedResource], _ context: HostContext) throws -> [StagedResource]
  {
    let system = context.host.system
    guard system != SystemSpec() else { return wanted }
    var preparation = Self(context: context, wanted: wanted)
    // Keys come last: `File` installs a certificate together with its key, and needs them in that
    // order.
    let keys = system.files.filter { $0.path.hasSuffix(".key") }
    let files = system.files.filter { !$0.path.hasSuffix(".key") } + keys
    for file in files.reversed() { try preparation.add(file) }
    preparation.findReaders(of: files.map { ResourceID(kind: File.kind, name: $0.path) })
    for name in system.packages { try preparation.add(package: name) }
    for name in system.kernelModules { preparation.add(module: name) }
    preparation.add(sysctls: system.sysctls)
    return preparation.wanted
  }

  /// Returns the key path in the host's spec that requests a resource; nil if the user did not
  /// request it.
  static func keys(of resource: Resource, on host: HostSpec) -> [String]? {
    switch resource {
    case .file(let file)
    where host.system.files.contains {
      [$0.path, FlashPlacement.home + $0.path].contains(file.path)
    }:
      ["system", "files"]
    case .block(let block) where block.path == "/etc/hosts" && !host.system.hostAliases.isEmpty:
      ["system", "hostAliases"]
    case .package(let package) where package.reason == reason: ["system", "packages"]
    case .kernelModule(let module) where module.reason == reason: ["system", "kernelModules"]
    case .sysctl(let setting) where setting.reason == reason: ["system", "sysctls", setting.key]
    default: nil
    }
  }

  // MARK: Files

  /// Adds a file before all packages and modules, because it may define a repository or module
  /// options.
  ///
  /// If a service of the host reads it, the planner moves it to that service's stage.
  private mutating func add(_ spec: HostFileSpec) throws {
    try checkPath(spec.path)
    let (bytes, isSecret) = try context.userFiles.contents(of: spec)
    let cluster: ClusterSpec = context.cluster
    let logins = cluster.registries.map(\.login) + [cluster.network.httpProxy?.login]
    let passwords: [String] = (logins.compactMap(\.self) + cluster.chartLogins).map(\.passwordFile)
    let looksSecret: Bool =
      !isSecret && context.userFiles.looksSecret(spec, bytes, passwords: passwords)
    var file = File(
      path: spec.path,
      content: isSecret || looksSecret ? .secret(Sensitive(bytes)) : .open(bytes),
      mode: spec.mode ?? (isSecret || looksSecret ? 0o600 : 0o644),
      reason: Self.reason
    )
    if looksSecret, spec.mode == nil { file.previousMode = 0o644 }
    file.decryptedFrom = try context.userFiles.encryptedDigest(of: spec)
    // A directory or a mount of a component must be there before the files in it.
    let directories = wanted.indices.filter {
      guard case .directory = wanted[$0].resource else { return false }
      return spec.path.hasPrefix(wanted[$0].resource.id.name + "/")
    }
    let directory = directories.max { (wanted[$0].stage, $0) < (wanted[$1].stage, $1) }
    wanted.insert(
      StagedResource(directory.map { wanted[$0].stage } ?? .prepare, .file(file)),
      at: directory.map { $0 + 1 } ?? BinaryMount.resources(context).count
    )
    noteWords(of: file)
    for index in wanted.indices {
      guard case .unit(var unit) = wanted[index].resource, isInConfigHash(unit, file.path) else {
        continue
      }
      unit.dependsOn.append(file.id)
      wanted[index].resource = .unit(unit)
    }
  }

  private mutating func findReaders(of files: [ResourceID]) {
    guard !files.isEmpty else { return }
    let readers = FileConsumers(wanted.map(\.resource))
    for index in wanted.indices {
      guard case .unit(var unit) = wanted[index].resource else { continue }
      unit.otherFiles = readers.files(among: files, readBy: unit)
      wanted[index].resource = .unit(unit)
    }
  }

  /// Whether the configuration hash covers a file: a drop-in of the unit, or the value of one of
  /// its flags.
  ///
  /// Changing this rule would invalidate the hashes that hosts have stored, and restart their
  /// services.
  private func isInConfigHash(_ unit: Unit, _ path: String) -> Bool {
    path.hasPrefix("\(UnitFile.directory)/\(unit.name).d/")
      || unitWords[unit.name]?.contains(path[...]) == true
  }

  private mutating func noteWords(of file: File) {
    let directory: String = UnitFile.directory + "/"
    guard file.path.hasPrefix(directory) else { return }
    let words: [Substring] = String(decoding: file.bytes, as: UTF8.self).split {
      $0 == " " || $0 == "=" || $0 == "," || $0 == "\"" || $0 == "\n"
    }
    unitWords[String(file.path.dropFirst(directory.count)), default: []].formUnion(words)
  }

  private func checkPath(_ path: String) throws {
    for (resource, name, isDirectory) in managed where name.hasPrefix(path) || path.hasPrefix(name)
    {
      guard name == path || name.hasPrefix(path + "/") || !isDirectory && path.hasPrefix(name + "/")
      else { continue }
      let key = SpecKeys.key(of: resource, on: context.host)
      throw Failure(
        .invalidInput,
        host: context.host.name,
        "\(context.host.source(of: ["system", "files"])) has \(path), but Kubewright manages \(name)",
        why: resource.reason,
        remedy: "remove the file from the spec" + (key.map { ", and see \($0)" } ?? "")
      )
    }
  }

  // MARK: Packages and the kernel

  private mutating func add(package name: String) throws {
    func refusal(_ what: String, why: String? = nil) -> Failure {
      let key = context.host.source(of: ["system", "packages"])
      return Failure(
        .invalidInput,
        host: context.host.name,
        "cannot install the package \(name): \(what)",
        why: why,
        remedy: "remove it from \(key), or set `system: {packages: []}` for this host"
      )
    }
    guard let manager = context.packageManager else {
      throw refusal(
        context.isEOS ? "EOS loses packages at a reload" : "the host has no apt, dnf, yum or zypper"
      )
    }
    for case .package(let own) in wanted.map(\.resource) where own.name == name {
      guard let unit = own.idle else { return }
      throw refusal("Kubewright installs it itself, and keeps \(unit) off", why: own.reason)
    }
    append(.package(Package(name: name, manager: manager.rawValue, reason: Self.reason)))
  }

  private mutating func add(module name: String) {
    func words(_ name: String) -> [Substring] { name.split { $0 == "-" || $0 == "_" } }
    for case .kernelModule(let own) in wanted.map(\.resource) where words(own.name) == words(name) {
      return
    }
    append(.kernelModule(KernelModule(name: name, reason: Self.reason)))
  }

  /// Adds sysctls; the user's value replaces that of a component.
  ///
  /// Spec validation rejects changes to the sysctls that nodes require.
  private mutating func add(sysctls: [String: String]) {
    let places: [ResourceID: Int] = Dictionary(zip(wanted.map(\.resource.id), 0...)) { min($0, $1) }
    for (key, value) in sysctls.sorted(by: <) {
      let setting = Resource.sysctl(Sysctl(key: key, value: value, reason: Self.reason))
      guard let index = places[setting.id] else {
        append(setting)
        continue
      }
      if case .sysctl(let own) = wanted[index].resource, own.value == value { continue }
      wanted[index].resource = setting
    }
  }

  private mutating func append(_ resource: Resource) {
    wanted.append(StagedResource(.prepare, resource))
  }
}

extension HostSpec {
  /// Whether the resource is there because the host's `system` names it.
  package func asks(for resource: Resource) -> Bool {
    UserSystemResources.keys(of: resource, on: self) != nil
  }
}
