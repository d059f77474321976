// SPDX-License-Identifier: Apache-2.0

import Engine
import Essentials
import TestSupport
import Testing

@testable import Operations

/// The files for hosts in a backup.
@Suite struct SavedFilesTests {
  private static let spec = """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: test}
    spec:
      kubernetes: {version: v1.32.3}
      hostDefaults:
        kubelet: {config: {imageMinimumGCAge: 120}}  # earlier versions accepted this
        system:
          files:
            - {path: /a, from: lost}
            - {path: /b, from: deep/lost}
            - {path: /c, from: edited}
            - {path: /d, from: ../outside}
            - {path: /e, from: absent}
      registries: [{name: registry.example.com, login: {username: me, passwordFile: word}}]
      charts:
        - {name: a, repository: "https://charts.example", chart: a, version: 1.0.0,
           login: {username: me, passwordFile: phrase}}
      hosts: [{name: a, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker]}]
    """

  @Test func aBackupHasTheFilesAsTheyWereApplied() throws {
    let backup = try Scratch()
    let checkout = try Scratch()
    let new = try Scratch()
    let file: String = checkout.path + "/c.yaml"
    let state = StateDirectory(besideSpec: file, cluster: "test")
    try state.create()
    try state.update { $0.agreedSpec = Self.spec }
    try checkout.write("applied", to: "edited")
    try SavedFiles.keepApplied(in: state)
    try checkout.write("pending", to: "edited")

    try backup.write(Self.spec, to: "cluster.yaml")
    let kept = SavedFiles(in: state.path, besideSpec: file)
    _ = try SavedFiles(in: backup.path, besideSpec: file).save(preferring: kept)
    _ = try SavedFiles(in: backup.path, besideSpec: new.path + "/c.yaml").bringBack()
    let restored: String = try new.text(of: "edited")
    #expect(restored == "applied")
  }

  @Test func anotherOperatorsBackupHasTheFilesAsTheyWereApplied() throws {
    let (first, second, shared) = (try Scratch(), try Scratch(), try Scratch())
    let states = try [first, second].map { checkout in
      let state = StateDirectory(besideSpec: checkout.path + "/c.yaml", cluster: "test")
      try state.create()
      try state.update { $0.agreedSpec = Self.spec }
      return state
    }
    try first.write("applied", to: "edited")
    try second.write("pending", to: "edited")
    try SavedFiles.keepApplied(in: states[0])

    _ = try SavedFiles.saveAgreed(of: states[0], in: shared.path)
    try SavedFiles.keep(from: shared.path, in: states[1])
    let copy = try #require(SavedFiles.kept("edited", in: states[1]))
    #expect(try String(contentsOfFile: copy, encoding: .utf8) == "applied")
  }

  @Test func missingFilesComeBackOnlyIntoTheSpecsDirectory() throws {
    let backup = try Scratch()
    let old = try Scratch()
    let new = try Scratch()
    try backup.write(Self.spec, to: "cluster.yaml")
    for name in ["my/lost", "my/deep/lost", "my/edited", "outside", "my/word", "my/phrase"] {
      try old.write(name, to: name)
    }
    let warnings = try SavedFiles(in: backup.path, besideSpec: old.path + "/my/c.yaml").save()
    #expect(warnings == ["the backup lacks \(old.path)/my/absent, which cannot be read"])

    try new.write("newer", to: "my/edited")
    let lines = try SavedFiles(in: backup.path, besideSpec: new.path + "/my/c.yaml").bringBack()
    #expect(
      lines == [
        "lost was restored from the backup", "deep/lost was restored from the backup",
        "../outside is missing; the backup has it in its directory files",
        "word was restored from the backup", "phrase was restored from the backup",
      ]
    )
    let texts = ["my/lost", "my/deep/lost", "my/edited", "outside"].map { name in
      FileManager.default.contents(atPath: "\(new.path)/\(name)")
        .map { String(decoding: $0, as: UTF8.self) }
    }
    #expect(texts == ["my/lost", "my/deep/lost", "newer", nil])
    let ignored = try String(contentsOfFile: "\(new.path)/my/.gitignore", encoding: .utf8)
    #expect(ignored.hasSuffix("\n/lost\n/deep/lost\n/word\n/phrase\n"))
  }
}
