# shellcheck shell=sh
# SPDX-License-Identifier: Apache-2.0
# The first statements of every script. sudo may leave system folders out of PATH.

PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LC_ALL=C
TZ=UTC0
export PATH LC_ALL TZ
umask 077
hex() { od -An -v -tx1 | tr -d ' \n'; }
