// SPDX-License-Identifier: Apache-2.0

import Facts
import PKI
package import Resources
package import Spec
import Values

/// The timer with which a host sends etcd's data, the keys and its volumes to a repository.
package enum Offsite: Component {
  package static let service: String = "kubewright-offsite.service"
  /// The name of the workers' permission to list volumes.
  static let name: String = "offsite"
  private static let home: String = "/var/lib/kubewright-offsite"
  /// Not in PATH, where the administrator may have other releases.
  private static let tools: String = "/usr/local/libexec/kubewright-offsite"
  private static let script: String = "\(tools)/send"

  /// Returns the hosts that have something to send, etcd's first.
  package static func senders(in cluster: ClusterSpec) -> [String] {
    guard cluster.offsite != nil else { return [] }
    return (cluster.hosts(with: .etcd) + cluster.hosts(with: .worker)).map(\.name).distinct
  }

  /// Returns the warning for a plan that makes hosts send to a repository for the first time.
  package static func warning(from previous: ClusterSpec?, to cluster: ClusterSpec) -> String? {
    guard let spec = cluster.offsite, previous?.offsite?.repository != spec.repository else {
      return nil
    }
    return
      "hosts send etcd's data, the keys and their volumes to \(spec.repository), now and every "
      + "\(spec.hours) hours; pods with local volumes pause briefly each time"
  }

  /// Whether the resource holds a password, which a new state directory replaces.
  package static func isKeyFromState(_ id: ResourceID) -> Bool {
    id.name.hasPrefix("\(home)/") && id.name.hasSuffix(".password")
  }

  /// What the script `trial` prints.
  package enum Trial: String, Sendable {
    /// These settings have worked before.
    case known
    case works
    /// The settings work, and the host has begun a copy.
    case sends
    /// The settings work, but the machine that sent the last copy may still run.
    case waits
    case unsupported
  }

  /// Returns a script that prepares the repository, and starts the first copy to it.
  package static func trial(seconds: Int64) -> String {
    "if [ -x \(script) ]; then \(script) try \(seconds); else echo \(Trial.unsupported); fi\n"
  }

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard let spec = context.cluster.offsite, context.isEtcd || context.isWorker else { return [] }
    // A switch has no room for the binaries.
    guard !context.isEOS, context.facts.architecture != .x86 else {
      guard context.isEtcd else { return [] }
      throw Failure(
        .preflight,
        host: context.host.name,
        "a switch or a 32-bit x86 host cannot send etcd's data to offsite.repository",
        remedy: "remove `offsite`, and use etcd.snapshots.copy"
      )
    }
    let reason: String = "Sends copies to \(spec.repository)."
    var resources: [Resource] = [
      .directory(Directory(path: home, mode: 0o700, ownsContents: true, reason: reason)),
      .directory(Directory(path: tools, mode: 0o755, reason: reason)),
      try context.binary("restic", in: tools, reason: reason),
    ]
    if context.isWorker {
      resources.append(try context.binary("kubectl", in: tools, reason: "Lists the volumes."))
    }
    let text: String = """
      #!/bin/sh
      \(VolumeScripts.library)

      \(Shell.library(PackageResources.offsite_sh))

      """
    resources += try settings(spec, context)
    resources.append(.file(File(path: script, text: text, mode: 0o700, reason: reason)))
    return (resources + schedule(spec).resources).staged(.prepare)
  }

  private static func settings(_ spec: OffsiteSpec, _ context: HostContext) throws -> [Resource] {
    guard let key = context.pki.offsiteKey else {
      throw Failure(.state, "the state directory lacks offsite.key", remedy: MissingKeys.remedy)
    }
    func lines(_ values: [String: String], after start: String = "") -> String {
      values.sorted { $0.key < $1.key }.map { "\(start)\($0)=\(Shell.quote($1))\n" }.joined()
    }
    func file(_ name: String, _ content: File.Content, _ reason: String) -> Resource {
      .file(File(path: "\(home)/\(name)", content: content, mode: 0o600, reason: reason))
    }
    var parts: [String: Repository.Part] = [:]
    if context.isEtcd { parts = ["keys": .keys, "etcd": .etcd] }
    if context.isWorker { parts["volumes"] = .volumes(host: context.host.name) }
    let values: [String: String] = [
      "host": context.host.name, "node": context.facts.nodeName ?? context.host.name,
      "keep_days": String(spec.keepDays), "proxy": Package.proxySettings,
      "interval": String(spec.hours * 3600),
      "longest_break": String(max(spec.keepDays * 12, spec.hours * 2) * 60),
    ]
    let urls: [String: String] = Dictionary(
      uniqueKeysWithValues: parts.map { ("\($0)_url", spec.repository.url(of: $1)) }
    )
    var files: [Resource] = [
      file("settings", .open(Array((lines(urls) + lines(values)).utf8)), "What this host sends.")
    ]
    for (name, part) in parts.sorted(by: { $0.key < $1.key }) {
      files.append(file("\(name).password", .secret(key.password(of: part)), "Opens \(part.path)."))
    }
    let reason: String = "The credentials for \(spec.repository)."
    switch try OffsiteCredentials(spec, in: context.userFiles) {
    case .variables(let variables):
      let text: String = lines(variables.mapValues { $0.revealText() }, after: "export ")
      files.append(file("credentials", .secret(Sensitive(text)), reason))
    case .sshKey(let secret):
      let known: [UInt8] = Array("repository \(spec.hostKey ?? "")\n".utf8)
      files += [
        file("key", .secret(secret), reason),
        file("known_hosts", .open(known), "The key of the SFTP server."),
      ]
    }
    return files
  }

  private static func schedule(_ spec: OffsiteSpec) -> TimerUnit {
    TimerUnit(
      service: UnitFile(
        name: service,
        description: "A copy off this host",
        after: ["network-online.target", EtcdSnapshots.service],
        command: [script, "all"],
        // The next run continues a copy that takes longer.
        service: [("Type", "oneshot"), ("TimeoutStartSec", "\(max(24, spec.hours))h")]
      ),
      description: "Copies off this host",
      delay: "30min",
      interval: "\(spec.hours)h",
      reason: "Sends a copy every \(spec.hours) hours; pods with local volumes pause briefly."
    )
  }

  static func objects(_ cluster: ClusterSpec) -> [ClusterObject] {
    guard cluster.offsite != nil else { return [] }
    let rule: JSONValue = [
      "apiGroups": [""], "resources": ["persistentvolumes"], "verbs": ["list"],
    ]
    return [WorkerRBAC.role(name, [rule], binary: service, in: cluster)]
  }
}
