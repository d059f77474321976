// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values

/// The feature gate for clusters with IPv4 and IPv6, where the version needs it.
enum DualStack {
  private static let gate = "IPv6DualStack"

  private static func needsGate(_ context: HostContext) -> Bool {
    context.cluster.network.isDualStack
      && !Catalog.standard.has(.dualStackDefault, at: context.minor)
  }

  static func gates(_ context: HostContext) -> [String: Bool] {
    needsGate(context) ? [gate: true] : [:]
  }

  static func flags(_ context: HostContext) -> [Flag] {
    needsGate(context) ? [.set("feature-gates", "\(gate)=true")] : []
  }

  /// Returns the feature gate for components with a configuration file.
  static func fields(_ context: HostContext) -> [JSONValue.Entry] {
    needsGate(context) ? [("featureGates", .ordered([(gate, .bool(true))]))] : []
  }
}
