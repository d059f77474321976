// SPDX-License-Identifier: Apache-2.0

import Platform
import TestSupport
import Testing

@Suite struct CompletionTests {
  private static let start: String = """
    apiVersion: kubewright/v1alpha1
    kind: Cluster
    metadata: {name: test}
    spec:
      kubernetes: {version: v1.34.3}
      hosts:
        - {name: main, ssh: root@192.0.2.1, roles: [etcd, control-plane, worker]}

    """

  static let lines: [(String, String)] = [
    ("logs ''", "main"), ("reset --host m", "main"), ("restore --from ''", "main"),
    ("logs -f two.yaml ''", "main worker"), ("reboot -f two.yaml main ''", "worker"),
    ("plan two.yaml --host w", "worker"), ("plan --file = two.yaml --host w", "worker"),
    ("logs -f '~/two.yaml' w", "worker"), ("logs main e", "etcd"),
    ("logs -f two.yaml worker kube", "kubelet kube-proxy kube-router"), ("explain ma", "main"),
    ("explain spec.etcd.v", "spec.etcd.version"), ("logs -f missing.yaml ''", ""),
    ("logs -f bad.yaml ''", ""), ("logs -f pipe ''", ""),
  ]

  @Test(arguments: lines)
  func `bash completes names`(words: String, offered: String) async throws {
    let directory: Scratch = try Scratch()
    defer { withExtendedLifetime(directory) {} }
    let script: String = """
      printf %s "$1" | tee cluster.yaml >two.yaml
      echo '    - {name: worker, ssh: root@192.0.2.2, roles: [worker]}' >>two.yaml
      echo '{' >bad.yaml
      mkfifo pipe
      export HOME=$PWD
      eval "$("$0" completion bash)"
      COMP_WORDS=("$0" \(words))
      COMP_CWORD=$((${#COMP_WORDS[@]} - 1)) COMP_LINE="${COMP_WORDS[*]}"
      COMP_POINT=${#COMP_LINE}
      _kubewright "$0" "${COMP_WORDS[COMP_CWORD]}" "${COMP_WORDS[COMP_CWORD - 1]}"
      echo "${COMPREPLY[*]}"
      """
    let command: [String] = ["bash", "-c", script, CLIRunner.path, Self.start]
    let outcome: LocalCommand.Outcome = try await LocalCommand(command, directory: directory.path)
      .outcome()
    #expect(outcome.output == offered + "\n")
    #expect(outcome.error.isEmpty)
  }

  @Test(arguments: ["bash", "zsh", "fish"])
  func `the command prints the script of the packages`(shell: String) async throws {
    let kubewright: CLIRunner = try CLIRunner()
    let script: String = try await kubewright("completion", shell).output
    let packaged: String = try await kubewright("--generate-completion-script", shell).output
    #expect(script.contains("---completion logs"))
    #expect(script.split(separator: "\n") == packaged.split(separator: "\n"))
  }
}
