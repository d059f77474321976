# shellcheck shell=sh disable=SC2154 # the caller sets $query, a DNS query in the escapes of printf
# SPDX-License-Identifier: Apache-2.0
# Tries connections and DNS queries from this host and from the network namespaces of its pods. It changes nothing.

# attempt PROCESS KIND ADDRESS PORT: succeeds if the target answers, or sets $error. The process 0 is the host.
# KIND is `tcp`, `dns`, or `pod`, for which a refusal is an answer too.
# shellcheck disable=SC2016 # bash expands it
attempt() {
  enter=''
  [ "$1" = 0 ] || enter="nsenter -t $1 -n"
  if [ "$2" = dns ]; then
    # The printf of bash would send a datagram for each line. The fourth byte of the answer ends with its status.
    status=$($enter timeout 2 bash -c 'exec 3<>"/dev/udp/$0/$1"; env printf "$2" >&3; dd bs=512 count=1 <&3' \
      "$3" "$4" "$query" | od -An -tu1 -j3 -N1)
    error="DNS answers with the code $((${status:-0} & 15))"
    [ -n "$status" ] || error='no answer over UDP'
    [ -n "$status" ] && [ $((status & 15)) = 0 ]
  else
    error=$(LC_ALL=C $enter timeout 2 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$3" "$4" 2>&1) && return
    case $2:$error in pod:*refused*) return 0 ;; esac
    error=${error##*: }
    error="TCP: ${error:-no answer within 2 s}"
    return 1
  fi
}

# trial NUMBER 'PROCESS...' KIND ADDRESS PORT: prints the number and `works` if any process gets an answer in two tries,
# or else `fails` and the error.
trial() {
  number=$1 processes=$2 result=unknown
  shift 2
  for process in $processes $processes; do
    attempt "$process" "$@" && result=works && break
    [ "$process" != 0 ] && [ ! -d "/proc/$process" ] || result="fails $error"
  done 2>/dev/null </dev/null
  echo "$number $result"
}

# running PROCESS...: prints those that have outlasted the trials.
running() { for process; do [ ! -d "/proc/$process" ] || echo "running $process"; done; }

for tool in bash timeout nsenter od; do command -v $tool >/dev/null 2>&1 || { echo "lacks $tool" && exit 0; }; done
