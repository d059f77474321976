// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

extension Draft {
  /// containerd also knows Docker Hub by the names of its servers.
  static func registryName(_ host: String) -> String {
    ["registry-1.docker.io", "index.docker.io"].contains(host) ? RegistrySpec.dockerHub : host
  }

  /// Returns the path of a registry's entry, which it adds if necessary.
  mutating func registry(_ host: String, from source: Source? = nil) -> SpecPath {
    let list = SpecPath("registries")
    let name = JSONValue.string(Self.registryName(host))
    var index = 0
    while let other = value(at: list[index]["name"]), other != name { index += 1 }
    set(list[index]["name"], name, from: source, .kept)
    return list[index]
  }
}
