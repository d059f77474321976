// SPDX-License-Identifier: Apache-2.0

import Components
import Resources
import Spec
import Testing
import Values

/// The controller manager and the scheduler restart with their API server.
struct ServerRestartTests {
  private static let server = "kube-apiserver.service"
  private static let manager = "kube-controller-manager.service"
  private static let scheduler = "kube-scheduler.service"

  /// Each case has the units' own changes, and the changes that the plan has in the end.
  static let cases: [([(String, Change.Action)], [(String, Change.Action)])] = [
    ([(server, .restart)], [(server, .restart), (manager, .restart), (scheduler, .restart)]),
    (
      [(server, .restart), (manager, .update), (scheduler, .start)],
      [(server, .restart), (scheduler, .start), (manager, .restart)]
    ),
    (
      [(server, .restart), (manager, .restart), (scheduler, .restart)],
      [(server, .restart), (manager, .restart), (scheduler, .restart)]
    ),
    // While the API server was down, the leaders have lost their leases and have exited.
    ([(server, .start)], [(server, .start)]),
    ([(server, .update)], [(server, .update)]),
    ([("etcd.service", .restart)], [("etcd.service", .restart)]),
  ]

  @Test(arguments: cases)
  func `each restarts once, after the API server`(
    own: [(String, Change.Action)],
    expected: [(String, Change.Action)]
  ) throws {
    func describe(_ name: String, _ action: Change.Action) -> String { "\(action) \(name)" }
    let changes = own.map {
      Change(id: ResourceID(kind: "unit", name: $0), action: $1, summary: "", reason: "")
    }
    var context = Fixture(KubernetesVersion(1, 19, 1)).context("beta")
    for scope in [context.scope, .credentials] {
      context.scope = scope
      let resources = try DesiredState.resources(for: context).map(\.resource)
      let planned = changes.addingRestarts(of: resources)
      #expect(planned.map { describe($0.id.name, $0.action) } == expected.map(describe))
    }
  }

  @Test func `a flag of the API server restarts all three`() throws {
    var fixture = Fixture(KubernetesVersion(1, 34, 3))
    let before = try DesiredState.resources(for: fixture.context("beta")).map(\.resource)
    fixture.cluster.audit.maxAge += 1
    let after = try DesiredState.resources(for: fixture.context("beta")).map(\.resource)
    let restarted = HostScript.changes(from: before, to: after).filter { $0.action == .restart }
    #expect(restarted.map(\.id.name) == [Self.server, Self.manager, Self.scheduler])
    #expect(restarted.last?.summary == "with kube-apiserver.service")
  }
}
