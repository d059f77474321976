# shellcheck shell=sh disable=SC2154,SC2034 # other files set and read these variables
# SPDX-License-Identifier: Apache-2.0
# Adds a key to rpm's key ring, and removes only the keys that it has added.

rpm_keys() {
  echo -
  rpm -qa gpg-pubkey
}

# trust_key URL: replaces the former key. rpm knows no proxy of the package manager's own settings, so
# a download that fails is left to the installation.
trust_key() {
  # The list is empty if rpm had the former key already.
  stays=''
  [ ! -e "$state/prior/new-keys" ] || [ -s "$state/prior/new-keys" ] || stays=1
  forget_keys && rpm_keys >"$state/tmp/keys" || return 1
  url=$(printf '%s\n' "$1" | sed "s/\$basearch/$(uname -m)/g")
  online timeout 30 rpm --import "${url#file://}"
  imported=$?
  rpm_keys | grep -vxF -f "$state/tmp/keys" >"$state/prior/new-keys"
  case $?:$imported:$stays:$url in
    2:*) return 1 ;;
    0:0:1:*) note="rpm may still trust the former key: see \`rpm -qi gpg-pubkey\`" ;;
    ?:0:*) ;;
    *:file://*) refuse 'rpm rejects the key: correct runtime.crio.repository.key' ;;
    *) note='rpm cannot import this key; if the package manager can, the key stays after a reset' ;;
  esac
}

forget_keys() {
  for key in $(rpm_keys | grep -sxF -f "$state/prior/new-keys"); do
    rpm -e --allmatches "$key" || return 1
  done
  rm -f "$state/prior/new-keys"
}
