# SPDX-License-Identifier: Apache-2.0
"""Copies the spec on standard input for the lab: adapt_example.py LAB-SPEC [KEY...]

The hosts' logins, the releases, the sources of binaries and the policy engine come from LAB-SPEC.
Each KEY, such as `addons.metrics`, is left out; it is an error if the spec lacks it.
"""

import sys
from pathlib import Path

import yaml  # type: ignore[import-untyped]

lab = yaml.safe_load(Path(sys.argv[1]).read_text())["spec"]
cluster = yaml.safe_load(sys.stdin)
spec = cluster["spec"]
for key in sys.argv[2:]:
    *parents, last = key.split(".")
    mapping = spec
    for parent in parents:
        mapping = mapping[parent]
    del mapping[last]
for key in ["kubernetes", "etcd", "artifacts", "network"]:
    spec[key] = spec.get(key, {}) | lab[key]
logins = {host["name"]: host["ssh"] for host in lab["hosts"]}
for host in spec["hosts"]:
    host["ssh"] = logins[host["name"]]
yaml.safe_dump(cluster, sys.stdout, sort_keys=False)
