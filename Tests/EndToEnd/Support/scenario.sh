# SPDX-License-Identifier: Apache-2.0
# The library of the scenarios. A scenario sources this file first, and ends with `finish`. It then has the functions of
# scripts/lib.sh, checks.sh, lab.sh, spec.sh and witness.sh, and these variables:
#   scenario      its name, which is also the name of its lab and of its cluster
#   work          a temporary directory
#   kubewright    the binary
#   network       a /24 that nobody else uses, such as 172.30.192; this machine is .1, and node-1 is .11
#   topology      the lab's file
#   spec          the cluster's file
#   stored, pki   the cluster's state directory, and its keys and certificates
#   servers       the API servers that `api` asks: node-1, unless the scenario names others
# shellcheck shell=sh disable=SC2034 # the scenarios read the variables
. scripts/lib.sh
. Tests/EndToEnd/Support/checks.sh
. Tests/EndToEnd/Support/lab.sh
. Tests/EndToEnd/Support/spec.sh
. Tests/EndToEnd/Support/witness.sh

scenario=${0##*/}
topology=$work/topology.yaml
use_directory "$work"
trap clean_up EXIT

install_missing jq:jq curl:curl go:golang-go pgrep:procps ip:iproute2
python_with yaml
kubewright=$(build_program)
network=$(free_network)
servers=$network.11
