# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Records which units are enabled and active, on a host that has no systemd and starts no services.

own=/etc/systemd/system
active=/var/lib/lab-units

# look NAME: sets $load, $enabled and $state.
look() {
  load=not-found enabled='' state=inactive
  for file in "$own/$1" "/usr/lib/systemd/system/$1"; do
    [ -e "$file" ] || continue
    load=loaded enabled=static
    if [ -L "$file" ] && [ "$(readlink "$file")" = /dev/null ]; then load=masked enabled=masked; fi
    break
  done
  [ "$load" = loaded ] || return 0
  while read -r line; do
    case $line in WantedBy=* | RequiredBy=*) enabled=disabled ;; esac
  done <"$file"
  for link in "$own"/*.wants/"$1"; do
    if [ -L "$link" ]; then enabled=enabled; fi
  done
  if [ -e "$active/$1" ]; then state=active; fi
}

# run_once FILE: runs the programs of a unit of the kind oneshot, because Kubewright checks their work.
run_once() {
  type=simple
  # Without -r, read joins the lines that end with a backslash.
  # shellcheck disable=SC2162
  while read line; do
    case $type:$line in
      *:Type=*) type=${line#*=} ;;
      oneshot:ExecStart=*) sh -c "${line#*=}" </dev/null || return 1 ;;
    esac
  done <"$1"
}

# show NAME: prints the properties that the command asks for.
show() {
  look "$1"
  for property in $properties; do
    case $property in
      Id) value=$1 ;;
      LoadState) value=$load ;;
      ActiveState) value=$state ;;
      SubState) value=dead; [ "$state" = inactive ] || value=running ;;
      UnitFileState) value=$enabled ;;
      NeedDaemonReload) value=no ;;
      Result) value=success ;;
      *PID | *Status | *Monotonic) value=0 ;;
      *) value='' ;;
    esac
    printf '%s=%s\n' "$property" "$value"
  done
}

verb='' names='' properties=''
while [ $# -gt 0 ]; do
  case $1 in
    --version) echo 'systemd 252 (a stand-in of a kubewright lab)'; exit ;;
    -p) properties="$properties $2"; shift ;;
    -*) ;;
    *)
      if [ -z "$verb" ]; then verb=$1; else
        case $1 in *.*) names="$names $1" ;; *) names="$names $1.service" ;; esac
      fi
      ;;
  esac
  shift
done

code=0 next=''
for name in $names; do
  case $verb in
    show) printf %s "$next"; show "$name"; next='
' ;;
    is-active) look "$name"; echo "$state"; [ "$state" = active ] || code=3 ;;
    is-enabled) look "$name"; echo "${enabled:-not-found}"; [ "$enabled" = enabled ] || code=1 ;;
    cat) look "$name"; if [ "$load" = not-found ]; then code=1; else cat "$file"; fi ;;
    enable) mkdir -p "$own/multi-user.target.wants" && ln -sf "../$name" "$own/multi-user.target.wants/" ;;
    disable) rm -f "$own"/*.wants/"$name" ;;
    mask) ln -sfn /dev/null "$own/$name" ;;
    unmask) [ "$(readlink "$own/$name")" != /dev/null ] || rm "$own/$name" ;;
    start | restart | reload | reload-or-restart)
      look "$name"
      if [ "$load" != loaded ]; then code=5; continue; fi
      run_once "$file" || code=1
      mkdir -p "$active"
      : >"$active/$name"
      ;;
    stop) rm -f "$active/$name" ;;
  esac
done
exit "$code"
