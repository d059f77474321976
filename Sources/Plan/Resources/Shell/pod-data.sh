# shellcheck shell=sh disable=SC2154,SC2034 # other files set these variables, and read $note
# SPDX-License-Identifier: Apache-2.0
# Deletes the data of pods from directories that may stay, because other software uses them too.

# empty_directories PATH...: each path stays, because it may be a mount point or a link to a disk. Mounts
# below it, such as volumes, are unmounted first.
empty_directories() {
  for directory; do
    if [ -d "$directory" ]; then
      # One umount may propagate to a later entry of the list.
      unmount_below "$directory" 2>/dev/null || unmount_below "$directory" || return 1
      for inside in "$directory"/* "$directory"/.[!.]* "$directory"/..?*; do
        [ "${inside##*/}" = lost+found ] || remove_tree "$inside" || return 1
      done
    elif [ ! -L "$directory" ]; then
      rm -f "$directory" || return 1
    fi
  done
}

# remove_pod_files KUBELET-DIRECTORY
remove_pod_files() {
  empty_directories "$1/pods" /var/log/pods || return 1
  for link in /var/log/containers/*.log; do
    case $(readlink "$link") in /var/log/pods/*) rm -f "$link" || return 1 ;; esac
  done
}

# remove_crio_pods: without its file `version`, CRI-O removes its own containers, as after a reboot.
# Source: crioWipe in internal/criocli/wipe.go of CRI-O.
remove_crio_pods() {
  has_crio_pods || return 0
  # With the first file, CRI-O may delete the whole store if it was killed.
  rm -f /var/lib/crio/clean.shutdown.supported /run/crio/version || return 1
  CONTAINER_INTERNAL_WIPE=false crio wipe
  ! has_crio_pods || note='CRI-O cannot remove the containers of pods; if /var/lib/containers stays, it has their files'
}

has_crio_pods() { grep -qs '"pod-name' /var/lib/containers/storage/*-containers/*containers.json; }

# remove_containerd_pods: the service has stopped, and still has our configuration. A damaged containerd
# must not prevent the reset that repairs it.
remove_containerd_pods() {
  find_containerd
  discard_tasks "$data_root" "$run_root" || return 1
  # An interrupted run may have removed the records, and left its daemon.
  [ -e "$state/tmp/containerd.pid" ] || grep -qsF io.cri-containerd.kind "$database" || return 0
  with_own_containerd "$binary" "$data_root" "$run_root" remove_pod_records \
    || note="containerd cannot remove the containers of pods; if $data_root stays, it has their files and secrets"
}

# find_containerd: sets the variables for its binary, its directories and its database.
find_containerd() {
  binary=$(command -v /usr/local/kubewright/bin/containerd) || binary=containerd
  data_root=$(containerd_directory root /var/lib/containerd)
  run_root=$(containerd_directory state /run/containerd)
  database=$data_root/io.containerd.metadata.v1.bolt/meta.db
}

# containerd_directory KEY DEFAULT: a damaged containerd cannot print its settings.
containerd_directory() {
  { "$binary" config dump || cat /etc/containerd/config.toml; } 2>/dev/null \
    | sed -n "/^[[:space:]]*\\[/q; s|^$1 = [\"']\\(/.*\\)[\"']\$|\\1|p" | grep . || echo "$2"
}

# discard_tasks ROOT STATE: removes the bundles and mounts of pods whose processes have ended.
discard_tasks() {
  for base; do
    empty_directories "$base"/io.containerd.runtime.*/k8s.io "$base"/io.containerd.sandbox.*/k8s.io \
      "$base/io.containerd.grpc.v1.cri" || return 1
  done
  empty_directories /run/containerd/runc/k8s.io /run/containerd/runsc/k8s.io
}

# remove_pod_records: images have no owner, so they stay.
remove_pod_records() {
  names=$(own_ctr containers list -q 'labels."io.cri-containerd.kind"') || return 1
  # shellcheck disable=SC2086 # a list of names
  if [ -n "$names" ]; then
    # From 1.7 on, each sandbox has a lease of its name.
    for name in $(own_ctr leases list -q | grep -xF "$names"); do own_ctr leases rm "$name" || return 1; done
    own_ctr containers rm --keep-snapshot $names || return 1
  fi
  # Only containerd 2 has records of sandboxes.
  for name in $(own_ctr sandboxes list 2>/dev/null | grep -Eo '^[0-9a-f]{64}'); do
    own_ctr sandboxes rm --force "$name" || return 1
  done
  collect_garbage && overwrite_free_pages
}

# collect_garbage: also removes the snapshots that nothing uses.
collect_garbage() {
  own_ctr leases create --id kubewright
  own_ctr leases rm --sync kubewright
}

# overwrite_free_pages: deleted records, with the variables of containers, stay readable in the database
# until it reuses their pages. It grows only when it has reused them all.
overwrite_free_pages() {
  size=$(wc -c <"$database") filler=$(printf '%0900d' 0) count=0
  while [ "$(wc -c <"$database")" = "$size" ] && [ "$count" -le $((size / 180000 + 1)) ]; do
    count=$((count + 1))
    # shellcheck disable=SC2046 # 200 labels, so small that they also fit into single pages
    own_ctr leases create --id "kubewright-$$-$count" --expires 1h $(seq 200 | sed "s/\$/=$filler/") || break
  done
  names=$(own_ctr leases list -q | grep '^kubewright-') || return 1
  # shellcheck disable=SC2086 # a list of names
  own_ctr leases rm $names
}

# with_own_containerd BINARY ROOT STATE FUNCTION: the service may not start before its files are repaired,
# and its CRI plugin would load the pods again. Returns 1 for a damaged database, and 3 for other faults.
with_own_containerd() {
  # The daemon of an interrupted run still locks the database.
  daemon=$(cat "$state/tmp/containerd.pid" 2>/dev/null)
  ! grep -qsF "$state/tmp/containerd.toml" "/proc/${daemon:-none}/cmdline" || kill -9 "$daemon"
  has_database "$2" || return 1
  command -v "$1" >/dev/null || return 3
  socket=$state/tmp/containerd.sock
  cat >"$state/tmp/containerd.toml" <<END || return 3
version = 2
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt", "io.containerd.internal.v1.restart",
  "io.containerd.monitor.container.v1.restart", "io.containerd.nri.v1.nri"]
END
  "$1" --config "$state/tmp/containerd.toml" --root "$2" --state "$3" --address "$socket" >/dev/null 2>&1 3>&- &
  daemon=$! tries=30 result=1
  echo "$daemon" >"$state/tmp/containerd.pid"
  while [ "$tries" -gt 0 ] && kill -0 "$daemon" 2>/dev/null; do
    if own_ctr version >/dev/null 2>&1; then
      "$4" >/dev/null
      result=$?
      break
    fi
    tries=$((tries - 1))
    [ "$tries" -gt 0 ] || result=3
    sleep 1
  done
  { kill -9 "$daemon"; wait "$daemon"; } 2>/dev/null
  rm -f "$socket" "$socket.ttrpc" "$state/tmp/containerd.toml" "$state/tmp/containerd.pid"
  return "$result"
}

own_ctr() { ask_containerd "$socket" --timeout 300s "$@"; }
