# SPDX-License-Identifier: Apache-2.0
"""Draws faults from general classes. The targets come from what a lab cluster has, not from a list of known faults."""

import json
import shlex
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import dataclass, field

from fault_lab import HOSTS, IMAGE, SERVICES, WORKERS

# Only workers have pods, so most faults in the network of node-1 change nothing.
MOSTLY_WORKERS = HOSTS + 3 * WORKERS


@dataclass
class Fault:
    title: str
    host: str | None
    # Shell scripts for the host; without a host, arguments of kubectl.
    inject: str
    undo: str
    # A finding that has one of these words has named the component.
    names: list = field(default_factory=list)
    # Whether the fault touches nothing that the cluster uses.
    outside: bool = False
    # The objects that `undo` creates again.
    objects: str = ""
    # A regular expression for the damaged thing. If there is one, the host alone does not locate the fault.
    cause: str | None = None
    # A regular expression for what has happened to it, which the finding's title must match.
    damage: str = ""
    # A regular expression for a remedy that asks for work that no command does.
    by_hand: str | None = None
    # Returns a context for a part of the fault that this machine keeps up.
    hold: Callable = nullcontext
    # Whether the host cannot use its disk, so that `up` cannot succeed.
    on_disk: bool = False
    # Whether only a boot, which mounts the disk again, ends the fault.
    needs_power_cycle: bool = False
    # Whether the cluster can stay damaged after `undo`, even if it has passed the probe.
    has_aftermath: bool = False
    # Other hosts that get the same scripts.
    more_hosts: list = field(default_factory=list)
    # Arguments of kubectl, for after each script.
    then: str | None = None


def file(rng, lab):
    """etcd's data is left out: its loss needs a restore, which other scenarios test."""
    host = rng.choice(MOSTLY_WORKERS)
    roots = ["/etc/kubernetes", "/usr/local/bin", "/etc/systemd/system/kube*"]
    if host in WORKERS:
        roots += ["/etc/cni", "/opt/cni/bin", "/etc/containerd", "/var/lib/cni", "/var/log/pods", "/etc/resolv.conf"]
        roots += [
            "/var/lib/kubelet/*",
            "/var/lib/containerd/*",
            "/run/containerd",
            "/usr/bin/containerd* /usr/sbin/runc",
        ]
    else:
        roots += ["/etc/etcd"]
    path = rng.choice(sorted(lab.on(host, f"find {rng.choice(roots)} -maxdepth 2 ! -type l").split()) or ["/etc/hosts"])
    verb = rng.choice(["delete", "truncate"])
    quoted = shlex.quote(path)
    inject = f"mkdir -p /var/tmp/saved; tar -cSf /var/tmp/saved/files -P --one-file-system {quoted}; "
    if verb == "delete":
        inject += f"rm -rf --one-file-system {quoted}"
    else:
        # A binary that runs cannot be written.
        inject += (
            f'find {quoted} -xdev -type f -exec sh -c \': >"$0" || {{ rm "$0"; : >"$0"; chmod 755 "$0"; }}\' {{}} \';\''
        )
    undo = "tar -xf /var/tmp/saved/files -P --unlink-first --recursive-unlink || tar -xf /var/tmp/saved/files -P"
    # Many files are read only at a start.
    restart = f"; systemctl daemon-reload; for unit in {SERVICES}; do systemctl try-restart --no-block $unit; done"
    if rng.random() < 0.25:
        return Fault(f"{verb} {path}", host, inject, undo, [path.split("/")[-1]])
    undo += f"; systemctl daemon-reload; for unit in {SERVICES}; do systemctl -q is-enabled $unit && systemctl restart --no-block $unit; done"
    return Fault(f"{verb} {path}, and restart", host, inject + restart, undo, [path.split("/")[-1]])


