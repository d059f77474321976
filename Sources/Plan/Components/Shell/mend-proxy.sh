# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Restarts kube-proxy if its rules went together with ours. It may not notice that by itself.

start_proxy() {
  ! check_filters >/dev/null || return 0
  [ "$(systemctl is-active kube-proxy.service 2>/dev/null)" = active ] || return 0
  ! $iptables -w -t nat -S OUTPUT 2>/dev/null | grep -q ' -j KUBE-' || return 0
  ! nft list tables 2>/dev/null | grep -q ' kube-proxy$' || return 0
  systemctl --no-block try-restart kube-proxy.service || :
}
