# shellcheck shell=sh disable=SC2154,SC2034 # other files set and read these variables
# SPDX-License-Identifier: Apache-2.0
# Adds a key to rpm's key ring, and removes only the keys that it has added.

rpm_keys() {
  echo -
  rpm -qa gpg-pubkey
}

# download_signer URL FINGERPRINT FILE: writes that key alone, whichever others the download has.
download_signer() {
  ring=$state/tmp/ring advice='or set runtime.crio.repository.key'
  command -v gpg >/dev/null || refuse "the host has no gpg to check the key of $1: install GnuPG, $advice" || return 1
  rm -rf "$ring" && mkdir -m 0700 "$ring" || return 1
  online curl -fsSL --retry 3 --max-time 60 -o "$ring/download" "$1" \
    || refuse "cannot download a key from $1: let the host reach it, $advice" || return 1
  # A minimal GnuPG imports the key, and then fails for lack of an agent.
  gpg --homedir "$ring" --batch --import "$ring/download"
  gpg --homedir "$ring" --batch --armor --export "$2" >"$ring/key"
  gpgconf --homedir "$ring" --kill all 2>/dev/null
  [ -s "$ring/key" ] || refuse "$1 lacks the key $2: upgrade Kubewright, $advice" || return 1
  mv -f "$ring/key" "$3" && rm -rf "$ring"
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
