# SPDX-License-Identifier: Apache-2.0
"""Runs the witness on lab hosts. witness.sh and random-specs use it."""

import base64
import contextlib
import fcntl
import functools
import http.client
import json
import os
import ssl
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import urlsplit

import yaml
from witness import NAMESPACE, SECRETS, Tree, Unwell, Witness, secret_value

VOLUME = "/opt/local-path-provisioner/witness"
WEB_PORT, DATABASE_PORT = 30080, 30081
Server = tuple[str, int]


def exchange(connection: http.client.HTTPConnection, method: str, path: str, **request: object) -> bytes:
    place = f"{method} {path} at {connection.host}"
    with contextlib.closing(connection):
        try:
            connection.request(method, path, **request)
            response = connection.getresponse()
            body = response.read()
        except (OSError, http.client.HTTPException) as error:
            raise Unwell(f"{place}: {error!r}") from error
    if response.status >= 300:
        raise Unwell(f"{place}: {response.status} {body[:400]!r}")
    return body


def ask_any(addresses: list[str], port: int, path: str) -> str:
    """Like a load balancer, tries each address before it gives up."""
    faults = []
    for address in addresses:
        try:
            return exchange(http.client.HTTPConnection(address, port, timeout=3), "GET", path).decode()
        except Unwell as fault:
            faults.append(str(fault))
    raise Unwell("; ".join(faults))


@functools.cache
def credentials(kubeconfig: str) -> tuple[Server, ssl.SSLContext]:
    config = yaml.safe_load(kubeconfig)
    cluster, user = config["clusters"][0]["cluster"], config["users"][0]["user"]
    context = ssl.create_default_context(cadata=base64.b64decode(cluster["certificate-authority-data"]).decode())
    with tempfile.NamedTemporaryFile(buffering=0) as file:
        file.write(b"\n".join(base64.b64decode(user[f"client-{kind}-data"]) for kind in ("certificate", "key")))
        context.load_cert_chain(file.name)
    url = urlsplit(cluster["server"])
    return (url.hostname, url.port or 443), context


