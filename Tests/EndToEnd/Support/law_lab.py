# SPDX-License-Identifier: Apache-2.0
"""The hosts, the cluster and the witness on which random-specs checks its laws."""

import contextlib
import ipaddress
import json
import os
import re
import shutil
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import yaml
from random_specs import Tree
from state_differences import States
from witness import Unwell, Witness
from witness_lab import WEB_PORT, LabCluster, ask_any, write_steadily

HOSTS = ["node-1", "node-2", "node-3"]
SUPPORT = Path(__file__).parent
REPLICAS, BUDGET = 3, 2
# Each draw has this host as a worker.
VOLUME_HOST = "node-2"
KINDS = (
    "nodes,namespaces,services,configmaps,secrets,serviceaccounts,deployments,daemonsets,poddisruptionbudgets,"
    "resourcequotas,roles,rolebindings,clusterroles,clusterrolebindings,runtimeclasses,priorityclasses,endpoints"
)
Result = subprocess.CompletedProcess[str]


class Broken(Exception):
    def __init__(self, law: str, evidence: str) -> None:
        self.law, self.evidence, self.step = law, evidence[-6000:], ""


def eventually(seconds: int, attempt: Callable[[], object]) -> None:
    """Repeats an attempt until it breaks no law, or the time is over."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        with contextlib.suppress(Broken):
            attempt()
            return
        time.sleep(2)
    attempt()


class Lab:
    def __init__(self, binary: str, kubectl: str, packages: Path, work: Path) -> None:
        self.binary, self.kubectl_binary, self.packages, self.work = binary, kubectl, packages, work
        self.site, self.logs = work / "site", work / "logs"
        self.spec = self.site / "cluster.yaml"
        self.logs.mkdir(exist_ok=True)
        self.cluster = LabCluster(binary, work / "topology.yaml", self.site, f"witness-{os.getpid()}")
        self.witness = Witness(self.site, self.cluster)
        # The faults that the witness has found. They are not raised, because `eventually` would drop them.
        self.testimony: list[str] = []
        threading.Thread(target=write_steadily, args=[self.witness], daemon=True).start()

    def run(self, words: list[str], text: str = "", is_logged: bool = True) -> Result:
        started = time.monotonic()
        errors = subprocess.STDOUT if is_logged else subprocess.DEVNULL
        result = subprocess.run(
            ["timeout", "1200", *words], input=text, stdout=subprocess.PIPE, stderr=errors, text=True, check=False
        )
        with (self.logs / "commands.log").open("a") as log:
            print(time.strftime("$ %T"), *words[1:], file=log)
            output = result.stdout if is_logged else ""
            print(f"{output}exit {result.returncode} after {time.monotonic() - started:.0f} s", file=log)
        return result

    def kubewright(self, *words: str) -> Result:
        result = self.run([self.binary, *words, "-f", str(self.spec)])
        if result.returncode == 0:
            self.testimony += [f"after `{' '.join(words)}`: {each}" for each in self.witness.after(list(words)) or []]
        return result

    def must(self, *words: str, law: str) -> None:
        result = self.kubewright(*words)
        if result.returncode != 0:
            raise Broken(law, f"{result.stdout}`{' '.join(words)}` exited with {result.returncode}")

    def output(self, *words: str, text: str = "") -> str:
        """Runs a command that no law is about."""
        result = self.run([self.binary, *words], text, is_logged=False)
        result.check_returncode()
        return result.stdout

    def lab(self, verb: str, *words: str, text: str = "") -> str:
        return self.output("lab", verb, "-f", str(self.work / "topology.yaml"), *words, text=text)

    def on_each(self, hosts: Iterable[str], script: str) -> list[str]:
        with ThreadPoolExecutor() as pool:
            return list(pool.map(lambda host: self.lab("exec", host, "--", "sh", text=script), hosts))

    def kubectl(self, *words: str, law: str, text: str = "", is_logged: bool = True) -> str:
        (config,) = self.site.glob(".kubewright/*/admin.conf")
        options = ["--kubeconfig", str(config), "--cache-dir", str(self.site / "kubectl"), "--request-timeout", "20s"]
        result = self.run([self.kubectl_binary, *words, *options], text, is_logged)
        if result.returncode != 0:
            raise Broken(law, f"kubectl {' '.join(words)}: {result.stdout}")
        return result.stdout

    def create(self, files: dict[str, str]) -> Tree:
        """Starts new hosts, and returns their plain spec."""
        for directory in (self.site, self.logs):
            shutil.rmtree(directory, ignore_errors=True)
            directory.mkdir()
        shutil.copytree(self.work / "own", self.site / "own")
        for name, text in (files | {"passphrase": "a long passphrase\n"}).items():
            (self.site / name).parent.mkdir(parents=True, exist_ok=True)
            (self.site / name).touch(0o600)
            (self.site / name).write_text(text)
        self.lab("down")
        self.lab("up", "--yes")
        # Lab hosts reach no archive of packages.
        for host in HOSTS:
            script = 'tar -c -C "$0" . | "$@" sh -ec "mkdir /opt/packages; tar -x -C /opt/packages"'
            topology = str(self.work / "topology.yaml")
            words = [str(self.packages), self.binary, "lab", "exec", "-f", topology, host, "--"]
            self.run(["sh", "-c", script, *words]).check_returncode()
        self.on_each(HOSTS, "echo 'deb [trusted=yes] file:/opt/packages ./' >/etc/apt/sources.list; apt-get update -qq")
        base: Tree = yaml.safe_load((self.work / "base.yaml").read_text())
        base["spec"]["hosts"] = yaml.safe_load(self.lab("spec", "--dual-stack", "--kubernetes", "v1.34.3"))["spec"][
            "hosts"
        ]
        self.addresses = [address for host in base["spec"]["hosts"] for address in host["nodeIP"].split(",")]
        self.reach_ipv6(*self.addresses[:2])
        return base

    def reach_ipv6(self, ipv4: str, ipv6: str) -> None:
        """A lab gives this machine only IPv4, so requests for a host's IPv6 address would take the default route."""
        (route,) = json.loads(self.run(["ip", "-json", "route", "get", ipv4]).stdout)
        own = ipaddress.ip_network(f"{ipv6}/120", strict=False)[1]
        self.run(["ip", "address", "replace", f"{own}/120", "dev", route["dev"], "nodad"]).check_returncode()

    def save_journals(self) -> None:
        for host, text in zip(HOSTS, self.on_each(HOSTS, "journalctl --no-pager --lines 20000")):
            (self.logs / f"{host}.journal").write_text(text)

    @staticmethod
    def members(cluster: Tree) -> set[str]:
        return {host["name"] for host in cluster["spec"]["hosts"]}

    def expect_settled(self) -> None:
        self.must("plan", "--detailed-exitcode", law="the second plan is empty")
        eventually(60, lambda: self.must("status", law="status finds nothing broken"))

    def deploy(self) -> None:
        law = "the witness starts"
        (self.cluster.state,) = (config.parent for config in self.site.glob(".kubewright/*/admin.conf"))
        self.kubectl("create", "secret", "generic", "web", "--from-literal=word=first", law=law)
        try:
            self.cluster.create(VOLUME_HOST)
        except Unwell as fault:
            raise Broken(law, str(fault)) from fault
        if faults := self.witness.begin(VOLUME_HOST):
            raise Broken(law, "\n".join(faults))

    def expect_pods(self, count: int, law: str) -> None:
        """Counts the pods by their processes: the API shows the pods of a wiped host as running, and may be down."""
        running = len(self.cluster.processes("-h /tmp"))
        if running < count:
            raise Broken(law, f"{running} of {REPLICAS} pods run")
        try:
            ask_any(self.addresses, WEB_PORT, "/")
        except Unwell as fault:
            raise Broken(law, f"no host answers at the Service's node port: {fault}") from fault

    @contextlib.contextmanager
    def watching(self) -> Iterator[list[str]]:
        """Lists the moments in which the Deployment is below its budget, or does not answer."""
        outages: list[str] = []
        ended = threading.Event()

        def watch() -> None:
            while not ended.wait(1):
                try:
                    self.expect_pods(BUDGET, "")
                except Broken as broken:
                    outages.append(f"{time.strftime('%T')} {broken.evidence}")

        watcher = threading.Thread(target=watch)
        watcher.start()
        try:
            yield outages
            eventually(60, lambda: self.expect_pods(REPLICAS, "the Deployment has all its pods again"))
        finally:
            ended.set()
            watcher.join()

    def reboot(self) -> None:
        """Reboots all hosts at once. The cluster must return without `up`."""
        law = "the cluster survives a reboot of all hosts"
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda host: self.lab("reboot", host), HOSTS))
        self.witness.note_lab(["lab", "reboot", *HOSTS])
        eventually(240, lambda: self.expect_pods(REPLICAS, law))
        eventually(120, lambda: self.must("status", law=law))
        self.must("verify", law=law)
        self.must("plan", "--detailed-exitcode", law=law)

    def back_up_and_restore(self) -> None:
        law = "a backup restores"
        backup, passphrase = str(self.site / "backup"), f"--passphrase-file={self.site / 'passphrase'}"
        self.must("backup", "--without-volumes", "-o", backup, passphrase, law=law)
        self.kubectl("patch", "secret", "web", "-p", '{"stringData": {"word": "later"}}', law=law)
        self.must("restore", backup, passphrase, "--yes", law=law)
        word = self.kubectl("get", "secret", "web", "-o", "go-template={{.data.word | base64decode}}", law=law)
        if word != "first":
            raise Broken(law, f"the Secret has '{word}', not 'first'")
        self.expect_settled()

    def host_states(self, hosts: list[str]) -> States:
        texts = self.on_each(hosts, (SUPPORT / "host-state.sh").read_text())
        return {host: set(text.splitlines()) for host, text in zip(hosts, texts)}

    def expect_checks_gone(self) -> None:
        law = "the checks remove their namespace"
        names = self.kubectl("get", "namespaces", "-o", "name", law=law)
        if "kubewright-verify" in names:
            raise Broken(law, names)

    def cluster_state(self) -> States:
        """Returns the state of the API and of the spec's hosts, with the names of nodes for their pod subnets."""
        eventually(90, self.expect_checks_gone)
        states = self.host_states(sorted(self.members(yaml.safe_load(self.spec.read_text()))))
        listing = self.kubectl("get", KINDS, "-A", "-o", "json", law="the API lists its objects", is_logged=False)
        states["API"], subnets = set(), {}
        for item in json.loads(listing)["items"]:
            metadata = item["metadata"]
            name = f"{item['kind']} {metadata.get('namespace', '')}/{metadata['name']}"
            parts = {key: item[key] for key in ("spec", "rules", "subjects", "subsets") if key in item}
            parts |= {key: metadata.get(key, {}) for key in ("labels", "annotations")}
            parts |= {"data": item.get("data", {})} if item["kind"] == "ConfigMap" else {}
            states["API"] |= {name, *leaves(name, parts)}
            for subnet in item["spec"].get("podCIDRs", []) if item["kind"] == "Node" else []:
                subnets[subnet] = f"[subnet of {metadata['name']}]"
        pattern = re.compile("|".join(map(re.escape, subnets)))
        return {
            place: {pattern.sub(lambda match: subnets[match[0]], line) for line in lines}
            for place, lines in states.items()
        }


def leaves(path: str, value: object) -> Iterator[str]:
    """Yields a line for each plain value in a document. The order of lists does not count."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from leaves(f"{path} {key}", inner)
    elif isinstance(value, list):
        for item in value:
            yield from leaves(path, item)
    else:
        yield f"{path} {json.dumps(value)}"
