# shellcheck shell=sh disable=SC2016 # the user's shell expands the quoted scripts
# SPDX-License-Identifier: Apache-2.0
# Reads and replaces the lines of a user's authorized_keys that end with a comment.

# as_login USER COMMENT LINE SCRIPT: the user controls the links in their home directory, so only
# their own rights may follow these links.
as_login() (
  entry=$(getent passwd "$1" 2>/dev/null || awk -F : -v user="$1" '$1 == user' /etc/passwd)
  IFS=: read -r _ _ uid gid _ home _ <<END
$entry
END
  [ -n "$home" ] || { echo "the host has no user $1" >&2 && exit 1; }
  export KEY_FILE="$home/.ssh/authorized_keys" KEY_COMMENT="$2" KEY_LINE="$3"
  if [ "$uid" = 0 ]; then exec /bin/sh -ec "$4"; fi
  # Unlike su, the chroot of coreutils opens no session. That of busybox lacks the option.
  if chroot --userspec=0:0 / true 2>/dev/null; then
    exec chroot --userspec="$uid:$gid" --groups="$gid" / /bin/sh -ec "$4"
  fi
  exec su -s /bin/sh "$1" -c "set -e; $4"
)

# key_lines USER COMMENT
key_lines() {
  as_login "$1" "$2" '' '[ ! -f "$KEY_FILE" ] || sed -n "/ $KEY_COMMENT\$/p" "$KEY_FILE"'
}

# authorized_keys LABEL USER COMMENT LINE...: prints nothing of the file's content.
authorized_keys() {
  while [ $# -gt 0 ]; do
    case $(key_lines "$2" "$3" 2>/dev/null) in
      '') ;;
      "$4") printf 'exists %s\nvalue %s same\n' "$1" "$1" ;;
      *) printf 'exists %s\n' "$1" ;;
    esac
    shift 4
  done
}

# authorize USER COMMENT LINE: an empty LINE only removes. sshd uses the first line with a key.
authorize() {
  [ -n "$3" ] || [ -n "$(key_lines "$1" "$2")" ] || return 0
  as_login "$1" "$2" "$3" '
    umask 077
    mkdir -p "${KEY_FILE%/*}"
    [ -e "$KEY_FILE" ] || : >>"$KEY_FILE"
    file=$(readlink -f "$KEY_FILE")
    [ -f "$file" ] || { echo "$KEY_FILE is not a regular file" >&2 && exit 1; }
    new=$(mktemp "$file.XXXXXX")
    trap "rm -f \"\$new\"" EXIT
    [ -z "$KEY_LINE" ] || printf "%s\n" "$KEY_LINE" >"$new"
    sed "/ $KEY_COMMENT\$/d" "$file" >>"$new"
    chmod "$(stat -c %a "$file")" "$new"
    sync "$new" 2>/dev/null || sync
    mv -f "$new" "$file"
    sync -d "${file%/*}" 2>/dev/null || sync
    ! command -v restorecon >/dev/null || restorecon -R "${KEY_FILE%/*}" || :'
}
