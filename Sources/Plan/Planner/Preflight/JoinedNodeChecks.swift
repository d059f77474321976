// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
import PKI
import Resources
import Values

/// Rejects changes to the node name, the cluster or the DNS server of a running EKS worker.
///
/// Its pods would stop without a drain, or no longer resolve services.
struct JoinedNodeChecks {
  /// A host whose kubelet has run.
  let host: HostState
  let membership: EKSMembership

  var faults: [Failure] { [otherCluster, otherName, otherDNS].compactMap(\.self) }

  /// The error if the host belongs to another EKS cluster.
  ///
  /// Both the endpoint and the CA must differ, because either one alone can change within a
  /// cluster.
  private var otherCluster: Failure? {
    guard let server = change(of: "server: ", in: "/etc/kubernetes/kubelet.conf"),
      let authority = contents(of: EKSKubeconfig.authorityPath),
      !TrustBundle(authority.old).overlaps(TrustBundle(authority.new))
    else { return nil }
    return Failure(
      .preflight,
      host: host.host,
      "belongs to a different EKS cluster, not \(membership.cluster) in \(membership.region)",
      why: "its API server is \(server.old), and that of \(membership.cluster) is \(server.new)",
      remedy:
        "use the AWS credentials (AWS_PROFILE) and the settings in controlPlane.eks with which "
        + "the host joined; to move it to this cluster, run `kubewright reset --host \(host.host)` "
        + "with those settings first"
    )
  }

  /// The error if the node would be renamed.
  ///
  /// EKS identifies an instance by its EC2 private DNS name, so a change to that name is allowed.
  /// So is a change to its ID, which only an instance gets that has not joined under another name.
  private var otherName: Failure? {
    guard let name = change(of: "--hostname-override=", in: "/kubelet.service") else { return nil }
    guard membership.hybrid == nil else { return otherHybridName(name.old, name.new) }
    guard InstanceIdentity.isPrivateDNSName(name.old), !InstanceIdentity.isPrivateDNSName(name.new),
      !InstanceID.matches(name.new)
    else { return nil }
    return Failure(
      .preflight,
      host: host.host,
      "its node \(name.old) would become \(name.new), which EKS does not accept",
      why:
        "this name is from the instance metadata, because EC2 did not return its private DNS name",
      remedy: "use AWS credentials with the permission ec2:DescribeInstances"
    )
  }

  private func otherHybridName(_ old: String, _ new: String) -> Failure? {
    // Registering again in AWS Systems Manager gives the host a new ID, so that change is allowed.
    let isRegistered = old.hasPrefix("mi-")
    guard !isRegistered || !new.hasPrefix("mi-") else { return nil }
    return Failure(
      .preflight,
      host: host.host,
      "its node \(old) would become \(new)",
      why: "pods cannot stay on a node that gets another name",
      remedy: "restore the host's name and controlPlane.eks.hybrid in the spec, or run `kubewright "
        + "reset -f OLD.yaml --host \(isRegistered ? host.host : old)` with the previous spec first"
    )
  }

  private var otherDNS: Failure? {
    guard membership.serviceNetwork == nil,
      let server = change(of: "clusterDNS:\n  - ", in: "/kubelet/config.yaml")
    else { return nil }
    return Failure(
      .preflight,
      host: host.host,
      "the service network of the cluster \(membership.cluster) is unknown",
      why: "pods on this host use the DNS server \(server.old), not \(server.new)",
      remedy: "set spec.controlPlane.eks.serviceCIDR to the network that contains this address"
    )
  }

  /// Returns the value after `key` in a file's current and desired contents; nil if the values are
  /// equal, or if either is missing.
  private func change(of key: String, in path: String) -> (old: String, new: String)? {
    func value(in text: [UInt8]) -> String? {
      let text = String(decoding: text, as: UTF8.self)
      return text.firstRange(of: key).map { range in
        TerminalText.escape(
          text[range.upperBound...].prefix { $0 != "\n" }.filter { !"\"\\ ".contains($0) }
        )
      }
    }
    guard let (old, new) = contents(of: path), let old = value(in: old), let new = value(in: new),
      old != new
    else { return nil }
    return (old, new)
  }

  /// Returns a file's current and desired contents; nil if they are equal.
  private func contents(of path: String) -> (old: [UInt8], new: [UInt8])? {
    for case .file(let file) in host.desired.map(\.resource) where file.path.hasSuffix(path) {
      // Contents are read only if they differ.
      return host.observed[file.id]?.content.map { ($0, file.bytes) }
    }
    return nil
  }
}
