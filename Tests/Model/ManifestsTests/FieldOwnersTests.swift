// SPDX-License-Identifier: Apache-2.0

import Manifests
import Testing
import Values

struct FieldOwnersTests {
  private func explains(_ manager: String, _ fields: String, _ applied: String, _ live: String)
    throws -> Bool
  {
    let object = "{metadata: {managedFields: [{manager: \(manager), fieldsV1: \(fields)}]}}"
    let values = [object, live, applied].compactMap(ManifestReader.document)
    try #require(values.count == 3)
    return FieldOwners(of: values[0]).operatorsExplain(values[1], insteadOf: values[2])
  }

  @Test(arguments: [
    ("operator", true), ("kube-controller-manager", true), ("cert-manager-cainjector", true),
    ("kubectl-edit", false), ("k9s", false), ("helm-controller", false), ("kubewright", false),
  ])
  func onlyOperatorsMayChangeAField(manager: String, expected: Bool) throws {
    #expect(try explains(manager, "{'f:a': {}}", "{a: 1}", "{a: 2}") == expected)
  }

  @Test(arguments: [
    ("{a: [{cidr: x}]}", "{a: [{cidr: x, size: 26}]}", true),
    ("{a: []}", "{a: [x]}", true),
    ("{a: [{cidr: x}]}", "{a: [{cidr: z, size: 26}]}", false),
    ("{a: [x]}", "{a: [x, z]}", false),
    ("{a: 1, b: 1}", "{a: 2, b: 2}", false),
    ("{a: 1, b: 1}", "{a: 2}", false),
  ])
  func anOperatorHidesNoOtherEdit(applied: String, live: String, expected: Bool) throws {
    #expect(try explains("operator", "{'f:a': {}}", applied, live) == expected)
  }

  @Test(arguments: [("a", true), ("b", false)])
  func itemsAreFoundByTheirKeys(name: String, expected: Bool) throws {
    let fields = #"{'k:{"name":"a"}': {'f:ca': {}}}"#
    let applied = "[{name: \(name), ca: ''}]"
    let live = "[{name: \(name), ca: x}]"
    #expect(try explains("cainjector", fields, applied, live) == expected)
  }
}
