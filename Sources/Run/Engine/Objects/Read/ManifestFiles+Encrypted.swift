// SPDX-License-Identifier: Apache-2.0

import Manifests
import Platform
import Values

extension ManifestFiles {
  /// Parses the objects in a file, and decrypts them unless an in-cluster operator does that.
  static func parse(_ stored: [UInt8], file: String) throws(Failure) -> (
    objects: [APIObject], faults: [Diagnostic]
  ) {
    let text = try UserFile.text(of: stored, path: file, what: "manifest")
    let written = ManifestReader.read(text: text, file: file)
    if let passed = written.objects.first(where: \.staysEncrypted) {
      guard let other = written.objects.first(where: { !$0.staysEncrypted && $0.hasEncryptedValue })
      else { return written }
      throw Failure(
        .invalidInput,
        "cannot decrypt \(other.title) in \(file)",
        why: "\(passed.title) in the same file must stay encrypted",
        remedy: "give each of them its own file"
      )
    }
    let opened = try SpecFile(stored: stored, path: file, what: "manifest")
    guard opened.isEncrypted else { return written }
    let found = ManifestReader.read(text: try opened.text(), file: file)
    let publicLines = NonSecretLines(of: written.objects.map(\.content))
    let objects = found.objects.map { object -> APIObject in
      var object = object
      object.content = object.content.merging(NonSecretLines.mark)
      object.publicLines = publicLines
      return object
    }
    return (objects, found.faults.map(\.withoutContent))
  }
}

extension APIObject {
  fileprivate var staysEncrypted: Bool {
    kind.hasSuffix("SopsSecret")
      || content["metadata"]?["annotations"]?["kubewright/keep-encrypted"] != nil
  }

  fileprivate var hasEncryptedValue: Bool {
    let text = String(decoding: content.encoded, as: UTF8.self)
    return SOPSFormat(of: text) != nil || SOPSFormat.strayLine(in: text) != nil
  }
}
