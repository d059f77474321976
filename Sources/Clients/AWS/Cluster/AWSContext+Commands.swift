// SPDX-License-Identifier: Apache-2.0

package import Values

extension AWSContext {
  /// Makes a token for `cluster` with our credentials, or with those of `role` (`--role-arn`).
  ///
  /// This needs no request unless credentials must be fetched.
  ///
  /// - Throws: `ServiceError`, `Failure`.
  package func token(cluster: String, role: String? = nil) async throws -> EKSToken {
    guard !cluster.isEmpty, cluster.utf8.count <= 100,
      cluster.utf8.allSatisfy({ (0x21...0x7e).contains($0) })
    else {
      throw Failure(
        .invalidInput,
        "the name of the EKS cluster is empty, too long or has invalid characters"
      )
    }
    let region = try await region().value
    let client = try ServiceClient(
      .sts,
      in: region,
      credentials: credentials,
      system: system
    )
    let signer =
      if let role {
        // awscli uses this session name, and policies may require it.
        try await STS(client: client).assume(
          STS.Role(arn: role, sessionName: "EKSGetTokenAuth"),
          origin: "the role \(role)"
        )
      } else {
        try await credentials.current()
      }
    // The token is a presigned STS request that the EKS control plane sends. EKS accepts only the
    // standard STS host names, not those of VPC endpoints.
    let own = Service.sts.ownEndpoint(in: region, system.environment)
    return EKSToken(
      cluster: cluster,
      region: region,
      endpoint: client.endpoint.host.contains(".vpce.") ? own : client.endpoint,
      credentials: signer,
      at: system.timing.now()
    )
  }

  /// Returns the output of `kubewright eks token`, and a warning for standard error.
  /// - Throws: the errors of `token`.
  package func execCredential(
    cluster: String,
    role: String? = nil
  ) async throws -> (json: Sensitive, warning: String?) {
    let info = ExecInfo(system.environment["KUBERNETES_EXEC_INFO"])
    let token = try await token(cluster: cluster, role: role)
    return (ExecCredential(token, apiVersion: info.apiVersion).json, info.warning)
  }

  /// Where the limits of an instance type come from.
  package enum TypeSource: String, Sendable, CaseIterable {
    /// The embedded table, and EC2 for types that it lacks.
    case automatic
    /// Only the embedded table, without a request.
    case table
    /// Only EC2.
    case ec2
  }

  /// Returns the maximum number of pods for an instance type, by default the type of this instance.
  ///
  /// - Throws: `Failure` (`preflight`) for an unknown type; `ServiceError`.
  package func maxPods(
    instanceType: String? = nil,
    settings: MaxPods.Settings = .init(),
    source: TypeSource = .automatic
  ) async throws -> MaxPods {
    let name: String
    if let instanceType {
      name = instanceType
    } else if let found = try await instance()?.instanceType {
      name = found
    } else {
      throw Failure(
        .preflight,
        "the instance type is not set, and this machine is not an EC2 instance",
        remedy: "pass --instance-type TYPE"
      )
    }
    let table = try InstanceTypeTable.embedded
    if source != .ec2, let type = table[name] {
      return try MaxPods(type, settings, source: InstanceTypeTable.provenance)
    }
    if source != .table {
      do {
        if let type = try await ec2(try await region().value).instanceTypes([name]).first {
          return try MaxPods(type, settings, source: "ec2:DescribeInstanceTypes")
        }
      } catch let error as ServiceError where error.code == "InvalidInstanceType" {
        throw Self.unknown(name, table, asked: true)
      } catch let failure as Failure where source == .automatic && failure.kind != .internalError {
        var unknown = Self.unknown(name, table, asked: false)
        unknown.why =
          "the request to EC2 failed: \(failure.what)\(failure.why.map { ": \($0)" } ?? "")"
        throw unknown
      }
    }
    throw Self.unknown(name, table, asked: source != .table)
  }

  /// Returns a new table of the region's instance types, from EC2.
  /// - Throws: `ServiceError`, `Failure`.
  package func instanceTypeTable() async throws -> InstanceTypeTable {
    InstanceTypeTable(try await ec2(try await region().value).instanceTypes())
  }

  static func unknown(_ name: String, _ table: InstanceTypeTable, asked: Bool) -> Failure {
    let near = NearestSpelling.of(name, among: table.all.map(\.name))
    let remedy =
      asked
      ? "EC2 does not know it in this region either: set maxPods in the spec"
      : "provide credentials that allow ec2:DescribeInstanceTypes, or set maxPods in the spec"
    return Failure(
      .preflight,
      "the instance type \(name) is not in the table (\(InstanceTypeTable.provenance))",
      remedy: (near.map { "did you mean \($0)? " } ?? "") + remedy
    )
  }
}
