// SPDX-License-Identifier: Apache-2.0

import Components
import TestSupport
import TestTraits
import Testing

/// The end of a member's pods, with fake cgroups.
@Suite(.needsRoot) struct EndPodsTests {
  @Test(arguments: [("system.slice/docker-kind.scope/kubepods", 0), ("kubepods", 1)])
  func thePodsOfAnotherKubernetesStay(group: String, exitCode: Int) async throws {
    let sandbox: Sandbox = try await Sandbox()
    try sandbox.write(MemberScripts.retire, to: "/retire")
    try sandbox.write(
      """
      trap ': >$1/cgroup.procs; exit' TERM
      echo $$ >$1/cgroup.procs
      while :; do sleep 0.1; done

      """,
      to: "/pod"
    )
    let result = try await sandbox.run(
      """
      set -e
      mount -t tmpfs fake /sys/fs/cgroup
      mkdir -p /var/lib/kubelet/pods/11111111-1111-1111-1111-111111111111
      ours=/sys/fs/cgroup/kubepods.slice/kubepods-pod11111111_1111_1111_1111_111111111111.slice
      theirs=/sys/fs/cgroup/\(group)/pod22222222-2222-2222-2222-222222222222
      for group in $ours $theirs; do
        mkdir -p $group
        sh /pod $group >/dev/null 2>&1 &
        until [ -s $group/cgroup.procs ]; do sleep 0.1; done
      done
      sh /retire >&2 && echo 0 || echo $?
      for group in $ours $theirs; do [ -s $group/cgroup.procs ] && echo runs || echo ended; done

      """
    )
    #expect(result.output == "\(exitCode)\nended\nruns\n", "\(result.error)")
  }
}
