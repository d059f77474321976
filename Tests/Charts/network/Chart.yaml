# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: network
description: >-
  Stands in for Cilium on one node. It installs CNI plugins, and can replace kube-proxy. The node has
  its programs in /opt/stand-in.
version: 1.0.0
