# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Runs the steps of a script, and prints an event before and after each.

# stop MESSAGE: ends the program before or between steps.
stop() {
  printf 'kubewright: %s\n' "$1" >&2
  exit 1
}

# refuse MESSAGE: ends a step.
refuse() {
  printf '%s\n' "$1" >&2
  return 1
}

# loudly COMMAND...: for a command that can fail without a message. Its arguments may be secret.
loudly() {
  "$@" && return
  set -- "$1" "$?"
  printf '%s exited with code %s\n' "$1" "$2" >&2
  return "$2"
}

# begin: the host is ours alone from here on.
begin() {
  trap - EXIT
  # An external printf would show contents, keys among them, in its arguments.
  [ "$(command -v printf)" = printf ] || stop 'this shell has no printf of its own'
  [ "$(id -u)" = 0 ] || stop 'must run as root'
  [ -d "$state" ] || mkdir -p "$state" || stop "cannot make $state"
  chmod 0700 "$state" || stop "cannot protect $state"
  for folder in cache prior seals stamps tmp; do
    [ -d "$state/$folder" ] || mkdir -p "$state/$folder" || stop "cannot make $state/$folder"
  done
  TMPDIR=$state/tmp
  export TMPDIR
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
  lock
  trap end EXIT
  if [ -f "$state/manifest" ]; then
    read -r line <"$state/manifest" || line=''
    [ "$line" = "$header" ] || stop "the host belongs to another cluster: $line"
  fi
  [ -z "$owner" ] || claim
}

# end: a timer starts its service as systemd last read it. And after one unit was enabled, systemd 257
# takes all for changed until it reads them again. Packages that stay for others need their services.
end() {
  [ -z "$outdated" ] || systemctl daemon-reload
  for name in $needed; do
    systemctl enable "$name" && systemctl start "$name"
  done
  rm -f "$state/lock"
}

# claim: the first run leaves the digest of its CA. Two operators may create clusters of one name.
claim() {
  line=''
  if [ -f "$state/owner" ]; then read -r line <"$state/owner"; fi
  case $line in
    "$owner") return ;;
    '') ;;
    *)
      printf 'the host trusts the CA %.12s, not %.12s' "$line" "$owner" >&2
      exit 77
      ;;
  esac
  { printf '%s\n' "$owner" >"$state/owner.new" && { sync -d "$state/owner.new" 2>/dev/null || sync; } \
    && mv -f "$state/owner.new" "$state/owner"; } || stop "cannot write $state/owner"
}

# step ID FUNCTION
step() {
  run "$1" "$2" || exit 1
}

# attempt ID FUNCTION: a failure is told, and the next one tried all the same.
attempt() {
  run "$1" "$2" || failed=$((failed + 1))
}

# tell_exit REASON: prints an event in the step of a unit. A lost connection ends only the subshell.
tell_exit() {
  (printf 'kubewright-step exited %s %s\n' "$current_step" "$(printf '%s' "$1" | hex)" >&4) 2>/dev/null
}

# is_connected: whether the operator still reads the output, in the step of a unit.
is_connected() { (echo >&4) 2>/dev/null; }

# run ID FUNCTION: the function may leave a $note for the operator.
run() {
  printf 'kubewright-step begin %s\n' "$1"
  note='' current_step=$1
  # Other steps may start daemons, which would keep the output open.
  case $1 in
    unit:*) "$2" 4>&1 >"$state/tmp/log" 2>&1 ;;
    *) "$2" >"$state/tmp/log" 2>&1 ;;
  esac
  status=$?
  set +C +f
  umask 077
  if [ "$status" -eq 0 ]; then
    printf 'kubewright-step ok %s%s\n' "$1" "${note:+ $(printf '%s' "$note" | hex)}"
    return 0
  fi
  said=$(tail -n 21 "$state/tmp/log" | hex)
  # A full disk has no room for messages either.
  if [ -z "$said" ] && ! echo >"$state/tmp/log"; then
    said=$(printf 'cannot write %s/tmp/log: is the disk full?' "$state" | hex)
  fi 2>/dev/null
  [ -n "$said" ] || said=$(printf 'the commands for %s printed nothing, and exited with code %s' "$1" "$status" | hex)
  printf 'kubewright-step fail %s %s\n' "$1" "$said"
  return 1
}
