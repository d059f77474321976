# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Keeps the state that operators share, encrypted, on control-plane hosts.

shared=/var/lib/kubewright/shared
# In memory, so that new hosts and hosts with a full disk can be locked too.
locks=/run/kubewright-operator

# shared_version: prints the version that the host has, or 0.
shared_version() {
  version=0
  [ ! -s $shared/version ] || read -r version <$shared/version
  echo "$version"
}

# prepare_shared: makes the folder; fails on a host that belongs to no cluster.
prepare_shared() {
  [ -s /var/lib/kubewright/manifest ] || return 1
  mkdir -p $shared && chmod 0700 $shared
}

# set_shared_version NEW: the version is on the disk after its file, and before this returns.
set_shared_version() {
  echo "$1" >$shared/version.new || return 1
  sync -d $shared/version.new $shared 2>/dev/null || sync
  mv -f $shared/version.new $shared/version || return 1
  sync -d $shared 2>/dev/null || sync
}

# commit_shared FORMER NEW FILE: makes the uploaded FILE the version NEW. Exits with 76 if somebody else
# has stored a version since FORMER, which then stays.
commit_shared() {
  if [ "$(shared_version)" -gt "$1" ]; then
    rm -f "$3"
    return 76
  fi
  mv -f "$3" "$shared/$2.age" || return 1
  set_shared_version "$2" || return 1
  for file in "$shared"/*.age "$shared"/*.upload; do
    [ "$file" = "$shared/$2.age" ] || rm -f "$file"
  done
}

# abandon_shared NEW: the last file stays under another name, because it may have retired keys.
abandon_shared() {
  for file in "$shared"/*.age; do
    [ ! -e "$file" ] || mv -f "$file" "$file.abandoned" || return 1
  done
  set_shared_version "$1"
}

print_shared() {
  [ -e "$shared/$1.age" ] || echo 'after a recovery, its operator must share the state again' >&2
  base64 <"$shared/$1.age"
}

# hold_cluster OPERATOR FORMER: keeps the cluster for this operator while the connection exists, and prints
# "held TICKET VERSION" every second. If another one has it, prints that one's name and exits with 75.
# FORMER is this run's last ticket: a host may notice a broken connection much later than the operator.
hold_cluster() {
  release "$2"
  (umask 077 && mkdir -p $locks) || exit 1
  lock_in $locks || exit
  ticket=$(readlink $locks/lock)
  trap 'release "$ticket"' EXIT
  trap 'exit 0' HUP INT TERM PIPE
  echo "$1" >$locks/operator
  # Earlier programs know only this lock.
  if [ -d $shared ] && lock_in $shared; then echo "$1" >$shared/operator; fi
  while [ "$(readlink $locks/lock)" = "$ticket" ] && echo "held $ticket $(shared_version)"; do sleep 1; done
}

# lock_in FOLDER: fails if it cannot lock the folder, and exits if somebody else has.
lock_in() {
  state=$1
  # $$ is this shell's process in the subshell too.
  (lock) && return
  [ $? = 75 ] || return 1
  cat "$state/operator"
  exit 75
}

# release TICKET: removes the locks that still have this ticket.
release() {
  [ -n "$1" ] || return 0
  [ "$(readlink $shared/lock)" != "$1" ] || rm -f $shared/lock
  [ "$(readlink $locks/lock)" != "$1" ] || rm -f $locks/operator $locks/lock
}

# lock_holder: prints the operator who has the cluster. A lock outlives its run by a second.
lock_holder() {
  is_held && sleep 2 && is_held && cat $locks/operator
}

is_held() {
  ticket=$(readlink $locks/lock) && started "${ticket%%.*}"
}
