// SPDX-License-Identifier: Apache-2.0

import Components
import Facts
package import Spec
package import Values

extension HostSample {
  private static let home: String = "home=/var/lib/kubewright\n"
  private static let functions: String =
    home + Shell.library(PackageResources.sample_sh) + "\n"
    + RuntimePrograms.functions + "\n" + Shell.library(PackageResources.probes_sh)

  private static func directories(of host: HostSpec) -> [String] {
    let engine: String = host.runtime.engine == .crio ? "containers" : host.runtime.engine.rawValue
    let ofEtcd: [String] = ["/var/lib/etcd", HostSnapshot.directory]
    let ofNode: [String] = ["kubelet", engine, "cni"].map { "/var/lib/\($0)" }
    return (host.roles.contains(.etcd) ? ofEtcd : []) + (host.roles.contains(.worker) ? ofNode : [])
      + ["/var/log", "/run"]
  }

  /// Returns the start of the sample's script, which is enough to tell whether the host `hangs`.
  package static func script(forHangsOn host: HostSpec, limit: Duration) -> String {
    """
    \(functions)
    limit=\(limit.components.seconds)
    find_stuck
    \(Shell.command(["find_hung"] + directories(of: host)))
    """
  }

  /// Returns the script; a service that takes longer than `limit` counts as unresponsive.
  package static func script(for host: HostSpec, in cluster: ClusterSpec, limit: Duration) -> String
  {
    var units = cluster.services(on: host).map(\.unit)
    let directories: [String] = Self.directories(of: host)
    var programs: [String] = ["systemctl"]
    var certificates: [String] = []
    var others = ["network", "installed"]
    if host.roles.contains(.etcd) {
      units.append(EtcdSnapshots.service)
      certificates += ["peer", "server"].map { "/etc/etcd/pki/\($0).crt" }
      others += ["etcd_files \(HostSnapshot.directory)", "slow_syncs 5 && slow_syncs 1"]
    }
    if cluster.offsite != nil { others.append("offsite_copies") }
    if host.roles.contains(.controlPlane) {
      certificates += [
        "apiserver", "apiserver-etcd-client", "apiserver-kubelet-client", "front-proxy-client",
      ].map { "/etc/kubernetes/pki/\($0).crt" }
      others.append("token_key")
    }
    if host.roles.contains(.worker) {
      programs +=
        ["mount", "umount", "iptables", "iptables-save", "iptables-restore"]
        + RuntimePrograms.packaged(on: host)
      if !host.runtime.handlers.isEmpty {
        let named: [String] = host.runtime.handlers.compactMap(\.runtime)
        others.append(Shell.command(["attempt", "handlers", "try_handlers"] + named))
      }
      others += ["try_mounts"] + (host.runtime.engine == .containerd ? ["sandbox_image"] : [])
      if cluster.manages(.podNetwork) {
        others += cluster.network.podCIDRs.all.map { "pod_routes \($0)" } + ["sandboxes"]
      }
      // The kubelets of EKS renew their own certificates, and may reach the API through a proxy.
      if cluster.manages(.keys) {
        certificates.append("/var/lib/kubelet/pki/kubelet.crt")
        others += ["api_link", "dns_pods"]
      }
    }
    others.append(Shell.command(["attempt", "programs", "try_programs"] + programs))
    let writes: [String] = directories.map { path in
      Shell.command(["try_write", String(path.suffix(12)), path])
    }
    let jobs: [String] =
      writes + units.map { Shell.command(["service", $0]) } + others
      + [Shell.command(["disks"] + directories)]
    // The jobs run in parallel. Each writes short, whole lines, so that their output does not
    // interleave.
    return """
      \(script(forHangsOn: host, limit: limit))
      machine
      \(Shell.command(["certificates"] + certificates))
      \(jobs.map { "\($0) &\n" }.joined())wait
      \(RebootReason.script)
      """
  }

  /// Returns a script that prints the index of each of the `paths` that does not exist.
  package static func script(forMissing paths: [String], limit: Duration) -> String {
    """
    \(functions)
    limit=\(max(1, limit.components.seconds))
    find_stuck
    \(Shell.command(["try_volumes"] + paths))
    """
  }

  /// Returns a script that prints the last errors of units, each line after its unit's name.
  package static func script(forLogsOf units: [String]) -> String {
    functions + "\n" + units.map { Shell.command(["errors", $0]) + "\n" }.joined()
  }

  /// Returns a script whose lines `HostChanges` reads, each after the word `changed`.
  package static func script(
    forChangesOn host: HostSpec,
    in cluster: ClusterSpec,
    towards addresses: [IPAddress] = []
  ) -> String {
    let units: [String] = cluster.services(on: host).map(\.unit)
    return home + Shell.library(PackageResources.changes_sh)
      + "\n\(Shell.command(["changes"] + units))\n"
      + (addresses.isEmpty
        ? "" : Shell.command(["network_state"] + addresses.map(\.description)) + "\n")
  }
}
