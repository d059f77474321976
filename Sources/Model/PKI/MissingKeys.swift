// SPDX-License-Identifier: Apache-2.0

/// The remedy shared by all errors about missing keys.
package enum MissingKeys {
  package static let remedy: String = """
    if the cluster already exists, use the spec beside its .kubewright directory
      with shared state, run `kubewright state pull`
      with a backup since the last rotation, run `kubewright restore BACKUP --keys-only`
      with SSH alone, run `kubewright state recover`, which replaces the CAs
    """
}
