# SPDX-License-Identifier: Apache-2.0
# Sends copies to a repository with restic. It needs the four files volume-*.sh.
#
# send all: sends etcd's data with the keys, and the volumes, as far as the host has them.
# send try SECONDS: tests new settings, makes the repository's parts, and starts `send all` if a copy is owed.
# shellcheck shell=sh disable=SC2034,SC2154,SC1090,SC1091

home=/var/lib/kubewright-offsite
tools=/usr/local/libexec/kubewright-offsite
shared=/var/lib/kubewright/shared
snapshots=/var/lib/etcd-snapshots
etcd_url='' volumes_url='' limit=0
# EX_TEMPFAIL, which no program here returns.
not_yet=75
. $home/settings
umask 077
export TZ=UTC

complain() {
  printf 'Error: %s\n' "$*" | tee -a "$work/complaints" >&2
  return 1
}

url_of() {
  case $1 in keys) echo "$keys_url" ;; etcd) echo "$etcd_url" ;; volumes) echo "$volumes_url" ;; esac
}

# restic PART ARGUMENT... runs for at most `limit` seconds. Pods do not wait for it, so it yields to them.
restic() (
  part=$1
  shift
  [ ! -e $home/credentials ] || . $home/credentials
  [ ! -e "$proxy" ] || { set -a && . "$proxy"; }
  login="-i $home/key -o IdentitiesOnly=yes -o BatchMode=yes -o ServerAliveInterval=60 -o StrictHostKeyChecking=yes"
  login="$login -o UserKnownHostsFile=$home/known_hosts -o GlobalKnownHostsFile=/dev/null -o HostKeyAlias=repository"
  # After another signal, restic would blame the password.
  exec timeout -s KILL "$limit" nice $tools/restic --repo "$(url_of "$part")" --password-file "$home/$part.password" --quiet \
    --cache-dir $home/cache --cleanup-cache --retry-lock 30m --option "sftp.args=$login" "$@" </dev/null
)

# open PART [create] fails soon, whereas restic would repeat a request for 15 minutes.
open() {
  # It makes the bucket too, and leaves an existing repository alone.
  [ $# = 1 ] || (limit=45 && restic "$1" init >/dev/null) 2>"$work/refusal"
  # It also removes the locks of runs that were killed.
  (limit=45 && restic "$1" unlock >/dev/null) 2>"$work/errors"
  case $?:${2-} in
    0:*) ;;
    10:create) complain "cannot make $(url_of "$1"): $(one_line <"$work/refusal")" ;;
    # Several hosts must not make it at once.
    10:) rm -f $home/tried && complain "$(url_of "$1") does not exist; \`kubewright up\` makes it" ;;
    12:*) complain "$(url_of "$1") has copies with another key; restore from it, or name another repository" ;;
    137:*) complain "$(url_of "$1") has not opened in 45 s: $(sed -n 's/.* retrying after [^ ]* //p' "$work/errors" | uniq | one_line)" ;;
    *) complain "cannot open $(url_of "$1"): $(head -n 2 "$work/errors" | one_line)" ;;
  esac
}

# store PART NAME TAGS COMMAND... saves the command's output as of `instant`, unless the command fails.
store() {
  store_part=$1 store_name=$2 store_tags=$3
  shift 3
  restic "$store_part" backup --host "$host" --time "$instant" --tag "$store_tags" --stdin-filename "$store_name" \
    --stdin-from-command -- "$@" 2>"$work/errors" || complain "$store_name is not sent: $(one_line <"$work/errors")"
}

# expire PART [OPTION...]: restic counts the days back from the newest copy, so one copy after a long break, or from a
# reinstalled host, would replace all others.
expire() {
  [ -n "$(find "$home/$1.last" -mmin "-$longest_break" 2>/dev/null)" ] || : >"$home/$1.since"
  : >"$home/$1.last"
  [ -n "$(find "$home/$1.since" -mmin +$((keep_days * 1440)))" ] || return 0
  restic "$@" forget --group-by '' --keep-within "${keep_days}d" --prune 2>"$work/errors" \
    || complain "cannot delete old copies in $(url_of "$1"): $(one_line <"$work/errors")"
}

