// SPDX-License-Identifier: Apache-2.0

/// The resources that EKS nodes reserve for the kubelet, the runtime and the system.
///
/// Source: awslabs/amazon-eks-ami, al2 bootstrap.sh and nodeadm/internal/kubelet/config.go, which
/// use the same formula.
package struct ReservedResources: Sendable, Equatable {
  /// Thousandths of a core.
  package let milliCPU: Int
  package let memoryMiB: Int

  /// 6 % of the first core, 1 % of the next, 0.5 % of the next two and 0.25 % of the rest; 255 MiB and
  /// 11 MiB for each pod.
  package init(cpus: Int, maxPods: Int) {
    milliCPU = Self.milliCPU(of: cpus)
    memoryMiB = 255 + 11 * maxPods
  }

  /// Reserves the same CPU as on EC2, and this share of memory: 25 % of the first 4 GiB, 20 % of
  /// the next 4, 10 % of the next 8, 6 % of the next 112 and 2 % of the rest, but at least 255 MiB.
  ///
  /// Hybrid nodes use this formula. Source: aws/eks-hybrid, internal/kubelet/config.go.
  package init(cpus: Int, memoryGiB: Int) {
    milliCPU = Self.milliCPU(of: cpus)
    var rest = memoryGiB
    var kept = 0
    for (size, percent) in [(4, 25), (4, 20), (8, 10), (112, 6), (Int.max, 2)] {
      let part = min(rest, size)
      kept += part * 1024 * percent / 100
      rest -= part
    }
    memoryMiB = max(255, kept)
  }

  private static func milliCPU(of cpus: Int) -> Int {
    switch cpus {
    case ...1: 60
    case ...4: 70 + (cpus - 2) * 5
    default: 80 + (cpus - 4) * 5 / 2
    }
  }

  /// `70m`.
  package var cpu: String { "\(milliCPU)m" }

  /// `574Mi`.
  package var memory: String { "\(memoryMiB)Mi" }
}
