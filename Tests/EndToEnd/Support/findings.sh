# SPDX-License-Identifier: Apache-2.0
# Causes a fault, finds it with `status`, and follows the printed remedy. Source this file after scenario.sh.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

# The commands as remedies name them.
kubewright() {
  case "$1 ${2-}" in
    up\ *) set -- "$@" --yes --no-verify ;;
    restore\ * | reboot\ * | 'etcd defragment') set -- "$@" --yes ;;
  esac
  run "$@"
}
kubectl() { "$programs/kubectl" --kubeconfig "$pki/../admin.conf" --cache-dir "$work/kubectl" --request-timeout 20s "$@"; }

# diagnosis FILTER: the findings satisfy FILTER, and the exit code matches. Lab hosts share the machine's disk, so
# advice about its space and its speed does not count.
diagnosis() {
  kubewright status --findings -o json >"$work/all.json" && exit_code=0 || exit_code=$?
  jq -c 'map(select(.severity == "broken" or (.rule != "disk-full" and .rule != "etcd-slow")))' "$work/all.json" \
    | tee "$work/findings.json" | satisfies "($1) and $exit_code == if any(.severity != \"advice\") then 1 else 0 end"
}

# soon FILTER: likewise, within three minutes.
soon() {
  end=$(($(date +%s) + 180))
  until diagnosis "$1" >/dev/null; do
    [ "$(date +%s)" -lt $end ] || { cat "$work/findings.json"; return 1; }
    sleep 2
  done
}

# The commands of a remedy, which may itself be a command of kubectl.
commands_of='(select(startswith("kubectl ")) // match("`([^`]+)`"; "g").captures[0].string)'

# follow [NUMBER]: runs the commands in a remedy of the first finding. remedies.txt says where each rule's are run.
follow() {
  satisfies -r ".[0].remedies[${1:-0}] | $commands_of" "$work/findings.json" >"$work/commands" || return 1
  place=$(jq -r ".[0] | (.remedies[${1:-0}] | capture(\"^on (?<host>node-[0-9]+),\")) // . | .host" "$work/findings.json")
  while read -r command; do
    case $command in
      kubewright\ * | kubectl\ *) eval "$command" ;;
      *) on "$place" sh -c "$command" ;;
    esac </dev/null || return 1
  done <"$work/commands"
}

# follow_all: runs the commands in all remedies of the first finding, except the last resorts that any finding may have.
follow_all() {
  numbers=$(satisfies ".[0].remedies | to_entries[] | select(.value | [$commands_of] != []
    and (test(\"--rebuild|last resort|support-bundle|BACKUP\") | not)).key" "$work/findings.json") || return 1
  for remedy in $numbers; do follow "$remedy" || return 1; done
}

# says TEXT: a remedy of the first finding asks for what the scenario then does by hand.
says() { jq -r '.[0].remedies[]' "$work/findings.json" | grep -F -- "$1"; }

# fault WHAT 'RULE [HOST]' COMMAND...
fault() {
  fault=$1 finding=$2
  shift 2
  check "$fault: status names $finding first" is_named "$@"
  jq -r '.[] | "     \(.rule) \(.host // ""): \(.what)", "       " + .evidence[]' "$work/findings.json" >&2
}
is_named() { "$@" && soon "(.[0] | [.rule, .host // empty] | join(\" \")) == \"$finding\""; }

# cure COMMANDS
cure() { check "$fault: the remedy brings health back" is_cured "$1"; }
is_cured() { eval "$1" && soon '. == []'; }
