# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Sends small files to the operator, who never shows or logs the output: it may have keys.

# print_files PATH...: prints "PATH BASE64" for each that exists, and fails if it cannot read one.
print_files() {
  for path; do
    [ -e "$path" ] || continue
    [ "$(wc -c <"$path")" -le 65536 ] || { echo "$path is not a small file" >&2; return 1; }
    content=$(base64 <"$path") || return 1
    printf '%s %s\n' "$path" "$(printf %s "$content" | tr -d '\n')"
  done
}