# signature CLUSTER prints the tag `by=MACHINE/CLUSTER/TIME`, which promises the next copy until TIME.
signature() { echo "by=$machine/$1/$(($(date +%s) + interval + 1500))"; }

# has_turn PART CLUSTER returns $not_yet while a machine that sent to PART before this one may still do so, as in a drill.
has_turn() {
  earlier=$home/earlier-$(key_of "$(url_of "$1")")
  [ -s "$earlier" ] || [ ! -e "$earlier" ] || return 0
  restic "$1" snapshots --json >"$work/all" 2>"$work/errors" \
    || complain "cannot list $(url_of "$1"): $(one_line <"$work/errors")" || return
  grep -Eo 'by=[0-9a-f]+/[0-9]+/[0-9]+' "$work/all" | grep -v -e "=$machine/" -e "/$2/" >"$work/others"
  [ -e "$earlier" ] || { cp "$work/others" "$work/earlier" && mv "$work/earlier" "$earlier"; } || return
  awk -F / -v now="$(date +%s)" 'FILENAME == ARGV[1] { known[$1] } FILENAME != ARGV[1] && $1 in known && $3 > now' \
    "$earlier" "$work/others" >"$work/promises" || return
  [ -s "$work/promises" ] || return 0
  ! grep -qvxFf "$earlier" "$work/promises" \
    || complain "another cluster still sends to $(url_of "$1"); remove \`offsite\`, or name another repository" || return
  echo "$(url_of "$1") gets no copy until the machine that sent the last one has missed its next"
  return $not_yet
}

