# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Compares the direct rules of firewalld with the wanted ones.

# direct_held LABEL MARK RULES...: counts missing rules, and others that have the mark.
direct_held() {
  while [ $# -gt 0 ]; do
    missing=0 other=0
    for where in '' --permanent; do
      # shellcheck disable=SC2086 # a word or none
      has=$(firewall-cmd $where --direct --get-all-rules 2>/dev/null) || has=''
      has=$(printf '%s\n' "$has" | grep -F -e " --comment $2 ")
      missing=$((missing + $(printf '%s\n' "$3" | without "$has")))
      other=$((other + $(printf '%s\n' "$has" | without "$3")))
    done
    printf 'value %s %s\n' "$1" "$missing $other"
    shift 3
  done
}

# without LINES: counts the lines of standard input that are not among LINES.
without() {
  count=0
  while IFS= read -r line; do
    [ -n "$line" ] || continue
    among "$line" "$1" || count=$((count + 1))
  done
  printf '%s' "$count"
}

# among LINE LINES
among() {
  case "
$2
" in
    *"
$1
"*) return 0 ;;
  esac
  return 1
}
