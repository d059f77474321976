// SPDX-License-Identifier: Apache-2.0

import Values

/// Images in CRI-O's store, which skopeo fills.
extension ContainerImage {
  /// The engine's name for `ContainerImage.engine`.
  package static let crio = "crio"

  /// The statements that copy the archive's images under all their names.
  var importingIntoCRIO: String {
    let formats: [String] = isOCILayout.map { [$0 ? "oci" : "docker"] } ?? ["docker", "oci"]
    return ([reference] + aliases).map { name -> String in
      let attempts: [String] = formats.map { format -> String in
        // Early releases of skopeo accept no name here, and need none for a single image.
        let source: String = "\(format)-archive:\(archive)" + (aliases.isEmpty ? "" : ":\(name)")
        return "import_crio_image \(Shell.command([name, source, storageDriver]))"
      }
      return attempts.joined(separator: " || ") + " || return 1\n"
    }.joined()
  }

  static func removeFromCRIO(_ reference: String, driver: String) -> String {
    "remove_crio_image \(Shell.command([reference, driver])) || return 1\n"
  }

  static let observingCRIO = Shell.library(PackageResources.observe_crio_images_sh)

  static let functionsForCRIO = [
    observingCRIO,
    Shell.library(PackageResources.crio_images_sh),
  ]
}
