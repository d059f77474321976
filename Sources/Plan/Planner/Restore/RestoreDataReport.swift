// SPDX-License-Identifier: Apache-2.0

import Essentials
import Values

/// The results of validating the data of a restore with etcd.
package struct RestoreDataReport: Sendable, Equatable {
  package private(set) var sizeKiB: Int = 0
  private(set) var objects: Int = 0
  /// The alarms in the data, which validation has disarmed.
  private(set) var alarms: Set<String> = []
  /// The names of the keys that encrypt its Secrets.
  package private(set) var keys: Set<String> = []
  /// `namespace/shop`, `persistentvolume/db`.
  private(set) var names: Set<String> = []
  /// The newest heartbeat of a node or of the control plane.
  private(set) var written: Timestamp?
  /// The newest revision among the objects that validation reads; heartbeats increase it every few
  /// seconds.
  ///
  /// It needs no clock, and each validation of the same data finds the same value, unlike etcd's
  /// own revision.
  package private(set) var revision: Int?
  /// The release of the newest kubelet, because etcd does not store the release of the API servers.
  private(set) var release: KubernetesVersion?
  private(set) var podSubnets: [String: PerFamily<CIDR>] = [:]
  private(set) var apiService: IPAddress?
  /// The digests of the CAs that its API servers have trusted.
  private(set) var authorities: Set<Digest> = []

  /// Parses the output of `restore_prove`; returns nil if the report is incomplete.
  package init?(_ output: String) {
    var count: Int?
    for line in output.utf8.split(separator: 10) {
      let word = String(decoding: line.prefix { $0 != 32 }, as: UTF8.self)
      let rest = String(decoding: line.drop { $0 != 32 }.dropFirst(), as: UTF8.self)
      switch word {
      case "size": sizeKiB = Int(Int32(rest) ?? 0)
      case "objects": count = Int(rest)
      case "alarm": alarms.insert(rest)
      case "key": keys.insert(rest)
      case "namespaces", "persistentvolumes": names.insert("\(word.dropLast())/\(rest)")
      case "values":
        guard let answer = JSONValue.parse(Array(rest.utf8)) else { return nil }
        for pair in answer["kvs"]?.array ?? [] { add(pair) }
      default: continue
      }
    }
    guard let count else { return nil }
    objects = count
  }

  /// The field numbers are from generated.proto in core/v1 and coordination/v1.
  private mutating func add(_ pair: JSONValue) {
    func bytes(_ field: String) -> [UInt8] {
      Array(Data(base64Encoded: pair[field]?.string ?? "") ?? Data())
    }
    let key = String(decoding: bytes("key"), as: UTF8.self)
    let object = ProtobufMessage(value: bytes("value"))
    let metadata = object[1]
    let spec = object[2]
    let status = object[3]
    revision = [revision, pair["mod_revision"]?.integer].compactMap(\.self).max()
    switch key {
    case "/registry/services/specs/default/kubernetes": apiService = IPAddress(spec[3].text)
    case "/registry/configmaps/kube-system/extension-apiserver-authentication":
      authorities = Set(TrustedAuthority.certificates(bytes("value")).map { Digest(of: $0) })
    case _ where key.hasPrefix("/registry/leases/"): add(time: spec[4])
    case _ where key.hasPrefix("/registry/minions/"):
      for condition in status.all(4) { add(time: condition[3]) }
      let kubelet: KubernetesVersion? = .reported(status[7][7].text)
      release = [release, kubelet].compactMap(\.self).max()
      let subnets: String = spec.all(7).map(\.text).joined(separator: ",")
      podSubnets[metadata[1].text] = PerFamily(text: subnets.isEmpty ? spec[1].text : subnets)
    default: return
    }
  }

  private mutating func add(time: ProtobufMessage) {
    guard let seconds = time[1].integer, seconds < 1 << 36 else { return }
    written = Timestamp(seconds: max(Int64(seconds), written?.seconds ?? 0))
  }
}
