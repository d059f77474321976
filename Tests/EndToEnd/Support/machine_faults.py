# SPDX-License-Identifier: Apache-2.0
"""Draws faults of the machine. The targets are files that its services have opened, and their file systems.

Lab hosts share this machine's kernel. A class returns None if the draw has no target that is the host's own.
"""

import base64
import os
import re
import shlex
import subprocess
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from fault_classes import MOSTLY_WORKERS, Fault
from fault_lab import SERVICES, WORKERS

READ_ONLY = r"read-only|cannot (be )?writ|not writable"
SLOW = r"slow|takes? \d|took \d"
HUNG = r"hang|hung|frozen|(not|never|no) (answer|respon|finish|return|complete)|block|stall"
# The words with which a remedy asks for work that no command does.
DISK = r"\b(disk|file system|storage)"
REPAIR_DISK = rf"\b(repair|replace|faster|thaw|unfreeze)\b.*{DISK}|{DISK}\b.*\b(repair|replace|faster)"
REPAIR_SERVER = r"\b(repair|start|restore|bring back)\b.*\b(server|source|storage)"
CORRECT = r"\b(correct|restore|set|put|write|add|remove|replace)\b"
# Writes the bytes $ARGV[3] at an offset of a file, if it has the bytes $ARGV[2] there.
PATCH = """perl -e 'open F, "+<", $ARGV[0] or exit 1; ($old, $new) = map { pack "H*", $_ } @ARGV[2, 3];
  seek F, $ARGV[1], 0; read F, $found, length $old; $found eq $old or exit 1; seek F, $ARGV[1], 0; print F $new'"""


def word(text):
    return rf"(?<![\w-]){re.escape(text)}(?![\w-])"


def file_pattern(path):
    """The path, or the file's name unless that is also a service's name or a common word."""
    name = Path(path).name
    is_common = name in SERVICES.split() or name.isalpha() and "bin/" not in path or name == "mount"
    return word(path.removeprefix("/usr")).removeprefix(r"(?<![\w-])") if is_common else word(name)


def restart(lab, host, path):
    """Restarts the services that have read the file themselves."""
    services = " ".join(sorted(lab.opened[host][path]))
    return f"; systemctl reset-failed {services}; systemctl restart --no-block {services}" if services else ""


def existing(lab, host, pattern):
    root = lab.init(host) / "root"
    return sorted(path for path in lab.opened[host] if re.match(pattern, path) and (root / path[1:]).is_file())


def owners(lab, host, paths):
    """Returns the package of each path that has one. dpkg knows some files of /usr by their paths without it."""
    names = {path.removeprefix("/usr"): path for path in paths} | {path: path for path in paths}
    rows = [row.split(": ") for row in lab.on(host, f"dpkg-query -S {shlex.join(names)}").splitlines()]
    return {names[path]: package.split(":")[0] for package, path in rows if path in names and " " not in package}


def by_group(rng, paths, group):
    """Draws a group first, so that one with many files is not drawn more often."""
    chosen = rng.choice(sorted({group(path) for path in paths}))
    return rng.choice([path for path in paths if group(path) == chosen])


def own_disk(lab, host):
    """Returns the device of the host's /var/lib, if it is a loop device on the host's own image."""
    device = (lab.init(host) / "root/var/lib").stat().st_dev
    backing = Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file")
    image = lab.host_file(host, "var-lib.img").resolve()
    return device if backing.exists() and backing.read_text() == f"{image}\n" else None


@contextmanager
def held(start, end, descriptor):
    """Runs a script here, and another when the context ends. That also happens if this process is killed."""
    script = f"trap '' HUP INT TERM PIPE; {start}; echo $?; read -r _; {end}"
    options = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "pass_fds": [descriptor]}
    with subprocess.Popen(["sh", "-c", script], start_new_session=True, **options) as guard:
        os.close(descriptor)
        if guard.stdout.readline() != b"0\n":
            raise OSError(f"cannot inject the fault with: {start}")
        yield


def open_disk(lab, host):
    """A descriptor keeps its file system, whatever happens to paths and to the numbers of devices."""
    descriptor = os.open(lab.init(host) / "root/var/lib", os.O_RDONLY)
    if os.fstat(descriptor).st_dev != own_disk(lab, host):
        raise OSError(f"/var/lib of {host} is not on its own disk")
    return descriptor


def disk_fault(title, host, damage, inject=":", **more):
    """The host's disk has all of /var/lib."""
    cause = r"/var/lib|\bdisk\b|/dev/loop"
    return Fault(title, host, inject, ":", cause=cause, damage=damage, by_hand=REPAIR_DISK, on_disk=True, **more)


