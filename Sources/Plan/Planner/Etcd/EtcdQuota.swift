// SPDX-License-Identifier: Apache-2.0

package import Values

/// The size of a member's database and its limit, in bytes.
package struct EtcdQuota: Sendable {
  private let size: Int
  private let quota: Int

  package init(size: Int, quota: Int) {
    self.size = size
    self.quota = quota
  }

  package static let remedy: Remedy = """
    set a larger quota-backend-bytes in etcd.flags and run `kubewright up`, before any upgrade; or \
    delete objects that nobody needs, such as old events, and run `kubewright etcd defragment`
    """

  /// Returns an error if a database that was just defragmented will soon be full again.
  package func fault(on host: String) -> Failure? {
    guard quota - size < max(quota / 10, 4 << 20) else { return nil }
    return Failure(
      .step,
      host: host,
      "etcd's database is still \(size < quota ? "nearly " : "")full",
      why: "it has \(size >> 20) MiB after defragmentation, and its quota is \(quota >> 20) MiB",
      remedy: Self.remedy
    )
  }
}
