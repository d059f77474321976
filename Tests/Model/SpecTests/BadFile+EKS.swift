// SPDX-License-Identifier: Apache-2.0

extension BadFile {
  private static let workers = """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: demo}
    spec:
      kubernetes: {version: v1.30.4}
      controlPlane:
        eks: {cluster: production}
      hosts:
        - name: a

    """

  private static let hybrid = """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: demo}
    spec:
      controlPlane:
        eks:
          cloudProvider: external
          hybrid:
            trustAnchorARN: arn:aws:rolesanywhere:eu-west-1:123456789012:trust-anchor/1
            profileARN: arn:aws:rolesanywhere:eu-west-1:123456789012:profile/2
            roleARN: arn:aws:iam::123456789012:role/nodes
            certificates: certificates
      hosts:
        - name: a

    """

  private static func edited(_ name: String, _ edits: [(String, String)], _ expected: [String])
    -> Self
  {
    var text = workers
    for (old, new) in edits { text = text.replacing(old, with: new, maxReplacements: 1) }
    return Self(name, text: text, expected: expected)
  }

  /// Files that join a cluster of EKS.
  static let eks: [Self] = [
    edited(
      "our own control plane without addresses and roles",
      [("    eks: {cluster: production}", "    extraSANs: [a.b]")],
      [
        "c.yaml:9:7: error: spec.hosts[0].nodeIP: is missing: a host without ssh is this machine, and needs nodeIP or nodeInterface",
        "c.yaml:9:7: error: spec.hosts[0].roles: is missing",
      ]
    ),
    edited(
      "an endpoint and EKS",
      [("    eks:", "    endpoint: a.b\n    eks:")],
      [
        "c.yaml:8:10: error: spec.controlPlane.eks: cannot be combined with controlPlane.endpoint: EKS has its own endpoint"
      ]
    ),
    edited(
      "a zone for a region, a role and a pod network of its own",
      [
        ("production}", "production, region: eu-west-1a}"),
        ("- name: a", "- name: a\n      roles: [worker, etcd]"),
        ("  hosts:", "  network: {cni: {type: bridge}, podCIDR: 10.1.0.0/16}\n  hosts:"),
      ],
      [
        "c.yaml:7:40: error: spec.controlPlane.eks.region: is an availability zone; did you mean 'eu-west-1'?",
        "c.yaml:8:25: error: spec.network.cni.type: EKS installs the pod network with its DaemonSet aws-node (allowed: none)",
        "c.yaml:8:43: warning: spec.network.podCIDR: has no effect: EKS runs the control plane and its add-ons",
        "c.yaml:11:14: error: spec.hosts[0].roles: EKS runs the control plane: hosts can only be workers (allowed: worker)",
      ]
    ),
    edited(
      "an EC2 endpoint that the kubelet cannot use",
      [
        ("v1.30.4", "v1.13.4"),
        ("production}", "production, endpoints: {ec2: \"https://ec2.example\"}}"),
      ],
      [
        "c.yaml:7:49: error: spec.controlPlane.eks.endpoints.ec2: the kubelet of Kubernetes 1.13 can use only the region's EC2 endpoint: remove this key, or use 1.14 or later"
      ]
    ),
    edited(
      "a cloud provider that the kubelet does not have, and a key for a certificate",
      [
        (
          "production}",
          "production, cloudProvider: in-tree, certificateAuthority: \"-----BEGIN PRIVATE KEY-----\"}"
        )
      ],
      [
        "c.yaml:7:47: error: spec.controlPlane.eks.cloudProvider: the kubelet of Kubernetes 1.30 has no in-tree cloud provider: 1.26 is the last with one (allowed: external)",
        "c.yaml:7:78: error: spec.controlPlane.eks.certificateAuthority: is a private key: give the certificate",
      ]
    ),
    Self(
      "a hybrid node without its cluster, address and program",
      text: hybrid,
      expected: [
        "c.yaml:7:7: error: spec.controlPlane.eks.cluster: is missing: hybrid nodes have no tag that names it",
        "c.yaml:7:22: warning: spec.controlPlane.eks.cloudProvider: has no effect: hybrid nodes are not EC2 instances",
        "c.yaml:9:9: error: spec.controlPlane.eks.hybrid: hybrid nodes need aws_signing_helper, which Kubewright cannot download: copy the binaries to a directory as ARCH/NAME (amd64/cri-dockerd) and add {directory: PATH} to spec.artifacts.sources",
        "c.yaml:14:7: error: spec.hosts[0].nodeIP: is missing: it is an IP address, such as 192.0.2.11",
      ]
    ),
    Self(
      "a hybrid node with a session for a role, and a pod network of its own",
      text:
        hybrid
        .replacing("cloudProvider: external", with: "cluster: production")
        .replacing("arn:aws:iam::123456789012:role/nodes", with: "arn:aws:sts::1:x")
        .replacing(
          "  hosts:",
          with: "  artifacts: {sources: [{directory: programs}]}\n"
            + "  network: {cni: {type: bridge}}\n  hosts:"
        )
        .replacing("- name: a", with: "- name: a\n      nodeIP: 10.96.0.7"),
      expected: [
        "c.yaml:11:18: error: spec.controlPlane.eks.hybrid.roleARN: 'arn:aws:sts::1:x' is not the ARN of a role, such as arn:aws:iam::123456789012:role/hybrid-nodes",
        "c.yaml:14:25: error: spec.network.cni.type: you install the pod network of hybrid nodes in the cluster, such as Cilium (allowed: none)",
      ]
    ),
    Self(
      "a hybrid node with a part of the keys for IAM Roles Anywhere",
      text:
        hybrid
        .replacing("cloudProvider: external", with: "cluster: production")
        .replacing(
          "trustAnchorARN: arn:aws:rolesanywhere:eu-west-1:123456789012:trust-anchor/1\n        ",
          with: ""
        )
        .replacing("- name: a", with: "- name: a\n      nodeIP: 10.0.0.7"),
      expected: [
        "c.yaml:9:9: error: spec.controlPlane.eks.hybrid.trustAnchorARN: is missing: IAM Roles Anywhere needs trustAnchorARN, profileARN and certificates; AWS Systems Manager needs none of them"
      ]
    ),
    Self(
      "a hybrid node in AWS Systems Manager, which needs an address but no program",
      text: """
        apiVersion: kubewright/v1alpha1
        kind: Cluster
        metadata: {name: demo}
        spec:
          controlPlane:
            eks: {cluster: production, hybrid: {roleARN: "arn:aws:iam::123456789012:role/nodes"}}
          hosts:
            - name: a

        """,
      expected: [
        "c.yaml:8:7: error: spec.hosts[0].nodeIP: is missing: it is an IP address, such as 192.0.2.11"
      ]
    ),
  ]
}
