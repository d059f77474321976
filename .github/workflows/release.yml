# SPDX-License-Identifier: Apache-2.0
# Makes the packages of a release when somebody pushes its tag, and adds them to a draft of it.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write

jobs:
  packages:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container:
      image: swift:6.3-bookworm
      # The test mounts root file systems.
      options: --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - name: Make and test the packages
        run: |
          git config --global --add safe.directory "$PWD"
          program=$(scripts/static)
          test "v$("$program" --version)" = "$GITHUB_REF_NAME"
          scripts/package packages "$program"
          # An overlay cannot keep its changes on the container's own overlay.
          TMPDIR=$RUNNER_TEMP KUBEWRIGHT_STATIC=$program scripts/end-to-end packages
          # Both architectures have one.
          mv packages/SHA256SUMS "packages/SHA256SUMS-$(uname -m)"
      - uses: actions/upload-artifact@v5
        with:
          name: packages-${{ matrix.runner }}
          path: packages

  release:
    needs: packages
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/download-artifact@v5
        with:
          path: packages
          merge-multiple: true
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag packages/*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
