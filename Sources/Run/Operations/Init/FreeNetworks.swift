// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Chooses the networks for the pods and services of a new cluster.
enum FreeNetworks {
  /// Where to look if a default network is in use, in this order.
  ///
  /// These are the private ranges (RFC 1918, RFC 4193) without the part that Docker allocates
  /// first, then the ranges for benchmarking (RFC 2544) and carrier-grade NAT (RFC 6598).
  private static let pools = [
    "10.244.0.0/14", "10.96.0.0/12", "172.24.0.0/13", "198.18.0.0/15", "100.64.0.0/10",
    "fd00:10:200::/40", "fd6b:7562:6500::/40",
  ].compactMap { CIDR($0) }

  /// Returns `usual`, replacing each network that overlaps `used` with a free network of the same
  /// size.
  /// - Throws: `Failure` (`preflight`) if no network is free.
  static func choose(like usual: NetworkSpec, beside used: [CIDR]) throws -> NetworkSpec {
    var network = usual
    network.podCIDR = try free(like: usual.podCIDR, beside: used, sparing: usual.serviceCIDR)
    network.serviceCIDR = try free(like: usual.serviceCIDR, beside: used, sparing: network.podCIDR)
    return network
  }

  private static func free(like usual: CIDR, beside used: [CIDR], sparing other: CIDR) throws
    -> CIDR
  {
    let pools = pools.filter { $0.family == usual.family }
    let step = usual.family == .ipv4 ? 16 : 48
    let others = pools.flatMap { pool in
      (0..<UInt32(1) << (step - pool.prefix)).compactMap { pool.subnet(length: step, index: $0) }
    }
    let found = ([usual] + others.map { CIDR(base: $0.base, prefix: usual.prefix) }).first {
      !$0.overlaps(other) && !used.contains(where: $0.overlaps)
    }
    guard let found else {
      throw Failure(
        .preflight,
        "no network is free for pods and services",
        why: "the hosts have addresses or routes throughout "
          + pools.map(\.description).joined(separator: ", "),
        remedy: "start from `kubewright init > cluster.yaml`, and set network.podCIDR and "
          + "network.serviceCIDR to ranges that nobody uses"
      )
    }
    return found
  }
}
