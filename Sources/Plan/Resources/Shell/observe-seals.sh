# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Prints recorded digests: of the texts without secrets that Kubewright wrote last, and of archives' members.

# text_seals LABEL FILE...
text_seals() {
  while [ $# -gt 0 ]; do
    if [ -f "$2" ] && read -r sum _ <"$2"; then printf 'seal %s %s\n' "$1" "$sum"; fi
    shift 2
  done
}
