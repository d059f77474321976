# SPDX-License-Identifier: Apache-2.0
"""Pushes every published tag to a registry. Usage: images.py CONTENT HOST:PORT"""

import functools
import gzip
import hashlib
import io
import json
import struct
import subprocess
import sys
import tarfile
import urllib.request
from dataclasses import dataclass
from pathlib import Path

import published
from published import numbers

MEDIA = "application/vnd.docker."
# Revision 2 with the effective bit, and CAP_NET_BIND_SERVICE as permitted: capabilities(7).
BIND_SERVICE = struct.pack("<5I", 0x02000001, 1 << 10, 0, 0, 0)
PASSWD = b"root:x:0:0::/root:/bin/sh\nnonroot:x:65532:65532::/:/bin/false\nnobody:x:65534:65534::/:/bin/false\n"
GROUP = b"root:x:0:\nnonroot:x:65532:\nnobody:x:65534:\n"


@dataclass(frozen=True)
class Image:
    """What the publisher's image has, as far as a pod can tell."""

    program: str | None = None
    path: str = ""
    user: str = ""
    has_capability: bool = False
    is_shell: bool = False


def image_of(name: str, tag: str) -> Image:
    if name.endswith("/pause"):
        return Image("pause", "pause", user="65535:65535" if numbers(tag) >= (3, 5) else "")
    if name.endswith("/coredns"):
        is_distroless = numbers(tag) >= (1, 11)
        return Image("coredns", "coredns", "nonroot:nonroot" if is_distroless else "", has_capability=is_distroless)
    if name.endswith("/busybox"):
        # The syntax of `timeout` changed with 1.30.
        return Image("busybox" if numbers(tag) >= (1, 30) else "busybox-old", "bin/busybox", is_shell=True)
    return Image()


def layer(image: Image, content: Path) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", format=tarfile.PAX_FORMAT) as archive:

        def add(name: str, mode: int, data: bytes = b"", kind: bytes = tarfile.REGTYPE) -> None:
            member = tarfile.TarInfo(name)
            member.type, member.mode, member.size = kind, mode, len(data)
            if kind == tarfile.LNKTYPE:
                member.linkname = image.path
            if name == image.path and image.has_capability:
                member.pax_headers = {"SCHILY.xattr.security.capability": BIND_SERVICE.decode()}
            archive.addfile(member, io.BytesIO(data))

        for folder, mode in (("bin", 0o755), ("etc", 0o755), ("tmp", 0o1777)):
            add(folder, mode, kind=tarfile.DIRTYPE)
        add("etc/passwd", 0o644, PASSWD)
        add("etc/group", 0o644, GROUP)
        if image.program and (program := content / "images" / image.program).exists():
            add(image.path, 0o755, program.read_bytes())
            if image.is_shell:
                applets = subprocess.check_output(["busybox", "--list"], executable=program, text=True).split()
                for applet in sorted(set(applets) - {"busybox"}):
                    add(f"bin/{applet}", 0o755, kind=tarfile.LNKTYPE)
    return packed.getvalue()


def digest(data: bytes) -> str:
    return "sha256:" + hashlib.sha256(data).hexdigest()


def send(method: str, url: str, data: bytes = b"", media: str = "application/octet-stream") -> str:
    """Returns the Location of the answer."""
    request = urllib.request.Request(url, data, {"Content-Type": media}, method=method)
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
        return str(answer.headers["Location"])


def push_blob(repository: str, data: bytes, media: str) -> dict[str, object]:
    send("PUT", send("POST", f"{repository}/blobs/uploads/") + f"&digest={digest(data)}", data)
    return {"mediaType": MEDIA + media, "size": len(data), "digest": digest(data)}


def push_manifest(repository: str, media: str, fields: dict[str, object], tag: str = "") -> dict[str, object]:
    data = json.dumps({"schemaVersion": 2, "mediaType": MEDIA + media} | fields).encode()
    send("PUT", f"{repository}/manifests/{tag or digest(data)}", data, MEDIA + media)
    return {"mediaType": MEDIA + media, "size": len(data), "digest": digest(data)}


@functools.cache
def push_image(repository: str, image: Image, architecture: str, content: Path) -> dict[str, object]:
    """Returns the image's entry in a manifest list."""
    files = layer(image, content)
    platform = {"architecture": architecture, "os": "linux"}
    command = {"Cmd": ["sh"]} if image.is_shell else {"Entrypoint": [f"/{image.path}"]}
    config = {
        **platform,
        "config": {**command, "User": image.user, "Env": ["PATH=/usr/local/bin:/usr/bin:/sbin:/bin"]},
        "rootfs": {"type": "layers", "diff_ids": [digest(files)]},
    }
    fields: dict[str, object] = {
        "config": push_blob(repository, json.dumps(config).encode(), "container.image.v1+json"),
        "layers": [push_blob(repository, gzip.compress(files, 1, mtime=0), "image.rootfs.diff.tar.gzip")],
    }
    return push_manifest(repository, "distribution.manifest.v2+json", fields) | {"platform": platform}


def main(content: Path, registry: str) -> None:
    for name, tags in published.read("image").items():
        repository = f"http://{registry}/v2/{name}"
        for tag in tags:
            manifests = [
                push_image(repository, image_of(name, tag), "amd64", content),
                push_image(repository, Image(), "arm64", content),
            ]
            push_manifest(repository, "distribution.manifest.list.v2+json", {"manifests": manifests}, tag)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2])
