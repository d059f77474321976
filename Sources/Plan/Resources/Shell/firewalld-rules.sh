# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Adds and removes direct rules of firewalld.

# direct_rules MARK RULE...: makes these the only rules with the mark, now and after a reload.
direct_rules() {
  mark=$1
  shift
  wanted=''
  places='--permanent now'
  if [ "$(systemctl is-active firewalld.service 2>/dev/null)" != active ]; then
    command -v firewall-offline-cmd >/dev/null 2>&1 || return 0
    places=offline
  fi
  for rule; do
    wanted="$wanted$rule
"
  done
  for where in $places; do
    has=$(direct_rule --get-all-rules) || return 1
    # New rules come first, so that traffic passes while a rule is replaced.
    for rule; do
      among "$rule" "$has" || change_rule add "$rule" || return 1
    done
    printf '%s\n' "$has" | while IFS= read -r rule; do
      case $rule in
        *" --comment $mark "*) among "$rule" "$wanted" || change_rule remove "$rule" || exit 1 ;;
      esac
    done || return 1
  done
}

# direct_empty FILE: removes the file if it has no rules.
direct_empty() {
  grep -q -e '<rule' -e '<chain' -e '<passthrough' "$1" 2>/dev/null || rm -f "$1" "$1.old"
}

# direct_rule WORD...: runs a command on active or permanent rules, also if firewalld is stopped.
direct_rule() {
  case $where in
    now) firewall-cmd --direct "$@" ;;
    offline) firewall-offline-cmd --direct "$@" ;;
    *) firewall-cmd "$where" --direct "$@" ;;
  esac
}

# change_rule VERB RULE: adds or removes a rule, whose words have no blanks.
change_rule() {
  set -f
  # shellcheck disable=SC2086 # its words
  direct_rule "--$1-rule" $2 >/dev/null
  changed=$?
  set +f
  return "$changed"
}
