// SPDX-License-Identifier: Apache-2.0

import Values

/// Finds failed image pulls in the logs of the kubelet and the container runtime.
struct ImageDiagnosis: LinkDiagnosis {
  let input: DiagnosisInput

  /// Images that the kubelet or the runtime could not pull, each once with the latest reason.
  var failures: [Failure] {
    var reasons: [(image: String, reason: String)] = []
    for line in evidence.kubelet.log + evidence.runtime.log {
      guard let image = Self.image(in: line) else { continue }
      // A later line may only report the back-off before the next retry.
      let isReason = !line.contains("ImagePullBackOff")
      if let known = reasons.firstIndex(where: { $0.image == image }) {
        if isReason { reasons[known].reason = line }
      } else {
        reasons.append((image, line))
      }
    }
    return reasons.prefix(4).map { image, reason in
      let isPause = image.contains("/pause")
      return finding(
        as: .step,
        "an image cannot be pulled from \(Self.registry(of: image)): \(image)"
          + (isPause ? ", which every pod needs" : ""),
        why: reason,
        remedy: Self.registry(of: image).contains(".dkr.ecr.")
          ? "the node's role needs AmazonEC2ContainerRegistryReadOnly, and the host must reach the"
            + " registry and S3 (by NAT, or by the VPC endpoints ecr.api, ecr.dkr and s3)"
          : "check the image's name, and that the host reaches the registry, its proxy or its mirror"
            + (isPause ? "; or run `kubewright up`, which loads this image from an archive" : "")
      )
    }
  }

  /// Returns the image if the log line reports a failed pull.
  private static func image(in line: String) -> String? {
    let isFault =
      line.contains("ailed to pull") || line.contains("ErrImagePull")
      || line.contains("ImagePullBackOff") || line.contains("failed to get sandbox image")
      || line.contains("PullImage") && line.contains("failed")
    guard isFault else { return nil }
    let text = line.replacing("\\", with: "")
    let places = [
      "get sandbox image \"", "pulling image \"", "pull image \"", "image=\"", "PullImage \"",
      "unpack image \"", "resolve reference \"",
    ]
    for place in places {
      guard let range = text.ranges(of: place).first else { continue }
      let name = String(text[range.upperBound...].prefix { $0 != "\"" })
      if !name.isEmpty, name.utf8.count < 256, !name.contains(" ") { return name }
    }
    return nil
  }

  /// Returns the image's registry, which is `docker.io` if the name has none.
  private static func registry(of image: String) -> String {
    let first = image.split(separator: "/").first.map(String.init) ?? ""
    let isHost = first.contains(".") || first.contains(":") || first == "localhost"
    return image.contains("/") && isHost ? first : "docker.io"
  }
}
