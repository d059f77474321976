// SPDX-License-Identifier: Apache-2.0

import Values

/// Finds failed image pulls in the logs of the kubelet and the container runtime.
struct ImageDiagnosis: LinkDiagnosis {
  let input: DiagnosisInput

  /// Images that the kubelet or the runtime could not pull, each once with the latest reason.
  var failures: [Failure] {
    var reasons: [(image: String, reason: String)] = []
    for line in evidence.kubelet.log + evidence.runtime.log {
      guard let image = PullError.image(inLog: line) else { continue }
      // A later line may only report the back-off before the next retry.
      let isReason = !line.contains("ImagePullBackOff")
      if let known = reasons.firstIndex(where: { $0.image == image }) {
        if isReason { reasons[known].reason = line }
      } else {
        reasons.append((image, line))
      }
    }
    return reasons.prefix(4).map { image, reason in
      let registry: String = ImageReference.registry(of: image)
      let isPause = image.contains("/pause")
      return finding(
        as: .step,
        "an image cannot be pulled from \(registry): \(image)"
          + (isPause ? ", which every pod needs" : ""),
        why: reason,
        remedy: registry.contains(".dkr.ecr.")
          ? "the node's role needs AmazonEC2ContainerRegistryReadOnly, and the host must reach the"
            + " registry and S3 (by NAT, or by the VPC endpoints ecr.api, ecr.dkr and s3)"
          : "check the image's name, and that the host reaches the registry, its proxy or its mirror"
            + (isPause ? "; or run `kubewright up`, which loads this image from an archive" : "")
      )
    }
  }
}
