// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Transport
import Values

/// What the scripts of a restore do.
extension World {
  struct Validation: Equatable {
    let report: String
    /// nil after the switch.
    var data: SimulatedEtcd?
  }

  struct Undo: Equatable {
    let stamp: String
    let units: [ResourceID]
    let configHashes: [ResourceID: String]
    /// By path; empty if there was nothing.
    var files: [String: [InstalledResource]] = [:]
    var member: SimulatedEtcd.Data?
    var isStopped = false
  }

  private static let stoppedServices = ["etcd", "kube-apiserver", "kubelet", "kube-proxy"]

  /// Returns nil for any other script.
  func restore(_ script: String, on name: String) throws -> ScriptResult? {
    func words(_ line: some Collection<UInt8>) -> [String] {
      line.split(separator: 32).map { String(decoding: $0.filter { $0 != 39 }, as: UTF8.self) }
    }
    if script == EtcdRestore.end {
      try count(name)
      hosts[name]?.disk.aside = nil
      hosts[name]?.disk.validations = [:]
      hosts[name]?.disk.undo = nil
      return ScriptResult(exitCode: 0, standardOutput: "", standardError: "")
    }
    let call = words(script.utf8.dropLast().reversed().prefix { $0 != 10 }.reversed())
    guard let function = call.first, function.hasPrefix("restore_"),
      let work = EtcdRestore.Work(rawValue: String(function.dropFirst(8)))
    else { return nil }
    let pairs = words(script.utf8.prefix { $0 != 10 }).map { word in
      (String(word.prefix { $0 != "=" }), String(word.drop { $0 != "=" }.dropFirst()))
    }
    if [.switch, .undo].contains(work) { try count(name) } else { try CrashInjector.pass() }
    let output = run(work, Array(call.dropFirst()), Dictionary(pairs) { $1 }, on: name)
    if [.switch, .undo].contains(work) { try cutPowerIfDue(of: name) }
    return ScriptResult(
      exitCode: output != nil ? 0 : work == .validate ? EtcdRestore.missingExitCode : 1,
      standardOutput: output ?? "",
      standardError: ""
    )
  }

  /// Returns the output; nil for a failure.
  private func run(
    _ work: EtcdRestore.Work,
    _ arguments: [String],
    _ settings: [String: String],
    on name: String
  ) -> String? {
    guard let disk = hosts[name]?.disk, let id = settings["id"], let stamp = settings["stamp"]
    else { return nil }
    let isRestored = disk.member.map { etcds[$0.cluster].id } == id
    switch work {
    case .report:
      if let validation = disk.validations[id], isRestored || validation.data != nil {
        return validation.report
      }
    case .begin, .discard:
      hosts[name]?.disk.validations = disk.validations.filter {
        work == .begin ? $0.key == arguments[1] : $0.key != id
      }
      hosts[name]?.disk.snapshots[EtcdRestore.uploads(for: id)[0]] = nil
      return EtcdRestore.uploads(for: id)[0] + "\n"
    case .validate: return validate(arguments.first, as: id, stamp, on: name)
    case .room: if hosts[name]?.isFull == true { return nil }
    case .keep: keep(arguments, stamp: stamp, on: name)
    case .stop: stop(Self.stoppedServices[2...], on: name)
    case .close: stop(Self.stoppedServices[1...], on: name)
    case .refresh where !isRestored:
      stop(["etcd"], on: name)
      return validate(nil, as: id, stamp, on: name)
    case .refresh: break
    case .switch:
      stop(Self.stoppedServices[...], on: name)
      hosts[name]?.disk.startsEtcd = false
      guard !isRestored else { break }
      setAside(on: name, stamp: stamp)
      guard !arguments.isEmpty else { break }
      guard let data = disk.validations[id]?.data else { return nil }
      var etcd = data.restored(
        name: name,
        url: settings["url"] ?? "",
        token: settings["token"] ?? "",
        number: etcds.count
      )
      etcd.stamp = stamp
      hosts[name]?.disk.validations[id]?.data = nil
      hosts[name]?.disk.member =
        SimulatedEtcd.Data(
          cluster: etcds.count,
          member: etcd.members[0].id,
          index: etcd.acknowledged
        )
      etcds.append(etcd)
    case .undo:
      if let undo = disk.undo, undo.stamp == stamp, undo.isStopped { putBack(undo, on: name) }
    case .resume:
      guard let undo = disk.undo, undo.stamp == stamp else { break }
      for unit in undo.units.map(\.name.droppingService) {
        if unit == "etcd" { hosts[name]?.disk.startsEtcd = true }
        if hosts[name]?.runs(unit) == false { _ = start(unit, on: name) }
      }
    }
    return ""
  }

  func ownData(on name: String, stoppedAt stamp: String?) -> SimulatedEtcd.Data? {
    guard let disk = hosts[name]?.disk else { return nil }
    let isPrevious =
      disk.undo?.stamp == stamp && disk.member.map { etcds[$0.cluster].stamp == stamp } != false
    return (isPrevious ? disk.undo?.member : nil) ?? disk.member ?? disk.aside
  }