class LabCluster:
    """Reaches the API as users do, with the admin's kubeconfig of a state directory."""

    def __init__(self, binary: str, topology: Path, state: Path, mark: str) -> None:
        """`mark` tells the containers from those of other labs on this machine."""
        self.binary, self.topology, self.state, self.mark = binary, topology, state, mark

    def send(
        self, method: str, path: str, body: Tree | None = None, accept: str = "", at: Server | None = None
    ) -> bytes:
        try:
            server, context = credentials((self.state / "admin.conf").read_text())
        except FileNotFoundError as error:
            raise Unwell(f"the state directory has no kubeconfig: {error}") from error
        kind = "merge-patch+json" if method == "PATCH" else "json"
        headers = {"Accept": accept or "*/*", "Content-Type": f"application/{kind}"}
        connection = http.client.HTTPSConnection(*(at or server), timeout=30, context=context)
        return exchange(connection, method, path, body=body and json.dumps(body), headers=headers)

    def get(self, path: str) -> bytes:
        return self.send("GET", path)

    def patch(self, path: str, change: Tree) -> None:
        self.send("PATCH", path, change)

    def secrets(self) -> dict[str, bytes]:
        """The servers take turns. Each Secret has its own request, because lists come from a decrypted cache."""
        slices = json.loads(self.get("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes"))
        servers = [(each["addresses"][0], slices["ports"][0]["port"]) for each in slices["endpoints"] or []]
        if not servers:
            raise Unwell("the Service kubernetes has no endpoints")
        metadata = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"
        items = [item["metadata"] for item in json.loads(self.send("GET", "/api/v1/secrets", accept=metadata))["items"]]

        def read(index: int) -> tuple[str, bytes]:
            namespace, name = items[index]["namespace"], items[index]["name"]
            path, server = f"/api/v1/namespaces/{namespace}/secrets/{name}", servers[index % len(servers)]
            return f"{namespace}/{name}", self.send(
                "GET", path, accept="application/vnd.kubernetes.protobuf", at=server
            )

        with ThreadPoolExecutor(3) as pool:
            return dict(pool.map(read, range(len(items))))

    def ask_database(self, addresses: list[str], path: str) -> str:
        return ask_any(addresses, DATABASE_PORT, path)

    def processes(self, arguments: str = "") -> dict[str, str]:
        """Counts only the servers whose arguments before the mark end with `arguments`."""
        ending, found = f"{arguments} -r {self.mark} ".replace(" ", "\0").encode(), {}
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if not (process / "cmdline").read_bytes().endswith(ending):
                    continue
                # A server forks for each request, but only the server itself is the first process of its container.
                status = (process / "status").read_text()
                uid = (process / "environ").read_text().partition("POD_UID=")[2].partition("\0")[0]
                if uid and status.partition("NSpid:")[2].partition("\n")[0].endswith("\t1"):
                    started = (process / "stat").read_text().split()[21]
                    found[uid] = f"{process.name} {started}"
        return found

    def on(self, node: str, *command: str) -> str:
        words = [self.binary, "lab", "exec", "-f", str(self.topology), node, "--", *command]
        result = subprocess.run(words, input="", capture_output=True, text=True, check=False)
        if result.returncode != 0:
            raise Unwell(f"{node}: {' '.join(command)}: {result.stderr.strip()}")
        return result.stdout

    def read_volume(self, node: str) -> str:
        return self.on(node, "cat", f"{VOLUME}/writes")

    def journal(self) -> list[Tree]:
        path = self.state / "journal.jsonl"
        return [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []

    def create(self, node: str) -> None:
        """Creates the objects of the witness, and its volume on `node`."""
        self.on(node, "mkdir", "-p", "-m", "0777", VOLUME)
        text = Path(__file__).with_name("witness.yaml").read_text()
        for name, value in {"volume": VOLUME, "node": node, "mark": self.mark}.items():
            text = text.replace(f"{{{name}}}", value)
        for item in yaml.safe_load_all(text):
            group = "/api/v1" if item["apiVersion"] == "v1" else f"/apis/{item['apiVersion']}"
            namespace = "/namespaces/witness" if "namespace" in item["metadata"] else ""
            self.send("POST", f"{group}{namespace}/{item['kind'].lower()}s", item)
        for number in range(SECRETS):
            data = {"value": base64.b64encode(secret_value(number)).decode()}
            self.send("POST", f"{NAMESPACE}/secrets", {"metadata": {"name": f"large-{number}"}, "data": data})


def write_steadily(witness: Witness) -> None:
    """Writes once a second, for ever. Writes may fail: the database has one pod, and drains stop it."""
    while True:
        with contextlib.suppress(Unwell, FileNotFoundError, json.JSONDecodeError):
            witness.write(json.loads(witness.target.read_text()))
        time.sleep(1)


def main(verb: str, *words: str) -> None:
    """Takes `start NODE`, `write` or `after WORD...`, and the variables of witness.sh."""
    directory = Path(os.environ["WITNESS"])
    topology, state = (Path(os.environ[f"WITNESS_{name}"]) for name in ("TOPOLOGY", "STATE"))
    cluster = LabCluster(os.environ["WITNESS_PROGRAM"], topology, state, str(directory).replace(" ", "-"))
    witness = Witness(directory, cluster)
    if verb == "write":
        write_steadily(witness)
    started = time.monotonic()
    with (directory / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if verb == "start":
            cluster.create(words[0])
            sys.exit("; ".join(witness.begin(words[0])) or None)
        faults = witness.after(list(words))
    if faults is not None:
        print("; ".join(faults) or f"{time.monotonic() - started:.1f} s")
        sys.exit(1 if faults else 0)


if __name__ == "__main__":
    main(*sys.argv[1:])
