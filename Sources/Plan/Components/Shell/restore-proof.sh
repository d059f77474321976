# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154 # other files set these variables
# Proves the data of a restore while the cluster runs. RestoreDataReport.swift reads the output.

# restore_report: prints the report of an interrupted run, if its data is still there.
restore_report() {
  find_work
  if [ -s "$work/report" ] && { is_restored "$work/data" || is_restored "$home"; }; then
    cat "$work/report"
  fi
}

# restore_begin KIB [ID]: prints where an upload of this size may go. Of earlier proofs, only that for
# the cluster ID stays.
restore_begin() {
  for work in "$state"/tmp/restore/* "$beside"/*; do
    [ "${work##*/}" = "${2-}" ] || rm -rf "$work" || exit 1
  done
  find_work && mkdir -p "$work" || exit 1
  restore_room $((2 * $1)) "$work"
  echo "$work/source.db"
}

# restore_prove [SNAPSHOT]: without one, it takes the data of the host's member. Exits with 66 if
# there is no such data.
restore_prove() {
  find_work
  file=${1:-$(own_database)}
  case $file in /*) ;; *) file=$PWD/$file ;; esac
  [ -f "$file" ] && [ -s "$file" ] || exit 66
  [ "$(od -An -tx1 -j 16 -N 4 "$file" | tr -d ' ')" = edda0ced ] \
    || fail "$file is not a database of etcd; if it is compressed or encrypted, unpack it"
  size=$(du -kL "$file")
  # A defragmentation needs a second copy.
  [ "$file" = "$work/source.db" ] || restore_room $((2 * ${size%%[!0-9]*})) "$work"
  enter_private
  # The file of a member that serves changes while it is read.
  if [ $# = 0 ] && running endpoint status \
    && running --command-timeout 10m snapshot save "$work/source.db"; then
    file=$work/source.db
  fi
  rm -f "$work/bump"
  make_data "$file"
  outrun_clients "$file"
  rm -f "$work/source.db"
  open_data
  { heal_data && describe_data; } >"$work/report.new" || exit 1
  close_data
  mv "$work/report.new" "$work/report" && cat "$work/report"
}

describe_data() {
  size=$(du -k "$work/data/member/snap/db")
  echo "size ${size%%[!0-9]*}"
  for kind in namespaces persistentvolumes; do
    quietly trial get --prefix --keys-only "/registry/$kind/"
    sed -n "s,^/registry/$kind/,$kind ,p" log
  done
  for prefix in minions/ leases/kube-system/ services/specs/default/kubernetes \
    configmaps/kube-system/extension-apiserver-authentication; do
    printf 'values ' && trial get --prefix "/registry/$prefix" -w json || return 1
  done
  secrets_keys >keys && sort -u keys || return 1
  quietly trial get --prefix --keys-only --limit 1 /registry/ -w fields
  sed -n 's/^"Count" : /objects /p' log
}

# secrets_keys: prints the name of the key of each encrypted Secret. Pages keep etcd's memory small.
secrets_keys() {
  from=/registry/secrets/
  while :; do
    trial get --limit 100 -w fields "$from" /registry/secrets0 | cut -c 1-400 \
      | sed -n -e '/^"Key" /p' -e '/^"More" /p' \
        -e 's/^"Value" : "k8s:enc:[a-z]*:v1:\([^:]*\):.*/key \1/p' >page
    sed -n '/^key /p' page
    grep -q '^"More" : true' page || break
    from=$(sed -n 's/^"Key" : "\(.*\)"$/\1/p' page | tail -n 1)
  done
  grep -q '^"More" : false' page
}

# restore_discard FILE...: removes what a proof has made, and these files of the cache.
restore_discard() {
  rm -rf "$state/tmp/restore/$id" "${beside:?}/$id" "$@" || exit 1
  rmdir "$state/tmp/restore" "$beside" 2>/dev/null
  [ -f "$state/manifest" ] || [ $# = 0 ] || rm -rf "$state/cache" "$state/seals" "$state/tmp"
}
