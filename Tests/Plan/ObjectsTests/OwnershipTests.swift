// SPDX-License-Identifier: Apache-2.0

import Manifests
import Planner
import Testing
import Values

@testable import Objects

/// What happens to objects that others have made or changed.
struct OwnershipTests {
  private static let label: JSONValue = [
    "f:metadata": ["f:labels": .object(["f:\(ApplySet.memberLabel)": [:]])]
  ]
  private static let resource = APIResources.Entry(
    apiVersion: "v1",
    plural: "configmaps",
    isNamespaced: true
  )

  private static func manifest(_ text: String) throws -> APIObject {
    try #require(ManifestReader.read(text: text, file: "a.yaml").objects.first).asMember
  }

  private static func live(owns: String?, ours: JSONValue = label, others: JSONValue = [:])
    -> JSONValue
  {
    let entries: JSONValue = [
      ["manager": "kubewright", "operation": "Apply", "fieldsV1": ours],
      ["manager": "kubectl-edit", "fieldsV1": others],
    ]
    let annotations: JSONValue = owns.map { ["kubewright.io/owns": .string($0)] } ?? [:]
    let labels = JSONValue.object([ApplySet.memberLabel: .string(ApplySet.id)])
    return [
      "apiVersion": "v1", "kind": "ConfigMap",
      "metadata": [
        "name": "a", "labels": labels, "annotations": annotations, "managedFields": entries,
      ],
    ]
  }

  private func removal(of live: JSONValue) -> ObjectRemoval? {
    let scope = ComparisonScope(wanted: [:], pruning: .now(except: []), method: .serverSide)
    return ObjectRemoval.all(
      in: [live],
      of: GroupKind("ConfigMap"),
      Self.resource,
      scope
    ).first
  }

  @Test func theFirstApplyRecordsTheOwnershipAndLaterOnesKeepIt() throws {
    let object = try Self.manifest("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}")
    let cases: [(JSONValue?, Ownership?)] = [
      (nil, .object), (["metadata": ["name": "a"]], .fields), (Self.live(owns: "fields"), .fields),
      (Self.live(owns: "object"), .object), (Self.live(owns: nil), nil),
    ]
    for (present, expected) in cases {
      #expect(Ownership(recordedIn: object.recordingOwnership(of: present)) == expected)
    }
  }

