# SPDX-License-Identifier: Apache-2.0
# A part of scenario.sh: the cluster's spec, its edits, and the commands that read it.
# shellcheck shell=sh disable=SC2154,SC2034 # it shares variables with scenario.sh

# The release of Kubernetes for scenarios that need no particular one.
usual_release=1.34.3

# use_directory DIRECTORY: from here on, the spec and the cluster's state are in this directory.
use_directory() {
  mkdir -p "$1"
  spec=$1/cluster.yaml stored=$1/.kubewright/$scenario
  pki=$stored/pki
}

# lab_spec [--kubernetes 1.33.4] [--control-planes COUNT] [YAML...] prints a spec for all hosts of the lab, with released
# binaries. Each YAML is merged into it.
lab_spec() (
  kubernetes_release=$usual_release planes=1
  while :; do
    case ${1-} in
      --kubernetes) kubernetes_release=$2 ;;
      --control-planes) planes=$2 ;;
      *) break ;;
    esac
    shift 2
  done
  text=$(lab spec --kubernetes "v$kubernetes_release" --control-planes "$planes") || exit
  text=$(printf '%s\n' "$text" | with_release "$kubernetes_release") || exit
  if [ $# = 0 ]; then printf '%s\n' "$text"; else printf '%s\n' "$text" | merged "$@"; fi
)

# write_spec [ARGUMENT...] writes the output of lab_spec to $spec.
# shellcheck disable=SC2120 # the arguments are optional
write_spec() { lab_spec "$@" >"$spec"; }

# merged YAML... copies a spec, and merges each mapping into its `spec`. In the mappings, `hosts` is a mapping by name.
merged() { python3 Tests/EndToEnd/Support/merge_spec.py "$@"; }

# edit_spec YAML... merges the mappings into $spec.
edit_spec() { merged "$@" <"$spec" >"$spec.new" && mv "$spec.new" "$spec"; }

# run COMMAND [ARGUMENT...] runs kubewright for the spec. In the background, call "$kubewright" itself: otherwise $! is
# a subshell.
run() { "$kubewright" "$@" -f "$spec"; }

# up [OPTION...] applies the spec, without the checks of `verify`.
# shellcheck disable=SC2120 # the options are optional
up() { run up --yes --no-verify "$@"; }

# up_then_kill SECONDS starts `up`, and kills it after that time.
up_then_kill() {
  "$kubewright" up -f "$spec" --yes --no-verify >"$work/up.log" 2>&1 &
  pid=$!
  sleep "$1"
  kill -9 $pid 2>/dev/null || say "up had ended already"
  wait $pid 2>/dev/null || :
}

# allow_privileges lets the pods of the namespace default use their node's files, network and ports.
allow_privileges() {
  api PATCH /api/v1/namespaces/default '{"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "privileged"}}}' >/dev/null
}

# plan_shows TEXT: the plan has changes, and prints TEXT.
plan_shows() { refuses 2 "$1" run plan --detailed-exitcode; }
