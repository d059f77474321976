# shellcheck shell=sh disable=SC2034,SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Checks the endpoint's name, port and certificate, and the clock.

nameservers() {
  while read -r key value _; do
    [ "$key" != nameserver ] || printf 'nameserver %s\n' "$value"
  done </etc/resolv.conf
}

resolve() {
  case $host in
    *[!0-9.]*) ;;
    *)
      echo 'resolve address'
      return
      ;;
  esac
  command -v getent >/dev/null 2>&1 || return 0
  if ! found=$(limit 9 getent ahosts "$host"); then
    echo 'resolve failed'
    return
  fi
  printf '%s\n' "$found" | {
    seen=' '
    while read -r address _; do
      case $seen in
        *" $address "*) ;;
        *)
          seen="$seen$address "
          printf 'address %s\n' "$address"
          ;;
      esac
    done
  }
}

authority() {
  state=missing
  if [ -f "$authority" ]; then
    state=empty
    while read -r line; do
      case $line in *'BEGIN CERTIFICATE'* | *'BEGIN TRUSTED CERTIFICATE'*) state=ok ;; esac
    done <"$authority"
  fi
  printf 'authority %s\n' "$state"
}

# credential_service: checks whether the host reaches IAM Roles Anywhere, which answers every
# request.
credential_service() {
  answer=$(ask -o /dev/null "$credential_service")
  printf 'credential-service %s\n' "$?"
  say credential-service-message "${answer#curl: }"
}

# connect: sets $trusted to yes if the cluster's certificate authority signed the endpoint's
# certificate.
connect() {
  trusted=no
  answer=$(ask_api -o /dev/null -D - -w 'result %{http_code} %{time_connect} %{remote_ip}\n' "$endpoint/version")
  code=$?
  time=$(date +%s)
  [ "$code" -ne 0 ] || trusted=yes
  reason=''
  if [ "$code" -eq 7 ]; then
    # Since 7.86, curl prints the system's error only with -v.
    reason=$(
      ask_api -m 2 -v -o /dev/null "$endpoint/version" | while read -r line; do
        case $line in
          ('* '*[Rr]efused* | '* '*'o route to'* | '* '*unreachable*) printf ': %s' "${line##*: }" && break ;;
        esac
      done
    )
  fi
  printf 'clock %s\n' "$time"
  printf '%s\n' "$answer" | {
    result='' message='' date=''
    while read -r line; do
      case $line in
        'result '*) result=${line#result } ;;
        'curl: '*) message=${line#curl: } ;;
        [Dd]ate:*) date=${line#*:} ;;
      esac
    done
    say connect "$code $result"
    say connect-message "$message$reason"
    say date "$date"
  }
  # There is nothing more to learn from a success, or without an answer.
  case $code in 0 | 6 | 7 | 28 | 124 | 137) return 0 ;; esac
  # The certificate is not trusted, but the server's time still helps. The request has no
  # secret.
  answer=$(ask -k -I -m 3 "$endpoint/version")
  printf 'clock %s\n' "$(date +%s)"
  printf '%s\n' "$answer" | while read -r line; do
    case $line in [Dd]ate:*) say date "${line#*:}" ;; esac
  done
}
