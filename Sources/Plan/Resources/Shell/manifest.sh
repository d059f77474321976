# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Writes the host's manifest: what Kubewright installed, and what was there before.

# rewrite_manifest FUNCTION: all lines but those of the ids in $dropped, then those FUNCTION prints.
# If the disk is full, the old manifest stays.
rewrite_manifest() {
  if { printf '%s\n' "$header" && keep_entries && "$1"; } >"$state/manifest.new"; then
    sync -d "$state/manifest.new" 2>/dev/null || sync
    mv -f "$state/manifest.new" "$state/manifest"
    return
  fi
  rm -f "$state/manifest.new"
  printf 'kubewright: %s stays as it was; is the disk full?\n' "$state/manifest" >&2
  return 1
}

# keep_entries: prints the manifest's lines but those of the ids in $dropped, and sets $seen to the others.
keep_entries() {
  seen=' '
  [ -f "$state/manifest" ] || return 0
  {
    read -r line
    while read -r line; do
      case " $dropped " in
        *" ${line%% *} "*) ;;
        *)
          seen="$seen${line%% *} "
          printf '%s\n' "$line" || return 1
          ;;
      esac
    done
  } <"$state/manifest"
}

# forget ID
forget() {
  dropped=$1
  rewrite_manifest true || stop 'cannot write the manifest'
}

# listed ID: what the host lists already stays: it says how things were before us.
listed() {
  case $seen in
    *" $1 "*) return 0 ;;
  esac
  return 1
}

# entry ID FIELDS
entry() {
  listed "$1" || printf '%s\n' "$1${2:+ $2}"
}

# entry_path ID FIELDS PATH KEPT
entry_path() {
  ! listed "$1" || return 0
  prior=N
  if [ -L "$3" ] || { [ -e "$3" ] && [ ! -d "$3" ]; }; then
    prior=K
    rm -f "$4" || return 1
    # We never write into a file, so another name for it keeps it as it is.
    { [ ! -L "$3" ] && ln "$3" "$4" 2>/dev/null; } || cp -pP "$3" "$4" || return 1
  fi
  missing "$3"
  printf '%s\n' "$1${2:+ $2} @prior=$prior @made=$made"
}

# missing PATH: sets $made to how many folders above it are not there.
missing() {
  made=0 up=${1%/*}
  while [ -n "$up" ] && [ ! -d "$up" ]; do
    made=$((made + 1)) up=${up%/*}
  done
}

# is_content PATH: fails if nothing is there, and for the folder that each new ext4 file system has.
is_content() {
  [ "${1##*/}" != lost+found ] && { [ -e "$1" ] || [ -L "$1" ]; }
}

# entry_directory ID FIELDS PATH
entry_directory() {
  ! listed "$1" || return 0
  prior=N was=''
  if [ -d "$3" ]; then
    prior=E was=$(stat -c %a:%u:%g "$3/.") || return 1
    for inside in "$3"/* "$3"/.[!.]* "$3"/..?*; do
      if is_content "$inside"; then prior=D; fi
    done
  fi
  missing "$3"
  printf '%s\n' "$1${2:+ $2} @prior=$prior${was:+ @was=$was} @made=$made"
}

# entry_setting ID FIELDS FILE DROP-IN
entry_setting() {
  ! listed "$1" || return 0
  value=''
  if [ -r "$3" ]; then value=$(cat "$3" 2>/dev/null); fi
  missing "$4"
  printf '%s\n' "$1${2:+ $2} @prior=$(printf '%s' "$value" | hex) @made=$made"
}

# entry_unit ID FIELDS NAME
entry_unit() {
  ! listed "$1" || return 0
  prior=-
  case $(systemctl is-enabled "$3" 2>/dev/null) in
    enabled) prior=e ;;
  esac
  [ "$(systemctl is-active "$3" 2>/dev/null)" != active ] || prior=${prior}a
  printf '%s\n' "$1${2:+ $2} @prior=$prior"
}

# entry_mask ID FIELDS NAME
entry_mask() {
  ! listed "$1" || return 0
  prior=N
  [ "$(readlink "/etc/systemd/system/$3")" != /dev/null ] || prior=masked
  printf '%s\n' "$1${2:+ $2} @prior=$prior"
}
