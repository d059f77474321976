// SPDX-License-Identifier: Apache-2.0

package import Values

/// Whether a release of Kubernetes still gets fixes, and which patch release is newer.
package struct ReleaseStatus: Sendable, Equatable {
  package let version: KubernetesVersion
  /// The newer patch release; nil if none is known.
  package let newerPatch: KubernetesVersion?

  /// How many days before the end of life `notes` starts to warn.
  private static let noticeDays: Int64 = 60

  package init(_ version: KubernetesVersion, newestPatch: KubernetesVersion? = nil) {
    self.version = version
    newerPatch = newestPatch.flatMap { $0 > version ? $0 : nil }
  }

  /// The start of the end-of-life day in UTC; nil for a minor that is newer than the catalog.
  package var endOfLife: Timestamp? {
    let lines = String(decoding: PackageResources.end_of_life_txt, as: UTF8.self)
    return lines.split(separator: "\n").first { $0.hasPrefix("\(version.minor) ") }
      .flatMap { Timestamp(rfc3339: "\($0.suffix(10))T00:00:00Z") }
  }

  /// Returns notices for the operator, each with a recommended action.
  package func notes(at now: Timestamp) -> [String] {
    var notes: [String] = []
    if let end = endOfLife, end <= now.advanced(bySeconds: Self.noticeDays * 86_400) {
      let name = "Kubernetes \(version.minor)"
      let day = end.description.prefix(10)
      let news: String =
        end <= now
        ? "\(name) reached its end of life on \(day), and gets no security fixes."
        : "\(name) reaches its end of life on \(day)."
      notes.append(news + " `kubewright versions` shows the releases to upgrade to.")
    }
    if let newerPatch {
      notes.append(
        "\(newerPatch) is newer than \(version). Set kubernetes.version, and run `kubewright up`."
      )
    }
    return notes
  }
}
