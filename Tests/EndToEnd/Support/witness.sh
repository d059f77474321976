# SPDX-License-Identifier: Apache-2.0
# A part of scenario.sh: the witness, an application that is checked after each command of kubewright that exits with 0.
# witness.py has the rules. The namespace `witness` has the Deployment and the Service `web`, for the scenario's clients.
# shellcheck shell=sh disable=SC2154,SC2034 # it shares variables with scenario.sh

witness_volume=/opt/local-path-provisioner/witness

# start_witness NODE [DIRECTORY] creates the witness, with its volume on a node that stays, and its records in DIRECTORY.
# Start it before the first backup that the scenario restores. It ends with a reset of the cluster.
start_witness() {
  watch_witness "${2:-$work/witness}"
  check "the witness runs" python3 -B Tests/EndToEnd/Support/witness_lab.py start "$1"
}

# watch_witness DIRECTORY starts the client that writes, and the checks. It is enough for a witness that already exists.
watch_witness() {
  [ -z "${WITNESS-}" ] || return 0
  mkdir -p "$1"
  export WITNESS="$1" WITNESS_PROGRAM="$kubewright" WITNESS_VERDICTS="$work/verdicts"
  export WITNESS_STATE="$stored" WITNESS_TOPOLOGY="$topology"
  kubewright=$PWD/Tests/EndToEnd/Support/witnessed
  python3 -B Tests/EndToEnd/Support/witness_lab.py write &
}

# save_witness NODE stops the client, and copies the volume as its user would, for a backup without volumes.
save_witness() {
  # A request may take 3 s.
  rm "$WITNESS/target.json" && sleep 4 && on "$1" tar -c -C "$witness_volume" . >"$WITNESS/volume.tar"
}

# follow_witness makes the witness use the current topology and state directory.
follow_witness() { export WITNESS_STATE="$stored" WITNESS_TOPOLOGY="$topology"; }

# move_witness NODE puts the copy of save_witness on a host of the current topology.
move_witness() {
  follow_witness
  on "$1" sh -ec 'mkdir -p "$0"; tar -x -p -C "$0"' "$witness_volume" <"$WITNESS/volume.tar"
}
