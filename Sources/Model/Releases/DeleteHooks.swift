// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Manifests
package import Spec
package import Values

/// The delete hooks of a release, which the cluster stores for use after the release is removed
/// from the spec.
///
/// They may hold passwords, and they are applied with the admin's rights. So they are in a Secret
/// in `kube-system`, where the users of the chart's namespace can neither read nor change them.
/// Each of its keys holds a list in JSON:
///
/// * `pre-delete`, `post-delete`: the hooks; the key is removed when they have succeeded.
/// * `objects`: the identities of the release's objects.
/// * `passwords`, `generated`: the texts that plans and errors must hide.
/// * `run`: a random ID, so that a removal never resumes the hooks of an abandoned removal.
package struct DeleteHooks: Sendable {
  package enum Event: String, Sendable, CaseIterable {
    case before = "pre-delete"
    case after = "post-delete"

    /// The Secret merge patch that marks the event's hooks as done, so that they do not run again.
    package var completion: JSONValue { ["data": .object([rawValue: .null])] }
  }

  /// The hooks that have not succeeded yet, in order.
  package private(set) var due: [Event: [Hook]] = [:]
  /// The identities of the release's objects, with its CRDs, which hooks often delete.
  package let objects: Set<String>

  /// - Throws: `Failure` (`state`) if the Secret is damaged.
  package init(of chart: ChartSpec, stored secret: JSONValue) throws {
    func list(_ key: String) throws -> [JSONValue] {
      guard let text = secret["data"]?[key]?.string else { return [] }
      guard let bytes = Data(base64Encoded: text),
        case .array(let items)? = JSONValue.parse(Array(bytes))
      else {
        throw Failure(
          .state,
          "cannot read the delete hooks of \(chart.title)",
          why: "the key \(key) of their Secret is not a list",
          remedy: Self.wayOut(for: chart)
        )
      }
      return items
    }
    objects = Set(try list("objects").compactMap(\.string))
    let passwords = try list("passwords").compactMap(\.string).map { Sensitive($0) }
    let generated = try list("generated").compactMap(\.string).map { Sensitive($0) }
    let run = Digest(of: secret["data"]?["run"]?.string ?? "")
    for event in Event.allCases {
      let hooks = try list(event.rawValue).map { content -> APIObject in
        var hook = APIObject(content, reason: "The spec no longer has the chart \(chart.name).")
        hook.passwords = passwords
        hook.generated = generated
        // Hooks should not outlive the release, but a volume may still need a key from the
        // installation.
        let mayStay = hook.isKept || hook.isSecret && !hook.isUnusedHook
        return mayStay ? hook : hook.annotated(["helm.sh/hook-delete-policy": "hook-succeeded"])
      }
      due[event] = Hook.all(for: event.rawValue, in: hooks, digest: run)
    }
  }

  /// Returns the Secret that stores the delete hooks of `release`.
  package static func secret(storing release: Release) -> APIObject {
    let hooks = release.deleteHooks
    let passwords: [Sensitive] = hooks.flatMap { $0.passwords + $0.decrypted }
    var lists: [String: JSONValue] = [
      "run": .strings([UUID().uuidString]),
      "objects": .strings((release.definitions + release.objects).map(\.identity)),
      "passwords": .strings(passwords.distinct.map { $0.revealText() }),
      "generated": .strings(hooks.flatMap(\.generated).distinct.map { $0.revealText() }),
    ]
    for event in Event.allCases.map(\.rawValue) {
      lists[event] = .array(hooks.filter { $0.hookEvents.contains(event) }.map(\.content))
    }
    let data = lists.mapValues { JSONValue.string(Data($0.encoded).base64EncodedString()) }
    let metadata: JSONValue = [
      "name": .string(name(for: release.spec)), "namespace": .string(ApplySet.namespace),
    ]
    return APIObject(
      ["apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": .object(data)],
      reason: ""
    )
  }

  /// The Secret's path in the API.
  package static func path(for chart: ChartSpec) -> String {
    "/api/v1/namespaces/\(ApplySet.namespace)/secrets/\(name(for: chart))"
  }

  /// The Secret's name in plans.
  package static func title(for chart: ChartSpec) -> String {
    APIObject.title(kind: "Secret", name: name(for: chart), namespace: ApplySet.namespace)
  }

  package static func wayOut(for chart: ChartSpec) -> String {
    "to remove the chart without its delete hooks, run `kubectl delete \(title(for: chart))`, "
      + "and then `kubewright up`"
  }

  private static func name(for chart: ChartSpec) -> String {
    "kubewright-hooks.\(chart.namespace).\(chart.name)"
  }
}
