// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Components
import Spec
import TestSupport
import Transport
import Values

@testable import Engine

/// Workers of an EKS cluster with prepared answers.
struct EKSWorkers {
  var cluster = ClusterSpec(
    name: "workers",
    kubernetes: KubernetesSpec(version: KubernetesVersion(1, 33, 1)),
    controlPlane: ControlPlaneSpec(eks: EKSSpec()),
    hosts: []
  )
  var membership = EKSMembership(
    cluster: "prod",
    region: "eu-west-1",
    endpoint: "https://b",
    authority: ""
  )
  let fleet: Fleet

  init(_ transports: [ScriptedTransport] = []) {
    cluster.hosts = transports.map {
      HostSpec(name: $0.host, ssh: nil, nodeIP: IPAddress(raw: 1), roles: [.worker])
    }
    fleet = Fleet(
      members: zip(cluster.hosts, transports).map { Fleet.Member(spec: $0, transport: $1) }
    )
  }

  func stateReader(in scratch: Scratch) -> StateReader {
    StateReader(
      cluster: cluster,
      state: StateDirectory(besideSpec: "\(scratch.path)/cluster.yaml", cluster: cluster.name),
      fleet: fleet,
      artifacts: ArtifactStore(cache: scratch.path),
      events: { _ in },
      artifactEvents: { _ in }
    )
  }

  var clients: ClusterClients {
    ClusterClients(
      cluster: cluster,
      eks: EKSCredentials(membership, spec: EKSSpec()),
      forwards: PortForwards(fleet: fleet)
    )
  }
}
