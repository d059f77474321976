// SPDX-License-Identifier: Apache-2.0

/// A resource of any kind; each kind has its own type.
///
/// It is indirect, because plans copy resources much more often than they make them.
package indirect enum Resource: Sendable, Equatable {
  case file(File)
  case directory(Directory)
  case link(Link)
  case block(ManagedBlock)
  case sysctl(Sysctl)
  case kernelModule(KernelModule)
  case package(Package)
  case keptPackages(ManualPackageMarks)
  case aptKey(AptKey)
  case rpmKey(RPMKey)
  case binary(Binary)
  case unpacked(UnpackedArchive)
  case requiredBinary(RequiredBinary)
  case programs(PackagedPrograms)
  case user(SystemUser)
  case authorizedKey(AuthorizedKey)
  case swap(SwapOff)
  case image(ContainerImage)
  case unit(Unit)
  case footprint(Footprint)
  case absence(AbsentFile)
  case firewalld(FirewalldPolicies)
  case firewalldDirect(FirewalldDirect)
  case staticPod(StaticPod)
  case etcdData(EtcdData)
  case flashImage(FlashImage)
  case memoryMount(MemoryMount)

  /// The wrapped resource.
  package var body: any HostResource {
    switch self {
    case .file(let value): value
    case .directory(let value): value
    case .link(let value): value
    case .block(let value): value
    case .sysctl(let value): value
    case .kernelModule(let value): value
    case .package(let value): value
    case .keptPackages(let value): value
    case .aptKey(let value): value
    case .rpmKey(let value): value
    case .binary(let value): value
    case .unpacked(let value): value
    case .requiredBinary(let value): value
    case .programs(let value): value
    case .user(let value): value
    case .authorizedKey(let value): value
    case .swap(let value): value
    case .image(let value): value
    case .unit(let value): value
    case .footprint(let value): value
    case .absence(let value): value
    case .firewalld(let value): value
    case .firewalldDirect(let value): value
    case .staticPod(let value): value
    case .etcdData(let value): value
    case .flashImage(let value): value
    case .memoryMount(let value): value
    }
  }

  package var id: ResourceID {
    // Fast path: most resources are files, and `body` would copy them.
    if case .file(let file) = self { file.id } else { body.id }
  }

  package var reason: String { body.reason }

  /// Returns the resource with the host's current contents and mode, if `File.previous` and
  /// `File.previousMode` accept them.
  package func keeping(_ observed: Observation?) -> Resource {
    if case .file(let file) = self, !file.previous.isEmpty || file.previousMode != nil {
      .file(file.keeping(observed))
    } else {
      self
    }
  }
}

/// Identifies a resource on its host: `file:/etc/kubernetes/pki/ca.crt`, `unit:kubelet.service`.
package struct ResourceID: Sendable, Hashable, Comparable, Codable, CustomStringConvertible {
  package let kind: String
  package let name: String

  package init(kind: String, name: String) {
    self.kind = kind
    self.name = name
  }

  package init?(_ text: String) {
    guard let colon = text.utf8.firstIndex(of: UInt8(ascii: ":")) else { return nil }
    kind = String(text[..<colon])
    name = String(text[text.utf8.index(after: colon)...])
  }

  package var description: String { "\(kind):\(name)" }

  package func hash(into hasher: inout Hasher) { hasher.combine(name) }

  package static func < (left: Self, right: Self) -> Bool {
    (left.kind, left.name) < (right.kind, right.name)
  }
}
