# SPDX-License-Identifier: Apache-2.0
# What no lab can show: the real sites have every file and image of the Catalog, and the newest release comes up from
# the default sources on a real Ubuntu.
name: Published
on:
  schedule:
    - cron: "43 4 * * 1"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: swift:6.3-bookworm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - run: cp "$(scripts/static)" kubewright
      - uses: actions/upload-artifact@v5
        with:
          name: kubewright-${{ matrix.runner }}
          path: kubewright

  names:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: kubewright-ubuntu-24.04
      - run: sudo install kubewright /usr/local/bin
      - run: kubewright artifacts check --all

  cluster:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: kubewright-${{ matrix.runner }}
      - run: sudo install kubewright /usr/local/bin
      - name: Make the runner a new machine that accepts a login
        run: |
          sudo apt-get update
          sudo apt-get purge --yes 'docker-ce*' containerd.io
          sudo apt-get install --yes openssh-server
          sudo systemctl start ssh
          # sshd ignores the keys of a user whose home others can write to.
          chmod go-w ~
          install -d -m 0700 ~/.ssh
          ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519
          cat ~/.ssh/id_ed25519.pub >>~/.ssh/authorized_keys
          address=$(hostname -I | cut -d ' ' -f 1)
          ssh -o StrictHostKeyChecking=accept-new "$address" true
          echo "ADDRESS=$address" >>"$GITHUB_ENV"
      - name: Create a cluster of the newest release
        run: |
          minor=$(kubewright version | sed -n 's/^Kubernetes .* to //p')
          kubewright init --kubernetes "$(curl -fsSL "https://dl.k8s.io/release/stable-$minor.txt")" "$USER@$ADDRESS"
          cat cluster.yaml
          kubewright up --yes
      - run: kubewright plan --detailed-exitcode
      - run: kubewright reset --yes
      - if: failure()
        run: sudo journalctl --no-pager --lines 300 -u etcd -u 'kube*' -u containerd
