# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Downloads the signing key of a repository.

# download_key URL PATH: writes $temp. The former key goes if that fails: the manifest has the new
# URL already, and only a missing file makes the next run try again.
download_key() {
  /usr/lib/apt/apt-helper -o Acquire::Retries=3 download-file "$1" "$temp" &&
    grep -q '^-----BEGIN PGP PUBLIC KEY BLOCK-----' "$temp" && return 0
  rm -f "$temp" "$2"
  refuse "cannot download a key from $1: let the host reach it, or set runtime.crio.repository.key"
}
