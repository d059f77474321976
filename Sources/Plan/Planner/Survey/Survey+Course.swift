// SPDX-License-Identifier: Apache-2.0

import Catalog
import Components
package import Resources
package import Spec
package import Values

extension Survey {
  /// What the planner decides between two readings, because the later one depends on it.
  package struct Course: Sendable {
    /// The spec, at the release that this plan brings.
    package var cluster: ClusterSpec
    /// The specs of the upgrades that are still ahead; the last is the user's.
    package var route: [ClusterSpec]
    package var etcd: EtcdPlan?
    package var later: [LaterUpgrade]
    /// The binaries that the first of the later upgrades installs.
    package var nextBinaries: [String: [Binary]]

    package init(
      cluster: ClusterSpec,
      route: [ClusterSpec],
      etcd: EtcdPlan? = nil,
      later: [LaterUpgrade] = [],
      nextBinaries: [String: [Binary]] = [:]
    ) {
      (self.route, self.etcd, self.later) = (route, etcd, later)
      (self.cluster, self.nextBinaries) = (cluster, nextBinaries)
    }
  }

  package var cluster: ClusterSpec { course.cluster }
  package var route: [ClusterSpec] { course.route }
  package var etcd: EtcdPlan? { course.etcd }
  package var later: [LaterUpgrade] { course.later }
  package var nextBinaries: [String: [Binary]] { course.nextBinaries }

  /// Returns the survey for the next spec on the route, if there is one.
  package func advanced() -> Self {
    guard !route.isEmpty else { return self }
    var rest: Course = course
    rest.cluster = rest.route.removeFirst()
    return with(rest)
  }

  /// Returns the survey with one more later upgrade, whose own survey is `next`.
  package func followed(by next: Survey, objects: [ObjectChange]) -> Self {
    var (longer, upgrade) = (course, LaterUpgrade(next))
    upgrade.objects = objects
    if later.isEmpty { longer.nextBinaries = next.newBinaries }
    longer.later.append(upgrade)
    return with(longer)
  }
}

extension Planner {
  /// Returns the minors that an upgrade passes, and for which `routed` needs a release.
  package static func missingMinors(_ survey: Survey) -> [Minor] {
    stops(survey).filter { $0.begun == nil }.map(\.minor)
  }

  /// Returns the survey with the route of its upgrades; `patches` are those of `missingMinors`.
  /// - Throws: `Failure` or `Failures` if a `Refusal` applies.
  package static func routed(
    _ survey: Survey,
    through patches: [KubernetesVersion],
    for intent: Intent
  ) throws -> Survey {
    guard let running = survey.running else { return survey }
    let releases: [KubernetesVersion] = (stops(survey).compactMap(\.begun) + patches).sorted()
    var course: Survey.Course = survey.course
    course.route = running.steps(to: survey.cluster, through: releases)
    let routed: Survey = postponingDefaultEtcd(survey.with(course))
    try Refusal.check(.route, of: routed, for: intent)
    return routed
  }

  /// Returns the survey with the members of etcd, and their plan for the first spec on the route.
  /// - Throws: `Failure` (`state`) if there is no safe way.
  package static func planningEtcd(_ survey: Survey, members: EtcdObservation) throws -> Survey {
    var (found, course) = (members, survey.course)
    found.outage = survey.outage
    course.etcd = try EtcdPlan(course.route.first ?? survey.cluster, found)
    return survey.with(found).with(course)
  }

  /// An interrupted upgrade ends with the release that it began with.
  private static func stops(_ survey: Survey) -> [(minor: Minor, begun: KubernetesVersion?)] {
    guard let running = survey.running else { return [] }
    let workers = Set(survey.names(with: .worker).filter { survey.facts[$0] != nil })
    return running.minors(to: survey.cluster.kubernetes.version.minor, workers: workers).dropLast()
      .map { minor in (minor, running.releases.values.filter { $0.minor == minor }.max()) }
  }

  /// Keeps etcd at a former default during an outage, which forbids upgrades.
  ///
  /// Nobody has asked for the new default, so it must not block a repair.
  static func postponingDefaultEtcd(_ survey: Survey) -> Survey {
    let cluster: ClusterSpec = survey.cluster
    let releases: Set<KubernetesVersion> = Set((survey.running?.etcd ?? [:]).values)
    let former: [KubernetesVersion] = Catalog.standard
      .formerValues(.etcdVersion, at: cluster.kubernetes.version.minor)
      .compactMap { KubernetesVersion($0) }
    guard !survey.outage.isEmpty, cluster.etcd.version == nil, survey.route.count == 1,
      releases.count == 1, let kept = releases.first, former.contains(kept)
    else { return survey }
    var course: Survey.Course = survey.course
    course.route[0].etcd.version = kept
    return survey.with(course).adding(warnings: [
      "etcd stays at \(kept); `up` installs \(Etcd.version(for: cluster)) once all servers answer"
    ])
  }
}
