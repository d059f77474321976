// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Values

/// Leaves the network interfaces and addresses of an EC2 worker's pods to the VPC CNI.
///
/// The CNI attaches interfaces to the instance, and gives their secondary addresses to pods. Stock
/// images configure both as the host's own.
///
/// Source: awslabs/amazon-eks-ami, templates/al2023 and al2 install-worker.sh; kubernetes/kops,
/// nodeup/pkg/model/networking/eni_networking.go.
enum VPCNetwork: Component {
  private static let unit = "kubewright-vpc-network.service"
  private static let script = "/usr/local/libexec/kubewright-vpc-network"
  private static let dhcpScript = "/usr/local/libexec/kubewright-vpc-dhcp"

  static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard let eks = context.eks, eks.hybrid == nil, let instance = context.facts.instance else {
      return []
    }
    let installed = InterfaceManager.allCases.filter { context.facts.paths.contains($0.path) }
    let files =
      installed.flatMap { turningOff($0, address: instance.address) } + [
        macAddresses,
        binary(
          script,
          PackageResources.vpc_network_sh,
          reason: "Makes the running system release the interfaces and addresses of pods."
        ),
        unitFile(address: instance.address),
      ]
    let running = Unit(
      name: unit,
      dependsOn: files.dependencies,
      reloads: true,
      check: script,
      reason: "Only the VPC CNI configures the interfaces that it attaches."
    )
    return (files + [.unit(running)]).staged(.workers)
  }

  private static func turningOff(_ manager: InterfaceManager, address: IPAddress) -> [Resource] {
    switch manager {
    case .ec2NetUtils:
      skipping(
        [manager.rawValue, "refresh-policy-routes@.service"],
        reason: "amazon-ec2-net-utils would give the addresses of pods to the host."
      )
    case .ec2NetScripts:
      skipping(
        [manager.rawValue, "ec2net-scan.service"],
        reason: "ec2-net-utils would configure the interfaces of the VPC CNI."
      ) + [
        .absence(
          AbsentFile(
            path: "/etc/dhcp/dhclient.d/ec2dhcp.sh",
            reason: "It would give the addresses of pods to the host with each DHCP lease."
          )
        )
      ]
    case .nmCloudSetup:
      skipping(
        [manager.rawValue],
        reason: "nm-cloud-setup would add routing rules for the addresses of pods."
      )
    case .networkManager:
      [
        binary(
          dhcpScript,
          PackageResources.vpc_dhcp_sh,
          reason: "NetworkManager would run DHCP on the interfaces of the VPC CNI."
        ),
        file(
          "\(UnitFile.directory)/\(unit).d/80-kubewright.conf",
          """
          [Service]
          ExecStart=\(dhcpScript) start \(address)
          ExecReload=\(dhcpScript) start \(address)
          ExecStop=\(dhcpScript) stop
          """,
          reason: "Runs the script for NetworkManager too."
        ),
      ]
    case .cloudInit:
      [
        file(
          "/etc/cloud/cloud.cfg.d/99-kubewright-hotplug.cfg",
          "updates:\n  network:\n    when: [boot-new-instance]",
          reason: "cloud-init would configure the network again for each interface of the VPC CNI."
        )
      ]
    case .cloudNetconfig:
      // Source: SUSE-Enceladus/cloud-netconfig, README.md.
      [
        file(
          "/etc/default/cloud-netconfig",
          "CLOUD_NETCONFIG_MANAGE=\"no\"",
          reason: "cloud-netconfig would give the addresses of pods to the host."
        )
      ]
    }
  }

  /// Returns drop-ins with which systemd skips these services.
  ///
  /// Their timers keep running, so the services work again as soon as `reset` removes the drop-ins.
  /// Masking the services would also break their packages' scripts, which start them at each
  /// update.
  private static func skipping(_ services: [String], reason: String) -> [Resource] {
    services.map { service in
      let path = "\(UnitFile.directory)/\(service).d/80-kubewright.conf"
      return file(path, "[Unit]\nConditionPathExists=!\(path)", reason: reason)
    }
  }

  /// A link file that keeps udev from changing the MAC addresses of veth interfaces.
  ///
  /// Before release 1.20.1, the VPC CNI gives each pod a static ARP entry, which such a change
  /// breaks.
  private static let macAddresses = file(
    "/etc/systemd/network/70-kubewright-pods.link",
    "[Match]\nDriver=veth\n\n[Link]\nMACAddressPolicy=none",
    reason: "udev would change the MAC addresses by which pods reach the host."
  )

  private static func unitFile(address: IPAddress) -> Resource {
    file(
      "\(UnitFile.directory)/\(unit)",
      """
      [Unit]
      Description=Network interfaces of the VPC CNI
      After=network.target
      Before=kubelet.service

      [Service]
      Type=oneshot
      RemainAfterExit=yes
      ExecStart=\(script) start \(address)
      ExecReload=\(script) start \(address)
      ExecStop=\(script) stop

      [Install]
      WantedBy=multi-user.target
      """,
      reason: "Runs the script for the VPC CNI at boot, before the kubelet."
    )
  }

  private static func file(_ path: String, _ text: String, reason: String) -> Resource {
    .file(File(path: path, text: "# Written by kubewright.\n\(text)\n", reason: reason))
  }

  private static func binary(_ path: String, _ source: [UInt8], reason: String) -> Resource {
    let text = "#!/bin/sh\n# Written by kubewright.\n\(Shell.library(source))\n"
    return .file(File(path: path, text: text, mode: 0o755, reason: reason))
  }
}
