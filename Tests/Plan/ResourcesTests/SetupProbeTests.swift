// SPDX-License-Identifier: Apache-2.0

import TestSupport
import TestTraits
import Testing
import Values

@testable import Facts

/// What the probe finds of other software.
@Suite(.needsRoot) struct SetupProbeTests {
  private static func probe(
    _ userland: Userland,
    _ files: [String: String] = [:],
    after commands: String = ""
  ) async throws -> HostFacts {
    let sandbox = try await Sandbox(userland)
    for (path, text) in files { try sandbox.write(text, to: path, mode: 0o755) }
    let result = try await sandbox.run(commands + "\n" + Probe.script())
    #expect(result.error.isEmpty && !result.output.contains("c2VjcmV0"), "\(result.error)")
    return try Probe.parse(result.output).facts
  }

  @Test(arguments: Userland.allCases) func emptyDirectoriesAreNoCluster(_ userland: Userland)
    async throws
  {
    let facts = try await Self.probe(
      userland,
      ["/var/lib/rancher/k3s/server/.token": "", "/etc/kubernetes/admin.conf": ""],
      after: "mkdir -p /etc/k0s /var/lib/k0s/bin/old"
    )
    #expect(facts.foreign == ["/etc/kubernetes/admin.conf", "/var/lib/rancher/k3s"])
  }

  @Test(arguments: Userland.allCases) func networksAreFound(_ userland: Userland) async throws {
    let facts = try await Self.probe(
      userland,
      [
        "/etc/resolv.conf": "# nameserver 192.0.2.9\nnameserver 127.0.0.53",
        "/run/systemd/resolve/resolv.conf": "nameserver fe80::1%eth0\nnameserver 127.0.0.1\n",
        "/etc/cni/net.d/10-calico.conflist": "{}", "/etc/cni/net.d/calico-kubeconfig": "",
        "/etc/cni/net.d/00-multus.conf": #"{"delegates": [{"name": "kubewright"}]}"#,
        "/etc/systemd/system/kubelet.service.d/a.conf": "[Service]\nExecStart=\nExecStart=/k\n",
        "/etc/systemd/system/kubelet.service.d/b.conf": "[Service]\nExecStartPre=/k\n",
      ],
      after: """
        /usr/sbin/ip link add eth1 type bridge
        /usr/sbin/ip link set eth1 up
        /usr/sbin/ip addr add 10.244.1.50/24 dev eth1
        /usr/sbin/ip route add 10.96.7.0/24 via 10.244.1.1 table 52
        """
    )
    let setup = try #require(facts.setup)
    #expect(
      setup.networks.map(\.description) == [
        "address 10.244.1.50/24 on eth1", "route to 10.96.7.0/24 via 10.244.1.1 on eth1",
      ]
    )
    #expect(setup.hostResolvers.map(\.description) == ["127.0.0.53"])
    #expect(setup.localResolver?.description == "127.0.0.1" && facts.hasNameServer == true)
    #expect(setup.cniFiles == ["10-calico.conflist"])
    #expect(setup.dropIns == ["/etc/systemd/system/kubelet.service.d/a.conf"])
  }

  @Test(arguments: Userland.allCases) func settingsAreFound(_ userland: Userland) async throws {
    let facts = try await Self.probe(
      userland,
      [
        "/stub/containerd":
          "#!/bin/sh\nprintf \"[plugins.'new']\\n  snapshotter = 'overlayfs'\\n\"",
        "/etc/containerd/config.toml": """
        disabled_plugins = ["cri"]
        # state = "/old"
        root = '/big disk/containerd' # moved
        temp = ""
        [grpc]
          address = "/run/containerd/containerd.sock"
        [plugins."cri"]
          snapshotter = "overlayfs"
          root = "/other"
          password = "c2VjcmV0"
          headers = [
            "Basic c2VjcmV0=a",
          ]
        """,
        "/etc/sysctl.d/50-own.conf": "kernel.panic = 0\nnet.ipv4.tcp_fastopen_key = c2VjcmV0",
        "/etc/sysctl.d/99-zz-kubewright-kernel.panic.conf": "kernel.panic = 10\n",
        "/etc/containers/storage.conf": "[storage]\ndriver = \"zfs\"\n",
        "/etc/docker/daemon.json": #"{"exec-opts": ["native.cgroupdriver=systemd"]}"#,
      ]
    )
    let setup = try #require(facts.setup)
    #expect(setup.containerdFolders == ["root": "/big disk/containerd"])
    #expect(
      setup.containerdKeys == ["root"]
        + ["root", "password", "headers"].map { "plugins.cri.\($0)" }
    )
    #expect(
      setup.settings == [
        HostSetup.Setting(key: "kernel.panic", value: "0", file: "/etc/sysctl.d/50-own.conf"),
        HostSetup.Setting(key: "driver", value: "zfs", file: "/etc/containers/storage.conf"),
      ]
    )
    #expect(facts.foreignDockerDriver == "systemd", "the file stays although Docker does not run")
  }

  @Test(arguments: Userland.allCases) func closedHostPortsAreFound(_ userland: Userland)
    async throws
  {
    var files = ["/stub/iptables": "#!/bin/sh\necho '--comment \"id: open0\"'\n"]
    let sandboxes = [("former0", 80), ("open0", 80), ("closed0", 81), ("ended0", 82), ("none0", 0)]
    for (id, port) in sandboxes {
      files["/var/lib/cni/results/kubewright-\(id)-eth0"] =
        #"{"cniArgs":[["K8S_POD_NAMESPACE","shop"],["K8S_POD_NAME","web-\#(port)"]],"#
        + #""capabilityArgs":{"portMappings":[{"HostPort":\#(port),"ContainerPort":80}]}}"#
    }
    let mounts =
      "for id in former0 open0 closed0 none0; do mkdir /run/$id; mount -t tmpfs shm /run/$id; done"
    let facts = try await Self.probe(userland, files, after: mounts)
    #expect(facts.setup?.closedPorts == ["shop/web-81"])
  }
}
