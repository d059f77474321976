// SPDX-License-Identifier: Apache-2.0

import Manifests
import Testing
import Values

@testable import Objects

struct DefaultStorageTests {
  private func storage(_ name: String, _ mark: String, by manager: String = "") throws -> APIObject
  {
    let key = "storageclass.kubernetes.io/is-default-class"
    let text = """
      metadata:
        name: \(name)
        annotations: {\(key): '\(mark)'}
        managedFields:
          - {manager: '\(manager)', fieldsV1: {'f:metadata': {'f:annotations': {'f:\(key)': {}}}}}
      """
    return APIObject(try #require(ManifestReader.document(text)), reason: "")
  }

  /// The spec has the default class `a`; an empty text stands for no class `b`.
  @Test(arguments: [
    ("true", "", true), ("false", "", false), ("", "longhorn-manager", true),
    ("", "kubewright", false), ("false", "kubectl", false),
  ])
  func theClassesAfterTheRunCount(mark: String, liveBy manager: String, warns: Bool) throws {
    var wanted = [try storage("a", "true")]
    var live = wanted
    if !mark.isEmpty { wanted.append(try storage("b", mark)) }
    if !manager.isEmpty { live.append(try storage("b", "true", by: manager)) }
    let found = DefaultStorage.warnings(wanted: wanted, live: live).map { $0.contains("(a, b)") }
    #expect(found == (warns ? [true] : []))
  }
}
