# SPDX-License-Identifier: Apache-2.0
"""The rules of the witness: what must hold for a user's application after a command that exits with 0."""

import functools
import hashlib
import json
import time
from collections.abc import Iterable
from pathlib import Path
from typing import Any, Protocol

Tree = dict[str, Any]

NAMESPACE = "/api/v1/namespaces/witness"
PODS, SECRETS, SECRET_SIZE = 4, 30, 1_000_000

# These commands reach no cluster.
OFFLINE = {"artifacts", "schema", "validate"}
# With these, `backup` and `restore` leave volumes alone.
KEEPING_VOLUMES = {"--without-volumes", "--dry-run", "--keys-only", "--undo", "--from"}

# The names of the plans' steps, as the journal has them. These end the pods of the hosts that their run changes.
ENDING_PODS = {"drain", "podsStay", "reboot", "discardState", "reset", "remove the hosts"}
# These end all pods.
RESTARTING = {"restart all Deployments, DaemonSets and StatefulSets", "restart workloads"}
# The journal has only complete steps. This one precedes each drain.
BEFORE_DRAIN = "noteReplicas"
EVERY_NODE = "*"


class Unwell(Exception):
    """A fault that may pass, such as a pod that is still starting."""


class Cluster(Protocol):
    """The witness's view of a cluster. Each method raises Unwell if it gets no good answer."""

    def get(self, path: str) -> bytes: ...

    def patch(self, path: str, change: Tree) -> None: ...

    def secrets(self) -> dict[str, bytes]:
        """Reads each Secret from etcd, and returns its encoded object by NAMESPACE/NAME."""

    def ask_database(self, addresses: list[str], path: str) -> str: ...

    def processes(self) -> dict[str, str]:
        """Returns an identity for each running container of the witness, by the UID of its pod."""

    def read_volume(self, node: str) -> str: ...

    def journal(self) -> list[Tree]: ...


@functools.cache
def secret_value(number: int) -> bytes:
    """Returns bytes that do not compress, like those of a Helm release."""
    return hashlib.shake_128(b"%d" % number).digest(SECRET_SIZE)


def disrupted_nodes(journal: list[Tree]) -> set[str]:
    """Returns the nodes whose pods the steps of these runs were planned to end."""
    nodes: set[str] = set()
    for run in {entry["run"] for entry in journal}:
        entries = [entry for entry in journal if entry["run"] == run]
        steps = {entry["subject"] for entry in entries if entry["event"] == "step"}
        is_cut = all(entry["event"] != "succeeded" for entry in entries)
        if steps & RESTARTING or is_cut and BEFORE_DRAIN in steps:
            nodes.add(EVERY_NODE)
        elif steps & ENDING_PODS:
            nodes |= {entry["host"] for entry in entries if "host" in entry}
    return nodes