def read_only(rng, lab):
    host = rng.choice(MOSTLY_WORKERS)
    if own_disk(lab, host) is None:
        return None
    if rng.random() < 0.5:
        inject = "mount -o remount,errors=remount-ro /var/lib && mount -o remount,abort /var/lib"
        return disk_fault("abort the file system of /var/lib", host, READ_ONLY, inject, needs_power_cycle=True)
    points = lab.on(host, "findmnt -rn -t ext4 -o TARGET").split()
    used = {
        max((point for point in points if path.startswith(f"{point}/")), key=len)
        for path in lab.opened[host]
        if path.startswith("/var/lib/")
    }
    point = rng.choice(sorted(used))
    # With `bind`, only the host's own mount changes. The kernel refuses while a file is open for writing.
    remount = f"mount -o remount,bind,ro {point}"
    writer = "containerd" if host in WORKERS else "etcd"
    inject = f"{remount} || {{ systemctl kill --kill-who=main -s KILL {writer}; sleep 0.5; {remount}; }}"
    undo = f"mount -o remount,bind,rw {point}"
    cause = re.escape(point)
    return Fault(f"make {point} read-only", host, inject, undo, cause=cause, damage=READ_ONLY, by_hand=REPAIR_DISK)


def slow(rng, lab):
    host, rate = rng.choice(MOSTLY_WORKERS + ["node-1"] * 3), rng.choice([2000, 6000, 24000])
    if (device := own_disk(lab, host)) is None:
        return None
    groups = lab.host_file(host, "control-groups").read_text().split()
    limits = {"blkio.throttle.write_bps_device": (rate, 0), "io.max": (f"wbps={rate}", "wbps=max")}
    files = [Path(group, name) for group in groups for name in limits if host in group and Path(group, name).exists()]
    if not files:
        return None
    start, end = (f"echo {os.major(device)}:{os.minor(device)} {value} >{files[0]}" for value in limits[files[0].name])
    title = f"limit writes to /var/lib to {rate} bytes/s"
    return disk_fault(title, host, SLOW, hold=lambda: held(start, end, open_disk(lab, host)))


def freeze_disk(lab, host):
    descriptor = open_disk(lab, host)
    path = f"/proc/self/fd/{descriptor}"
    return held(f"fsfreeze --freeze {path}", f"fsfreeze --unfreeze {path} 2>/dev/null", descriptor)


def mount_silently(lab, host, point):
    """Nobody reads the requests of this file system. They fail when its descriptor is closed."""
    descriptor = os.open("/dev/fuse", os.O_RDWR)
    options = f"fd={descriptor},rootmode=40000,user_id=0,group_id=0,allow_other"
    enter = f"nsenter --target {lab.init(host).name} --mount --pid --root --wd"
    return held(f"{enter} mount -i -c -t fuse -o {options} files:/export {shlex.quote(point)}", ":", descriptor)


def hung(rng, lab):
    host = rng.choice(MOSTLY_WORKERS)
    if host not in WORKERS or rng.random() < 0.4:
        hold = partial(freeze_disk, lab, host)
        return disk_fault("freeze /var/lib", host, f"{HUNG}|{SLOW}", hold=hold) if own_disk(lab, host) else None
    uid = lab.kubectl(f"get pods -A -l probe,app={host} -o jsonpath={{.items[0].metadata.uid}}").stdout
    points = sorted(lab.on(host, f"findmnt -rn -o TARGET | grep ^/var/lib/kubelet/pods/{uid}/").split())
    if not points or not os.path.exists("/dev/fuse"):
        return None
    point = rng.choice(points)
    return Fault(
        f"hang the mount {point}",
        host,
        ":",
        f"grep -q ' {point} fuse' /proc/mounts && umount -c -l {point}",
        cause=f"{word(Path(point).name)}|files:/export",
        by_hand=REPAIR_SERVER,
        hold=partial(mount_silently, lab, host, point),
    )


def package_file(rng, lab):
    """What a login needs is left out: without it, the host is just unreachable."""
    host = rng.choice(WORKERS)
    script = "set -- /usr/sbin/sshd /bin/sh /bin/bash /bin/mv; realpath $@ $(ldd $@ | grep -o '/[^ :]*')"
    needed = lab.on(host, script).split()
    packages = owners(lab, host, [path for path in existing(lab, host, "/(usr|etc|opt)/") if path not in needed])
    path = by_group(rng, sorted(packages), packages.get)
    package = packages[path]
    lab.lab("exec", host, "--", "sh", "-c", Path(__file__).with_name("repack.sh").read_text(), package)
    # Programs ask for a file by the names of its links.
    links = lab.on(host, f"find -L /usr/sbin /usr/bin {Path(path).parent} -maxdepth 1 -samefile {path}").split()
    names = [file_pattern(link) for link in {path, *links}]
    names += [word(f"package {package}"), word(f"{package} package")]
    again = restart(lab, host, path)
    return Fault(
        f"remove {path} of the package {package}" + (", and restart" if again else ""),
        host,
        f"mv {path} /var/tmp/removed{again}",
        f"[ -e {path} ] || {{ mv /var/tmp/removed {path}{again}; }}",
        cause="|".join(names),
    )