  @Test(
    arguments: [
      ("object", ["f:data": ["f:a": [:]]], "delete"), ("fields", [:], "withdraw"),
      (nil, [:], "delete"),
      (nil, ["f:data": ["f:a": [:]]], "keep"),
      (nil, ["f:spec": ["f:replicas": [:]], "f:status": [:]], "delete"),
    ] as [(String?, JSONValue, String)]
  )
  func onlyOurOwnObjectsAreDeleted(owns: String?, others: JSONValue, outcome: String) throws {
    let found = try #require(removal(of: Self.live(owns: owns, others: others)))
    #expect(
      (found.withdrawal != nil ? "withdraw" : found.patch != nil ? "keep" : "delete") == outcome
    )
  }

  @Test func aRestartedCopyIsNotOurs() {
    let restart: JSONValue = ["f:spec": ["f:template": ["f:metadata": [:]]]]
    #expect(removal(of: Self.live(owns: "object", ours: restart, others: Self.label)) == nil)
  }

  @Test func aFinalizerIsALoss() {
    let held = Self.live(owns: "object").merging(["metadata": ["finalizers": ["example.org/drop"]]])
    #expect(removal(of: held)?.finalizerLosses.map(\.kind) == [.finalizer])
  }

  @Test(arguments: [("spec.ports[0].nodePort", true), ("spec.selector", false)])
  func aPredecessorGoesFirstOnlyForWhatItHolds(field: String, isAccepted: Bool) throws {
    let ports: JSONValue = ["kind": "Service", "spec": ["ports": [["nodePort": 30080]]]]
    let successor = try Self.manifest(
      "{apiVersion: v1, kind: Service, metadata: {name: b}, spec: {ports: [{nodePort: 30080}]}}"
    )
    let scope = ComparisonScope(
      wanted: [:],
      pruning: .now(except: []),
      method: .serverSide
    )
    var orphans = Orphans()
    let list: [JSONValue] = [Self.live(owns: "object").merging(ports)]
    orphans.removals = ObjectRemoval.all(in: list, of: GroupKind("Service"), Self.resource, scope)
    let refusal = ApplyResult.Rejection(status: 422, message: "no", field: field)
    let refused = scope.dryRun(of: successor, Self.resource, isSupported: true).outcome(
      .refused(refusal),
      creation: nil
    )
    let found = ObjectComparison(
      scope.withParent(nil),
      outcomes: [refused],
      tooNew: [],
      orphans
    )
    #expect(found.faults.isEmpty == isAccepted)
    #expect(found.predecessors(of: successor).map(\.resource) == ["the node port 30080"])
  }

  @Test(arguments: [("ReadWriteOnce", true), ("ReadWriteMany", false), ("ReadOnlyMany", false)])
  func aPredecessorStaysIfItsClaimCanBeShared(mode: String, goesFirst: Bool) throws {
    let volumes: JSONValue = ["volumes": [["persistentVolumeClaim": ["claimName": "data"]]]]
    let previous = Self.live(owns: "object").merging([
      "kind": "Pod", "metadata": ["namespace": "shop"], "spec": volumes,
    ])
    let successor = APIObject(previous.merging(["metadata": ["name": "b"]]), reason: "")
    let scope = ComparisonScope(wanted: [:], pruning: .now(except: []), method: .serverSide)
    var orphans = Orphans()
    let list: [JSONValue] = [previous]
    orphans.removals = ObjectRemoval.all(in: list, of: GroupKind("Pod"), Self.resource, scope)
    #expect(
      orphans.claimPaths.map(\.path) == ["/api/v1/namespaces/shop/persistentvolumeclaims/data"]
    )
    orphans.claims["shop/data"] = ["spec": ["accessModes": [.string(mode)]]]
    let found = ObjectComparison(scope.withParent(nil), outcomes: [], tooNew: [], orphans)
    #expect(found.predecessors(of: successor).isEmpty != goesFirst)
  }

  private func outcome(of object: APIObject, over live: JSONValue, _ refusal: ApplyResult.Rejection)
    -> ObjectDryRun.Outcome
  {
    var dryRun = ComparisonScope(wanted: [:], pruning: .none, method: .serverSide).dryRun(
      of: object,
      Self.resource,
      isSupported: true
    )
    dryRun.note(present: live)
    return dryRun.outcome(.refused(refusal), creation: nil)
  }

  /// With `drops`, the manifest no longer has a key that an earlier run has set.
  @Test(arguments: [true, false]) func aPolicyRejectsOnlyChanges(drops: Bool) throws {
    let object = try Self.manifest("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}")
    let live = Self.live(
      owns: "object",
      ours: Self.label.merging(drops ? ["f:data": ["f:a": [:]]] : [:])
    )
    let found = outcome(of: object, over: live, ApplyResult.Rejection(status: 403, message: "no"))
    if case .unchanged = found { #expect(!drops) } else { #expect(drops) }
  }

  @Test(arguments: [
    ("PersistentVolumeClaim", "spec.resources.requests.storage", "current size, 2Gi", false),
    ("CustomResourceDefinition", "status.storedVersions[0]", "kubectl replace", false),
    ("PersistentVolumeClaim", "spec.volumeName", "use the value", true),
  ])
  func adviceKeepsTheDataFirst(kind: String, field: String, advice: String, deletes: Bool) throws {
    let object = try Self.manifest(
      "{apiVersion: v1, kind: \(kind), metadata: {name: a}, spec: {a: b}}"
    )
    let live: JSONValue = ["spec": ["resources": ["requests": ["storage": "2Gi"]]]]
    guard
      case .refused(_, let failure, _) = outcome(
        of: object,
        over: live,
        ApplyResult.Rejection(status: 422, message: "no", field: field)
      )
    else {
      Issue.record("it was not refused")
      return
    }
    let parts = try #require(failure.remedy).split(separator: "kubectl delete")
    #expect(parts[0].contains(advice) && (parts.count > 1) == deletes)
  }
}