def api_object(rng, lab):
    kind = rng.choice(
        ["clusterrolebindings", "clusterroles", "rolebindings", "roles", "serviceaccounts", "configmaps", "services"]
        + ["deployments", "endpointslices", "leases", "nodes", "servicecidrs", "priorityclasses"]
    )
    items = json.loads(lab.kubectl(f"get {kind} -n kube-system -o json").stdout)["items"]
    items.sort(key=lambda item: item["metadata"]["name"])
    # A label selector or a loop with a mistake deletes many.
    items = rng.sample(items, rng.choice([1, max(1, len(items) // 4), len(items)]))
    names = [item["metadata"]["name"] for item in items]
    for item in items:
        for key in ["uid", "resourceVersion"]:
            del item["metadata"][key]
    title = f"delete {kind} {names[0]}" + (f" and {len(names) - 1} more" if names[1:] else "")
    saved = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    inject = f"delete {kind} -n kube-system --wait=false {shlex.join(names)}"
    return Fault(title, None, inject, "create -f -", [name.split(":")[-1] for name in names], objects=saved)


def own_resource(rng, lab):
    """Changes or removes something that the host's manifest lists."""
    host = rng.choice(MOSTLY_WORKERS)
    listed = [line.split()[0] for line in lab.on(host, "cat /var/lib/kubewright/manifest").splitlines() if line]
    # Kernel settings outside `net` are those of this machine.
    kinds = ("file:", "binary:", "unit:", "image:", "sysctl:net.")
    kind, name = rng.choice(sorted(entry for entry in listed if entry.startswith(kinds) and "%" not in entry)).split(":", 1)
    quoted = shlex.quote(name)
    restart = f"systemctl daemon-reload; for unit in {SERVICES}; do systemctl try-restart --no-block $unit; done"
    ways = {
        "file": {"remove": f"rm {quoted}; {restart}", "change": f"sed -i 'y/123/456/' {quoted}; {restart}"},
        "binary": {"remove": f"rm {quoted}; {restart}", "change": f"rm {quoted}; cp /bin/false {quoted}; {restart}"},
        "unit": {"stop": f"systemctl disable --now {quoted}"},
        "image": {"remove": f"ctr -n k8s.io images rm {quoted}"},
        "sysctl": {"change": f"sysctl -w {quoted}=0"},
    }[kind]
    verb = rng.choice(sorted(ways))
    return Fault(f"{verb} the {kind} {name}", host, ways[verb], ":", [name.split("/")[-1]], has_aftermath=True)


def own_object(rng, lab):
    """Removes one of Kubewright's objects, or makes it again with other values."""
    kinds = "clusterrolebindings,clusterroles,serviceaccounts,configmaps,services,deployments"
    items = json.loads(lab.kubectl(f"get {kinds} -n kube-system -l applyset.kubernetes.io/part-of -o json").stdout)["items"]
    item = rng.choice(sorted(items, key=lambda item: (item["kind"], item["metadata"]["name"])))
    kind, name = item["kind"].lower(), item["metadata"]["name"]
    if rng.random() < 0.3:
        return Fault(f"delete {kind} {name}", None, f"delete {kind} {name} -n kube-system", "version", [name], has_aftermath=True)
    item["metadata"] = {key: value for key, value in item["metadata"].items() if key in ("name", "namespace")}
    spec = item.get("spec", {})
    if kind == "service":
        spec["clusterIP"] = spec["clusterIPs"] = None
    elif kind == "deployment":
        spec["template"]["spec"]["containers"][0]["args"] = ["--unknown"]
    item |= {key: None for key in ("rules", "subjects", "data") if key in item}
    title = f"make {kind} {name} again with other values"
    return Fault(title, None, "replace --force -f -", "version", [name], objects=json.dumps(item), has_aftermath=True)


def connection(rng, lab):
    """Cuts the connections from one role to a port of another, at either end."""
    sources, targets, port = rng.choice([(WORKERS, HOSTS[:1], 6443), (HOSTS[:1], WORKERS, 10250)])
    at_source = rng.random() < 0.5
    host = rng.choice(sources if at_source else targets)
    peers = ",".join(f"{lab.network}.1{name[-1]}" for name in (targets if at_source else sources))
    match = f"{'OUTPUT -d' if at_source else 'INPUT -s'} {peers} -p tcp --dport {port} -j {rng.choice(['DROP', 'REJECT'])}"
    return Fault(f"cut {match}", host, f"iptables -w -I {match}", f"iptables -w -D {match}")


def destination(rng, lab):
    """Returns a network, and whether the cluster does not use it."""
    subnets = lab.kubectl("get nodes -o jsonpath={.items[*].spec.podCIDR}").stdout.split()
    used = subnets + ["10.244.0.0/16", "10.96.0.0/12"] + [f"{lab.network}.{number}/32" for number in (11, 12, 13)]
    chosen = rng.choice(used + ["198.51.100.0/24", "203.0.113.0/24"])
    return chosen, chosen not in used


def route(rng, lab):
    network, outside = destination(rng, lab)
    base, length = network.split("/")
    # A longer prefix wins against the cluster's own route.
    target = f"{base}/{min(32, int(length) + 1)}"
    words = rng.choice([f"blackhole {target}", f"unreachable {target}", f"{target} via {lab.network}.99"])
    return Fault(
        f"add the route {words}", rng.choice(MOSTLY_WORKERS), f"ip route add {words}", f"ip route del {words}", outside=outside
    )


def rule(rng, lab):
    network, outside = destination(rng, lab)
    words = f"pref {rng.randrange(100, 9000)} to {network} {rng.choice(['prohibit', 'blackhole', 'lookup 52'])}"
    inject = f"ip route replace default via {lab.network}.99 table 52; ip rule add {words}"
    undo = f"ip rule del {words}; ip route flush table 52"
    return Fault(f"add the rule {words}", rng.choice(MOSTLY_WORKERS), inject, undo, outside=outside)


def packet_filter(rng, lab):
    network, outside = destination(rng, lab)
    match = f"{rng.choice(['-s', '-d'])} {network}"
    if rng.random() < 0.5:
        port = rng.choice(["udp 53", "tcp 53", "tcp 443", "tcp 6443", "tcp 10250", "tcp 2379", "tcp 25", "udp 69"])
        match, outside = "-p {} --dport {}".format(*port.split()), port in ("tcp 25", "udp 69")
    table, chain = rng.choice(
        [
            ("filter", "INPUT"),
            ("filter", "OUTPUT"),
            ("filter", "FORWARD"),
            ("raw", "PREROUTING"),
            ("mangle", "POSTROUTING"),
        ]
    )
    words = f"{chain} {match} -j {rng.choice(['DROP', 'REJECT']) if table == 'filter' else 'DROP'}"
    # The lab's own SSH connections keep working.
    words = words.replace(" -j", f" -m iprange ! --src-range {lab.network}.1 ! --dst-range {lab.network}.1 -j")
    inject, undo = (f"iptables -w -t {table} {option} {words}" for option in ("-I", "-D"))
    return Fault(f"add the filter {table} {chain} {match}", rng.choice(MOSTLY_WORKERS), inject, undo, outside=outside)


def unmount(rng, lab):
    host = rng.choice(WORKERS)
    points = lab.on(host, "findmnt -rn -o TARGET").split()
    roots = [
        root
        for root in ["/var/lib/kubelet", "/var/lib/containerd", "/run/netns", "/run/containerd"]
        if any(point.startswith(root) for point in points)
    ]
    root = rng.choice(roots)
    point = rng.choice(sorted(point for point in points if point.startswith(root)))
    return Fault(f"unmount {point}", host, f"umount -l {shlex.quote(point)}", "mount -a", [point])


def fill_disk(rng, lab):
    """The disk is a sparse file, so the fault takes no space from the machine."""
    percent = rng.choice([50, 97, 100])
    size = f'$(($(stat -f -c "(%a - %b * {100 - percent} / 100) * %S" /var/lib)))'
    inject = f"findmnt -n -o SOURCE /var/lib | grep -q /dev/loop && mkdir /var/lib/filler && fallocate -l {size} /var/lib/filler/a"
    # The kubelet deletes unused images. No registry has the probe's.
    inject = f"ctr -n k8s.io images export /var/tmp/image.tar {IMAGE}; {inject}"
    title = f"fill /var/lib to {percent} %"
    undo = "rm -rf /var/lib/filler; sleep 3; ctr -n k8s.io images import /var/tmp/image.tar"
    # The kubelet looks at its disk every 10 s. Its reaction must not count for the next fault.
    inject += "; sleep 15"
    return Fault(title, rng.choice(HOSTS), inject, undo, outside=percent == 50, has_aftermath=percent > 50)


def freeze(rng, lab):
    host = rng.choice(HOSTS)
    rows = [row.split(None, 1) for row in lab.on(host, "ps -e -o pid= -o comm=").splitlines()]
    # Nobody could log in without these.
    name = rng.choice(sorted({name for _, name in rows} - {"systemd", "sshd", "sshd-session", "sh", "ps", "bash"}))
    pid = rng.choice([pid for pid, other in rows if other == name])
    return Fault(f"freeze {name}", host, f"kill -STOP {pid}", f"kill -CONT {pid}", [name])


CLASSES = [file, file, file, api_object, api_object, route, rule, packet_filter, unmount, fill_disk, freeze]
CLASSES += [own_resource, own_resource, own_object, own_object, connection]
