// SPDX-License-Identifier: Apache-2.0

import Values

/// Images in CRI-O's store, which skopeo fills.
extension ContainerImage {
  /// The engine's name for `ContainerImage.engine`.
  package static let crio = "crio"

  /// The statements that copy the archive's images under all their names.
  var importingIntoCRIO: String {
    ([reference] + aliases).map { name in
      // Early releases of skopeo accept no name here, and need none for a single image.
      let source =
        "\(isOCILayout ? "oci" : "docker")-archive:\(archive)" + (aliases.isEmpty ? "" : ":\(name)")
      return "import_crio_image \(Shell.command([name, source, storageDriver])) || return 1\n"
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
