# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# Runs runc without negative OOM scores, which it cannot set without CAP_SYS_RESOURCE.

# runc fails with "can't get final child's PID from pipe" if it cannot lower oom_score_adj.
bundle=
previous=
for word in "$@"; do
  case $previous in -b | --bundle) bundle=$word ;; esac
  case $word in --bundle=*) bundle=${word#*=} ;; esac
  previous=$word
done
if [ -n "$bundle" ] && [ -f "$bundle/config.json" ]; then
  sed -i 's/"oomScoreAdj": *-[0-9]*/"oomScoreAdj":0/' "$bundle/config.json"
fi
exec /usr/sbin/runc "$@"
