# SPDX-License-Identifier: Apache-2.0
# Shared by the end-to-end scripts: checks that are counted.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

work=$(mktemp -d)
passed=0
failed=0
skipped=
# Otherwise a signal ends sh without its EXIT trap, and the lab stays.
trap 'exit 130' INT TERM

# check WHAT COMMAND... counts whether COMMAND succeeds, and shows its output if it fails. `set -e` is off in
# COMMAND, so a function must join its steps with `&&`, or end them with `|| return 1`.
check() {
  what=$1
  shift
  if "$@" >"$work/check.log" 2>&1; then
    passed=$((passed + 1))
    say "ok: $what"
  else
    failed=$((failed + 1))
    say "FAILED: $what"
    tail -n 40 "$work/check.log" >&2
  fi
  count_verdicts
}

verdicts_counted=0

# count_verdicts counts the witness's new verdicts as checks. They are in a file, because commands also run in subshells.
count_verdicts() {
  [ -e "$work/verdicts" ] || return 0
  verdict_number=0
  while IFS= read -r verdict_line; do
    verdict_number=$((verdict_number + 1))
    [ "$verdict_number" -gt "$verdicts_counted" ] || continue
    case $verdict_line in ok:*) passed=$((passed + 1)) ;; *) failed=$((failed + 1)) ;; esac
    say "$verdict_line"
  done <"$work/verdicts"
  verdicts_counted=$verdict_number
}

# refuses CODE TEXT COMMAND...: COMMAND exits with CODE, and prints TEXT.
refuses() {
  code=$1
  text=$2
  shift 2
  set +e
  "$@" >"$work/refused.log" 2>&1
  got=$?
  set -e
  cat "$work/refused.log"
  echo "exit $got, wanted $code and: $text"
  [ "$got" = "$code" ] && grep -qF -- "$text" "$work/refused.log"
}

# prints TEXT COMMAND...: COMMAND succeeds, and prints TEXT.
prints() { refuses 0 "$@"; }

# said TEXT: the command of the last `prints` or `refuses` has printed TEXT too.
said() { grep -F -- "$1" "$work/refused.log"; }

# said_at_most COUNT: that command has printed no more lines.
said_at_most() { cat "$work/refused.log" && [ "$(wc -l <"$work/refused.log")" -le "$1" ]; }

# satisfies JQ-ARGUMENT...: the filter has results, and none is false or null. jq's own exit status is 0 without input.
satisfies() (
  results=$(jq -c "$@") || exit 1
  printf '%s\n' "${results:-no result}"
  [ -n "$results" ] && printf '%s\n' "$results" | finds_nothing grep -qx -e false -e null
)

# finds_nothing COMMAND...: a search such as grep or pgrep exits with 1, and prints nothing, not even an error.
finds_nothing() (
  status=0
  output=$("$@" 2>&1) || status=$?
  [ -z "$output" ] || printf '%s\n' "$output"
  [ "$status" = 1 ] && [ -z "$output" ]
)

# lacks PATTERN COMMAND...: COMMAND succeeds, and no line of its standard output matches the extended expression.
lacks() (
  pattern=$1
  shift
  output=$("$@") || { echo "exit $?: $*"; exit 1; }
  printf %s "$output" | finds_nothing grep -E -- "$pattern"
)

# same TEXT TEXT: they are equal, and not because both are empty.
same() {
  printf "'%s'\n" "$1" "$2"
  [ -n "$1" ] && [ "$1" = "$2" ]
}

# same_files FILE FILE: likewise. The second may be `-`.
same_files() {
  [ -s "$1" ] || { echo "$1 is empty"; return 1; }
  diff -u "$1" "$2"
}

# within SECONDS COMMAND... repeats COMMAND until it succeeds or the time is over.
within() {
  tries=$(($1 * 2))
  shift
  until "$@"; do
    tries=$((tries - 1))
    [ "$tries" -gt 0 ] || return 1
    sleep 0.5
  done
}

# static_program FILE writes a kubewright that needs no libraries: the one that KUBEWRIGHT_STATIC names, or else the
# debug build, linked once more.
static_program() {
  if [ -n "${KUBEWRIGHT_STATIC:-}" ]; then
    cp "$KUBEWRIGHT_STATIC" "$1"
  else
    build_program >/dev/null
    link_statically "$1"
  fi
}

# on HOST COMMAND... runs COMMAND on a host of $topology.
on() {
  host=$1
  shift
  "$kubewright" lab exec -f "$topology" "$host" -- "$@"
}

# add_packages HOST 'PACKAGE...' installs from the directory $repository: lab hosts reach no archive of packages.
add_packages() {
  tar -c -C "$repository" . | on "$1" sh -ec "mkdir /opt/packages; tar -x -C /opt/packages
    echo 'deb [trusted=yes] file:/opt/packages ./' >/etc/apt/sources.list
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io $2" >/dev/null
}

# lacks_programs HOST NAME...: the host has none of these binaries in its PATH.
lacks_programs() {
  lacks . on "$1" sh -c 'for name; do command -v "$name" || :; done' "$@"
}