# send_cluster [create]
send_cluster() (
  # A repository of another cluster refuses the first, and so gets no keys.
  open etcd "$@" && open keys "$@" || exit
  pki=/etc/etcd/pki
  answer=$(ETCDCTL_API=3 /usr/local/bin/etcdctl --endpoints https://127.0.0.1:2379 --cacert $pki/ca.crt \
    --cert $pki/server.crt --key $pki/server.key --command-timeout 30s --write-out fields get health 2>"$work/errors") \
    || complain "etcd's member cannot confirm that its data is current: $(tail -n 1 "$work/errors")" || exit
  cluster=$(echo "$answer" | sed -n 's/^"ClusterID" : //p')
  has_turn etcd "$cluster" || exit
  # Snapshots are named by their second, and this one must not replace or push out those that stay on the host.
  sleep 1
  snapshot=$(/usr/local/libexec/kubewright-etcd-snapshot 1000000 2>"$work/errors") \
    || complain "$(tail -n 1 "$work/errors")" || exit
  trap 'rm -f $snapshots/.offsite' EXIT
  trap 'exit 1' HUP INT TERM
  mv "$snapshot" $snapshots/.offsite && instant=$(date '+%F %T') || exit
  # After the snapshot, because runs share a new key before API servers use it.
  { read -r version <$shared/version && cp "$shared/$version.age" "$work/state"; } 2>/dev/null \
    || complain "this host lacks the shared state; run \`kubewright up\`" || exit
  tags="version=$version,cluster=$cluster,$(signature "$cluster")"
  store keys state.age "$tags" cat "$work/state" && store etcd etcd.db "$tags" cat $snapshots/.offsite || exit
  echo data+keys >$snapshots/.copied
  [ $# != 0 ] || { expire etcd && expire keys; }
)

ask_api() { $tools/kubectl --kubeconfig /etc/kubernetes/kubelet.conf --cache-dir $home/cache/api --request-timeout 60s get "$@"; }

# For each term of a volume's affinity, this prints `VOLUME;CLAIM;FIELDS;LABELS;"PATH"`. CLAIM is - unless it is bound.
# shellcheck disable=SC2016
template='{{range $v := .items}}{{with $at := or .spec.hostPath .spec.local}}
  {{- $claim := "-"}}{{if eq $v.status.phase "Bound"}}{{with $v.spec.claimRef}}
    {{- $claim = printf "%s/%s" (urlquery .namespace) (urlquery .name)}}{{end}}{{end}}
  {{- with $v.spec.nodeAffinity}}{{range .required.nodeSelectorTerms}}{{$v.metadata.name}};{{$claim}};
    {{- range .matchFields}},metadata.name{{if ne .operator "In"}}!{{end}}={{index .values 0 | urlquery}}{{end}};
    {{- range .matchExpressions}},{{if eq .operator "DoesNotExist"}}!{{end}}{{.key}}
      {{- if eq .operator "In" "NotIn"}} {{if eq .operator "NotIn"}}not{{end}}in (
        {{- range $i, $value := .values}}{{if $i}},{{end}}{{urlquery $value}}{{end}})
      {{- else if eq .operator "Gt" "Lt"}}{{if eq .operator "Gt"}}>{{else}}<{{end}}{{index .values 0 | urlquery}}{{end}}
    {{- end}};{{printf "%q\n" $at.path}}
  {{- end}}{{else}}{{$v.metadata.name}};{{$claim}};;;{{printf "%q\n" $at.path}}{{end}}
{{- end}}{{end}}'

# fits FIELDS LABELS prints this node's name if it matches; the API knows best what a selector means.
fits() (
  answer=$work/fits-$(key_of "$1;$2")
  [ -e "$answer" ] || ask_api nodes --field-selector "metadata.name=$node$1" --selector "${2#,}" --output name >"$answer" || exit
  cat "$answer"
)

# own_volumes prints `VOLUME CLAIM PATH` for each volume that may be on this host.
own_volumes() {
  ask_api node "$node" >/dev/null && ask_api persistentvolumes --output "go-template=$template" >"$work/terms" || return
  while IFS=';' read -r volume claim fields labels path; do
    path=${path#\"} && path=${path%\"}
    if [ -z "$fields$labels" ]; then
      [ -e "$path" ] || grep -qsxF -- "$volume $claim $path" $home/volumes || continue
    else
      match=$(fits "$fields" "$labels" </dev/null) || return
      [ -n "$match" ] || continue
    fi
    printf '%s %s %s\n' "$volume" "$claim" "$path"
  done <"$work/terms"
}

# list_volumes keeps the last list if the API does not answer, because copies are needed most then.
list_volumes() {
  own_volumes >"$work/volumes" 2>"$work/errors" && sort -u -o "$work/volumes" "$work/volumes" \
    && mv "$work/volumes" $home/volumes && return
  complain "the API does not list the volumes: $(one_line <"$work/errors")"
}

# history_of PATH prints the directory's inode, and the stamp of the last restore into it.
history_of() { echo "$(stat -Lc %i "$1") $(cat "$placed/$(key_of "$1")" 2>/dev/null)"; }

# origin_of PATH says how the volume's files relate to its last copy: a new directory may be an empty one.
origin_of() (
  now=$(history_of "$1") before=$(cat "$home/seen-$(key_of "$1")" 2>/dev/null)
  if [ "$now" = "$before" ]; then
    echo same
  elif [ "${now#* }" != "${before#* }" ]; then
    echo restored
  else
    echo new
  fi
)

# send_volumes also fails if it could send all but one. The list comes last, and marks a complete set of copies.
send_volumes() (
  # A worker does not know its cluster's ID, and needs none: no other worker sends to its part.
  open volumes create && has_turn volumes - || exit
  list_volumes && status=0 || status=1
  [ -e $home/volumes ] || exit
  volume_paths=$(cut -d ' ' -f 3- $home/volumes)
  grep -v '^[^ ]* - ' $home/volumes >"$work/bound"
  bound_paths=$(cut -d ' ' -f 3- "$work/bound")
  name=offsite-$$-$(date +%s)
  trap 'drop_copies "$name"' EXIT
  trap 'exit 1' HUP INT TERM
  set -- "$name"
  while read -r _ _ path; do set -- "$@" $((($# + 1) / 2)) "$path"; done <"$work/bound"
  copy_volumes "$@" >"$work/verdicts" && exec 8<"$copies/$name" && flock -s 8 || exit
  set -- volumes
  number=0 instant=$(date '+%F %T')
  while read -r volume claim path; do
    number=$((number + 1))
    verdict=$(sed -n "s/^$number //p" "$work/verdicts")
    case $verdict in
      copied\ *)
        size=${verdict#copied }
        if store volumes volume.tar "volume=$volume,claim=$claim,kib=${size% *},origin=$(origin_of "$path")" \
          "$0" copy "$name" $number; then
          record_saved "$path" || exit
          echo "$claim is sent; its pods paused for ${size#* } ms"
          history_of "$path" >"$work/seen-$(key_of "$path")"
          continue
        fi
        status=1
        open volumes || exit
        ;;
      missing) echo "$claim has no directory" ;;
      foreign\ *) echo "$claim is not sent: ${verdict#foreign }" ;;
      *)
        (volume_paths=$bound_paths && locate "$path" >/dev/null)
        # With 2, the copy of another volume has its files.
        [ $? = 2 ] || complain "$claim is not sent: ${verdict#failed }" || status=1
        ;;
    esac
    set -- "$@" --keep-tag "volume=$volume"
  done <"$work/bound"
  drop_copies "$name"
  # restic refuses an empty file.
  { cat $home/volumes && echo; } >"$work/list"
  store volumes volumes.txt "list,$(signature 0)" cat "$work/list" \
    && find "$work" -name 'seen-*' -exec mv -t $home {} + && expire "$@" && exit "$status"
)

try() {
  setup=$(cat $home/settings $home/credentials $home/key $home/known_hosts $home/etcd.password $home/volumes.password \
    2>/dev/null | sha256sum)
  [ "$(cat $home/tried 2>/dev/null)" != "$setup" ] || { echo known && return; }
  limit=$1 outcome=sends
  # Other hours or credentials are no reason to pause pods.
  [ -e $home/error ] || [ "$(cat $home/sent 2>/dev/null)" != "$etcd_url $volumes_url" ] || outcome=works
  [ -z "$etcd_url" ] || send_cluster create >&2 || { [ $? = $not_yet ] && outcome=waits; } || return
  if [ -n "$volumes_url" ]; then
    { open volumes create && list_volumes && has_turn volumes -; } >&2 || { [ $? = $not_yet ] && outcome=waits; } || return
  fi
  echo "$setup" >$home/tried || return
  [ $outcome = works ] || systemctl start --no-block kubewright-offsite.service || return
  echo $outcome
}

send_all() {
  [ -z "$etcd_url" ] || send_cluster
  set -- $?
  [ -z "$volumes_url" ] || send_volumes
  case $1,$? in
    0,0) rm -f $home/error && echo "$etcd_url $volumes_url" >$home/sent && return ;;
    0,"$not_yet" | "$not_yet",0 | "$not_yet,$not_yet") rm -f $home/error && return ;;
  esac
  # `status` shows it, also after a reboot.
  { cat "$work/complaints" || echo "see the unit's log"; } 2>/dev/null | head -n 3 | one_line >$home/error
  return 1
}

if [ "$1" = copy ]; then
  send_copy "$2" "$3"
  exit
fi
machine=$(key_of "$(cat /etc/machine-id)")
# Runs that were killed have left these.
find $home -maxdepth 1 -name 'work.*' -mtime +$((interval / 86400 + 2)) -exec rm -rf {} +
work=$(mktemp -d $home/work.XXXXXX) || exit
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
if [ "$1" = try ]; then try "$2"; else send_all; fi
