// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import Findings
import TestSupport
import Testing
import Values

struct KeyCopiesTests {
  @Test(
    arguments: [
      ("pki/certs/admin.crt", .inBackup), ("pki/keys/kubelet-client@new.key", .inBackup),
      ("pki/authorities/cluster.key", .onlyHere), ("pki/encryption/key2", .onlyHere),
      ("pki/service-account.key", .onlyHere), ("last-backup.json", .onlyHere),
    ] as [(String, RecoveryReadiness.Keys)]
  )
  func aBackupCountsUntilAKeyIsReplaced(changed: String, wanted: RecoveryReadiness.Keys) throws {
    let directory = try Scratch()
    defer { directory.remove() }
    let state = StateDirectory(besideSpec: "\(directory.path)/cluster.yaml", cluster: "c")
    #expect(state.keyCopies == .notHere)
    try directory.write("old", to: ".kubewright/c/pki/authorities/cluster.key")
    #expect(state.keyCopies == .onlyHere)
    try state.markBackup()
    #expect(state.keyCopies == .inBackup)
    try state.record(shared: SharedRecord(version: 1, digest: state.digest(), key: Data()))
    #expect(state.keyCopies == .shared)
    try directory.write("unshared", to: ".kubewright/c/pki/certs/kube-proxy.crt")
    try directory.write("new", to: ".kubewright/c/\(changed)")
    #expect(state.keyCopies == wanted)
  }
}
