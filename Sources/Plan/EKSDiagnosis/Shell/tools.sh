# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# The first statements and functions of both scripts.

set +x
PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C
export PATH LC_ALL
# The kubelet does not use the proxy of a login shell.
unset http_proxy https_proxy all_proxy no_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY NO_PROXY
umask 077

# limit SECONDS COMMAND...: runs a command with a time limit.
limit() {
  if command -v timeout >/dev/null 2>&1; then
    timeout -s KILL "$@"
  else
    shift
    "$@"
  fi
}

hex() { od -An -v -tx1 | tr -d ' \n'; }

# say KEY TEXT [BYTES]: prints untrusted text as a limited number of hexadecimal digits.
say() { printf '%s %s\n' "$1" "$(printf '%s' "$2" | head -c "${3:-1000}" | hex)"; }

# ask ARGUMENT...: runs curl. Secrets come over standard input, because all users can read
# arguments.
ask() {
  (
    environment
    limit $((patience + 1)) curl -q -sS -K - --connect-timeout 5 -m "$patience" "$@" 2>&1
  )
}

# ask_api ARGUMENT...: trusts only the cluster's certificate authority.
ask_api() { ask --cacert "$authority" --capath /dev/null "$@"; }

# cut_secrets: cuts $text off at the first signature or token.
cut_secrets() {
  text=${text%%X-Amz-*}
  text=${text%%x-amz-*}
  text=${text%%k8s-aws-v1.*}
  [ -z "$token" ] || text=${text%%"$token"*}
}
