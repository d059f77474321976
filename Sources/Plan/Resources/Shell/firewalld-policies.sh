# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Reloads firewalld, and records the policies that it loaded.

# reload_firewalld: refuses if this would drop temporary settings, such as a port that somebody
# opened. Releases such as 1.3.3 also empty iptables. Other programs notice that and add their
# rules again, but those for ports of pods are made only when a pod starts.
reload_firewalld() {
  firewalld_zones >"$state/tmp/now" && firewalld_zones --permanent >"$state/tmp/kept" || return 1
  if ! cmp -s "$state/tmp/now" "$state/tmp/kept"; then
    diff "$state/tmp/kept" "$state/tmp/now"
    why='firewalld has settings that are not permanent, and a reload would drop them: keep them with'
    refuse "$why firewall-cmd --runtime-to-permanent, or drop them with firewall-cmd --reload"
    return 1
  fi
  pod_ports >"$state/tmp/kept"
  firewall-cmd --reload || return 1
  { echo none; pod_ports; } >"$state/tmp/now"
  lost=$(grep -v -x -F -f "$state/tmp/now" "$state/tmp/kept") || return 0
  # Others restore their rules at the same time.
  wait=$(iptables-restore --help </dev/null 2>&1 | grep -e --wait)
  printf '*nat\n%s\nCOMMIT\n' "$lost" | iptables-restore ${wait:+-w} --noflush
}

# pod_ports: prints the chains and rules that CNI plugins and CRI-O add for ports of pods.
pod_ports() {
  iptables-save -t nat 2>/dev/null | grep -E '^(:|-A .*)(CNI-|CRIO-|KUBE-HOSTPORTS|KUBE-HP-)'
}

# firewalld_zones [--permanent]: prints the zones without their interfaces, which a reload keeps.
firewalld_zones() {
  zones=$(firewall-cmd "$@" --list-all-zones) || return 1
  printf '%s\n' "$zones" | sed -e 's/ (.*)$//' -e '/^ *interfaces:/d'
}

# seal_policies SEAL NAME...
seal_policies() {
  seal=$1
  shift
  if ! live=$(policies_live "$@"); then
    refuse "firewalld did not load the policies: see journalctl -u firewalld"
    return 1
  fi
  live=$(printf '%s' "$live" | sha256)
  printf '%s\n' "${live%% *}" >"$seal.new" && mv -f "$seal.new" "$seal"
}