class Witness:
    """Keeps its records in a directory. The caller runs one method at a time, apart from `write`."""

    def __init__(self, directory: Path, cluster: Cluster, patience: float = 120) -> None:
        self.cluster, self.patience = cluster, patience
        self.record, self.acknowledged = directory / "record.json", directory / "acknowledged"
        # The addresses of the database's node, while the client may write.
        self.target = directory / "target.json"

    def begin(self, node: str) -> list[str]:
        """Returns the faults of a new witness, whose volume is on `node`."""
        self.acknowledged.write_text("")
        self.record.write_text(json.dumps({"node": node, "time": time.time(), "containers": {}, "faulted": []}))
        return self.examine()

    def after(self, words: list[str]) -> list[str] | None:
        """Returns the faults after a command that has exited with 0, or None if there is nothing to check."""
        if not self.record.exists() or words[0] in OFFLINE:
            return None
        if words[0] == "lab":
            self.note_lab(words)
            return None
        options = {word.partition("=")[0] for word in words}
        if words[0] == "reset" and not options & {"--host", "--dry-run"}:
            return self.end()
        if words[0] in ("backup", "restore") and not options & KEEPING_VOLUMES:
            self.note_volume(words[0])
        return self.examine()

    def note_volume(self, command: str) -> None:
        """A restore takes the volume back to the last backup, which has the writes of the check before it."""
        record = json.loads(self.record.read_text())
        if command == "backup":
            record["saved"] = record["writes"]
        elif "saved" in record:
            kept = self.acknowledged.read_text().split()[: record["saved"]]
            self.acknowledged.write_text("".join(f"{number}\n" for number in kept))
            record["containers"] = {uid: each for uid, each in record["containers"].items() if each["name"] != "db-0"}
        self.record.write_text(json.dumps(record))

    def note_lab(self, words: list[str]) -> None:
        """Excuses the containers of the hosts that the scenario itself stops."""
        if words[1] in ("down", "kill", "reboot"):
            record = json.loads(self.record.read_text())
            record["faulted"] += [EVERY_NODE] if words[1] == "down" else words[2:]
            self.record.write_text(json.dumps(record))
        if words[1] == "down":
            self.target.unlink(missing_ok=True)

    def write(self, addresses: list[str]) -> str:
        """Writes a new number, and records it once the database has acknowledged it."""
        number = str(time.time_ns())
        answer = self.cluster.ask_database(addresses, f"/cgi-bin/write?{number}")
        if answer != number:
            raise Unwell(f"the database does not acknowledge a write: {answer[:200]!r}")
        with self.acknowledged.open("a") as file:
            file.write(f"{number}\n")
        return number

    def examine(self) -> list[str]:
        record = json.loads(self.record.read_text())
        deadline = time.monotonic() + self.patience
        while True:
            try:
                return self.examine_once(record)
            except Unwell as fault:
                if time.monotonic() >= deadline:
                    return [str(fault)]
                time.sleep(1)

    def examine_once(self, record: Tree) -> list[str]:
        now = time.time()
        containers = self.containers()
        node = json.loads(self.cluster.get(f"/api/v1/nodes/{record['node']}"))
        addresses = [each["address"] for each in node["status"]["addresses"] if each["type"] == "InternalIP"]
        number = self.write(addresses)
        self.target.write_text(json.dumps(addresses))
        # The client keeps writing, so this list must be older than the database's.
        acknowledged = self.acknowledged.read_text().split()
        faults = lost_writes(acknowledged, self.cluster.ask_database(addresses, "/writes"))
        faults += self.changed_secrets()
        if f"wrote {number}".encode() not in self.cluster.get(f"{NAMESPACE}/pods/db-0/log?tailLines=200"):
            raise Unwell("the log of db-0 lacks its last write")
        faults += self.unplanned_restarts(record, containers)
        self.cluster.patch(f"{NAMESPACE}/configmaps/pods", {"data": {"uids": " ".join(sorted(containers))}})
        checked = {"time": now, "containers": containers, "faulted": [], "writes": len(acknowledged)}
        self.record.write_text(json.dumps(record | checked))
        return faults

    def containers(self) -> dict[str, Tree]:
        """Returns the containers by the UIDs of their pods. The API's status may be stale, so processes count."""
        pods = json.loads(self.cluster.get(f"{NAMESPACE}/pods"))["items"]
        processes, containers = self.cluster.processes(), {}
        for pod in pods:
            metadata, status = pod["metadata"], pod["status"]
            if "deletionTimestamp" in metadata or status["phase"] in ("Succeeded", "Failed"):
                continue
            conditions = {each["type"]: each["status"] for each in status.get("conditions", [])}
            if conditions.get("Ready") != "True":
                raise Unwell(f"the pod {metadata['name']} is not ready: {status['phase']}, {conditions}")
            if metadata["uid"] not in processes:
                raise Unwell(f"the pod {metadata['name']} has no process")
            containers[metadata["uid"]] = {
                "name": metadata["name"],
                "node": pod["spec"]["nodeName"],
                "process": processes[metadata["uid"]],
            }
        if len(containers) != PODS:
            raise Unwell(f"{len(containers)} pods run instead of {PODS}")
        return containers

    def changed_secrets(self) -> list[str]:
        secrets = self.cluster.secrets()
        return [
            f"the Secret large-{number} has lost its value"
            for number in range(SECRETS)
            if secret_value(number) not in secrets.get(f"witness/large-{number}", b"")
        ]

    def unplanned_restarts(self, record: Tree, containers: dict[str, Tree]) -> list[str]:
        journal = [entry for entry in self.cluster.journal() if entry["time"] > record["time"]]
        nodes = disrupted_nodes(journal) | set(record["faulted"])
        expected: dict[str, Tree] = {} if EVERY_NODE in nodes else record["containers"]
        if any(entry["event"] == "step" and entry["subject"] == "restore" for entry in journal):
            # The kubelets end the pods that are newer than the restored data, and only those.
            known = json.loads(self.cluster.get(f"{NAMESPACE}/configmaps/pods"))["data"]["uids"].split()
            expected = {uid: each for uid, each in expected.items() if uid in known}
        return [
            f"{each['name']} on {each['node']} {'has restarted' if uid in containers else 'was replaced'},"
            " although no step of a plan said so"
            for uid, each in expected.items()
            if each["node"] not in nodes and containers.get(uid) != each
        ]

    def end(self) -> list[str]:
        """Returns the faults after a reset, which ends all containers and keeps the data of volumes."""
        record = json.loads(self.record.read_text())
        self.record.unlink()
        self.target.unlink(missing_ok=True)
        running = self.cluster.processes()
        faults = [f"{each['name']} still runs" for uid, each in record["containers"].items() if uid in running]
        try:
            return faults + lost_writes(self.acknowledged.read_text().split(), self.cluster.read_volume(record["node"]))
        except Unwell as fault:
            return [*faults, str(fault)]


def lost_writes(acknowledged: Iterable[str], stored: str) -> list[str]:
    lost = sorted(set(acknowledged) - set(stored.split()))
    return [f"{len(lost)} acknowledged writes are missing, from {lost[0]} to {lost[-1]}"] if lost else []
