// SPDX-License-Identifier: Apache-2.0

package import Resources

/// Preserves the addresses of running pods when an adopted node gets Kubewright's pod network.
///
/// The host-local plugin stores leases per network name, so under the new name it would assign
/// these addresses again. The leases are therefore copied. The plugin ignores those outside its
/// subnet, and frees the others when their pods end. Source: plugins/ipam/host-local/backend/disk
/// of containernetworking/plugins.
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
