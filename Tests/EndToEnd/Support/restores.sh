# SPDX-License-Identifier: Apache-2.0
# Runs, answers and kills restores, and shows what they have changed. Source this file after lived-in.sh.
# shellcheck shell=sh disable=SC2154 # the script that sources this file sets the variables

# The output of the last restore.
output_file=$work/restore.log

restore() {
  run restore "$@" >"$output_file" 2>&1 && ending=0 || ending=$?
  cat "$output_file"
  return "$ending"
}

# from KIND NAME COMMAND... runs COMMAND with the arguments for a backup, a snapshot or a member.
from() {
  source_kind=$1 source_name=$2
  shift 2
  case $source_kind in
    backup) "$@" "$site/$source_name.backup" "$passphrase" ;;
    snapshot) "$@" --from node-3 --snapshot "$copies/$source_name.db" ;;
    member) "$@" --from "$source_name" ;;
    *) return 64 ;;
  esac
}

# printed PATTERN...: the last restore has printed each pattern.
printed() {
  for pattern; do
    grep -qE -- "$pattern" "$output_file" || { cat "$output_file"; echo "not printed: $pattern"; return 1; }
  done
}

# printed_in_order TEXT...: each text first appears after the preceding text.
printed_in_order() {
  printf '%s\n' "$@" >"$work/order"
  grep -oF -f "$work/order" "$output_file" | awk '!seen[$0]++' | same_files "$work/order" -
}

# await_text TEXT PROCESS: the restore prints the text before it ends.
await_text() {
  until grep -qF -- "$1" "$output_file"; do
    kill -0 "$2" 2>/dev/null || { cat "$output_file"; echo "it ended without: $1"; return 1; }
    sleep 0.1
  done
}

# answering ANSWER ARGUMENT... runs a restore in a terminal, and answers only its first question.
answering() (
  reply=$1
  shift
  : >"$output_file"
  [ -p "$work/keys" ] || mkfifo "$work/keys"
  NO_COLOR=1 timeout 900 script -qec "$kubewright restore -f $spec $*" /dev/null <"$work/keys" >"$output_file" &
  { await_text '[y/N]' $! >&2 && echo "$reply"; } >"$work/keys"
  wait $! && ending=0 || ending=$?
  cat "$output_file"
  exit "$ending"
)

# killed_in PHASE ARGUMENT... kills a restore shortly after that phase has begun.
killed_in() (
  phase=$1
  shift
  : >"$output_file"
  "$kubewright" restore -f "$spec" --yes "$@" >"$output_file" 2>&1 &
  await_text "] $phase" $! || exit 1
  sleep 0.2
  kill -9 $!
  cat "$output_file"
  wait $!
  [ $? = 137 ]
)

names_restore_first() {
  run status --findings -o json >"$work/findings.json"
  jq -c '.[] | [.rule, .what, .remedies]' "$work/findings.json"
  satisfies '.[0] | (.what | contains("restore")) and any(.remedies[]; contains("kubewright restore"))' "$work/findings.json"
}

# has_data WORD: both API servers have that word, and can read all Secrets.
has_data() (
  for servers in $servers; do
    within 30 kept "$1" || { api GET "$maps/kept"; exit 1; }
    same "$(shop_url)" "$(cat "$site/url")" || exit 1
  done
)

# processes 'HOST...' UNIT...
processes() (
  names=$1
  shift
  for name in $names; do on "$name" systemctl show -p Id,MainPID "$@" || exit 1; done
)

# running prints what a refused restore must not change. Controllers are left out: on a busy machine, they can
# lose their lease and restart.
running() { processes "$hosts" etcd kube-apiserver kubelet kube-proxy containerd && snapshots; }

# stops_nothing COMMAND...: COMMAND succeeds, and the hosts have the same processes and snapshots afterwards.
stops_nothing() {
  running >"$work/running" && "$@" && running | same_files "$work/running" -
}

# is_refused CODE TEXT ARGUMENT...
is_refused() { stops_nothing restore_ends "$@"; }

# restore_ends CODE TEXT ARGUMENT...
restore_ends() (
  code=$1 text=$2
  shift 2
  refuses "$code" "$text" restore --yes "$@"
)

has_no_work_folders() {
  for member in $members; do
    lacks '^/var/lib/etcd[/-]restore' on "$member" sh -c 'ls -d /var/lib/* /var/lib/etcd/*' \
      && same "$(on "$member" pgrep -cx etcd)" 1 || return 1
  done
}

operators_files() { { find "$operator" && find "$pki" "$stored/state.json" -type f -exec sha256sum {} +; } | sort; }

# leaves_nothing COMMAND...: COMMAND also leaves no files, and changes neither keys nor the record.
leaves_nothing() {
  operators_files >"$work/files" && stops_nothing "$@" && has_no_work_folders \
    && operators_files | same_files "$work/files" -
}

# repeat_continues CODE ARGUMENT...: the restore exits with CODE, discards no write, and restarts no member that ran.
repeat_continues() (
  code=$1
  shift
  within 60 keep since && processes "$members" etcd | grep "^MainPID=[1-9]" >"$work/members" \
    && restore_ends "$code" 'data is restored' "$@" && has_data since \
    && processes "$members" etcd | grep -xF -f "$work/members" | same_files "$work/members" -
)
