# SPDX-License-Identifier: Apache-2.0
"""The lab cluster of random-faults, and the probe that decides whether it works."""

import json
import re
import shlex
import shutil
import subprocess
import sys
import time
from pathlib import Path

HOSTS = ["node-1", "node-2", "node-3"]
WORKERS = HOSTS[1:]
SERVICES = "containerd kubelet kube-proxy kube-scheduler kube-controller-manager kube-apiserver etcd"
IMAGE = "kubewright.local/busybox:1"
# A healthy lab passes the probe in under 15 s.
PROBE_SECONDS = 40
COMMAND_SECONDS = 180


def run(words, text="", seconds=COMMAND_SECONDS):
    """A command that takes too long can release its locks before it is killed."""
    limit = ["timeout", "--foreground", "--kill-after=10", str(seconds)]
    return subprocess.run([*limit, *words], input=text, capture_output=True, errors="replace", check=False)


def probe_objects(namespace):
    script = "export PATH=/tmp/bin; b=/bin/busybox; $b mkdir -p /tmp/www; cd /tmp/www; echo >page; $b httpd -p 8080; "
    for node in WORKERS:
        script += f"until $b timeout 2 $b wget -q -O /dev/null http://{node}/page; do $b sleep 0.5; done; "
    container = {
        "name": "main",
        "image": IMAGE,
        "imagePullPolicy": "Never",
        "command": ["/bin/busybox", "sh", "-c", script + "echo >ok; trap exit TERM; $b sleep 9999 & wait"],
        "readinessProbe": {"httpGet": {"path": "/ok", "port": 8080}, "periodSeconds": 1},
    }
    labels = {"probe": "", "pod-security.kubernetes.io/enforce": "privileged"}
    items = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace, "labels": labels}}]
    for node in WORKERS:
        metadata, app = {"name": node, "namespace": namespace}, {"app": node, "probe": ""}
        pod = {
            "nodeSelector": {"kubernetes.io/hostname": node},
            # With 0, the API would remove the pod without waiting for the kubelet.
            "terminationGracePeriodSeconds": 1,
            "containers": [container],
        }
        deployment = {"selector": {"matchLabels": app}, "template": {"metadata": {"labels": app}, "spec": pod}}
        service = {"selector": app, "publishNotReadyAddresses": True, "ports": [{"port": 80, "targetPort": 8080}]}
        items.append({"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": service})
        items.append({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": deployment})
    return items


class Probe:
    """A new Deployment on each node must reach the Services of all by name, and the pods of earlier probes must end."""

    def __init__(self, lab):
        lab.probes += 1
        self.lab, self.namespace, self.start = lab, f"probe-{lab.probes}", time.monotonic()
        self.items, self.created = probe_objects(self.namespace), 0
        # The pods that kept the probe from passing at its last look.
        self.waiting = []

    def look(self):
        lab, others = self.lab, f"-l probe --wait=false --field-selector metadata.name!={self.namespace}"
        if self.created < len(self.items):
            lab.kubectl(f"delete namespaces {others}")
            text = json.dumps({"apiVersion": "v1", "kind": "List", "items": self.items})
            self.created += len(lab.kubectl("create --validate=false -f - -o name", text).stdout.split())
        ready, self.waiting, must_delete = set(), [], False
        for pod in json.loads(lab.kubectl("get pods -A -l probe -o json").stdout or "{}").get("items", []):
            metadata, conditions = pod["metadata"], pod["status"].get("conditions", [])
            if metadata["namespace"] != self.namespace:
                self.waiting.append(f"a pod on {metadata['labels']['app']} does not end")
                must_delete |= "deletionTimestamp" not in metadata
            elif any(condition["type"] == "Ready" and condition["status"] == "True" for condition in conditions):
                ready.add(metadata["labels"]["app"])
        # The namespace's controller would wait 5 s first. If the API was down, the namespaces are left too.
        if must_delete:
            lab.kubectl(f"delete namespaces {others}")
            lab.kubectl(f"delete pods -A {others.replace('metadata.name', 'metadata.namespace')}")
        self.waiting += [f"no pod is ready on {node}" for node in WORKERS if node not in ready]
        return not self.waiting

    def passes(self, seconds=PROBE_SECONDS):
        """Looks at least once, and until the probe is that old."""
        while not self.look():
            if time.monotonic() > self.start + seconds:
                return False
            time.sleep(1.5)
        return True


class Lab:
    def __init__(self, binary, kubectl, work, name, network):
        self.binary, self.kubectl_binary, self.work = binary, kubectl, Path(work)
        self.network = network
        self.state = self.work / ".kubewright" / name
        self.directory = self.work / ".kubewright/lab" / name
        self.probes = 0
        # For each host, the files that its services open: see opened_files.py.
        self.opened = {}

    def lab(self, verb, *words):
        return run([self.binary, "lab", verb, "-f", self.work / "topology.yaml", *words], seconds=90)

    def shell(self, host, script):
        return self.lab("exec", host, "--", "sh", "-c", script)

    def on(self, host, script):
        return self.shell(host, script).stdout

    def kubewright(self, words):
        extra = {"up": ["--yes", "--no-verify", "--timeout", "60"], "reboot": ["--yes"]}.get(words[0], [])
        return run([self.binary, *words, "-f", self.work / "cluster.yaml", *extra])

    def kubectl(self, arguments, text=""):
        options = ["--kubeconfig", self.state / "admin.conf", "--cache-dir", self.work / "kubectl"]
        return run([self.kubectl_binary, *options, "--request-timeout", "8s", *shlex.split(arguments)], text, 30)

    def host_file(self, host, name):
        return self.directory / "hosts" / host / name

    def init(self, host):
        """Returns the directory in /proc of the host's systemd."""
        pids = [self.host_file(host, "process").read_text().split()[0]]
        for pid in pids:
            if Path(f"/proc/{pid}/comm").read_text() == "systemd\n":
                return Path(f"/proc/{pid}")
            pids += run(["pgrep", "-P", pid]).stdout.split()
        sys.exit(f"{host} does not run")

    def cycle_power(self, host):
        self.lab("kill", host)
        self.lab("up", "--yes")

    def create(self):
        """The workers have disks for the kubelet and the runtime, as the manual recommends, and a name server."""
        self.lab("down")
        shutil.rmtree(self.state, ignore_errors=True)
        self.lab("up", "--yes").check_returncode()
        keys = iter(line.split(" ", 1)[1] for line in (self.directory / "known_hosts").read_text().splitlines())
        spec = self.work / "cluster.yaml"
        spec.write_text(re.sub(r"ssh-ed25519\s+[A-Za-z0-9+/=]+", lambda _: next(keys), spec.read_text()))
        for host in WORKERS:
            self.on(
                host,
                f"""echo nameserver {self.network}.11 >/etc/resolv.conf
                systemctl stop containerd
                for name in kubelet containerd; do
                  mkdir -p /var/lib/disks/$name /var/lib/$name
                  echo "/var/lib/disks/$name /var/lib/$name none bind,nofail 0 0" >>/etc/fstab
                done
                systemctl daemon-reload; mount -a; systemctl start containerd""",
            )
        # `up` continues where a busy machine has made it stop.
        result = self.kubewright(["up"])
        if result.returncode != 0:
            result = self.kubewright(["up"])
        if result.returncode != 0 or not Probe(self).passes(3 * PROBE_SECONDS):
            sys.exit(f"cannot create a cluster that passes the probe:\n{result.stderr}")

    def works(self):
        return Probe(self).passes()

    def status(self):
        """Returns the exit code, and the findings. While a service starts, the advice is to wait a minute."""
        end = time.monotonic() + 60
        while True:
            result = self.kubewright(["status", "--findings", "-o", "json"])
            if result.returncode != 0 or "service-starting" not in result.stdout or time.monotonic() > end:
                return result.returncode, json.loads(result.stdout or "[]")
            time.sleep(5)
