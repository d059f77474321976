# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Defines sha256, whose lines start with 64 digits, with the tool that the host has.

if command -v sha256sum >/dev/null 2>&1; then
  sha256() { sha256sum "$@"; }
elif command -v openssl >/dev/null 2>&1; then
  sha256() { openssl dgst -sha256 -r "$@"; }
else
  sha256() { busybox sha256sum "$@"; }
fi