def state_bytes(rng, lab):
    """etcd's data is left out: its loss needs a restore, which other scenarios test."""
    host = rng.choice(MOSTLY_WORKERS)
    paths = existing(lab, host, r"/(var/lib/(?!etcd/)|run/(?!systemd/)|etc/(kubernetes|etcd|containerd|cni)/)")
    root = lab.init(host) / "root"
    paths = [path for path in paths if (root / path[1:]).stat().st_size]
    # The many files of pods and images count as few.
    path = by_group(rng, paths, lambda path: tuple(path.split("/")[:5]))
    content = base64.b64decode(lab.on(host, f"head -c 1M {shlex.quote(path)} | base64"))
    if not (used := [offset for offset, byte in enumerate(content) if byte]):
        return None
    offset, length = rng.choice(used), rng.choice([1, 16, 512, 4096])
    # A disk damages whole blocks.
    offset -= offset % length
    old = content[offset : offset + length]
    new = rng.choice([bytes(len(old)), bytes(byte ^ rng.randrange(1, 256) for byte in old)])
    patch, again = f"{PATCH} {shlex.quote(path)} {offset}", restart(lab, host, path)
    return Fault(
        f"change {len(old)} bytes at {offset} of {path}" + (", and restart" if again else ""),
        host,
        f"{patch} {old.hex()} {new.hex()} || exit{again}",
        f"{patch} {new.hex()} {old.hex()} || exit 0{again}",
        cause=file_pattern(path),
    )


def wrong_text(rng, lab, text):
    """Replaces an address or a number, or comments out a line. The lines that a login needs stay."""
    lines = text.splitlines()
    choices = [index for index, line in enumerate(lines) if re.match(r"(?!root:|sshd:|passwd:|shadow:)\w", line)]
    if not choices:
        return None
    index = rng.choice(choices)
    address = rng.choice(["127.0.0.53", "127.0.1.1", "10.96.0.10", f"{lab.network}.99"])
    changes = [re.sub(r"\d+(\.\d+){3}", address, lines[index]), re.sub(r"\b\d+\b", "1001", lines[index], count=1)]
    lines[index] = next((line for line in changes if line != lines[index]), f"# {lines[index]}")
    return lines[index], "\n".join(lines) + "\n"


def kernel_setting(rng, lab, host):
    """These settings belong to the host's network namespace."""
    paths = existing(lab, host, r"/proc/sys/net/(ipv4|bridge)/")
    if not paths:
        return None
    path = rng.choice(paths)
    old, key = lab.on(host, f"cat {path}").strip(), path.removeprefix("/proc/sys/").replace("/", ".")
    new = "1" if old == "0" else "0"
    inject, undo = (f"echo {shlex.quote(value)} >{path}" for value in (new, old))
    return Fault(f"set {key} to {new}", host, inject, undo, cause=word(Path(path).name))


def host_input(rng, lab):
    host, kind = rng.choice(WORKERS), rng.choice(["addresses", "addresses", "text", "kernel"])
    if kind == "kernel":
        return kernel_setting(rng, lab, host)
    paths = existing(lab, host, r"/etc/(?!kubernetes/|containerd/|cni/|systemd/|ssl/)")
    pattern = r"^[^#]*[0-9]+(\.[0-9]+){3}" if kind == "addresses" else "."
    path = rng.choice(lab.on(host, f"grep -lIE '{pattern}' {shlex.join(paths)}").split())
    if not (change := wrong_text(rng, lab, lab.on(host, f"cat {path}"))):
        return None
    again = restart(lab, host, path)
    cause = file_pattern(path) + (r"|name server|resolver" if path == "/etc/resolv.conf" else "")
    return Fault(
        f"write '{change[0]}' into {path} of all workers, and restart",
        host,
        f"cp {path} /var/tmp/input; printf %s {shlex.quote(change[1])} >{path}{again}",
        f"cat /var/tmp/input >{path}{again}",
        cause=cause,
        by_hand=rf"{CORRECT}.*({cause}|upstreams)",
        # Configuration management makes the same mistake everywhere, and pods get their copies when they start.
        more_hosts=[other for other in WORKERS if other != host],
        then="delete pods -n kube-system --all --wait=false" if kind == "addresses" else None,
    )


CLASSES = [read_only, read_only, slow, hung, hung, *[package_file, state_bytes] * 3, host_input, host_input]
