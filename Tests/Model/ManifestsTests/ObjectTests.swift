// SPDX-License-Identifier: Apache-2.0

import Testing
import Values

@testable import Manifests

/// The order of objects, their ApplySet and their text.
@Suite struct ObjectTests {
  private func object(_ kind: String, _ name: String = "a", apiVersion: String = "v1") -> APIObject
  {
    APIObject(
      [
        "apiVersion": .string(apiVersion), "kind": .string(kind),
        "metadata": ["name": .string(name)],
      ],
      reason: ""
    )
  }

  @Test func sortsObjectsAfterThoseTheyNeed() {
    let given = [
      object("Certificate", apiVersion: "cert-manager.io/v1"),
      object("ValidatingWebhookConfiguration", apiVersion: "admissionregistration.k8s.io/v1"),
      object("Deployment", apiVersion: "apps/v1"), object("Service"), object("ConfigMap", "b"),
      object("ConfigMap", "a"), object("CustomResourceDefinition"), object("Namespace"),
    ]
    #expect(
      ApplyOrder.sorted(given).map { "\($0.kind) \($0.name)" } == [
        "Namespace a", "CustomResourceDefinition a", "ConfigMap b", "ConfigMap a", "Service a",
        "Deployment a", "Certificate a", "ValidatingWebhookConfiguration a",
      ]
    )
  }

  /// The enhancement defines the ID, so kubectl computes the same one.
  @Test func theApplySetHasKubectlsID() {
    #expect(ApplySet.id == "applyset-jWHXNSM49Cj2jlYZabus5VBoVC3LU9I6-_fQATmERNo-v1")
    let first = ApplySet.parent(
      of: [object("Deployment", apiVersion: "apps/v1"), object("ConfigMap")],
      present: nil
    )
    #expect(
      ApplySet.kinds(of: first.content).map(\.description) == ["ConfigMap", "Deployment.apps"]
    )
    // A kind that the spec no longer has may still have objects to remove.
    let second = ApplySet.parent(of: [object("Secret")], present: first.content)
    #expect(
      ApplySet.kinds(of: second.content).map(\.description)
        == ["ConfigMap", "Deployment.apps", "Secret"]
    )
  }

  @Test func textHasNoMaintainedFieldsAndNoSecrets() {
    let secret: JSONValue = [
      "apiVersion": "v1", "kind": "Secret",
      "metadata": [
        "name": "a", "resourceVersion": "7", "managedFields": [],
        "annotations": ["kubectl.kubernetes.io/last-applied-configuration": "hunter2"],
      ],
      "data": ["password": "hunter2"], "status": [:],
    ]
    let text = ObjectText.shown(APIObject(secret, reason: ""), from: nil, to: secret).new
    #expect(
      text == """
        apiVersion: v1
        data:
          password: (secret)
        kind: Secret
        metadata:
          name: a

        """
    )
  }

  /// `kubectl describe` prints the annotations of Secrets, too.
  @Test func theAnnotationHasOnlyTheKeysOfSecrets() {
    let secret: JSONValue = ["kind": "Secret", "data": ["old": "aHVudGVyMg==", "kept": "eA=="]]
    let noted = LastApplied.annotated(secret)
    let note = noted["metadata"]?["annotations"]?[LastApplied.annotation]?.string ?? ""
    #expect(note.contains("old") && !note.contains("aHVudGVyMg=="))
    #expect(noted["data"] == secret["data"])
    let patch = LastApplied.patch(["kind": "Secret", "data": ["kept": "eA=="]], onto: noted)
    #expect(patch["data"] == ["old": .null, "kept": "eA=="])
  }

  /// A merge patch replaces whole lists, with everything that others have set in their items.
  @Test func itemsOfListsKeepWhatOthersSet() {
    func service(_ port: JSONValue) -> JSONValue { ["kind": "Service", "spec": ["ports": [port]]] }
    let applied = LastApplied.annotated(service(["port": 80, "targetPort": 1]))
    let live = applied.merging(
      service(["port": 80, "protocol": "TCP", "targetPort": 1, "nodePort": 30001])
    )
    let patch = LastApplied.patch(service(["port": 80]), onto: live)
    #expect(patch["spec"]?["ports"] == [["port": 80, "protocol": "TCP", "nodePort": 30001]])
    let other = LastApplied.patch(service(["port": 443]), onto: live)
    #expect(other["spec"]?["ports"] == [["port": 443]])
  }

  @Test func parsesItsOwnText() {
    let object: JSONValue = [
      "apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": "a"],
      "data": [
        "yes": "no", "number": "1", "lines": "one\n  two\n", "none": "", "colon": "a: b",
        "quote": "\"'", "long": .string(String(repeating: "word ", count: 60)),
      ],
      "flags": [true, false, .null, 1, .number(1.5)],
    ]
    let read = ManifestReader.read(text: ObjectText.yaml(object), file: "a")
    #expect(read.faults == [])
    #expect(read.objects.first?.content == object)
  }
}
