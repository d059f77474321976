// SPDX-License-Identifier: Apache-2.0

/// Stands for work that never ends, until its task is cancelled.
///
/// A short sleep would end before its cancellation on a machine that stalls. The limit only keeps
/// a missing cancellation from blocking the whole run.
package func waitForCancellation() async throws {
  try await Task.sleep(for: .seconds(1200))
}
