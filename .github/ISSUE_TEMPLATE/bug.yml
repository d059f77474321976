# SPDX-License-Identifier: Apache-2.0
name: Bug report
description: Report a command that fails or does the wrong thing.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >
        Everyone who can see this repository can read your report and its files. Report a vulnerability or a secret in
        Kubewright's output privately, in the **Security** tab.
  - type: textarea
    id: problem
    attributes:
      label: What happened?
      description: Give the commands, their output, and what you expected.
    validations: {required: true}
  - type: textarea
    id: version
    attributes:
      label: Version
      description: Paste the output of `kubewright version`. Add your system, and the hosts' distribution and architecture.
      render: text
    validations: {required: true}
  - type: textarea
    id: spec
    attributes:
      label: Spec
      description: Paste `cluster.yaml`. Remove passwords and tokens, also from URLs, flags, commands and charts' values.
      render: yaml
  - type: textarea
    id: findings
    attributes:
      label: Findings
      description: If the cluster exists, paste the output of `kubewright status`.
      render: text
  - type: textarea
    id: bundle
    attributes:
      label: Support bundle
      description: >
        `kubewright support-bundle` writes an archive, even if hosts are down. It starts test pods, unless you pass
        `--no-verify`. **Unpack and read it before you attach it.** It has names, addresses, firewall rules and logs.
        Kubewright redacts the cluster's secrets, but recognizes others only by their name or form.
  - type: checkboxes
    id: secrets
    attributes:
      label: Before you submit
      options:
        - label: My text and files have no key, password, kubeconfig or backup, and nothing from `.kubewright/`.
          required: true
