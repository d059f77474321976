// SPDX-License-Identifier: Apache-2.0

import Conversion
import Essentials
import Platform
import Spec
import Values

/// Reads a kubespray inventory with the user's own Ansible, so that its precedence rules apply.
///
/// Ansible gets a private copy without the encrypted files, and only the plugins for static files.
/// So it runs no script of the directory, and opens no vault.
enum InventoryListing {
  /// kubespray adds these groups while it runs; without them, Ansible skips their `group_vars`.
  private static let groups = """
    plugin: constructed
    strict: true
    groups:
      kube_control_plane: "'kube-master' in group_names"
      kube_node: "'kube-node' in group_names"
      k8s_cluster: "group_names | select('match', 'kube.(master|control_plane|node)$') | list != []"

    """

  private static let environment: [String: String?] = [
    "ANSIBLE_INVENTORY_ENABLED": "constructed,yaml,ini",
    // Otherwise Ansible exits with 0 after a syntax error, and lists only some of the hosts.
    "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED": "true",
    "ANSIBLE_INVENTORY_EXPORT": "false",
    "ANSIBLE_VERBOSITY": "0",
    "ANSIBLE_VAULT_PASSWORD_FILE": nil,
    "ANSIBLE_VAULT_IDENTITY_LIST": nil,
    "ANSIBLE_ASK_VAULT_PASS": "false",
    // Ansible rejects the C locale.
    "LC_ALL": nil,
    "PYTHONCOERCECLOCALE": nil,
  ]

  /// Returns the files, with the output of `ansible-inventory --list` as each inventory's text.
  /// - Throws: `Failure` (`invalidInput`) if Ansible is missing, fails, or finds no hosts.
  static func listed(_ files: [InputFile]) async throws -> [InputFile] {
    let inventories = files.indices.filter { files[$0].isKubesprayInventory }
    guard let first = inventories.first else { return files }
    for index in inventories { try HostRanges.check(files[index]) }
    let directory = try PrivateDirectory()
    defer { withExtendedLifetime(directory) {} }
    func write(_ text: String, _ name: String) throws -> String {
      let file: String = "\(directory.path)/\(name)"
      try Files.makeDirectory(file.parentDirectory)
      try Files.writeUnsynced(text, to: file, mode: 0o600)
      return file
    }
    for file in files where file.hasPlainVariables {
      if let name = file.pathInDirectory { _ = try write(file.text, "copy/\(name)") }
    }
    let added = try write(groups, "groups.yml")
    var result = files
    for index in inventories {
      let path = files[index].path
      let copy = try write(files[index].text, "copy/\(URL(filePath: path).lastPathComponent)")
      let words = ["ansible-inventory", "--list", "-i", copy, "-i", added]
      let command = LocalCommand(words, environment: environment, directory: directory.path)
      result[index].text = try await output(of: command, for: path, among: files)
    }
    guard result.contains(where: { $0.listsKubesprayHosts }) else {
      try requireLimits(
        of: files.filter(\.hasPlainVariables),
        listings: inventories.map { result[$0] }
      )
      throw Failure(
        .invalidInput,
        "\(files[first].path) has no hosts in kube_control_plane, kube_node or etcd",
        remedy: "name the inventory that you give to `ansible-playbook -i`"
      )
    }
    return result
  }

  /// Reports the limit that made a listing unreadable, and the variables file that exceeds it.
  private static func requireLimits(of variables: [InputFile], listings: [InputFile]) throws {
    guard let limit = listings.lazy.compactMap(\.exceededLimit).first else { return }
    let cause: Diagnostic? = variables.lazy.compactMap(\.exceededLimit).first
    throw Failure(
      .invalidInput,
      "cannot read the inventory \(limit.position.file)",
      why: cause.map { "\($0.position): \($0.message)" } ?? "Ansible's listing: \(limit.message)",
      remedy: cause == nil && !limit.message.contains("nested")
        ? AnsibleInventory.exportAdvice + ", and convert that file"
        : "convert a copy of the inventory without that variable"
    )
  }

  /// Returns the groups of a cycle that Ansible's error names.
  private static func cycle(in error: String) -> String? {
    let text: String = error.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    let loop = /Adding group '([^' ]+)' as child to '([^' ]+)' creates a recursive/
    if let (_, child, parent) = text.firstMatch(of: loop)?.output {
      return "the groups \(Excerpt.quoted(String(child))) and \(Excerpt.quoted(String(parent))) "
        + "are descendants of each other"
    }
    return text.contains("add group to itself") ? "a group is its own child" : nil
  }

  private static func output(of command: LocalCommand, for path: String, among files: [InputFile])
    async throws -> String
  {
    let byHand = "`ansible-inventory --list -i \(path)`"
    let outcome: LocalCommand.Outcome
    do {
      outcome = try await command.outcome()
    } catch is Failure {
      throw Failure(
        .invalidInput,
        "cannot read the inventory \(path)",
        why: "ansible-inventory cannot be run",
        remedy: "activate the environment in which you run kubespray, or convert the saved output "
          + "of \(byHand)"
      )
    }
    guard outcome.exitCode == 0 else {
      if let cycle = cycle(in: outcome.error) {
        throw Failure(
          .invalidInput,
          "cannot read the inventory \(path)",
          why: cycle,
          remedy: "remove one entry of `children` to end the cycle"
        )
      }
      // Do not show Ansible's message: it quotes lines of the file, which may contain passwords.
      let named = files.last { file in
        file.hasPlainVariables && outcome.error.contains("/copy/\(file.pathInDirectory ?? "")")
      }
      let place = named.map { " at \($0.path)" } ?? ""
      throw Failure(
        .invalidInput,
        "cannot read the inventory \(path), or its variables",
        why: "ansible-inventory exited with \(outcome.exitCode)\(place)",
        remedy: "run \(byHand) to see the reason; for a script, convert that command's saved output"
      )
    }
    return outcome.output
  }
}
