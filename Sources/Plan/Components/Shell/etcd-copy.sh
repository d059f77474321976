# shellcheck shell=sh disable=SC2154 # the component sets copies_state
# SPDX-License-Identifier: Apache-2.0

# copy-snapshot SNAPSHOT: runs the spec's command with the snapshot, and then with the shared state.
# copy-snapshot --try SECONDS: does so with a new snapshot and prints what has left the host, unless
# the same has worked before.
set -eu
folder=/var/lib/etcd-snapshots
shared=/var/lib/kubewright/shared
command=/etc/etcd/copy-command

content=data
# After `state recover --lost-passphrase`, the version has no file.
for file in "$shared"/*.age; do
  if [ "$copies_state" = true ] && [ -s $shared/version ] && [ -e "$file" ]; then content=data+keys; fi
done
setup="$(sha256sum <$command) $copies_state $content"

record() { echo "$2" >"$folder/$1.$$" && mv -f "$folder/$1.$$" "$folder/$1"; }

copy() {
  $command "$1"
  record .copied data
  if [ $content = data+keys ]; then
    state=${1%.db}.state
    trap 'rm -f "$state"' EXIT
    trap 'exit 1' HUP INT TERM
    # After the snapshot, because runs share a new key before API servers use it.
    read -r version <$shared/version
    cp "$shared/$version.age" "$state"
    $command "$state"
    record .copied $content
  fi
  record .copy-works "$setup"
}

try() {
  [ "$(cat $folder/.copy-works 2>/dev/null)" != "$setup" ] || return 0
  # Attempts must not push out the snapshots that a repair may need.
  log=$(/usr/local/libexec/kubewright-etcd-snapshot 1000000 2>&1) || { echo "$log" >&2; return 1; }
  snapshot=$(echo "$log" | grep "^$folder/")
  status=0
  # The timer's service has no HOME either.
  cd /
  env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    timeout "$1" "$0" "$snapshot" </dev/null >&2 || status=$?
  case $status in
    0) echo $content; return 0 ;;
    124 | 143) echo "it did not end within $1 s; --timeout gives it longer" >&2 ;;
    *) echo "it ended with exit status $status" >&2 ;;
  esac
  rm -f "$snapshot"
  return 1
}

if [ "$1" = --try ]; then try "$2"; else copy "$1"; fi
