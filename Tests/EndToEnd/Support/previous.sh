# SPDX-License-Identifier: Apache-2.0
# Binaries of earlier commits. Source this file after scripts/lib.sh.
# shellcheck shell=sh

# previous_binary COMMIT [static] prints the path of that commit's binary, which it builds from the git history, or the
# binary that KUBEWRIGHT_FORMER names. With `static`, the binary needs no libraries, so that hosts can run it.
previous_binary() (
  place=$KUBEWRIGHT_BUILD-$1
  binary=$place/kubewright${2:+-static}
  # Two scenarios may need the same commit at the same time.
  mkdir -p "$place" && exec 9>"$place/lock" && flock 9 || exit
  if [ -z "${KUBEWRIGHT_FORMER-}" ] && [ ! -x "$binary" ]; then
    say "building the binary of $1"
    install_missing git:git && mkdir -p "$place/tree" \
      && git -c safe.directory="$PWD" archive -o "$place/tree.tar" "$1" && tar -xf "$place/tree.tar" -C "$place/tree" \
      && swift_build --package-path "$place/tree" --product kubewright || exit
    if [ -n "${2-}" ]; then
      link_statically "$place/tree/static" "$place/tree/.build/debug" && mv "$place/tree/static" "$binary" || exit
    fi
    mv "$place/tree/.build/debug/kubewright" "$place/kubewright" || exit
    rm -rf "$place/tree" "$place/tree.tar"
  fi
  printf '%s\n' "${KUBEWRIGHT_FORMER:-$binary}"
)

# to_previous_keys SPEC... gives the sources the key of earlier commits, and to_current_keys SPEC... takes that back.
to_previous_keys() { sed -i -E 's/(\{|- )directory:/\1folder:/g' "$@"; }
to_current_keys() { sed -i -E 's/(\{|- )folder:/\1directory:/g' "$@"; }
