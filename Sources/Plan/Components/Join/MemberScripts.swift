// SPDX-License-Identifier: Apache-2.0

package import Facts
import Resources
package import Spec
import Values

/// The scripts with which a member of an open group leaves, or is prepared for another setup.
package enum MemberScripts {
  /// The annotation of a Node whose machine has ended its pods to power off; it holds the boot ID.
  package static let notice: String = "kubewright/powered-off"

  /// The annotation of a member's Node that identifies the machine to which the Node belongs.
  package static let owner: String = "kubewright/machine"

  /// Returns the value of `owner` for a member.
  package static func machine(of member: HostSpec) -> String {
    Digest(of: member.ssh?.hostKey ?? "").hex
  }

  private static let endPods: String =
    Footprint.podUIDs + "\n" + Shell.library(PackageResources.end_pods_sh)

  /// Stops the kubelet for good, and fails unless all pods have ended.
  package static let retire: String = """
    # retire
    \(endPods)
    systemctl disable kubelet.service 2>/dev/null
    systemctl stop kubelet.service
    end_pods || { echo 'its kubelet or its pods still run' >&2; exit 1; }

    """

  /// Returns the script that sends the notice with the kubelet's certificate.
  ///
  /// NodeRestriction lets that certificate change no other Node.
  static func leave(as node: String) -> String {
    script(PackageResources.leave_sh, as: node, "annotation=\(notice)")
  }

  /// Returns the script that ends a member's pods when another machine may run them.
  ///
  /// Kubernetes cannot revoke a certificate, so a removed member can serve a Node of its name.
  static func fence(_ member: HostSpec, in networks: [CIDR]) -> String {
    let list: String = Shell.quote(networks.map(\.description).joined(separator: " "))
    let variables: String = "annotation=\(owner) machine=\(machine(of: member)) networks=\(list)"
    return script(PackageResources.fence_sh, as: member.name, variables)
  }

  private static func script(_ file: [UInt8], as node: String, _ variables: String) -> String {
    """
    # Written by kubewright.
    node=\(Shell.quote(node)) kubeconfig=\(Layout.kubeletKubeconfig)
    directory=\(MemberCredentials.directory) \(variables)
    \(endPods)

    \(Shell.library(PackageResources.node_request_sh))

    \(Shell.library(file))

    """
  }

  /// Returns a script that drops a wrong identity and the damaged lines of the manifest.
  ///
  /// Returns nil if both are sound, or belong to another cluster or format. The script changes only
  /// a machine that has been a member.
  package static func mend(
    manifest: String,
    identity: MachineIdentity?,
    of host: String,
    in cluster: String
  )
    -> String?
  {
    let header: String = Manifest.header(cluster: cluster)
    let lines: [String] = manifest.split(separator: "\n").map(String.init)
    let isOurs: Bool = (try? Manifest.parse(manifest))?.cluster == cluster
    guard !isOurs || identity?.host ?? host != host,
      lines.first == header || lines.first?.hasPrefix(header.prefix { $0 != " " }) != true
    else { return nil }
    let sound: [String] = lines.filter { (try? Manifest.parse("\(header)\n\($0)")) != nil }
    return """
      # mend
      [ -d \(MemberCredentials.directory) ] && cd \(HostScript.stateDirectory) || exit 0
      umask 077
      printf '%s\\n' \(Shell.command([header] + sound)) >manifest.new && mv -f manifest.new manifest && rm -f identity

      """
  }
}
