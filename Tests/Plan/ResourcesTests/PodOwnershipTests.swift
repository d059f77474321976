// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// `reset` on a host whose other containers use the same plugins and names as pods.
@Suite(.needsRoot) struct PodOwnershipTests {
  /// Functions for the tests; `connect` leaves what libcni, host-local and portmap leave.
  private static let setup: String = #"""
    set -e
    mkdir -p /run/netns /var/lib/cni/results
    long() { printf %064d "$1"; }
    # connect NUMBER NETWORK UID
    connect() {
      mkdir -p /var/lib/cni/networks/$2 && long $1 >/var/lib/cni/networks/$2/10.0.0.$1
      : >/run/netns/cni-$1
      printf '{"cniArgs":[["K8S_POD_NAME","a"],["K8S_POD_UID","%s"]],"sandbox":"/var/run/netns/cni-%s"}' \
        "$3" $1 >/var/lib/cni/results/$2-$(long $1)-eth0
      iptables -t nat -N CNI-HOSTPORT-DNAT 2>/dev/null && iptables -t nat -A OUTPUT -j CNI-HOSTPORT-DNAT
      iptables -t nat -N CNI-DN-$1
      iptables -t nat -A CNI-DN-$1 -j RETURN
      iptables -t nat -A CNI-HOSTPORT-DNAT -m comment --comment "dnat name: \"$2\" id: \"$(long $1)\"" -j CNI-DN-$1
    }
    echo 'kill -STOP $$' >/tmp/freeze
    # await COUNT: waits until so many processes have stopped.
    await() { until [ "$(cat /proc/[0-9]*/status 2>/dev/null | grep -c 'T (stopped)')" = $1 ]; do sleep 0.1; done; }

    """#

  /// Runs `before`, a reset and `after`, and returns the lines of the output.
  private func reset(_ userland: Userland, before: String, after: String) async throws -> [String] {
    let sandbox = try await Sandbox(userland)
    let pods = ManifestEntry(
      id: ResourceID(kind: "footprint", name: "pods"),
      fields: ["containers=pods", "namespaces=cni-", "pinned=crio", "chains=CNI-"]
    )
    let data = ManifestEntry(
      id: ResourceID(kind: "directory", name: "/var/lib/cni"),
      fields: ["contents=ours", "@prior=N", "@made=0"]
    )
    try sandbox.write(HostScript.reset(cluster: "demo", manifest: [data, pods]), to: "/reset")
    try sandbox.write("#!/bin/sh\nexit 1\n", to: "/stub/containerd", mode: 0o755)
    // Debian's names lead through /etc/alternatives, which the sandbox lacks.
    for tool in ["iptables", "iptables-save", "iptables-restore"] {
      let binary = try await Command.run("readlink", "-f", try Command.path(of: tool)).output
      try await Command.run("ln", "-s", String(binary.dropLast()), sandbox.root + "/stub/" + tool)
    }
    let shell: String = userland.shell.joined(separator: " ")
    let result = try await sandbox.run(
      "\(Self.setup)\(before)\n/usr/bin/\(shell) </reset >&2\nset +e\n\(after)\nexit 0\n"
    )
    #expect(result.exitCode == 0, "\(Unexpected(result))")
    return result.output.split(separator: "\n").map(String.init)
  }

  @Test(arguments: Userland.allCases, [false, true])
  func onlyTheNetworksOfPodsGo(_ userland: Userland, hasPodman: Bool) async throws {
    let left: [String] = try await reset(
      userland,
      before: "connect 1 kubewright ''; connect 2 cilium 1f"
        + (hasPodman ? "; connect 21 podman ''" : ""),
      after: """
        ls /run/netns
        find /var/lib/cni -name '10.*' 2>/dev/null
        iptables-save -t nat | grep -o -e '-j CNI-.*' -e '^:CNI-[^ ]*' | sort
        """
    )
    let podmans: [String] = [
      "cni-21", "/var/lib/cni/networks/podman/10.0.0.21", "-j CNI-DN-21", "-j CNI-HOSTPORT-DNAT",
      ":CNI-DN-21", ":CNI-HOSTPORT-DNAT",
    ]
    #expect(left == (hasPodman ? podmans : []))
  }

  @Test(arguments: Userland.allCases)
  func theRuntimesRecordsNameNamespaces(_ userland: Userland) async throws {
    let left: [String] = try await reset(
      userland,
      before: #"""
        mkdir -p /run/ipcns /var/lib/containerd/io.containerd.metadata.v1.bolt
        touch /run/ipcns/crio /run/netns/crio /run/netns/cni-failed /run/netns/moby /run/netns/podman /run/netns/mounted
        printf '\001{"NetNSPath":"/var/run/netns/cni-failed"}\000{"path":"/var/run/netns/moby"}' \
          >/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db
        bundle() {
          mkdir -p /run/containers/storage/overlay-containers/$(long $1)/userdata
          echo "$2" >/run/containers/storage/overlay-containers/$(long $1)/userdata/config.json
        }
        bundle 1 'io.kubernetes.pod.uid "path": "/var/run/netns/crio" "path": "/var/run/ipcns/crio" "source": "/run/netns/mounted"'
        bundle 2 '"path": "/run/netns/podman"'
        """#,
      after: "ls /run/netns /run/ipcns 2>/dev/null | grep -v :"
    )
    #expect(left == ["moby", "mounted", "podman"])
  }

  @Test(arguments: Userland.allCases)
  func onlyTheProcessesOfPodsEnd(_ userland: Userland) async throws {
    let left: [String] = try await reset(
      userland,
      before: """
        connect 1 kubewright ''
        freeze() { /usr/bin/dash /tmp/freeze "$@" >/dev/null 2>&1 & }
        freeze qemu-system -name sandbox-$(long 1),debug-threads=on
        freeze /bin/containerd-shim-kata-v2 -namespace default -id $(long 1)
        freeze containerd-shim -namespace k8s.io -id pod
        freeze qemu-system -name sandbox-windows
        freeze /bin/containerd-shim-kata-v2 -namespace default -id nerdctl
        echo '/usr/bin/dash /tmp/freeze containerd-shim -namespace k8s.io -id kind; :' >/tmp/kind
        /usr/bin/unshare -p -f /usr/bin/dash /tmp/kind >/dev/null 2>&1 &
        await 6
        """,
      after: #"""
        for process in $(grep -ls 'T (stopped)' /proc/[0-9]*/status); do
          tr '\000' '\n' <${process%/*}/cmdline | tail -n 1
        done | sort
        """#
    )
    #expect(left == ["kind", "nerdctl", "sandbox-windows"])
  }
}
