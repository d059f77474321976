# SPDX-License-Identifier: Apache-2.0
"""Records with fanotify(7) which files the services of lab hosts open or execute, also in short-lived processes."""

import ctypes
import os
import re
import select
import struct
import sys
import threading
from collections import defaultdict
from pathlib import Path

from fault_lab import HOSTS, PROBE_SECONDS, SERVICES, Probe

FAN_OPEN, FAN_MARK_ADD, FAN_MARK_MOUNT, FAN_MARK_FILESYSTEM, FAN_UNLIMITED_QUEUE = 0x20, 0x1, 0x10, 0x100, 0x10
AT_FDCWD = -100
# struct fanotify_event_metadata; only the descriptor and the process are read.
EVENT = struct.Struct("16xii")
LIBC = ctypes.CDLL(None, use_errno=True)


def watch(root, outer):
    group = LIBC.fanotify_init(FAN_UNLIMITED_QUEUE, os.O_RDONLY | os.O_NONBLOCK)
    marks = dict.fromkeys(["", "var/lib", "run"], FAN_MARK_FILESYSTEM) | {"proc/sys": FAN_MARK_MOUNT}
    for path, scope in marks.items():
        # Without loop devices, /var/lib is a directory of this machine's file system.
        is_shared = (root / path).stat().st_dev == outer
        flags = FAN_MARK_ADD | (FAN_MARK_MOUNT if is_shared else scope)
        if LIBC.fanotify_mark(group, flags, ctypes.c_uint64(FAN_OPEN), AT_FDCWD, bytes(root / path) + b"/.") != 0:
            sys.exit(f"cannot watch {root / path} with fanotify: {os.strerror(ctypes.get_errno())}")
    return group


def services_of(pid):
    """Returns None for other processes, such as those of pods, and no service for a process that has ended."""
    try:
        groups = Path(f"/proc/{pid}/cgroup").read_text()
        name = Path(f"/proc/{pid}/comm").read_text().strip()
    except OSError:
        return set()
    services = set(re.findall(r"/([\w-]+)\.service", groups)) & set(SERVICES.split())
    # What a child opens, the next child opens again, without a restart.
    return {service for service in services if service[:15] == name} if services else None


def record(groups, opened, stop):
    while not stop.is_set():
        for group in select.select(list(groups), [], [], 0.2)[0]:
            try:
                events = os.read(group, 100 * EVENT.size)
            except OSError:
                # The kernel could not open the file for this process.
                continue
            for descriptor, pid in EVENT.iter_unpack(events):
                path = os.readlink(f"/proc/self/fd/{descriptor}")
                os.close(descriptor)
                if (services := services_of(pid)) is not None:
                    opened[groups[group]][path] |= services


def opened_files(lab):
    """Returns for each host the files that are opened while its services start, and while pods start and end.

    Each path has the services that must restart to read it again.
    """
    opened, stop, groups = {host: defaultdict(set) for host in HOSTS}, threading.Event(), {}
    for host in HOSTS:
        # systemd starts them again after this login has ended, so the login's own files are not recorded.
        lab.on(host, f"for unit in {SERVICES}; do systemctl kill --kill-who=main -s KILL $unit; done")
        groups[watch(lab.init(host) / "root", lab.work.stat().st_dev)] = host
    thread = threading.Thread(target=record, args=(groups, opened, stop), daemon=True)
    thread.start()
    works = Probe(lab).passes(3 * PROBE_SECONDS)
    stop.set()
    thread.join()
    for group in groups:
        os.close(group)
    if not works:
        sys.exit("the cluster does not pass the probe after a restart of its services")
    return opened
