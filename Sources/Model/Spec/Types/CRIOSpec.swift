// SPDX-License-Identifier: Apache-2.0

/// Settings for CRI-O only.
package struct CRIOSpec: Sendable, Equatable {
  package var source: CRIOSource
  /// The repository and signing key to use instead of the project's own.
  package var repository: RepositorySpec
  package var packages: [String]
  package var storageDriver: StorageDriver
  /// Registries to search, in this order, for unqualified image names.
  package var registries: [String]

  package init(
    source: CRIOSource = .repository,
    repository: RepositorySpec = RepositorySpec(),
    packages: [String] = ["cri-o"],
    storageDriver: StorageDriver = .overlay,
    registries: [String] = ["docker.io"]
  ) {
    self.source = source
    self.repository = repository
    self.packages = packages
    self.storageDriver = storageDriver
    self.registries = registries
  }
}

package enum CRIOSource: String, Sendable, CaseIterable, Codable {
  case repository
  case distribution
  case host
}

package struct RepositorySpec: Sendable, Equatable {
  /// The repository URL; nil for the CRI-O project's repository.
  package var url: String?
  /// The ASCII-armoured public key that signs the packages; nil: the key that the project publishes
  /// beside them.
  package var key: String?

  package init(url: String? = nil, key: String? = nil) {
    self.url = url
    self.key = key
  }
}

package enum StorageDriver: String, Sendable, CaseIterable, Codable {
  case overlay
  case btrfs
  case vfs
}
