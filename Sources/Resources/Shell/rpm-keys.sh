# shellcheck shell=sh disable=SC2154,SC2034 # other files set and read these variables
# SPDX-License-Identifier: Apache-2.0
# Adds a key to rpm's key ring, and removes only the keys that it has added.

rpm_keys() {
  echo -
  rpm -qa gpg-pubkey
}

# trust_key URL: replaces the former key. rpm knows no proxy of the package manager's own settings, so
# a failure leaves the download to the installation.
trust_key() {
  forget_keys && rpm_keys >"$state/tmp/keys" || return 1
  url=$(printf '%s\n' "$1" | sed "s/\$basearch/$(uname -m)/g")
  online timeout 30 rpm --import "${url#file://}" \
    || note='rpm cannot import this key; if the package manager can, the key stays after a reset'
  rpm_keys | grep -vxF -f "$state/tmp/keys" >"$state/prior/new-keys"
  [ $? -le 1 ]
}

forget_keys() {
  for key in $(rpm_keys | grep -sxF -f "$state/prior/new-keys"); do
    rpm -e --allmatches "$key" || return 1
  done
  rm -f "$state/prior/new-keys"
}
