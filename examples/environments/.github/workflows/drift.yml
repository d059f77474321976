# Renews the certificates that are due, and fails if a cluster differs from main.
name: Drift
on:
  schedule:
    - cron: "17 5 * * *"
permissions:
  contents: read

jobs:
  drift:
    strategy:
      fail-fast: false
      matrix:
        cluster: [dev, staging, prod]
    runs-on: self-hosted
    environment: ${{ matrix.cluster }}
    env:
      CLUSTER: ${{ matrix.cluster }}
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0}
      - uses: ./.github/actions/login
        with:
          cluster: ${{ matrix.cluster }}
          ssh-key: ${{ secrets.SSH_KEY }}
          passphrase: ${{ secrets.STATE_PASSPHRASE }}
      - run: kubewright certs renew -f "$CLUSTER.yaml" -i "$RUNNER_TEMP/key" --due --no-destroy
      - run: kubewright plan -f "$CLUSTER.yaml" -i "$RUNNER_TEMP/key" --detailed-exitcode