# api METHOD PATH [JSON] sends a request to the first of $servers that answers, with the admin's
# keys from $pki. It trusts the CA in $authority, or that of $pki. Servers that are slow to answer get
# a second chance after all others. An error goes to standard error, so that no pipe takes it for the object.
api() {
  type=json
  [ "$1" != PATCH ] || type=merge-patch+json
  for seconds in 1 8; do
    for api_server in $servers; do
      answer=0
      api_body=$(curl -sS --fail-with-body --connect-timeout "$seconds" --max-time "${api_timeout:-20}" -X "$1" \
        -H "Content-Type: application/$type" ${3:+-d "$3"} --cacert "${authority:-$pki/authorities/cluster.crt}" \
        --cert "$pki/certs/admin.crt" --key "$pki/keys/admin.key" "https://$api_server:6443$2") || answer=$?
      case $answer in
        0) printf '%s\n' "$api_body"; return 0 ;;
        # The server answered with an error.
        22) printf '%s\n' "$api_body" >&2; return 22 ;;
      esac
    done
  done
  return "$answer"
}

# status_for CERTIFICATE PATH prints the status with which the first API server answers the holder of a certificate.
status_for() {
  curl -sS --max-time 20 -o /dev/null -w '%{http_code}' --cacert "$pki/authorities/cluster.crt" \
    --cert "$pki/certs/$1.crt" --key "$pki/keys/$1.key" "https://${servers%% *}:6443$2"
}

# is_unavailable COMMAND...: COMMAND fails, and curl reports a rejected request, a timeout or a bad certificate.
is_unavailable() { refuses 1 'curl: ' "$@" && grep -qE '^curl: \((7|22|28|35|56|60)\)' "$work/refused.log"; }

writes=/api/v1/namespaces/default/configmaps

# write_numbers adds keys to a config map until it is killed. It prints each key, or why its write failed.
# A member of etcd or an API server that stops ends the requests that it has begun, so these get one more try.
# So does a server that has just started: it forbids everything until it has read the roles, and gets no health check here.
write_numbers() {
  number=0
  api POST $writes '{"metadata": {"name": "writes"}}' >/dev/null
  while :; do
    number=$((number + 1))
    if write_number || { printf %s "$reply" | grep -Eq '"((rpc error|etcdserver): |apiserver is shutting down|Forbidden")' \
      && sleep 1 && write_number; }; then
      echo "n$number"
    else
      printf 'failed %s: %s\n' "$(date +%T)" "$(printf %s "$reply" | tr -s '\n ' ' ')"
    fi
    sleep 0.3
  done
}

write_number() { reply=$(api PATCH $writes/writes "{\"data\": {\"n$number\": \"\"}}" 2>&1); }

# keeps_writes: the config map has a key for each line of $work/writes.
keeps_writes() {
  api GET $writes/writes | jq -r '.data | keys[]' | sort >"$work/kept"
  sort "$work/writes" | comm -23 - "$work/kept" >"$work/lost"
  wc -l "$work/writes" "$work/lost"
  cat "$work/lost"
  [ "$(wc -l <"$work/writes")" -gt 50 ] && [ ! -s "$work/lost" ]
}

changes_nothing() {
  "$kubewright" up -f "$spec" --yes -o json >"$work/noop.json" || return 1
  satisfies '.stages == []' "$work/noop.json" && "$kubewright" plan -f "$spec" --detailed-exitcode
}

# all_checks_pass COUNT: `verify` passes with at least COUNT checks.
all_checks_pass() {
  "$kubewright" verify -f "$spec" --timeout 120 -o json >"$work/verify.json" \
    || { jq -r '.[] | select(.passed | not)' "$work/verify.json"; return 1; }
  satisfies "length >= $1 and all(.passed)" "$work/verify.json"
}

# summary prints the last line, and fails if a check has failed.
summary() {
  count_verdicts
  rm -rf "$work"
  printf '%s passed, %s failed%s\n' "$passed" "$failed" "${skipped:+, $skipped skipped}"
  [ "$failed" = 0 ]
}

# count_skip NAME WHY: workflows set KUBEWRIGHT_MAY_SKIP to the scenarios and parts that they cannot run.
count_skip() {
  case " ${KUBEWRIGHT_MAY_SKIP-$1} " in
    *" $1 "*)
      skipped=$((${skipped:-0} + 1))
      say "skipped $1: $2"
      ;;
    *)
      failed=$((failed + 1))
      say "FAILED: $1 was skipped, but KUBEWRIGHT_MAY_SKIP does not name it: $2"
      ;;
  esac
}

# skip_part PART WHY counts SCENARIO/PART as skipped. Like `check`, it counts nothing in a subshell.
skip_part() { count_skip "${0##*/}/$1" "$2"; }

# skip WHY ends a scenario that cannot run here.
skip() {
  count_skip "${0##*/}" "$1"
  summary
  exit
}
