// SPDX-License-Identifier: Apache-2.0

import Catalog
import Values

/// A place where binaries and images come from.
package enum ArtifactSource: Sendable, Equatable {
  /// The projects' own download sites, checked against their published digests.
  case published
  /// A mirror that serves the download sites' paths under one base URL.
  case mirror(String)
  /// A directory of binaries and image archives, which are used in place.
  case directory(String)
  /// A file that `kubewright artifacts bundle` wrote.
  case bundle(String)
  /// The running kubewright binary, by path, for hosts that need one.
  case own(String)
  /// Built on this machine from Debian's source package, or unpacked from its binary packages.
  case build

  /// The release of Kubernetes in Debian's source package.
  static let debianRelease = KubernetesVersion(1, 20, 2)

  /// The text for `StoredArtifact.source`.
  var label: String {
    switch self {
    case .published: "published"
    case .mirror(let base): "mirror \(base)"
    case .directory(let path): "folder \(path)"
    case .bundle(let path): "bundle \(path)"
    case .own: "this program"
    case .build: "build"
    }
  }

  /// The source's directory in the cache.
  var directoryName: String {
    switch self {
    case .published: "published"
    case .mirror(let base): "mirror-\(Digest(of: base).short)"
    case .directory(let path): "folder-\(Digest(of: path).short)"
    case .bundle(let path): "bundle-\(Digest(of: path).short)"
    case .own(let path): "own-\(Digest(of: path).short)"
    // Increase this number to invalidate all cached builds.
    case .build: "build-2"
    }
  }

  /// Whether files are downloaded from this source.
  var isSite: Bool {
    switch self {
    case .published, .mirror: true
    case .directory, .bundle, .own, .build: false
    }
  }

  /// Whether this source can have `name`.
  func offers(_ name: ArtifactName) -> Bool {
    switch self {
    // The projects publish images in registries, not as archives.
    case .published: name.software != nil
    case .mirror: !name.isSupplied
    case .build: name.isImage || [.kubernetes, .etcd, .cniPlugins].contains(name.software)
    case .directory, .bundle: true
    case .own: name == .kubewright
    }
  }
}

extension [ArtifactSource] {
  /// Whether these are the default sources, which apply if the spec lists none.
  ///
  /// With these sources, `build` is only a fallback for a Kubernetes release that cannot be
  /// downloaded.
  var areDefault: Bool { self == [.published, .build] }
}

/// Progress of an artifact store.
package enum ArtifactEvent: Sendable, Equatable {
  case started(stage: String)
  case progress(stage: String, done: Int, total: Int)
  case finished(stage: String, seconds: Double)
  case note(String)
}

package typealias ArtifactEventSink = @Sendable (ArtifactEvent) async -> Void
