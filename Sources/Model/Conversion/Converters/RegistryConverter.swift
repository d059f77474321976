// SPDX-License-Identifier: Apache-2.0

import Spec
import Values

/// Adds image registries to a draft.
enum RegistryConverter {
  /// Returns a registry's canonical name; containerd also accepts Docker Hub's server names.
  static func registryName(_ host: String) -> String {
    ["registry-1.docker.io", "index.docker.io"].contains(host) ? RegistrySpec.dockerHub : host
  }

  /// Returns the path of a registry's entry, and adds the entry if necessary.
  static func registry(_ host: String, from source: Source? = nil, in draft: inout SpecDraft)
    -> SpecPath
  {
    let list = SpecPath("registries")
    let name = JSONValue.string(registryName(host))
    var index = 0
    while let other = draft.value(at: list[index]["name"]), other != name { index += 1 }
    draft.set(list[index]["name"], name, from: source, .kept)
    return list[index]
  }
}
