# SPDX-License-Identifier: Apache-2.0
"""copy_pod.py PKI ADDRESS FROM TO: adds the copies FROM to TO - 1 of the pod in team-000, with nodes and namespaces.

The pods go straight into etcd, with their status and their managed fields, which costs much less than two requests
to the API server for each. Protobuf stays valid as long as each replacement has the length of the original.
"""
import base64
import http.client
import json
import secrets
import ssl
import sys
import uuid

# etcd takes 128 operations in a transaction.
PER_NODE, PER_NAMESPACE = 100, 50
pki, address = sys.argv[1:3]
first, end = map(int, sys.argv[3:])


def connect(port: int, authority: str, name: str) -> http.client.HTTPSConnection:
    tls = ssl.create_default_context(cafile=f"{pki}/authorities/{authority}.crt")
    tls.load_cert_chain(f"{pki}/certs/{name}.crt", f"{pki}/keys/{name}.key")
    return http.client.HTTPSConnection(address, port, context=tls, timeout=120)


def ask(server: http.client.HTTPSConnection, path: str, body: dict | None = None) -> dict:
    server.request("POST" if body else "GET", path, body and json.dumps(body), {"Content-Type": "application/json"})
    reply = server.getresponse()
    text = reply.read()
    if reply.status >= 300:
        sys.exit(f"{path}: HTTP {reply.status}: {text!r}")
    return json.loads(text)


def encoded(data: bytes) -> str:
    return base64.b64encode(data).decode()


api, etcd = connect(6443, "cluster", "admin"), connect(2379, "etcd", "etcd-healthcheck-client")
node = ask(api, "/api/v1/nodes/node-2")
[pod] = ask(api, "/api/v1/namespaces/team-000/pods")["items"]
name = pod["metadata"]["name"]
[stored] = ask(etcd, "/v3/kv/range", {"key": encoded(f"/registry/pods/team-000/{name}".encode())})["kvs"]


def add_node(number: int) -> None:
    copy = json.loads(json.dumps(node).replace("node-2", f"n-{number:04}"))
    copy["metadata"]["resourceVersion"], copy["spec"] = "", {}
    # A free address of the lab's network, so that no request for this node leaves the lab.
    copy["status"]["addresses"] = [{"type": "InternalIP", "address": f"{address.rpartition('.')[0]}.{100 + number}"}]
    ask(api, "/api/v1/nodes", copy)


def put_pod(number: int) -> dict:
    # A node has pods of many namespaces.
    namespace = f"team-{1 + first // PER_NAMESPACE + number % ((end - first) // PER_NAMESPACE):03}"
    new_name = f"{name[:-5]}{number:05}"
    texts = {name: new_name, "team-000": namespace, "node-2": f"n-{number // PER_NODE:04}"}
    texts[pod["metadata"]["uid"]] = str(uuid.uuid4())
    texts |= {status["containerID"][-64:]: secrets.token_hex(32) for status in pod["status"]["containerStatuses"]}
    value = base64.b64decode(stored["value"])
    for old, new in texts.items():
        value = value.replace(old.encode(), new.encode())
    return {"requestPut": {"key": encoded(f"/registry/pods/{namespace}/{new_name}".encode()), "value": encoded(value)}}


for number in range(first // PER_NAMESPACE, end // PER_NAMESPACE):
    ask(api, "/api/v1/namespaces", {"metadata": {"name": f"team-{1 + number:03}"}})
for start in range(first, end, PER_NODE):
    add_node(start // PER_NODE)
    ask(etcd, "/v3/kv/txn", {"success": [put_pod(number) for number in range(start, start + PER_NODE)]})
