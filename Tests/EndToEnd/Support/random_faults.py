# SPDX-License-Identifier: Apache-2.0
"""Injects seeded faults into a lab cluster, follows the advice of `status`, and writes score.json."""

import json
import random
import re
import shlex
import shutil
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path

from fault_classes import CLASSES, HOSTS, WORKERS

# A healthy lab passes the probe in under 15 s.
PROBE_SECONDS = 40
MOST_REMEDIES = 4
# These commands only read, or need a decision that the advice leaves to the user.
NOT_FOLLOWED = re.compile(
    r"kubewright (logs|verify|status|plan|support-bundle|reset|restore)|kubectl (get|logs|describe|edit)|\b(HOST|BACKUP)\b"
)


class Lab:
    def __init__(self, binary, kubectl, work, name, network):
        self.binary, self.kubectl_binary, self.work, self.name, self.network = (
            binary,
            kubectl,
            Path(work),
            name,
            network,
        )
        self.state = self.work / ".kubewright" / name
        self.probes = 0

    @staticmethod
    def run(words, text="", seconds=240):
        try:
            return subprocess.run(words, input=text, capture_output=True, text=True, timeout=seconds, check=False)
        except subprocess.TimeoutExpired:
            return subprocess.CompletedProcess(words, 124, "", "timeout")

    def lab(self, verb, *words):
        return self.run([self.binary, "lab", verb, "-f", self.work / "topology.yaml", *words], seconds=120)

    def on(self, host, script):
        return self.lab("exec", host, "--", "sh", "-c", script).stdout

    def kubewright(self, words):
        extra = ["--yes", "--no-verify", "--timeout", "60"] if words[0] == "up" else []
        return self.run([self.binary, *words, "-f", self.work / "cluster.yaml", *extra])

    def kubectl(self, arguments, text=""):
        options = [
            "--kubeconfig",
            self.state / "admin.conf",
            "--cache-dir",
            self.work / "kubectl",
            "--request-timeout",
            "8s",
        ]
        return self.run([self.kubectl_binary, *options, *shlex.split(arguments)], text, 30).stdout

    def create(self):
        """The workers have disks for the kubelet and the runtime, as the manual recommends."""
        self.lab("down")
        shutil.rmtree(self.state, ignore_errors=True)
        self.lab("up", "--yes").check_returncode()
        known = (self.work / ".kubewright/lab" / self.name / "known_hosts").read_text().splitlines()
        keys = iter(line.split(" ", 1)[1] for line in known)
        spec = self.work / "cluster.yaml"
        spec.write_text(re.sub(r"ssh-ed25519\s+[A-Za-z0-9+/=]+", lambda _: next(keys), spec.read_text()))
        for host in WORKERS:
            self.on(
                host,
                """systemctl stop containerd
                for name in kubelet containerd; do
                  mkdir -p /var/lib/disks/$name /var/lib/$name
                  echo "/var/lib/disks/$name /var/lib/$name none bind,nofail 0 0" >>/etc/fstab
                done
                systemctl daemon-reload; mount -a; systemctl start containerd""",
            )
        result = self.kubewright(["up"])
        if result.returncode != 0 or not self.works():
            sys.exit(f"cannot create a cluster that passes the probe:\n{result.stderr}")

    def works(self):
        """A new Deployment on each node must reach the Services of all of them by name. It stays until the next probe."""
        self.kubectl("delete namespaces -l probe --wait=false")
        self.probes += 1
        namespace = f"probe-{self.probes}"
        script = (
            "export PATH=/tmp/bin; b=/bin/busybox; $b mkdir -p /tmp/www; cd /tmp/www; echo >page; $b httpd -p 8080; "
        )
        for node in WORKERS:
            script += f"until $b timeout 2 $b wget -q -O /dev/null http://{node}/page; do $b sleep 0.5; done; "
        container = {
            "name": "main",
            "image": "kubewright.local/busybox:1",
            "imagePullPolicy": "Never",
            "command": ["/bin/busybox", "sh", "-c", script + "echo >ok; exec $b sleep 9999"],
            "readinessProbe": {"httpGet": {"path": "/ok", "port": 8080}, "periodSeconds": 1},
        }
        labels = {"probe": "", "pod-security.kubernetes.io/enforce": "privileged"}
        items = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace, "labels": labels}}]
        for node in WORKERS:
            metadata, app = {"name": node, "namespace": namespace}, {"app": node}
            pod = {
                "nodeSelector": {"kubernetes.io/hostname": node},
                "terminationGracePeriodSeconds": 0,
                "containers": [container],
            }
            deployment = {"selector": {"matchLabels": app}, "template": {"metadata": {"labels": app}, "spec": pod}}
            service = {"selector": app, "publishNotReadyAddresses": True, "ports": [{"port": 80, "targetPort": 8080}]}
            items.append({"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": service})
            items.append({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": deployment})
        text, created, end = (
            json.dumps({"apiVersion": "v1", "kind": "List", "items": items}),
            0,
            time.monotonic() + PROBE_SECONDS,
        )
        while time.monotonic() < end:
            if created < len(items):
                created += len(self.kubectl("create -f - -o name", text).split())
            if self.kubectl(
                f"get deployments -n {namespace} -o jsonpath={{.items[*].status.readyReplicas}}"
            ).split() == ["1"] * len(WORKERS):
                return True
            time.sleep(1.5)
        return False

    def status(self):
        """Returns the exit code, and the broken findings. While a service starts, the advice is to wait a minute."""
        end = time.monotonic() + 60
        while True:
            result = self.kubewright(["status", "--findings", "-o", "json"])
            if result.returncode != 0 or "service-starting" not in result.stdout or time.monotonic() > end:
                break
            time.sleep(5)
        return result.returncode, [
            finding for finding in json.loads(result.stdout or "[]") if finding["severity"] == "broken"
        ]


def is_located(fault, finding):
    text = " ".join([finding["what"], *finding["evidence"]])
    if finding.get("host"):
        return (
            finding["host"] == fault.host
            or fault.host is None
            and any(name in text or name == finding["host"] for name in fault.names)
        )
    return (
        any(name in text for name in fault.names)
        or fault.host is not None
        and [host for host in HOSTS if host in text] == [fault.host]
    )


def follow(lab, findings):
    """Runs the commands of the remedies in their order, with a new `status` after each remedy."""
    tried = []
    while len(tried) < MOST_REMEDIES:
        remedies = [
            (next(iter(re.findall(r"^on (node-\d)", remedy)), finding.get("host")), commands)
            for finding in findings
            for remedy in finding["remedies"]
            if (
                commands := [
                    command for command in re.findall(r"`([^`]+)`", remedy) if not NOT_FOLLOWED.search(command)
                ]
            )
        ]
        remedy = next((remedy for remedy in remedies if remedy not in tried), None)
        if remedy is None:
            # After an outage of the API, its clients may pause for a minute before they connect again.
            return bool(tried) and lab.works()
        tried.append(remedy)
        host, commands = remedy
        for command in commands:
            print(f"     follow{f' on {host}' if host else ''}: {command[:150]}", flush=True)
            words = shlex.split(command)
            if words[0] == "kubewright":
                result = lab.kubewright(words[1:])
                if result.returncode != 0:
                    print("       " + "\n       ".join(result.stderr.splitlines()[-8:]), flush=True)
            elif words[0] == "kubectl":
                lab.kubectl(shlex.join(words[1:]))
            elif host and "/var/lib/filler" in lab.on(host, command):
                # The user deletes the large directory that the command has shown.
                lab.on(host, "rm -rf /var/lib/filler")
        if lab.works():
            return True
        findings = lab.status()[1]
    return False


def apply(lab, fault, script):
    return lab.on(fault.host, script) if fault.host else lab.kubectl(script, fault.objects)


def try_fault(lab, fault, score):
    print(f"== {fault.host or 'API'}: {fault.title}", flush=True)
    apply(lab, fault, fault.inject)
    works = lab.works()
    code, findings = lab.status()
    for finding in findings[:2]:
        print(f"     {finding['rule']} {finding.get('host', '')}: {finding['what']}", flush=True)
        print("".join(f"       {line}\n" for line in finding["evidence"]), end="")
    if works:
        # The probe does not use everything: without their controller, only Jobs are broken.
        results = {
            "passing": True,
            "outside": fault.outside,
            "falseAlarms" if fault.outside else "otherAlarms": code != 0,
        }
    else:
        results = {
            "breaking": True,
            "detected": code == 1,
            "located": any(is_located(fault, first) for first in findings[:1]),
        }
        results["repaired"] = follow(lab, findings)
    score.update({key: int(value) for key, value in results.items()})
    print(f"   {', '.join(key for key, value in results.items() if value)}", flush=True)
    # Stale files would damage a repaired host.
    if not results.get("repaired") or not fault.undo.startswith("tar"):
        apply(lab, fault, fault.undo)
    # Only the undo of a file restarts services.
    if works and code == 0 and not fault.undo.startswith("tar"):
        return
    if (
        not (results.get("repaired") or lab.works())
        or lab.status()[0] != 0
        and (lab.kubewright(["up"]).returncode != 0 or lab.status()[0] != 0)
    ):
        print("   creating the cluster again", flush=True)
        lab.create()


def main():
    lab, seed, count = Lab(*sys.argv[1:6]), int(sys.argv[6]), int(sys.argv[7])
    score = Counter(
        dict.fromkeys(
            ["breaking", "detected", "located", "repaired", "passing", "outside", "falseAlarms", "otherAlarms"], 0
        )
    )
    lab.create()
    while score["breaking"] < count:
        rng = random.Random(f"{seed}/{score['breaking'] + score['passing']}")
        try_fault(lab, rng.choice(CLASSES)(rng, lab), score)
        (lab.work / "score.json").write_text(json.dumps(score))
        print(f"   {time.strftime('%T')} {json.dumps(score)}", flush=True)


if __name__ == "__main__":
    main()
