// SPDX-License-Identifier: Apache-2.0

import Facts
import TestSupport
import Testing
import Values

/// The script that reads an existing cluster, with stand-ins for the host's programs.
@Suite struct ClusterFilesTests {
  @Test(arguments: Userland.allCases)
  func aFailedRequestIsNoAbsentObject(userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let kubectl = """
      #!/bin/sh
      case $* in
        */found/*) echo 'Warning: deprecated' >&2; printf '{}' ;;
        */absent/*) echo 'Error from server (NotFound): none' >&2; exit 1 ;;
        *) echo 'etcdserver: leader changed' >&2; exit 1 ;;
      esac
      """
    try sandbox.write(kubectl, to: "/stub/kubectl", mode: 0o755)
    let script = ClusterFiles.script(forKubeletsOf: ["found", "absent", "broken"])
    let files = try ClusterFiles(try await sandbox.run(script).output)
    #expect(files.names(after: "") == ["failed:kubelet:broken", "kubelet:found"])
    #expect(files["kubelet:found"]?.revealText() == "{}")
  }

  @Test func anEnabledServiceWithoutAProcessIsReported() async throws {
    let sandbox = try await Sandbox()
    let systemctl = "#!/bin/sh\n[ \"$*\" = 'is-enabled kubelet.service' ] && echo enabled\n"
    try sandbox.write(systemctl, to: "/stub/systemctl", mode: 0o755)
    let files = try ClusterFiles(try await sandbox.run(ClusterFiles.script).output)
    #expect(files.names(after: "stopped:") == ["kubelet"])
  }
}
