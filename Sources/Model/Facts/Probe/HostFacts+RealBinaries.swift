// SPDX-License-Identifier: Apache-2.0

extension HostFacts {
  /// Whether Kubewright mounts a directory of its own at /usr/local, because /usr is read-only.
  ///
  /// Once it is mounted, /usr/local is writable. If only /usr/local is read-only, the host's
  /// administrator manages it.
  package var mountsBinaries: Bool {
    let readOnly = Set(readOnlyFolders ?? [])
    return paths.contains(Probe.mountedBinaries)
      || readOnly.isSuperset(of: ["/usr/local/bin", "/usr"]) && !readOnly.contains("/opt")
  }
}
