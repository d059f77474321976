// SPDX-License-Identifier: Apache-2.0

package import Resources

/// The addresses of the pods that run when an adopted node gets Kubewright's pod network.
///
/// host-local keeps a directory of leases for each network's name, and would assign them again. It
/// ignores copies outside its subnet, and frees the others when their pods end.
/// Source: plugins/ipam/host-local/backend/disk of containernetworking/plugins.
package enum ExistingPodIPs {
  private static let directory: String = "/var/lib/cni/networks"

  /// Returns the change with a prior step that copies the leases, if it installs the pod network.
  package static func keeping(in change: Change) -> Change {
    guard change.action == .create, change.id.kind == File.kind,
      change.id.name.hasSuffix(InstalledPodNetwork.configuration)
    else { return change }
    var change: Change = change
    change.preparation = """
      for lease in \(directory)/*/[0-9a-f]*[.:]*; do
        [ ! -e "\(directory)/kubewright/${lease##*/}" ] && [ -f "$lease" ] || continue
        mkdir -p \(directory)/kubewright || return 1
        cp "$lease" \(directory)/kubewright || [ ! -e "$lease" ] || return 1
      done

      """
    return change
  }
}
