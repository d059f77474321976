// SPDX-License-Identifier: Apache-2.0

import Values

/// The maximum number of pods on a node where each pod has a VPC address, with an explanation.
///
/// Source: awslabs/amazon-eks-ami, max-pods-calculator.sh and
/// nodeadm/internal/kubelet/eni_max_pods.go.
package struct MaxPods: Sendable, Equatable {
  /// The settings of the VPC CNI.
  package struct Settings: Sendable, Equatable {
    /// ENABLE_PREFIX_DELEGATION: interfaces have /28 prefixes of 16 addresses each.
    package var prefixDelegation: Bool
    /// AWS_VPC_K8S_CNI_CUSTOM_NETWORK_CFG: pods do not use the first interface.
    package var customNetworking: Bool
    package var cap: Cap

    package init(
      prefixDelegation: Bool = false,
      customNetworking: Bool = false,
      cap: Cap = .automatic
    ) {
      self.prefixDelegation = prefixDelegation
      self.customNetworking = customNetworking
      self.cap = cap
    }
  }

  /// Whether to apply Kubernetes' tested limits: 110 pods, or 250 above 30 vCPUs.
  package enum Cap: String, Sendable, CaseIterable {
    /// Caps only with prefix delegation. Without it, EKS's own nodes have no cap either, and a node
    /// nearly always runs out of addresses before it reaches the cap.
    case automatic
    case always
    case never
  }

  package let value: Int
  /// Each step of the calculation.
  package let explanation: [String]

  /// - Parameters:
  ///   - type: the instance type.
  ///   - settings: the settings of the VPC CNI.
  ///   - source: the source of the type's limits, for the explanation.
  /// - Throws: `Failure` (`preflight`) if the type does not support the settings.
  package init(_ type: InstanceType, _ settings: Settings = Settings(), source: String) throws {
    var lines = [
      "\(type.name): \(type.interfaces) network interfaces with"
        + " \(type.addressesPerInterface) IPv4 addresses each, \(type.vCPUs) vCPUs (\(source))"
    ]
    var interfaces = type.interfaces
    if settings.customNetworking {
      interfaces -= 1
      lines.append("custom networking: pods do not use the first interface, \(interfaces) are left")
      guard interfaces > 0 else {
        throw Failure(
          .preflight,
          "\(type.name) has one network interface, and custom networking leaves none for pods",
          remedy: "use a larger instance type, or turn off custom networking"
        )
      }
    }
    let secondary = type.addressesPerInterface - 1
    var value: Int
    if settings.prefixDelegation {
      guard type.takesPrefixes else {
        throw Failure(
          .preflight,
          "\(type.name) does not support prefix delegation, which needs a Nitro instance",
          remedy:
            "use a Nitro instance type; a cluster with IPv4 can also turn off prefix delegation"
        )
      }
      value = interfaces * secondary * 16 + 2
      lines.append(
        "prefix delegation: each address of an interface but the first becomes 16 (a /28 prefix)"
      )
      lines.append("\(interfaces) * (\(type.addressesPerInterface) - 1) * 16 + 2 = \(value)")
    } else {
      value = interfaces * secondary + 2
      lines.append("\(interfaces) * (\(type.addressesPerInterface) - 1) + 2 = \(value)")
    }
    lines.append("the 2 pods on the host's network are aws-node and kube-proxy")

    let limit = type.vCPUs > 30 ? 250 : 110
    if value > limit {
      let why = "\(limit) for \(type.vCPUs > 30 ? "more than" : "up to") 30 vCPUs"
      let applies =
        settings.cap == .always || (settings.cap == .automatic && settings.prefixDelegation)
      if applies {
        value = limit
        lines.append("capped at \(why)")
      } else {
        lines.append("not capped; EKS recommends at most \(why)")
      }
    }
    self.value = value
    explanation = lines
  }
}
