// SPDX-License-Identifier: Apache-2.0

import Catalog
import PKI
import Resources
import Spec
import Values

/// The scheduler; it has a configuration file only if the spec has settings for one.
package enum Scheduler: Component {
  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isControlPlane else { return [] }
    let server = server(context)
    return try server.reads.staged(.controlPlane) + server.resources(context)
  }

  package static func renewable(_ context: HostContext) throws -> [StagedResource] {
    context.isControlPlane ? try server(context).renewable(context) : []
  }

  private static func server(_ context: HostContext) -> LeaderElectedComponent {
    let files = configuration(context)
    return LeaderElectedComponent(
      component: .scheduler,
      noun: "scheduler",
      purpose: "Assigns pods to nodes.",
      kubeconfig: Layout.schedulerKubeconfig,
      leaf: .scheduler(host: context.host.name),
      port: "10259",
      serving: .ifKnown,
      own: files.isEmpty ? [] : [.set("config", Layout.schedulerConfig)],
      reads: files
    )
  }

  private static func configuration(_ context: HostContext) -> [Resource] {
    let patch = UserSettings(context).patch(for: .scheduler)
    guard !patch.entries.isEmpty else { return [] }
    // With a configuration file, the scheduler ignores the flags for these fields.
    let own: JSONValue = [
      "apiVersion": .string(Catalog.standard.fact(.schedulerConfigAPIVersion, at: context.minor)),
      "kind": "KubeSchedulerConfiguration",
      "clientConnection": ["kubeconfig": .string(Layout.schedulerKubeconfig)],
      "enableProfiling": false,
    ]
    return [
      .file(
        File(
          path: Layout.schedulerConfig,
          text: own.merging(patch).yaml,
          mode: 0o600,
          reason: "The scheduler's settings."
        )
      )
    ]
  }
}
