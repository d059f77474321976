// SPDX-License-Identifier: Apache-2.0

import Facts
import TestSupport
import TestTraits
import Testing
import Values

/// The script that reads an existing cluster, with fakes for the host's tools.
@Suite(.needsRoot) struct ClusterFilesTests {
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

  @Test(arguments: [
    ("crio.conf", "", false), ("crio.conf.d/10-crio.conf", "/etc/crio/own.json", false),
    ("crio.conf.d/99-own.conf", "/etc/crio/policy.json", false),
    ("crio.conf.d/99-own.conf", "/etc/crio/own.json", true),
  ])
  func aStrictImagePolicyIsReported(file: String, value: String, stays: Bool) async throws {
    let sandbox = try await Sandbox()
    let path: String = value.isEmpty ? "/etc/containers/policy.json" : value
    try sandbox.write("#!/bin/sh\nexit 1\n", to: "/stub/systemctl", mode: 0o755)
    try sandbox.write("[crio.image]\nsignature_policy = \"\(value)\"\n", to: "/etc/crio/\(file)")
    try sandbox.write(#"{"default": [{"type": "reject"}]}"#, to: path)
    let files = try ClusterFiles(try await sandbox.run(ClusterFiles.script).output)
    #expect(files["crio-policy"]?.revealText() == path)
    #expect((files["crio-policy-stays"] != nil) == stays)
  }

  @Test func anEnabledServiceWithoutAProcessIsReported() async throws {
    let sandbox = try await Sandbox()
    let systemctl = "#!/bin/sh\n[ \"$*\" = 'is-enabled kubelet.service' ] && echo enabled\n"
    try sandbox.write(systemctl, to: "/stub/systemctl", mode: 0o755)
    let files = try ClusterFiles(try await sandbox.run(ClusterFiles.script).output)
    #expect(files.names(after: "stopped:") == ["kubelet"])
  }
}
