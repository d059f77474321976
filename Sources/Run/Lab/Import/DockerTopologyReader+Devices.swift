// SPDX-License-Identifier: Apache-2.0

import Spec
import Values
import YAML

extension DockerTopologyReader {
  private static let systems = [Machine.System.linux, .eos, .eosVM, .sshd].map {
    (name: $0.rawValue, value: $0)
  }

  /// Applies the settings of all matching patterns to each device; later patterns take precedence.
  mutating func applySettings(_ entry: Entry?) {
    for index in devices.indices { devices[index].settings = .standard(for: devices[index].name) }
    guard let entry else { return }
    for member in document.entries(of: entry.node, entry.path) ?? [] {
      let pattern: String = member.key
      let settings = settings(entry[member])
      let matching = devices.indices.filter {
        MachineSettings.matches(devices[$0].name, pattern: pattern.lowercased())
      }
      if matching.isEmpty {
        document.error(
          entry.path,
          at: member.keyPosition,
          "no link names a device '\(pattern)'",
          suggestion: NearestSpelling.of(pattern, among: devices.map(\.spelling))
        )
      }
      for index in matching { devices[index].settings.merge(settings) }
    }
  }

  private mutating func settings(_ entry: Entry) -> MachineSettings {
    let fields = document.fields(
      of: entry,
      known: [
        "system", "arch", "release", "packages", "memory", "kernelArguments", "operator", "node",
      ]
    )
    return MachineSettings(
      system: fields["system"].flatMap {
        document.oneOf(Self.systems, $0, what: "a machine's system")
      },
      architecture: fields["arch"].flatMap { document.architecture($0) },
      release: fields["release"].flatMap { document.release($0) },
      packages: fields["packages"].map { document.packages($0) },
      memory: fields["memory"].flatMap { document.memory($0) },
      kernelArguments: fields["kernelArguments"].map { document.kernelArguments($0) },
      isOperator: fields["operator"].flatMap {
        document.oneOf([("true", true), ("false", false)], $0, what: "true or false")
      },
      node: fields["node"].map { document.specFields($0, without: ["name", "ssh"]) }
    )
  }

  /// Reads each device's configuration.
  ///
  /// If the file names a directory for them, a switch without a configuration is an error.
  /// docker-topo would start the switch silently.
  mutating func readConfigurations(_ entry: Entry?, prefix: String) {
    let given = entry.flatMap { document.text(of: $0) }
    let directory = Self.path(given ?? "config", beside: file)
    guard files.isDirectory(directory) else {
      if let entry, given != nil { document.error(at: entry, "there is no directory \(directory)") }
      return
    }
    for index in devices.indices {
      let device = devices[index]
      let candidates = ["\(prefix)_\(device.spelling)", device.spelling].map {
        "\(directory)/\($0)"
      }
      var found: (file: String, text: String)?
      do {
        for file in candidates where found == nil {
          found = try files.read(file).map { (file, $0) }
        }
      } catch {
        document.error(at: device.entry, "\(error)")
        continue
      }
      guard let (file, text) = found else {
        if given != nil, device.settings.system?.isSwitch == true {
          document.error(
            at: device.entry,
            "'\(device.spelling)' has no configuration: there is no \(candidates.joined(separator: " and no "))"
          )
        }
        continue
      }
      let (configuration, diagnostics) = SwitchConfigurationParser.parse(text, file: file)
      for diagnostic in diagnostics { document.add(diagnostic) }
      devices[index].configuration = configuration
    }
    checkHostNames()
  }

  /// Checks that host names are unique.
  private mutating func checkHostNames() {
    var owners = Dictionary(devices.map { ($0.name, $0.name) }) { first, _ in first }
    for index in devices.indices {
      guard let hostname = devices[index].configuration.hostname else { continue }
      let name = hostname.value.lowercased()
      let device = devices[index]
      if let problem = NameRules.hostProblem(name) {
        report(.error, hostname.position, problem)
      } else if let owner = owners[name], owner != device.name {
        report(
          .error,
          hostname.position,
          "'\(device.spelling)' has the host name '\(hostname.value)', which '\(owner)' has too"
        )
      }
      owners[name] = owners[name] ?? device.name
    }
  }

  mutating func report(
    _ severity: Diagnostic.Severity,
    _ position: SourcePosition,
    _ message: String
  ) {
    document.add(Diagnostic(severity, at: position, message))
  }

  /// Returns a path from a file relative to the working directory.
  private static func path(_ path: String, beside file: String) -> String {
    var path = path
    while path.hasPrefix("./") { path.removeFirst(2) }
    while path.count > 1, path.hasSuffix("/") { path.removeLast() }
    guard !path.hasPrefix("/"), let slash = file.lastIndex(of: "/") else { return path }
    return file[...slash] + path
  }
}
