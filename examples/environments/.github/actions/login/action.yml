name: Log in to a cluster
description: Writes the secrets to files outside the checkout, and pulls the shared state.
inputs:
  cluster: {description: The name of the spec without .yaml., required: true}
  ssh-key: {description: The private key for the hosts., required: true}
  passphrase: {description: The passphrase of the shared state., required: true}
runs:
  using: composite
  steps:
    - shell: bash
      env:
        CLUSTER: ${{ inputs.cluster }}
        SSH_KEY: ${{ inputs.ssh-key }}
        PASSPHRASE: ${{ inputs.passphrase }}
      run: |
        umask 077
        printf '%s\n' "$SSH_KEY" >"$RUNNER_TEMP/key"
        printf '%s\n' "$PASSPHRASE" >"$RUNNER_TEMP/passphrase"
        kubewright state pull -f "$CLUSTER.yaml" -i "$RUNNER_TEMP/key" --passphrase-file "$RUNNER_TEMP/passphrase"
