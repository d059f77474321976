# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Checks the credential command, and the responses of STS and the API to its token.

newline='
'

# credential: runs the credential command and sets $token, which is never printed.
credential() {
  token='' out='' said='' text='' code=1
  # Unnamed files collect the output. A pipe could stay open as long as a background process
  # runs.
  if folder=$(mktemp -d /run/kubewright.XXXXXX || mktemp -d); then
    # shellcheck disable=SC2094 # it is read after the command ends
    exec 3>"$folder/out" 4<"$folder/out" 5>"$folder/said" 6<"$folder/said"
    rm -rf "$folder"
    (
      environment
      # In blocks of 512 or 1024 bytes: limits endless output.
      ulimit -f 65536
      credential_command >&3 2>&5 3>&- 4<&- 5>&- 6<&-
    )
    code=$?
    out=$(head -c 131072 <&4)
    said=$(tail -c 8192 <&6)
    exec 3>&- 4<&- 5>&- 6<&-
  else
    said='cannot create a temporary folder for its output'
  fi
  text=$(
    printf '%s\n' "$said" | {
      last=''
      while read -r line; do [ -z "$line" ] || last=$line; done
      printf '%s' "$last"
    }
  )
  if [ "${#out}" -ge 131072 ]; then
    [ "$code" -ne 0 ] || code=1
    out='' text='its output is too long for a credential'
  fi
  field token
  case $value in
    *[!A-Za-z0-9._~+/=-]*) ;;
    *) token=$value ;;
  esac
  cut_secrets
  printf 'credential %s\n' "$code"
  say credential-message "$text"
  field expirationTimestamp
  say expiration "$value" 64
  case $token in
    k8s-aws-v1.?*) echo 'token eks' ;;
    '') echo 'token none' ;;
    *) echo 'token other' ;;
  esac
}

# field NAME: sets $value to a JSON string in $out.
field() {
  value=''
  case $out in
    *"\"$1\""*) ;;
    *) return 0 ;;
  esac
  value=${out#*"\"$1\""}
  value=${value#*\"}
  value=${value%%\"*}
}

# metadata: checks whether instance metadata has credentials.
metadata() {
  base=$(
    environment
    printf '%s' "${AWS_EC2_METADATA_SERVICE_ENDPOINT:-http://169.254.169.254}"
  )
  base=${base%/}
  session=$(ask --noproxy '*' -m 4 -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' \
    -w '\n%{http_code}' "$base/latest/api/token")
  code=$?
  status=${session##*"$newline"}
  session=${session%%"$newline"*}
  case $session in *[!A-Za-z0-9+/=_-]*) session='' ;; esac
  if [ "$code" -ne 0 ] || [ "$status" != 200 ]; then
    printf 'metadata %s %s\n' "$code" "$status"
    return
  fi
  answer=$(
    printf 'header = "X-aws-ec2-metadata-token: %s"\n' "$session" |
      ask --noproxy '*' -m 4 -w '\n%{http_code}' "$base/latest/meta-data/iam/security-credentials/"
  )
  printf 'metadata %s %s\n' "$?" "${answer##*"$newline"}"
  case $answer in
    *"${newline}200") say metadata-role "${answer%%"$newline"*}" 200 ;;
  esac
}

# identity: sends the token's request to STS. The URL in the token is a credential.
identity() {
  payload=${token#k8s-aws-v1.}
  [ "$payload" != "$token" ] || return 0
  case $((${#payload} % 4)) in
    2) payload=$payload== ;;
    3) payload=$payload= ;;
  esac
  url=$(printf '%s' "$payload" | tr -- '-_' '+/' | base64 -d)
  case $url in
    *[!A-Za-z0-9%\&=:/?._~+,-]*) url='' ;;
    https://?*) ;;
    *) url='' ;;
  esac
  if [ -z "$url" ]; then
    echo 'token malformed'
    return
  fi
  place=${url#https://}
  say sts-host "${place%%[/?]*}" 300
  scope=${url#*X-Amz-Credential=}
  scope=${scope%%&*}
  # The scope is KEY/DAY/REGION/SERVICE. A slash may be %2F.
  scope=${scope#*%2[Ff]}
  scope=${scope#*%2[Ff]}
  scope=${scope%%"%2"[Ff]*}
  say signed-region "$scope" 64
  text=$(
    printf 'url = "%s"\n' "$url" |
      ask -H "x-k8s-aws-id: $cluster" -H 'Accept: application/json' -w '\n%{http_code}'
  )
  code=$?
  status=${text##*"$newline"}
  text=${text%"$newline"*}
  cut_secrets
  printf 'sts %s %s %s\n' "$code" "$status" "$(printf '%s' "$text" | head -c 4096 | hex)"
}

# api KEY PATH: sends a request with the token to the API.
api() {
  text=$(
    printf 'header = "Authorization: Bearer %s"\n' "$token" |
      ask_api -H 'Accept: application/json' -w '\n%{http_code}' "$endpoint$2"
  )
  code=$?
  status=${text##*"$newline"}
  text=${text%"$newline"*}
  case $text in *"$token"*) text='' ;; esac
  printf '%s %s %s %s\n' "$1" "$code" "$status" "$(printf '%s' "$text" | head -c 262144 | hex)"
}
