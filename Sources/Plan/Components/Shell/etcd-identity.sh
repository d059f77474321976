# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Reads whose data a member of etcd has.

# data_identity FOLDER: prints the IDs of the cluster and of the member as etcdctl does; nothing if
# the folder has no log. Each file of the log begins with a checksum and a record with both IDs.
# Source: wal.go, encoder.go and walpb/record.proto of etcd.
data_identity() {
  set -- "$1"/member/wal/*.wal
  # shellcheck disable=SC2046 # one word for each byte
  set -- $(od -An -v -tu1 -N 160 "$1" 2>/dev/null)
  [ $# -eq 160 ] && [ "$1" -le 32 ] || return 0
  # A record follows 8 bytes with its length and its padding.
  shift $((8 + $1 + $8 % 8 + 8))
  [ "$1 $2 $3" = '8 1 16' ] || return 0
  shift 3
  varint "$@" && shift "$used"
  [ "$1 $3" = '26 8' ] || return 0
  shift 3
  varint "$@" && shift "$used"
  [ "$1" = 16 ] || return 0
  member=$number
  shift
  varint "$@"
  echo "$number $member"
}

# varint BYTE...: sets $number, in hexadecimal digits, and $used. Shells may have only 32 bits.
varint() {
  number='' used=0 rest=0 bits=0
  for byte; do
    rest=$((rest + (byte % 128 << bits))) bits=$((bits + 7)) used=$((used + 1))
    while [ "$bits" -ge 4 ]; do
      prepend_digit $((rest % 16)) 0 1 2 3 4 5 6 7 8 9 a b c d e f
      rest=$((rest / 16)) bits=$((bits - 4))
    done
    if [ "$byte" -lt 128 ] || [ "$used" -eq 10 ]; then break; fi
  done
  number=$(printf %x "$rest")$number
  number=${number#"${number%%[!0]*}"}
}

# prepend_digit VALUE DIGIT...: does without a subshell, which would be needed 32 times.
prepend_digit() {
  shift $(($1 + 1))
  number=$1$number
}
