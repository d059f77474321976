// SPDX-License-Identifier: Apache-2.0

package import Values

extension AnsibleInventory {
  /// Without `--export`, a listing repeats the variables of a group for each of its hosts.
  package static let exportAdvice: String =
    "with Ansible, write a shorter listing with `ansible-inventory --list --export`"

  /// Reads a file that may be a listing, and adds the workaround to errors about the size limit.
  package static func advisingExport<Content>(_ read: () throws -> Content) throws -> Content {
    do {
      return try read()
    } catch var failure as Failure where failure.why?.hasSuffix(Limit.spec.text) == true {
      failure.remedy = "check that it is the right file; \(exportAdvice) (docs/limits.md)"
      throw failure
    }
  }
}

extension Diagnostic {
  /// Whether the diagnostic says that a file exceeds a `Limit`.
  package var isAboutALimit: Bool { message.hasSuffix("(docs/limits.md)") }
}
