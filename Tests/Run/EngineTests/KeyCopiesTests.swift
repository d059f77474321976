// SPDX-License-Identifier: Apache-2.0

import Engine
import Findings
import TestSupport
import Testing
import Values

#if canImport(FoundationEssentials)
import FoundationEssentials
#else
import Foundation
#endif

struct KeyCopiesTests {
  @Test(
    arguments: [
      ("pki/certs/admin.crt", .inBackup), ("pki/keys/kubelet-client@new.key", .inBackup),
      ("pki/authorities/cluster.key", .onlyHere), ("pki/encryption/key2", .onlyHere),
      ("pki/service-account.key", .onlyHere), ("last-backup.json", .onlyHere),
    ] as [(String, Safety.Keys)]
  )
  func aBackupCountsUntilAKeyIsReplaced(changed: String, wanted: Safety.Keys) throws {
    let folder = try Scratch()
    defer { folder.remove() }
    let state = StateDirectory(besideSpec: "\(folder.path)/cluster.yaml", cluster: "c")
    #expect(state.keyCopies == .notHere)
    try folder.write("old", to: ".kubewright/c/pki/authorities/cluster.key")
    #expect(state.keyCopies == .onlyHere)
    try state.markBackup()
    #expect(state.keyCopies == .inBackup)
    try state.record(shared: SharedRecord(version: 1, digest: state.digest(), key: Data()))
    #expect(state.keyCopies == .shared)
    try folder.write("unshared", to: ".kubewright/c/pki/certs/kube-proxy.crt")
    try folder.write("new", to: ".kubewright/c/\(changed)")
    #expect(state.keyCopies == wanted)
  }
}
