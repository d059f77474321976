// SPDX-License-Identifier: Apache-2.0

import Values

/// A client for EC2: instances and instance types.
package struct EC2: Sendable {
  let client: ServiceClient

  /// The details of an instance that a node needs.
  package struct Instance: Sendable, Equatable {
    package let id: String
    /// The name that EKS expects for the node.
    package let privateDNSName: String
    package let tags: [String: String]
  }

  /// Returns an instance, or nil if EC2 does not know it.
  /// - Throws: `ServiceError`, `Failure`.
  package func instance(_ id: String) async throws -> Instance? {
    do {
      return try await instances([.init("InstanceId.1", id)]).first { $0.id == id }
    } catch let error as ServiceError where error.reason == .notFound {
      return nil
    }
  }

  /// Returns the instances that EC2 knows.
  /// - Throws: `ServiceError`, `Failure`.
  package func instances(_ ids: [String]) async throws -> [Instance] {
    var found: [Instance] = []
    // Use a filter, which takes up to 200 values, because a plain list of IDs fails the whole
    // request if one ID is unknown.
    for chunk in ids.chunks(of: 200) {
      let values = chunk.enumerated().map {
        HTTPRequest.Field("Filter.1.Value.\($0.offset + 1)", $0.element)
      }
      found += try await instances([.init("Filter.1.Name", "instance-id")] + values)
    }
    return found
  }

  /// Returns the instances, but waits up to a minute until EC2 has a name for each of `awaited`.
  ///
  /// Shortly after its launch, an instance may be unknown or have an empty name.
  /// - Throws: `ServiceError`, `Failure`.
  package func instances(_ ids: [String], naming awaited: Set<String>) async throws -> [Instance] {
    for _ in 0..<20 {
      let found = try await instances(ids)
      if awaited.isSubset(of: found.filter { !$0.privateDNSName.isEmpty }.map(\.id)) {
        return found
      }
      try await client.system.timing.sleep(.seconds(3))
    }
    return try await instances(ids)
  }

  private func instances(_ parameters: [HTTPRequest.Field]) async throws -> [Instance] {
    try await client.query("DescribeInstances", parameters).items(of: "reservationSet")
      .flatMap { $0.items(of: "instancesSet") }.map(Instance.init)
  }

  /// Returns the named instance types, or all types of the region.
  /// - Throws: `ServiceError`, `Failure`.
  package func instanceTypes(_ names: [String] = []) async throws -> [InstanceType] {
    let filter = names.enumerated().map {
      HTTPRequest.Field("InstanceType.\($0.offset + 1)", $0.element)
    }
    var types: [InstanceType] = []
    var token: String?
    for _ in 0..<100 {
      // EC2 accepts either a page size or names.
      let page: [HTTPRequest.Field] = names.isEmpty ? [.init("MaxResults", "100")] : []
      let answer = try await client.query(
        "DescribeInstanceTypes",
        filter + page + (token.map { [.init("NextToken", $0)] } ?? [])
      )
      types += try answer.items(of: "instanceTypeSet").compactMap(InstanceType.init)
      token = answer["nextToken"]?.text
      if token?.isEmpty ?? true { return types }
    }
    throw Failure(.step, "ec2:DescribeInstanceTypes returned more than 100 pages")
  }
}

extension EC2.Instance {
  fileprivate init(_ answer: XMLElement) throws {
    id = try answer.text(of: "instanceId")
    privateDNSName = answer["privateDnsName"]?.text ?? ""
    tags = Dictionary(
      try answer.items(of: "tagSet").map { (try $0.text(of: "key"), $0["value"]?.text ?? "") },
      uniquingKeysWith: { first, _ in first }
    )
  }
}

extension InstanceType {
  /// Returns nil for an instance type without network information.
  fileprivate init?(_ answer: XMLElement) throws {
    guard let network = answer["networkInfo"],
      let addresses = network.number("ipv4AddressesPerInterface"),
      let vCPUs = answer["vCpuInfo"]?.number("defaultVCpus")
    else { return nil }
    // Pods get addresses only from the default network card.
    let card = network.items(of: "networkCards")
      .first { $0.number("networkCardIndex") == network.number("defaultNetworkCardIndex") ?? 0 }
    guard let interfaces = (card ?? network).number("maximumNetworkInterfaces") else { return nil }
    self.init(
      name: try answer.text(of: "instanceType"),
      interfaces: interfaces,
      addressesPerInterface: addresses,
      vCPUs: vCPUs,
      takesPrefixes: answer["hypervisor"]?.text == "nitro" || answer["bareMetal"]?.text == "true"
    )
  }
}
