# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Creates and removes system users, with the tools of shadow or busybox.

# user NAME HOME NUMBER-OR-DASH
user() {
  if has_user "$1"; then
    [ "$3" = - ] || [ "$(id -u "$1")" = "$3" ] && return 0
    refuse "the user $1 is there with the number $(id -u "$1"), and $3 is needed: remove it"
    return 1
  fi
  name=$1 home=$2 number=$3 shell=/bin/false
  for candidate in /sbin/nologin /usr/sbin/nologin; do
    [ ! -x "$candidate" ] || shell=$candidate
  done
  set --
  if command -v useradd >/dev/null 2>&1; then
    [ "$number" = - ] || set -- --gid "$number"
    has_group "$name" || groupadd --system "$@" "$name" || return 1
    [ "$number" = - ] || set -- --uid "$number"
    useradd --system --no-create-home --home-dir "$home" --shell "$shell" --gid "$name" "$@" "$name"
  else
    [ "$number" = - ] || set -- -g "$number"
    has_group "$name" || addgroup -S "$@" "$name" || return 1
    [ "$number" = - ] || set -- -u "$number"
    adduser -S -D -H -h "$home" -s "$shell" -G "$name" "$@" "$name"
  fi
}

remove_user() {
  if has_user "$1"; then
    if command -v userdel >/dev/null 2>&1; then
      userdel "$1" || return 1
    else
      deluser "$1" || return 1
    fi
  fi
  has_group "$1" || return 0
  if command -v groupdel >/dev/null 2>&1; then groupdel "$1"; else delgroup "$1"; fi
}
