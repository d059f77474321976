# SPDX-License-Identifier: Apache-2.0
# Signed repositories with the binaries of $KUBEWRIGHT_CRIO or with fakes, in packages with the layout of cri-o/packaging.
# Source this file after scenario.sh.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

site=$work/site

signing() { gpg --homedir "$work/keys" --batch --quiet "$@"; }

make_key() {
  mkdir -m 0700 "$work/keys"
  signing --passphrase '' --quick-generate-key 'CRI-O of the lab <crio@example.org>' ed25519 sign never
}

# crio_repository MINOR SUITE makes $site/vMINOR. conmon and the runtimes come from that release of Debian.
crio_repository() (
  set -e
  root=$work/package-$1
  tools=$(download_packages debian "$2" conmon crun runc skopeo libsqlite3-0 ca-certificates zstd)
  mkdir -p "$root/usr/bin" "$root/usr/libexec/crio"
  cp "$KUBEWRIGHT_CRIO/$1/crio" "$KUBEWRIGHT_CRIO/$1/pinns" "$root/usr/bin"
  for tool in conmon crun runc; do extract "$tools" $tool $tool "$root/usr/libexec/crio/$tool"; done
  adapt_runc "$root/usr/libexec/crio/runc"
  publish_crio "$1" 'iptables, libglib2.0-0, libseccomp2, libsqlite3-0, libyajl2'
  ln -sfn "$tools" "$site/$2"
)

# fake_crio_repository MINOR makes $site/vMINOR with a crio that runs no pods. Like the real one with the driver cgroupfs,
# it starts a conmon that stays in its cgroup, and leaves a running one alone. The file /run/conmon has that process's ID.
fake_crio_repository() (
  set -e
  root=$work/package-$1
  mkdir -p "$root/usr/bin" "$root/usr/libexec/crio"
  cat >"$root/usr/bin/crio" <<'END'
#!/bin/sh
[ $# = 0 ] || exit 0
if [ ! -d "/proc/$(cat /run/conmon || echo none)" ]; then
  setsid /usr/libexec/crio/conmon &
  echo $! >/run/conmon
fi
systemd-notify --ready
exec sleep infinity
END
  # shellcheck disable=SC2016 # the script's own variable
  for tool in bin/pinns libexec/crio/conmon libexec/crio/crun libexec/crio/runc; do
    printf '#!/bin/sh\n[ $# != 0 ] || exec sleep infinity\n' >"$root/usr/$tool"
  done
  chmod 0755 "$root"/usr/bin/* "$root"/usr/libexec/crio/*
  publish_crio "$1" iptables
)

# publish_crio MINOR DEPENDENCIES adds the project's other files to the programs in $work/package-MINOR, and publishes the package.
# Source: cri-o/packaging templates/latest/cri-o. Its unit has no KillMode, and an installation restarts it.
# shellcheck disable=SC2016 # variables of systemd and of dpkg's script
publish_crio() {
  root=$work/package-$1 folder=$site/v$1
  mkdir -p "$folder" "$root/DEBIAN" "$root/usr/lib/systemd/system" "$root/etc/crio/crio.conf.d" "$root/etc/default" \
    "$root/etc/containers/registries.conf.d" "$root/etc/cni/net.d" "$root/var/lib/crio"
  {
    printf '[crio.runtime]\ndefault_runtime = "crun"\n'
    for tool in crun runc; do
      printf '%s\n' "[crio.runtime.runtimes.$tool]" "runtime_path = '/usr/libexec/crio/$tool'" \
        "runtime_root = '/run/$tool'" "monitor_path = '/usr/libexec/crio/conmon'"
    done
  } >"$root/etc/crio/crio.conf.d/10-crio.conf"
  printf '%s\n' '[Unit]' Wants=network-online.target After=network-online.target Before=kubelet.service \
    '[Service]' Type=notify EnvironmentFile=-/etc/default/crio 'ExecStart=/usr/bin/crio $CRIO_CONFIG_OPTIONS' \
    'ExecReload=/bin/kill -s HUP $MAINPID' TasksMax=infinity LimitNOFILE=1048576 OOMScoreAdjust=-999 TimeoutStartSec=0 \
    Restart=on-failure RestartSec=10 '[Install]' WantedBy=multi-user.target Alias=cri-o.service \
    >"$root/usr/lib/systemd/system/crio.service"
  echo 'unqualified-search-registries = ["docker.io"]' >"$root/etc/containers/registries.conf.d/crio.conf"
  echo 'runtime-endpoint: unix:///var/run/crio/crio.sock' >"$root/etc/crictl.yaml"
  echo '{"default": [{"type": "insecureAcceptAnything"}]}' >"$root/etc/crio/policy.json"
  echo '{"name": "crio", "plugins": [{"type": "bridge"}]}' >"$root/etc/cni/net.d/10-crio-bridge.conflist.disabled"
  echo '# CRIO_CONFIG_OPTIONS=' >"$root/etc/default/crio"
  (cd "$root" && find etc -type f | sed '/10-crio\.conf$/d; s,^,/,') >"$root/DEBIAN/conffiles"
  printf '#!/bin/sh\n[ "$1" != upgrade ] || systemctl try-restart crio.service || :\n' >"$root/DEBIAN/postrm"
  chmod 0755 "$root/DEBIAN/postrm"
  printf '%s\n' 'Package: cri-o' "Version: $1.0-1.1" 'Architecture: amd64' 'Maintainer: lab <crio@example.org>' \
    "Depends: $2" 'Description: CRI-O' >"$root/DEBIAN/control"
  dpkg-deb -Znone --build "$root" "$folder" >/dev/null
  cd "$folder" || return
  apt-ftparchive packages . >Packages
  apt-ftparchive release . | signing --clearsign >"$root/InRelease"
  mv "$root/InRelease" .
}

# adapt_runc FILE: the lab's containers have no hierarchy for huge pages, and may not be allowed to lower an OOM score.
adapt_runc() {
  mv "$1" "$1.real"
  cat >"$1" <<'END'
#!/bin/sh
for word; do
  [ "${previous-}" != --bundle ] || sed -i 's/"hugepageLimits"/"unused"/; s/\("oomScoreAdj":\) *-[0-9]*/\1 0/' "$word/config.json"
  previous=$word
done
exec "$0.real" "$@"
END
  chmod +x "$1"
}
