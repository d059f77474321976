// SPDX-License-Identifier: Apache-2.0

package import Values

/// The host requirements of container runtimes and kubelets.
extension Catalog {
  /// The first minor whose kubelet delays a shutdown without a feature gate.
  ///
  /// Source: kubernetes.io, Node Shutdowns; kubernetes/kubernetes PR #99735.
  package static let firstWithGracefulShutdown = Minor(1, 21)

  /// The first containerd that starts shims outside its PATH.
  ///
  /// Source: containerd runtime/v2/manager.go of 1.5.18 and 1.6.0.
  package static let firstContainerdWithShimPaths = Minor(1, 6)

  /// The oldest containerd that understands how the shim of current gVisor reports its address.
  ///
  /// Source: gvisor pkg/shim/v1/manager.go since May 2026; containerd runtime/v2/shim.go of 1.7.0.
  package static let oldestContainerdForGVisor = Minor(1, 7)

  /// The oldest Linux for the gVisor that Kubewright installs.
  ///
  /// Source: gvisor g3doc/user_guide/install.md.
  package static let oldestKernelForGVisor = Minor(5, 6)

  /// The newest kernel that gets `legacyKataVersion`: the CentOS 7 and RHEL 7 kernel.
  ///
  /// Red Hat has added vhost_vsock to that kernel. Source: kata-containers/kata-containers#5157,
  /// #560 and #4218.
  package static let lastKernelForLegacyKata = Minor(3, 10)

  /// The oldest build of RHEL 7's kernel, that of 7.5, on which runc is known to start containers.
  ///
  /// Since CVE-2019-5736, runc runs from a sealed copy of itself.
  /// Source: rancher/runc-cve issues 10 and 15; docker/for-linux issue 595.
  package static let oldestRHEL7KernelForRunc: Int = 862

  /// Returns the last minor that Kubernetes tests with `kernel`; nil if that is the newest minor,
  /// or if there is none.
  package func lastMinor(testedWith kernel: Minor) -> Minor? {
    let last = minors.last { release(.kernelMinimum, at: $0).minor <= kernel }
    return last == minors.last ? nil : last
  }

  /// Returns the oldest containerd minor that upstream tests with a Kubernetes minor; nil if it is
  /// no newer than the minimum working version.
  ///
  /// Source: containerd RELEASES.md, "Kubernetes Support", which ends at 1.37.
  package func testedContainerd(at minor: Minor) -> Minor? {
    minor >= Minor(1, 35) ? Minor(2, 3) : nil
  }

  /// The oldest kernel on which containerd 2 accepts its own defaults.
  ///
  /// Source: containerd internal/cri/config/config_kernel_linux.go of 2.3.4.
  package static let firstKernelWithUnprivilegedPorts = Minor(4, 11)

  /// The `ID` in os-release of distributions without a package `containerd`.
  package static let withoutContainerd: Set = ["almalinux", "centos", "ol", "rhel", "rocky"]

  /// The containerd version in each Debian release, for hosts where apt has no package lists yet.
  ///
  /// Source: the package lists of these releases.
  package static let containerdOfDebian = ["11": Minor(1, 4), "12": Minor(1, 6), "13": Minor(1, 7)]

  /// Returns the fingerprint of the key that signs the CRI-O project's packages of a minor; nil if
  /// there are none.
  package func crioKeyFingerprint(at minor: Minor) -> String? {
    Self.fingerprints[fact(.crioSigner, at: minor)]
  }

  /// The build service extends its keys' validity before they expire, so the fingerprints stay the
  /// same.
  ///
  /// Source: the CRI-O project publishes no fingerprint. Several unrelated public repositories read
  /// this one from Release.key between July and October 2026, and agree.
  private static let fingerprints = [
    "isv:cri-o@build.opensuse.org": "85B67D5C50100B1AC8CEFE49CBA9C85640A2B579"
  ]
}
