// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Testing

// These traits depend only on the system and on the kind of run. They never look for root or for a
// package, so that a full run on Linux fails, and does not skip, if one is missing.
extension Trait where Self == ConditionTrait {
  /// Skips tests that need Linux or its basic tools, such as host scripts, on other systems.
  package static var needsLinux: Self { .enabled(if: isLinux, "needs Linux") }

  /// Skips tests that create hosts, users or namespaces, in a quick run and on other systems.
  ///
  /// It includes `needsLinux` and `needsPackages`.
  package static var needsRoot: Self { .enabled(if: isLinux && !isQuick, "needs root on Linux") }

  /// Skips tests that need the packages that `scripts/test` installs, in a quick run.
  package static var needsPackages: Self { .disabled(if: isQuick, "needs packages") }

  /// Skips slow tests in a quick run.
  package static var slow: Self { .disabled(if: isQuick, "is slow") }
}

/// Whether `scripts/test --quick` runs the tests.
private let isQuick = ProcessInfo.processInfo.environment["KUBEWRIGHT_QUICK"] == "1"

#if os(Linux)
private let isLinux = true
#else
private let isLinux = false
#endif
