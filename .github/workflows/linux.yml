# SPDX-License-Identifier: Apache-2.0
# Lint and all tests, without the end-to-end scenarios.
name: Linux
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/swift
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo env "PATH=$PATH" scripts/test
