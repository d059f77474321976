#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# kubewright-network-watch SCRIPT [VERB]: restores the routes and filter rules of the network script, and runs the
# script with VERB. It prints only repairs.

while sleep 5; do
  # Unlike `mend`, this writes nothing while all is in force: an old iptables has no lock, and could undo a change of EOS.
  "$1" check || "$1" start
  [ -z "${2-}" ] || "$1" "$2"
done
