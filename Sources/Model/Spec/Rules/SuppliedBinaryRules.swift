// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// Rules for binaries that only the user can provide.
enum SuppliedBinaryRules {
  static let all = [docker, signingHelper]

  private static let supply =
    "copy the binaries to a directory as ARCH/NAME (amd64/cri-dockerd) and add "
    + "{directory: PATH} to spec.artifacts.sources"

  private static func hasDirectory(_ spec: ClusterSpec, _ context: DecodingContext) -> Bool {
    // An invalid source may have been meant as the directory of binaries.
    guard context.isSound(SpecPath("spec", "artifacts", "sources")) else { return true }
    return spec.artifacts.sources.contains { source in
      switch source {
      case .directory, .bundle: true
      case .published, .mirror, .build: false
      }
    }
  }

  private static let docker = SpecRule(
    "From Kubernetes 1.24 on, the engine docker needs `cri-dockerd` in a directory among "
      + "`artifacts.sources`."
  ) { spec, context in
    let minor = spec.kubernetes.version.minor
    guard context.isSound(SpecPath("spec", "kubernetes", "version")),
      !Catalog.standard.has(.dockershim, at: minor), !hasDirectory(spec, context)
    else { return }
    for (path, host) in context.hosts(of: spec, with: "runtime")
    where host.runtime.engine == .docker {
      context.error(
        path["engine"],
        "the kubelet of Kubernetes \(minor) can use Docker only through cri-dockerd, which Kubewright "
          + "cannot download: \(supply)"
      )
    }
  }

  private static let signingHelper = SpecRule(
    "Hybrid nodes with certificates need `aws_signing_helper` in a directory among `artifacts.sources`."
  ) { spec, context in
    let path = ControlPlaneRules.eks["hybrid"]
    guard spec.controlPlane.eks?.hybrid?.usesSystemsManager == false, context.isSound(path),
      !hasDirectory(spec, context)
    else { return }
    context.error(
      path,
      "hybrid nodes need aws_signing_helper, which Kubewright cannot download: \(supply)"
    )
  }
}
