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
  bump:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      pull-requests: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
      - shell: bash
        run: scripts/bump.py | tee "$RUNNER_TEMP/changes"
      - name: Open a pull request, also if some sites have failed
        if: ${{ !cancelled() }}
        run: |
          if git diff --quiet; then exit 0; fi
          title='Raise the patch releases'
          git switch --create bump
          git -c user.name=github-actions -c user.email=github-actions@users.noreply.github.com \
            commit --all --message "$title" --message "$(cat "$RUNNER_TEMP/changes")"
          git push --force origin bump
          if [ "$(gh pr list --head bump --json number --jq length)" = 0 ]; then
            gh pr create --head bump --title "$title" --body-file "$RUNNER_TEMP/changes"
          else
            gh pr edit bump --body-file "$RUNNER_TEMP/changes"
          fi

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
      - uses: actions/upload-artifact@v7
        with:
          name: kubewright-${{ matrix.runner }}
          path: kubewright

  names:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: kubewright-ubuntu-24.04
      - run: sudo install kubewright /usr/local/bin
      - run: kubewright artifacts check --all

  # What a new user gets: no option, and no edit of the spec. Debian 13 gets containerd from its project.
  three-hosts:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        userland: ["distribution: ubuntu, release: noble", "distribution: debian, release: trixie"]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v8
        with:
          name: kubewright-ubuntu-24.04
      - run: sudo install kubewright /usr/local/bin
      - uses: ./.github/actions/lab
      - name: Start three lab hosts without a container runtime
        env:
          USERLAND: ${{ matrix.userland }}
        run: |
          sudo apt-get update
          sudo apt-get install --yes systemd-container debootstrap debian-archive-keyring
          mkdir lab
          sed "s/^spec:/&\n  userland: {$USERLAND, packages: [sudo]}/" examples/three-hosts/topology.yaml >lab/topology.yaml
          sudo kubewright lab up -f lab/topology.yaml --yes
      - name: Give them the internet and a user with sudo
        run: |
          sudo sysctl -w net.ipv4.ip_forward=1
          sudo iptables -I FORWARD -s 172.30.77.0/24 -j ACCEPT
          sudo iptables -I FORWARD -d 172.30.77.0/24 -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
          sudo iptables -t nat -A POSTROUTING -s 172.30.77.0/24 ! -d 172.30.77.0/24 -j MASQUERADE
          install -d -m 0700 ~/.ssh
          ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519
          on_host() { sudo kubewright lab exec -f lab/topology.yaml "node-$number" -- "$@"; }
          for number in 1 2 3; do
            on_host tee /etc/resolv.conf </run/systemd/resolve/resolv.conf
            # debootstrap leaves out the updates, which every installed server has.
            on_host sed -Ei 'p; s/ (noble|trixie) / \1-updates /' /etc/apt/sources.list
            on_host apt-get update
            on_host useradd --create-home --password '*' owner
            echo 'owner ALL=(ALL) NOPASSWD: ALL' | on_host tee /etc/sudoers.d/owner
            on_host runuser --login owner --command 'umask 077; mkdir .ssh; cat >.ssh/authorized_keys' <~/.ssh/id_ed25519.pub
            ssh -o StrictHostKeyChecking=accept-new "owner@172.30.77.1$number" true
          done
      - run: kubewright init owner@172.30.77.11 owner@172.30.77.12 owner@172.30.77.13 && cat cluster.yaml
      - run: kubewright up --yes
      - run: kubewright plan --detailed-exitcode
      - name: Restore a backup with the published etcd
        run: |
          openssl rand -hex 16 >passphrase
          kubewright backup -o first.backup --passphrase-file passphrase
          kubewright restore first.backup --passphrase-file passphrase --yes
      - run: kubewright reset --yes
      - if: failure()
        run: |
          for host in node-1 node-2 node-3; do
            sudo kubewright lab exec -f lab/topology.yaml "$host" -- \
              journalctl --no-pager --lines 300 -u etcd -u 'kube*' -u containerd
          done

  cluster:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/download-artifact@v8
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

  # docs/centos-on-eks.md with the published CRI-O and Kata. The runner is its own control plane, in place of EKS. If it
  # reports the kernel of CentOS 7, it gets that guide's Kata.
  sandbox:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        kernel: [own, 3.10.0-1160.119.1.el7.x86_64]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - id: kvm
        run: if [ -c /dev/kvm ]; then echo found=yes >>"$GITHUB_OUTPUT"; else echo '::warning::the runner has no KVM'; fi
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v8
        with:
          name: kubewright-ubuntu-24.04
      - run: sudo install kubewright /usr/local/bin
      - if: steps.kvm.outputs.found
        env:
          KERNEL: ${{ matrix.kernel }}
        run: Tests/Internet/published-sandbox "$KERNEL"
      - if: failure()
        run: sudo journalctl --no-pager --lines 300 -u 'kube*' -u crio
