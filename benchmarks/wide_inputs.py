# SPDX-License-Identifier: Apache-2.0
"""wide_inputs.py KIND COUNT [ARGUMENT...] prints an input with COUNT items, or sends it to a cluster.

The functions below are the kinds.
"""
import base64
import http.client
import json
import os
import ssl
import sys
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

Object = dict[str, Any]


def hosts(count: int, settings: str = "0", files: str = "0") -> None:
    """A spec whose hosts inherit labels, sysctls, short files, and files of 105 kB from the current directory."""
    share = range(int(settings) // 3)
    short = [{"path": f"/etc/wide/short-{n}", "content": f"number {n}\n"} for n in share]
    long = [{"path": f"/etc/wide/long-{n}", "from": f"long-{n}"} for n in range(int(files))]
    for entry in long:
        with open(entry["from"], "w") as file:
            file.writelines(f"option_{n:04} = {os.urandom(10).hex()}\n" for n in range(3000))
    defaults = {
        "labels": {f"example.com/label-{n}": f"value-{n}" for n in share},
        "system": {"sysctls": {f"net.ipv4.conf.wide{n}.rp_filter": 2 for n in share}, "files": short + long},
    }
    entries = [
        {
            "name": f"node-{n}",
            "ssh": f"root@node-{n}.invalid",
            "nodeIP": f"198.18.{n // 250}.{n % 250 + 1}",
            "roles": ["etcd", "control-plane"] if n == 0 else ["worker"],
        }
        for n in range(count)
    ]
    print("apiVersion: kubewright/v1alpha1\nkind: Cluster\nmetadata: {name: wide}\nspec:")
    print("  kubernetes: {version: v1.34.3}\n  network: {podCIDR: 10.128.0.0/9, policy: none}")
    print("  artifacts: {sources: [published]}")
    if share or long:
        print(f"  hostDefaults: {json.dumps(defaults)}")
    print(f"  hosts: {json.dumps(entries)}")


def objects(count: int, value: str = "first") -> None:
    """Manifests of several kinds, in one namespace for each hundred objects; `value` is in each of them."""
    for number in range(count):
        metadata = {"name": f"item-{number}", "namespace": f"team-{number // 100}", "annotations": {"value": value}}
        if number % 100 == 0:
            print(json.dumps({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": metadata["namespace"]}}))
        labels = {"app": metadata["name"]}
        pod = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "main", "image": "wide.invalid/main"}]}}
        kinds: list[tuple[str, str, Object]] = [
            ("v1", "ConfigMap", {"data": {"settings": value * 100}}),
            ("v1", "Secret", {"stringData": {"password": value}}),
            ("rbac.authorization.k8s.io/v1", "Role", {"rules": [{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]}),
            ("apps/v1", "Deployment", {"spec": {"replicas": 0, "selector": {"matchLabels": labels}, "template": pod}}),
        ]
        version, kind, content = kinds[number % len(kinds)]
        print(json.dumps({"apiVersion": version, "kind": kind, "metadata": metadata, **content}))


def post(pki: str, address: str, path: str, bodies: Iterable[Object]) -> None:
    tls = ssl.create_default_context(cafile=f"{pki}/authorities/cluster.crt")
    tls.load_cert_chain(f"{pki}/certs/admin.crt", f"{pki}/keys/admin.key")

    def send(part: list[Object]) -> None:
        server = http.client.HTTPSConnection(address, 6443, context=tls, timeout=120)
        for body in part:
            server.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
            reply = server.getresponse()
            text = reply.read()
            if reply.status >= 300:
                sys.exit(f"{path}: HTTP {reply.status}: {text!r}")

    every = [{"metadata": {"generateName": "wide-"}, **body} for body in bodies]
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(send, [every[start::8] for start in range(8)]))


def noise(size: int) -> str:
    return base64.b64encode(os.urandom(size)).decode()


def secrets(count: int, pki: str, address: str) -> None:
    """Secrets of 1 kB."""
    post(pki, address, "/api/v1/namespaces/default/secrets", ({"data": {"key": noise(1000)}} for _ in range(count)))


def pending(count: int, pki: str, address: str) -> None:
    """Pods that fit on no node."""
    spec = {"nodeSelector": {"wide": "none"}, "containers": [{"name": "main", "image": "wide.invalid/main"}]}
    post(pki, address, "/api/v1/namespaces/default/pods", ({"spec": spec} for _ in range(count)))


def data(count: int, pki: str, address: str) -> None:
    """Megabytes in etcd."""
    bodies = ({"binaryData": {"noise": noise(500_000)}} for _ in range(count * 2))
    post(pki, address, "/api/v1/namespaces/default/configmaps", bodies)


if __name__ == "__main__":
    kind = {each.__name__: each for each in (hosts, objects, secrets, pending, data)}[sys.argv[1]]
    kind(int(sys.argv[2]), *sys.argv[3:])
