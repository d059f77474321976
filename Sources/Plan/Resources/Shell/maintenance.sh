# shellcheck shell=sh disable=SC2154,SC2034 # other files set and read these variables
# SPDX-License-Identifier: Apache-2.0
# Updates all packages of a host, and reboots it.

# update_packages MANAGER: keeps configuration files that were changed.
update_packages() {
  former=$(runtime_releases)
  case $1 in
    apt)
      finish_dpkg
      # Without Error-Mode, a source that does not answer looks like one without updates.
      patient_apt -o APT::Update::Error-Mode=any update \
        && patient_apt -y --with-new-pkgs -o DPkg::Lock::Timeout=120 \
          -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold upgrade
      ;;
    zypper) online ZYPP_LOCK_TIMEOUT=600 zypper -n refresh && update_zypper ;;
    # If a repository does not answer, yum would use its expired lists, and both might skip it.
    *) "$1" -q clean metadata && online "$1" -y --setopt='*.skip_if_unavailable=0' update ;;
  esac || return 1
  present=$(runtime_releases)
  [ "$present" = "$former" ] \
    || note="the container runtime is now ${present% }; run \`kubewright plan\` afterwards"
}

# patient_apt ARGUMENT...: runs apt-get after other runs of it have ended.
patient_apt() {
  tries=60
  until online DEBIAN_FRONTEND=noninteractive apt-get -q "$@" >"$state/tmp/packages" 2>&1; do
    apt_waited && continue
    printf '%s\n' "$said"
    return 1
  done
}

# update_zypper: 102 asks for a reboot, and 103 for another run, because zypper has updated itself.
update_zypper() {
  # A rolling release also renames, removes and downgrades packages, which `update` leaves out.
  set -- update
  ! grep -Eqs '^ID="?opensuse-(tumbleweed|slowroll)' /etc/os-release || set -- dist-upgrade --no-allow-vendor-change
  for _ in 1 2; do
    online ZYPP_LOCK_TIMEOUT=600 zypper -n "$@"
    case $? in
      0 | 102) return 0 ;;
      103) ;;
      *) return 1 ;;
    esac
  done
  return 1
}

# runtime_releases: prints the minors of the container runtimes, on which their settings depend.
runtime_releases() {
  for program in containerd crio dockerd; do
    "$program" --version 2>/dev/null \
      | sed -n "1s/^[^.]*[ v]\([0-9][0-9]*\.[0-9][0-9]*\).*/$program \1/p"
  done | tr '\n' ' '
}

# current_boot: prints the boot ID, unless the host is shutting down. logind delays that for kubelets.
current_boot() {
  # This is the state `stopping` of is-system-running, which came with systemd 215.
  case $(systemctl show -p Job -p ActiveState shutdown.target 2>/dev/null) in
    *Job=[1-9]* | *ActiveState=active*) return 0 ;;
  esac
  [ "$(busctl get-property org.freedesktop.login1 /org/freedesktop/login1 \
    org.freedesktop.login1.Manager PreparingForShutdown 2>/dev/null)" != 'b true' ] || return 0
  cat /proc/sys/kernel/random/boot_id
}

# end_boot ID: reboots, unless that boot is over or about to end.
end_boot() {
  [ "$(current_boot)" = "$1" ] || return 0
  systemctl reboot || [ -z "$(current_boot)" ]
}

# drop_empty_records: the runtime can end a pod without its cached CNI result, but not with an empty one.
drop_empty_records() {
  for file in /var/lib/cni/results/*; do [ -s "$file" ] || rm -f "$file"; done
}
