# shellcheck shell=sh disable=SC2154 # other files set these variables
# SPDX-License-Identifier: Apache-2.0
# Prints the state and the logs of the node's services, and the configuration of its pod network.

# service KEY UNIT: prints the state and the log of a unit.
service() {
  if command -v systemctl >/dev/null 2>&1; then
    state=$(limit 5 systemctl show -p LoadState -p ActiveState -p SubState -p Result \
      -p ExecMainStatus -p NRestarts "$2" | tr '\n' ' ')
    printf 'unit %s %s\n' "$1" "$state"
  fi
  command -v journalctl >/dev/null 2>&1 || return 0
  # A kubelet without a node repeats these lines ten times a second, which hides the reason.
  lines=$(
    limit 9 journalctl -u "$2" -n 500 --no-pager -o cat | tail -c 131072 |
      while IFS= read -r line; do
        case $line in
          (*'Error getting node'* | *'kubelet.go:'*'] node "'*'" not found') ;;
          (*X-Amz-* | *k8s-aws-v1.* | *[Bb]earer\ *) ;;
          (*) printf '%s\n' "$line" ;;
        esac
      done | tail -n 80 | tail -c 24576
  )
  say "log-$1" "$lines" 24576
}

network_configuration() {
  [ -d "$cni" ] || return 0
  echo 'cni-folder yes'
  for file in "$cni"/*.conf "$cni"/*.conflist "$cni"/*.json; do
    [ ! -f "$file" ] || say cni "${file##*/}" 255
  done
}
