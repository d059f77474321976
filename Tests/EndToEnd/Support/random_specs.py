# SPDX-License-Identifier: Apache-2.0
"""Draws cluster specs for three hosts from a seed.

As a command, it reads the output of `kubewright schema`, and prints each key that is neither drawn nor excluded.
"""

import copy
import json
import random
import sys
from collections.abc import Iterator
from typing import Any

from spec_values import ALWAYS, CHOICES, EXCLUDED, PLANE, SHAPE, VALUES

Tree = dict[str, Any]
# Each key with its value, and for a key of hosts, the place: `hostDefaults`, `group` or `host`.
Draw = dict[str, tuple[Any, str]]

KEYS_PER_DRAW = 14
EXCLUSIONS = [name for names in EXCLUDED.values() for name in names]


def fields(schema: Tree, path: str = "") -> Iterator[tuple[str, Tree]]:
    """Yields the path and the schema of each key that has no keys below it."""
    forms = [schema, *schema.get("oneOf", [])]
    forms += [form["items"] for form in forms if "items" in form]
    if path == "groups":
        forms.append(schema["additionalProperties"])
    records = [form["properties"] for form in forms if "properties" in form]
    if not records or path == "artifacts.sources":
        yield path, schema
        return
    parent = "host" if path in ("hosts", "groups", "hostDefaults") else path
    for record in records:
        for key, inner in record.items():
            yield from fields(inner, f"{parent}.{key}".lstrip("."))


def paths(path: str, value: object) -> Iterator[str]:
    """Yields the path of a value, and those of the keys in it."""
    yield path
    if isinstance(value, list):
        for item in value:
            yield from paths(path, item)
    elif isinstance(value, dict):
        for key, inner in value.items():
            yield from paths(f"{path}.{key}", inner)


def is_below(path: str, name: str) -> bool:
    return path == name or path.startswith((f"{name}.", f"{name}="))


class Generator:
    def __init__(self, schema: Tree) -> None:
        self.fields = dict(fields(schema["properties"]["spec"]))
        self.values = {
            key: [word for word in self.words(key) if f"{key}={word}" not in EXCLUSIONS] if given is CHOICES else given
            for key, given in (SHAPE | VALUES).items()
        }

    def words(self, key: str) -> list[str]:
        return [word for word in self.fields.get(key, {}).get("enum", []) if word is not None]

    def gaps(self) -> Iterator[str]:
        """Yields the differences between the schema and the tables."""
        drawn = {path for key, values in self.values.items() for path in paths(key, values)} | ALWAYS
        for path in self.fields:
            is_excluded = any(is_below(path, name) for name in EXCLUSIONS)
            if is_excluded == (path in drawn):
                yield f"{path} is {'both drawn and' if is_excluded else 'neither drawn nor'} excluded"
        yield from (f"{key} has no value to draw" for key in VALUES if not self.values[key])
        known = [*self.fields, *(f"{path}={word}" for path in self.fields for word in self.words(path))]
        for name in [*VALUES, *ALWAYS, *EXCLUSIONS]:
            if not any(is_below(path, name) for path in known):
                yield f"{name} is not in the schema"

    def draw(self, seed: str) -> Draw:
        """Each key has its own random numbers, so a new key in the tables changes little of a seed's draw."""
        dice = {key: random.Random(f"{seed} {key}") for key in self.values}
        keys = [*SHAPE, *sorted(sorted(VALUES, key=lambda key: dice[key].random())[:KEYS_PER_DRAW])]
        drawn = {}
        for key in keys:
            # With a taint on all workers, the cluster's own pods could not run.
            places = ["host"] if key == "host.taints" else ["hostDefaults", "group", "host"]
            default = self.fields.get(key, {}).get("default")
            values = [value for value in self.values[key] if key in SHAPE or value != default]
            drawn[key] = dice[key].choice(values), dice[key].choice(places) if key.startswith("host.") else ""
        return drawn


def put(tree: Tree, path: str, value: object) -> None:
    *parents, last = path.split(".")
    for parent in parents:
        tree = tree.setdefault(parent, {})
    tree[last] = value


def cluster(base: Tree, drawn: Draw) -> Tree:
    """Returns the spec of a draw. `base` is a spec of three hosts with addresses of both IP families."""
    chosen = {key: value for key, (value, _) in drawn.items()}

    def per_family(pair: Any) -> Any:
        values = [pair["46".index(family)] for family in chosen.get("families", "4")]
        return values[0] if len(values) == 1 else ",".join(map(str, values))

    document = copy.deepcopy(base)
    spec = document["spec"]
    spec.pop("controlPlane", None)
    hosts = spec["hosts"]
    for host, roles in zip(hosts, chosen.get("roles", SHAPE["roles"][0])):
        host.update(roles=list(roles), nodeIP=per_family(host["nodeIP"].split(",")))
    spec["hosts"] = [host for host in hosts if host["roles"]]
    plane = next(host for host in hosts if PLANE in host["roles"])
    address = plane["nodeIP"].split(",")[0]
    words = {
        "{ip}": address,
        "{host}": f"[{address}]" if ":" in address else address,
        "{ip4}": plane["ssh"]["address"],
        "{free}": address[:-2] + "50",
        "{port}": str(chosen.get("controlPlane.apiPort", 6443)),
        "{domain}": chosen.get("network.dnsDomain", "cluster.local"),
    }
    for key, (value, place) in drawn.items():
        if key in ("roles", "families"):
            continue
        text = json.dumps(per_family(value) if isinstance(value, tuple) else value)
        for word, meaning in words.items():
            text = text.replace(word, meaning)
        if place == "group":
            hosts[1]["group"] = hosts[2]["group"] = "pool"
        path = key.replace("host.", {"hostDefaults": "hostDefaults.", "group": "groups.pool."}.get(place, ""), 1)
        put(spec["hosts"][-1] if place == "host" else spec, path, json.loads(text))
    return document


if __name__ == "__main__":
    with open(sys.argv[1], encoding="utf-8") as file:
        for gap in Generator(json.load(file)).gaps():
            print(gap)
