# SPDX-License-Identifier: Apache-2.0
# Every end-to-end scenario, each on a runner of its own, and the fuzzers and the simulation
# with new seeds, and the static build with the oldest and the newest Swift.
name: Scenarios
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: echo "names=$(scripts/end-to-end --list | jq -cRn '[inputs]')" >>"$GITHUB_OUTPUT"

  # CI tests the debug build, which hides optimizer bugs.
  build:
    runs-on: ubuntu-24.04
    container: swift:6.3-bookworm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - run: cp "$(scripts/static)" kubewright
      - uses: actions/upload-artifact@v7
        with:
          name: kubewright
          path: kubewright

  scenario:
    needs: [list, build]
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.list.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        # The scenarios previous-* build the binaries of earlier commits.
        with: {fetch-depth: 0}
      - uses: ./.github/actions/swift
      - uses: ./.github/actions/lab
      - run: sudo env "PATH=$PATH" scripts/test --prepare
      - uses: actions/download-artifact@v8
        with: {name: kubewright}
      - run: chmod +x kubewright
      - run: >
          sudo env "PATH=$PATH" "KUBEWRIGHT_PROGRAM=$PWD/kubewright" "KUBEWRIGHT_STATIC=$PWD/kubewright"
          "KUBEWRIGHT_MAY_SKIP=$MAY_SKIP" scripts/end-to-end "$NAME"
        env:
          NAME: ${{ matrix.name }}
          # These need binaries or charts that the caller provides, or cgroup v1. Any other skip fails.
          MAY_SKIP: >-
            crio network-policy wireguard centos-tools centos-on-eks/pods ingress/charts ingress/load-balancer
            ingress/policy eks-1-11 eos-1-12

  static:
    strategy:
      fail-fast: false
      matrix:
        swift: ["6.2", "6.4"]
    runs-on: ubuntu-24.04
    container: swift:${{ matrix.swift }}-noble
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - run: program=$(scripts/static) && "$program" version

  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/swift
      - run: sudo env "PATH=$PATH" KUBEWRIGHT_FUZZ_SECONDS=600 scripts/test --filter FuzzTests

  simulate:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/swift
      - run: sudo env "PATH=$PATH" scripts/test --only Simulation
      - run: sudo env "PATH=$PATH" scripts/simulate year
        if: ${{ !cancelled() }}
      - run: sudo env "PATH=$PATH" scripts/simulate 100000
        if: ${{ !cancelled() }}