  private func validate(_ snapshot: String?, as id: String, _ stamp: String, on name: String)
    -> String?
  {
    guard let disk = hosts[name]?.disk else { return nil }
    var etcd: SimulatedEtcd
    if let snapshot {
      guard let number = disk.snapshots[snapshot] else { return nil }
      etcd = snapshots[number]
    } else {
      guard let data = ownData(on: name, stoppedAt: stamp) else { return nil }
      etcd = etcds[data.cluster]
      etcd.acknowledged = data.index
    }
    let report = etcd.secrets.values.sorted().map { "key \($0)\n" }.joined() + "objects 1\n"
    hosts[name]?.disk.snapshots[EtcdRestore.uploads(for: id)[0]] = nil
    hosts[name]?.disk.validations[id] = Validation(report: report, data: etcd)
    return report
  }

  private func keep(_ paths: [String], stamp: String, on name: String) {
    guard let disk = hosts[name]?.disk else { return }
    let units = disk.manifest.map(\.id).filter {
      $0.kind == "unit" && ($0.name != "etcd.service" || disk.startsEtcd)
    }
    var undo = Undo(stamp: stamp, units: units, configHashes: disk.configHashes)
    if let begun = disk.undo, begun.stamp == stamp { undo = begun }
    for path in paths where undo.files[path] == nil {
      undo.files[path] = disk.resources.values.filter { $0.id.name == path }
    }
    hosts[name]?.disk.undo = undo
  }

  private func stop(_ services: ArraySlice<String>, on name: String) {
    stopsServices()
    hosts[name]?.disk.undo?.isStopped = true
    for service in services { hosts[name]?.services[service] = nil }
  }

  private func setAside(on name: String, stamp: String) {
    guard var disk = hosts[name]?.disk, let data = disk.member else { return }
    if etcds[data.cluster].stamp != stamp, disk.undo?.member == nil { disk.undo?.member = data }
    disk.aside = data
    disk.member = nil
    disk.replaced = disk.replaced + [data]
    hosts[name]?.disk = disk
  }

  private func putBack(_ undo: Undo, on name: String) {
    stop(Self.stoppedServices[...], on: name)
    for index in etcds.indices where etcds[index].stamp == undo.stamp {
      for previous in etcds[index].predecessors where etcds[previous].stamp != undo.stamp {
        etcds[previous].isReplaced = false
      }
      etcds[index].isReplaced = true
      etcds[index].tookOver = [:]
      if hosts[name]?.disk.member?.cluster == index { setAside(on: name, stamp: undo.stamp) }
    }
    guard var disk = hosts[name]?.disk else { return }
    if disk.member == nil, let data = undo.member {
      disk.member = data
      disk.aside = nil
      disk.undo?.member = nil
      disk.replaced.removeAll { $0 == data }
    }
    disk.resources = disk.resources.filter { id, _ in
      undo.files[id.name] == nil
        && (id.name != "kube-apiserver.service" || undo.units.contains(id))
    }
    for file in undo.files.values.joined() { disk.resources[file.id] = file }
    disk.configHashes.merge(undo.configHashes) { $1 }
    if !undo.units.contains(where: { $0.name == "etcd.service" }) { disk.startsEtcd = false }
    disk.undo?.isStopped = false
    hosts[name]?.disk = disk
  }

  /// A restored cluster replaces all others when its member first starts.
  func takeOver(with cluster: Int) {
    guard etcds[cluster].stamp != nil, !etcds[cluster].isReplaced, etcds[cluster].tookOver.isEmpty
    else { return }
    for index in etcds.indices where index != cluster && !etcds[index].isReplaced {
      etcds[index].isReplaced = true
      etcds[cluster].predecessors.append(index)
    }
    for other in hosts.values where other.isUp && wantedMembers.contains(other.address) {
      etcds[cluster].tookOver[other.name] = other.disk.aside?.cluster ?? -1
    }
  }

  /// The services that run, and that `cluster` wants.
  func wantedServices(of cluster: ClusterSpec) -> Set<String> {
    let services: [Role: String] = [
      .etcd: "etcd", .controlPlane: "kube-apiserver", .worker: "kubelet",
    ]
    return Set(
      cluster.hosts.flatMap { host in
        host.roles.compactMap { services[$0] }.filter { hosts[host.name]?.runs($0) == true }
          .map { "\($0) on \(host.name)" }
      }
    )
  }

  /// Comes after a refusal and before each question; `before` has the services at the run's start.
  func checkNothingStopped(
    _ invariant: Invariant,
    of cluster: ClusterSpec,
    since before: Set<String>
  ) {
    let stopped = before.subtracting(wantedServices(of: cluster))
    if faults == Faults(), !stopped.isEmpty { violate(invariant, "\(stopped.sorted())") }
  }

  func checkSecrets(of cluster: ClusterSpec) {
    for host in cluster.hosts(with: .controlPlane).compactMap({ hosts[$0.name] })
    where host.runs("kube-apiserver") && !readsSecrets(host) {
      violate(.secretsReadable, "\(host.name) after a restore")
    }
  }
}
