// SPDX-License-Identifier: Apache-2.0

import Catalog
import Engine
import TestSupport
import Testing
import Values

@testable import Components

/// Fake binaries that report the flags they reject; `NewReleaseRealBinaryTests` has real ones.
@Suite struct NewReleaseTests {
  /// Answers as Kubernetes' binaries do.
  @Test func everyRefusedFlagIsNamed() async throws {
    let scratch = try Scratch()
    let file = try scratch.write(
      """
      #!/bin/sh
      for flag; do
        case $flag in
          --gone*) echo "Error: unknown flag: ${flag%%=*}" >&2; exit 1 ;;
          --address) echo "E1223 run.go:74] err=\\"unknown flag: $flag\\"" >&2; exit 1 ;;
          --feature-gates=*)
            echo 'Error: invalid argument "Gone=true" for "--feature-gates" flag' >&2
            exit 1 ;;
          --help) echo '      --bind-address ip   The address.'; exit 0 ;;
          --version) echo 'Kubernetes v1.40.0-rc.1'; exit 0 ;;
        esac
      done

      """,
      to: "kube-scheduler",
      mode: 0o755
    )
    let flags = ["--v=1", "--gone=1", "--feature-gates=Gone=true", "--address"]
    let command = ServerCommand(component: .scheduler, file: file, arguments: flags)
    #expect(try await command.release() == KubernetesVersion(1, 40, 0))
    #expect(
      try await command.refusals() == [
        .flag("gone", successor: nil),
        .other("Error: invalid argument Gone=true for --feature-gates flag"),
        .flag("address", successor: "bind-address"),
      ]
    )
  }

  @Test func aBinaryThatCannotBeAskedRefusesNothing() async throws {
    let scratch = try Scratch()
    let file = try scratch.write(
      "#!/bin/sh\ncat >/dev/null\n[ $1 != --help ] || exit 0\necho 'Error: unknown flag: --cert-dir' >&2\nexit 1\n",
      to: "kubelet",
      mode: 0o755
    )
    let command = ServerCommand(
      component: .kubelet,
      file: file,
      arguments: [],
      configuration: "a: 1\n"
    )
    #expect(try await command.refusals() == [])
    #expect(try await !command.namesUnknownFields())
  }

  @Test func aBinaryOfAnotherArchitectureIsNotAsked() async throws {
    let scratch = try Scratch()
    let file = try scratch.write("\u{7F}ELF of another machine", to: "kubelet", mode: 0o755)
    #expect(
      try await ServerCommand(component: .kubelet, file: file, arguments: []).release() == nil
    )
  }

  @Test(
    arguments: [
      (.apiServer, "experimental-encryption-provider-config", "encryption-provider-config"),
      (.apiServer, "service-account-api-audiences", "api-audiences"),
      (.apiServer, "cloud-provider", nil),
      (.controllerManager, "experimental-cluster-signing-duration", "cluster-signing-duration"),
      (.scheduler, "address", "bind-address"), (.scheduler, "port", "secure-port"),
      (.kubelet, "experimental-kernel-memcg-notification", "kernel-memcg-notification"),
      (.kubelet, "network-plugin", nil),
    ] as [(KubernetesComponent, String, String?)]
  )
  func successorsOfThePastAreFound(_ component: KubernetesComponent, _ old: String, _ new: String?)
  {
    let flags = Catalog.standard.flags(of: component, at: Minor(1, 34))
    #expect(NearestSpelling.of(renamed: old, among: flags) == new)
  }
}
