# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154 # other files set these variables
# Switches a host to the data of a restore, and back. It renames data, and never deletes any.

clients='kubelet kube-proxy kube-scheduler kube-controller-manager'
services="etcd kube-apiserver $clients $balancer"
# Clients too, but a host may have them from its owner, and no plan would start those again.
daemons='flanneld kube-router'
undo=$state/tmp/undo-$stamp
restored_mark=/var/lib/etcd-snapshots/.restored

# duplicate FILE COPY: the names of a shared binary, such as hyperkube, stay links to one file.
duplicate() {
  { [ -x "$1" ] && [ "$(stat -c %h "$1")" -gt 1 ] && ln "$1" "$2" 2>/dev/null; } || cp -a "$1" "$2"
}

# restore_keep PATH...: keeps what restore_undo needs: these files, and which services run.
restore_keep() {
  if [ ! -d "$undo" ]; then
    rm -rf "$state"/tmp/undo-* && mkdir -p "$undo.new" "$state/stamps" || exit 1
    for unit in $services; do
      if systemctl is-enabled "$unit.service" || systemctl is-active "$unit.service"; then
        : >"$undo.new/$unit"
      fi >/dev/null 2>&1
    done
    for unit in $daemons; do
      [ ! -e "$state/stamps/$unit.service" ] || : >"$undo.new/$unit"
    done
    : >"$undo.new/paths" && cp -R "$state/stamps" "$undo.new" && mv "$undo.new" "$undo" || exit 1
  fi
  for path in "$restored_mark" "$@"; do
    if grep -qxF "$path" "$undo/paths"; then continue; fi
    if [ -e "$path" ] || [ -L "$path" ]; then
      mkdir -p "$undo/files${path%/*}" && rm -f "$undo/files$path" || exit 1
      duplicate "$path" "$undo/files$path" || exit 1
    fi
    printf '%s\n' "$path" >>"$undo/paths" || exit 1
  done
  if [ -d "$state/tmp/restore/$id" ]; then
    # This may be a copy to another disk.
    rm -rf "${beside:?}/$id" && mkdir -p "$beside" && mv "$state/tmp/restore/$id" "$beside" || exit 1
  fi
  sync
}

# end_service NAME TENTHS: kills it after that time. An API server would wait for its watches, and a
# leader of etcd for a successor; the log of etcd survives that.
end_service() {
  case $(systemctl is-active "$1.service") in inactive | failed | unknown) return 0 ;; esac
  systemctl --no-block stop "$1.service" || exit 1
  left=$2
  while [ "$(systemctl show -p MainPID "$1.service")" != MainPID=0 ]; do
    if [ "$left" = 0 ]; then
      systemctl kill --kill-who=main --signal=KILL "$1.service"
      break
    fi
    sleep 0.1 2>/dev/null || sleep 1
    left=$((left - 1))
  done
  systemctl stop "$1.service" || exit 1
  # `status` would take a killed service for one that does not start.
  systemctl reset-failed "$1.service" 2>/dev/null || :
}

# disable_service NAME: on a switch, the unit file is a link to flash, which `disable` removes too.
disable_service() {
  unit_file=/etc/systemd/system/$1.service
  link_target=$(readlink "$unit_file")
  systemctl disable "$1.service" 2>/dev/null
  [ -z "$link_target" ] || [ -L "$unit_file" ] \
    || { ln -s "$link_target" "$unit_file" && systemctl daemon-reload; } || exit 1
}

# restore_stop: stops the clients of the API. Pods run on. It fails without a way back.
restore_stop() {
  touch "$undo/stopped" || exit 1
  for unit in $clients; do end_service "$unit" 100; done
  for unit in $daemons; do [ ! -e "$undo/$unit" ] || end_service "$unit" 100; done
}

# restore_close: the host may have booted since restore_stop.
restore_close() {
  end_service kube-apiserver 0
  restore_stop
}

# set_aside: only the data from before the stop gets the name replaced-STAMP.
set_aside() {
  [ -d "$home/member" ] || return 0
  target=$home/replaced-$stamp number=0
  while [ -e "$target" ] || { [ $number = 0 ] && is_attempt; }; do
    number=$((number + 1))
    target=$home/replaced-$stamp-$number
  done
  echo "$target" >"$home/aside" && mv "$home/member" "$target" || exit 1
}

# restore_refresh: makes the data again from the host's member, with the writes since the proof.
restore_refresh() {
  if is_restored "$home"; then return 0; fi
  find_work
  enter_private
  # A read with quorum returns when the member has applied all writes that were acknowledged.
  ! systemctl is-active --quiet etcd.service || running get /
  [ "$(systemctl show -p LoadState etcd.service)" != LoadState=loaded ] || systemctl stop etcd.service || exit 1
  mv "$work/report" "$work/report.new" || exit 1
  make_data "$(own_database)"
  if grep -q '^alarm ' "$work/report.new"; then open_data && heal_data && close_data; fi
  mv "$work/report.new" "$work/report"
}

# restore_switch [seed]: the seed gets the new data, and the others join it later.
restore_switch() {
  [ $# = 0 ] || is_restored "$home" || is_restored "$beside/$id/data" \
    || fail "the new data in $beside is gone"
  restore_close
  end_service etcd 3
  # After a reboot, it would begin without data.
  disable_service etcd
  if is_restored "$home"; then return 0; fi
  set_aside
  # For kubewright-etcd-snapshot; a host may have no snapshots.
  touch "$restored_mark" 2>/dev/null
  if [ $# != 0 ]; then
    chown -R etcd:etcd "$beside/$id/data" && sync && mv "$beside/$id/data/member" "$home/member" || exit 1
  fi
  # After a power cut, the previous data must not start again.
  sync
}

# restore_undo: puts back the data and the files from before the stop.
restore_undo() {
  [ -e "$undo/stopped" ] || return 0
  restore_close
  end_service etcd 100
  if is_attempt; then set_aside; fi
  if [ ! -d "$home/member" ] && [ -d "$home/replaced-$stamp" ]; then
    mv "$home/replaced-$stamp" "$home/member" || exit 1
  fi
  for unit in $services; do
    [ -e "$undo/$unit" ] || disable_service "$unit"
  done
  while read -r path; do
    if [ -e "$undo/files$path" ] || [ -L "$undo/files$path" ]; then
      # mv rejects two links to one file.
      [ "$(stat -c %d:%i "$path" 2>/dev/null)" != "$(stat -c %d:%i "$undo/files$path")" ] || continue
      rm -f "$path.undo" && duplicate "$undo/files$path" "$path.undo" && mv -f "$path.undo" "$path"
    else
      rm -f "$path"
    fi || exit 1
  done <"$undo/paths"
  cp -R "$undo/stamps" "$state" && sync && rm "$undo/stopped"
}

# restore_resume: starts the services that ran. They need those of other hosts, so it does not wait.
restore_resume() {
  for unit in $services $daemons; do
    [ -e "$undo/$unit" ] || continue
    # Before version 230, systemd enables no unit file that is a link.
    systemctl --no-reload enable "$unit.service" 2>/dev/null
    systemctl daemon-reload && systemctl --no-block start "$unit.service" || exit 1
  done
}
