// SPDX-License-Identifier: Apache-2.0

import Components
import Engine
import Planner
import Spec
import Values

/// The machines that ask to join while a run holds the locks and waits for pods.
///
/// An autoscaler may have started them for those pods.
struct WaitingMachines: Sendable {
  let session: ClusterSession
  let timeout: Duration

  /// Admits the machines.
  ///
  /// An operator's run only stands in for a running service, which it keeps from the lock.
  func admit(isService: Bool) async {
    do {
      guard OpenGroupOperation(session, timeout: timeout).isReady else { return }
      let current: ClusterSession = try await session.current()
      let members: [HostSpec] = current.cluster.members
      let clients: ClusterClients = try await current.stateReader.recordedControlPlane().clients
      let postings: [OpenGroupClient.AnnouncementObject]? =
        try? await OpenGroupClient(clients).postings(of: session.cluster.openGroups)
      let machines: [JoinAnnouncement] = (postings ?? []).compactMap { try? $0.content.get() }
      guard machines.contains(where: { !members.contains(where: $0.isFrom) }) else { return }
      if !isService, try await !MaintenanceStatus(readFrom: clients).isLive { return }
      _ = try await OpenGroupOperation(current, timeout: timeout)
        .run(
          clients,
          asService: true,
          repairs: false,
          retries: { _ in false },
          agrees: { _ in true }
        )
    } catch {
      if !Task.isCancelled {
        await session.events(.note("warning: cannot admit machines now: \(error)"))
      }
    }
  }
}
