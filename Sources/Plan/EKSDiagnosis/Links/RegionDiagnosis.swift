// SPDX-License-Identifier: Apache-2.0

import Values

/// Checks that the endpoint is in the cluster's region.
struct RegionDiagnosis: LinkDiagnosis {
  let input: DiagnosisInput

  /// The region in `HASH.gr7.us-west-2.eks.amazonaws.com`; nil for other names.
  private var endpointRegion: String? {
    let labels = probe.endpointHost.split(separator: ".")
    guard let eks = labels.lastIndex(of: "eks"), eks > 1 else { return nil }
    let region = String(labels[eks - 1])
    let suffix = labels[(eks + 1)...].joined(separator: ".")
    return AWSPartition.of(region: region).suffix == suffix ? region : nil
  }

  var failure: Failure? {
    guard let endpointRegion, let wanted = expected.region, endpointRegion != wanted else {
      return nil
    }
    return finding(
      "the endpoint is in another region: \(endpointRegion), and the cluster is in \(wanted)",
      why: probe.endpoint,
      remedy: "use the region and the endpoint of the same cluster:"
        + " aws eks describe-cluster --name \(Shell.quote(probe.cluster)) --region \(wanted)"
    )
  }
}
