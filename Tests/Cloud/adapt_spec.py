# SPDX-License-Identifier: Apache-2.0
"""Copies a spec of the guide with other sources: adapt_spec.py KUBERNETES ETCD CHARTS SOURCES

CHARTS is the directory that has the spec's chart, and SOURCES is a list in YAML.
"""

import sys

import yaml  # type: ignore[import-untyped]

kubernetes, etcd, charts, sources = sys.argv[1:]
cluster = yaml.safe_load(sys.stdin)
spec = cluster["spec"]
spec["kubernetes"]["version"] = kubernetes
# Only the internet has kube-router.
spec["network"]["policy"] = "none"
spec["etcd"] = {"version": etcd}
spec["artifacts"] = {"sources": yaml.safe_load(sources)}
(chart,) = spec["charts"]
del chart["repository"], chart["version"]
chart["chart"] = f"{charts}/{chart['chart']}"
yaml.safe_dump(cluster, sys.stdout, sort_keys=False)
