// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Engine
import Essentials
import Spec
import TestSupport
import Testing
import Values

@testable import Operations
@testable import Planner

@Suite struct ApprovalTests {
  private static func plan(removing host: String? = nil) -> ClusterPlan {
    var plan = ClusterPlan(cluster: "demo", version: "v1", credentials: ["admin"], stages: [])
    plan.next = .afterDepartures
    plan.losses = host.map { [Loss(.wipedHost, $0, detail: "all")] } ?? []
    return plan
  }

  @Test func aDeclinedLaterPlanFailsTheRun() async throws {
    let approval = Approval { $0.losses.isEmpty }
    #expect(try await !approval.allows(Self.plan(removing: "c"), after: []) { _ in })
    #expect(try await approval.allows(Self.plan(), after: []) { _ in })
    let failure = await #expect(throws: Failure.self) {
      try await approval.allows(Self.plan(removing: "c"), after: [Self.plan()]) { _ in }
    }
    #expect(failure == Approval.declined)
  }

  @Test func noDestroyOutweighsYes() async throws {
    let approval = Approval(allowsLosses: false) { _ in true }
    #expect(try await approval.allows(Self.plan(), after: []) { _ in })
    let failure = await #expect(throws: Failure.self) {
      try await approval.allows(Self.plan(removing: "c"), after: [Self.plan()]) { _ in }
    }
    #expect(failure?.why == "wipe c: all")
  }

  private static let files = [
    "cluster.yaml": """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: demo}
    spec:
      kubernetes: {version: v1.34.3}
      manifests: [objects]
      charts: [{name: app, namespace: app, chart: ./chart, values: values.yaml}]
      hosts:
        - {name: a, nodeIP: 192.0.2.1, roles: [etcd, control-plane, worker],
           system: {files: [{path: /etc/token, from: token, secret: true}]}}
    # WORD
    """,
    "token": "WORD", "values.yaml": "password: WORD", "chart/Chart.yaml": "name: WORD",
    "objects/a.yaml": "{apiVersion: v1, kind: Secret, metadata: {name: a}, stringData: {a: WORD}}",
    ".kubewright/demo/pki/keys/admin.key": "WORD",
  ]

  /// Runs `body` in a new checkout, in which the file `edited` has other contents.
  private func inCheckout<Result: Sendable>(
    edited: String? = nil,
    _ body: (ClusterSession) async throws -> Result
  ) async throws -> Result {
    let scratch = try Scratch()
    defer { withExtendedLifetime(scratch) {} }
    for (name, text) in Self.files {
      let file = URL(filePath: "\(scratch.path)/\(name)")
      try FileManager.default.createDirectory(
        at: file.deletingLastPathComponent(),
        withIntermediateDirectories: true
      )
      try Data((name == edited ? text.replacing("WORD", with: "other") : text).utf8).write(to: file)
    }
    let path = "\(scratch.path)/cluster.yaml"
    let text = try String(contentsOfFile: path, encoding: .utf8)
    let read = SpecReader.read(text: text, file: path)
    return try await ClusterSession.with(
      try #require(read.spec, "\(read.diagnostics)").resolvingPaths(besideSpec: path, home: "/"),
      text: text,
      state: StateDirectory(besideSpec: path, cluster: "demo"),
      artifacts: ArtifactStore(cache: "\(scratch.path)/artifacts"),
      needsRelease: false,
      fleet: { _ in Fleet(members: []) },
      events: { _ in },
      artifactEvents: { _ in },
      body
    )
  }

  @Test func aFileThatIsEditedDuringARunNeedsConsent() async throws {
    let before = try await inCheckout { try await ReferencedFiles(of: $0.cluster) }
    let after = try await inCheckout(edited: "values.yaml") {
      try await ReferencedFiles(of: $0.cluster)
    }
    let approval = Approval(of: .procedure) { _ in false }
    let plan = Self.plan()
    #expect(try await approval.allows(plan, from: before, after: []) { _ in })
    #expect(try await approval.allows(plan, from: before, after: [plan]) { _ in })
    await #expect(throws: Approval.declined) {
      try await approval.allows(plan, from: after, after: [plan]) { _ in }
    }
  }

  @Test func anEditWhileTheFirstPlanIsMadeIsNotAgreed() async throws {
    let after = try await inCheckout(edited: "token") { try await ReferencedFiles(of: $0.cluster) }
    let approval = Approval { $0.next != .done }
    let first = Self.plan()
    await approval.begin(with: try await inCheckout { try await ReferencedFiles(of: $0.cluster) })
    #expect(try await approval.allows(first, from: after, after: []) { _ in })
    var second = first
    second.next = .done
    await #expect(throws: Approval.declined) {
      try await approval.allows(second, from: after, after: [first]) { _ in }
    }
  }

  @Test func aPlanDoesNotCountAgainAfterANewerSecret() async throws {
    let newer = try await inCheckout(edited: "token") { try await ReferencedFiles(of: $0.cluster) }
    try await inCheckout { session in
      let own = try await ReferencedFiles(of: session.cluster)
      let seal = try own.seal(key: session.sealKey)
      let spec = Digest(of: session.specText ?? "")
      var saved = SavedPlan(Self.plan(), again: Self.plan(), spec: spec, files: seal)
      try await SpecHistory(session: session).record(own)
      _ = try await ReviewedPlan(saved, from: "p", for: session)
      try await SpecHistory(session: session).record(newer)
      let failure = await #expect(throws: Failure.self) {
        try await ReviewedPlan(saved, from: "p", for: session)
      }
      #expect(failure?.why?.hasPrefix("another run") == true)
      saved.formerFiles = try session.state.read().agreedFiles
      _ = try await ReviewedPlan(saved, from: "p", for: session)
      let first = try newer.seal(key: nil)
      try session.state.update { $0.agreedFiles = first }
      saved.formerFiles = first?.hidden(by: session.sealKey)
      #expect(saved.formerFiles?.digest != first?.digest)
      _ = try await ReviewedPlan(saved, from: "p", for: session)
    }
  }

  @Test func aPlanWithoutASealCoversNoFiles() async {
    let failure = await #expect(throws: Failure.self) {
      try await inCheckout { session in
        let saved = SavedPlan(
          Self.plan(),
          again: Self.plan(),
          spec: Digest(of: session.specText ?? "")
        )
        return try await ReviewedPlan(saved, from: "p", for: session)
      }
    }
    #expect(failure?.why == "it does not cover the files that the spec names")
  }

  @Test(arguments: files.keys.sorted().map { ($0, true) } + [("token", false)])
  func aSavedPlanIsBoundToEachFile(_ name: String, hasKey: Bool) async throws {
    let saved = try await inCheckout { session in
      let contents = try await ReferencedFiles(of: session.cluster)
      let seal = try contents.seal(key: hasKey ? session.sealKey : nil)
      let spec = Digest(of: session.specText ?? "")
      return SavedPlan(Self.plan(), again: Self.plan(), spec: spec, files: seal)
    }
    try await inCheckout { session in
      let approval = Approval(of: try await ReviewedPlan(saved, from: "p", for: session)) { _ in }
      #expect(try await approval.allows(Self.plan(), after: []) { _ in })
      let failure = await #expect(throws: Failure.self) {
        try await approval.allows(Self.plan(removing: "c"), after: [Self.plan()]) { _ in }
      }
      #expect(failure?.why == "new: data of c  wipe")
    }
    let failure = await #expect(throws: Failure.self) {
      try await inCheckout(edited: name) { try await ReviewedPlan(saved, from: "p", for: $0) }
    }
    #expect(failure?.why?.hasSuffix("has changed since the plan was saved") == true)
  }
}
