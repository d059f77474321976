# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Copies binaries from the cache of one host to those of others.

# use_folder: makes a folder for keys, which goes when the script ends.
use_folder() {
  folder=$(mktemp -d /run/kubewright-relay.XXXXXX) || exit 1
  trap 'exit 1' HUP INT PIPE TERM
}

# listens: starts sshd at $port, and succeeds once it listens.
listens() {
  "$sshd" -D -e -f "$folder/config" -o "ListenAddress=$address:$port" >"$folder/log" 2>&1 &
  server=$!
  until [ -s "$folder/pid" ]; do
    kill -0 "$server" 2>/dev/null || { server=''; return 1; }
    echo || exit 1
    sleep 0.1 2>/dev/null || sleep 1
  done
}

# serve CACHE ADDRESS FIRST-PORT LAST-PORT DIGEST...: lets other hosts read these files until the
# operator's connection ends. One line of its output has the server's public key, the clients' key
# and the port.
serve() {
  cache=$1 address=$2 port=$3 last=$4 server=''
  shift 4
  sshd=$(command -v sshd) || { echo "sshd is not installed" >&2; exit 1; }
  use_folder
  # Clients that are still connected can open nothing after that.
  trap 'chmod 0700 "$cache"; [ -z "$server" ] || kill "$server" 2>/dev/null; rm -rf "$folder"' EXIT
  for key in server client; do
    ssh-keygen -q -t ecdsa -N '' -C '' -f "$folder/$key" || exit 1
  done
  # Other users of this host cannot pass the folder above the cache.
  (cd "$cache" && chmod a+r "$@" "$folder/client.pub" && chmod 0711 . "$folder") || exit 1
  cat >"$folder/config" <<END || exit 1
HostKey $folder/server
PidFile $folder/pid
AllowUsers nobody
AuthorizedKeysFile $folder/client.pub
AuthenticationMethods publickey
UsePAM yes
LoginGraceTime 30
MaxStartups 200
ChrootDirectory $cache
Subsystem sftp internal-sftp
ForceCommand internal-sftp -R
AllowAgentForwarding no
AllowStreamLocalForwarding no
AllowTcpForwarding no
PermitTTY no
PermitUserRC no
END
  until listens; do
    [ "$port" -lt "$last" ] || { cat "$folder/log" >&2; exit 1; }
    port=$((port + 1))
  done
  read -r _ public _ <"$folder/server.pub"
  printf 'relay %s ' "$public"
  base64 <"$folder/client" | tr -d '\n'
  printf ' %s' "$port"
  # This fails when the connection ends, also if the operator is killed.
  while echo; do sleep 1; done
}

# end_if_slow PROCESS: ends a transfer that brings less than 100 kB/s.
end_if_slow() {
  before=0
  while sleep 30; do
    now=0
    for size in $(stat -c %s ./*.$$.part); do now=$((now + size)); done
    [ $((now - before)) -ge 3000000 ] || break
    before=$now
  done
  : >"$folder/slow"
  kill "$1"
}

# receive CACHE ADDRESS PORT SERVER-KEY CLIENT-KEY MAXIMUM-SIZE DIGEST...: copies these files from
# a host that serves them, and prints the digests of those that have arrived. That host is not
# trusted.
receive() {
  cache=$1 address=$2 port=$3 blocks=$(($6 / 512 + 1))
  use_folder
  trap 'rm -rf "$folder" "$cache"/*.$$.part' EXIT
  mkdir -p "$cache" && cd "$cache" || exit 1
  printf 'relay ecdsa-sha2-nistp256 %s\n' "$4" >"$folder/known" || exit 1
  base64 -d >"$folder/key" <<END || exit 1
$5
END
  shift 6
  for digest; do echo "get /$digest $digest.$$.part"; done >"$folder/batch"
  (
    # shellcheck disable=SC3045 # all shells have it
    ulimit -c 0
    ulimit -f "$blocks"
    exec sftp -F /dev/null -b "$folder/batch" -i "$folder/key" -P "$port" -o IdentitiesOnly=yes \
      -o HostKeyAlias=relay -o CheckHostIP=no -o StrictHostKeyChecking=yes \
      -o "UserKnownHostsFile=$folder/known" -o GlobalKnownHostsFile=/dev/null \
      -o ConnectTimeout=5 -o ServerAliveInterval=10 "nobody@$address" >/dev/null
  ) &
  client=$!
  end_if_slow "$client" >/dev/null 2>&1 &
  watcher=$!
  wait "$client"
  kill "$watcher" 2>/dev/null
  [ ! -e "$folder/slow" ] || echo "less than 100 kB/s arrived" >&2
  for digest; do
    part=$digest.$$.part
    [ -f "$part" ] || exit 1
    accept "$part" "$digest" || { [ $? != 3 ] || echo "a file has another digest" >&2; exit 1; }
  done
}
