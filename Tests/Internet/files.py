# SPDX-License-Identifier: Apache-2.0
"""The files of the download sites, under the publishers' paths and with their checksum formats."""

import bz2
import functools
import gzip
import hashlib
import io
import tarfile
from collections.abc import Callable, Iterator
from pathlib import Path

import published
from published import numbers

Body = Callable[[], bytes]
Entries = Iterator[tuple[str, Body]]

ARCHITECTURES = ("amd64", "arm64")
SERVERS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy")
CLIENTS = ("kubectl", "kubeadm")
PLUGINS = ("bridge", "host-local", "loopback", "portmap")
CONTAINERD = ("containerd", "containerd-shim-runc-v2", "ctr")
SIGNED = (
    b"-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA512\n\n%s"
    b"-----BEGIN PGP SIGNATURE-----\n\nbm9uZQ==\n-----END PGP SIGNATURE-----\n"
)
PLACEHOLDER = b'#!/bin/sh\necho "$0 is published, but the fake internet has no build of it" >&2\nexit 1\n'


@functools.cache
def pack(members: tuple[tuple[str, Path | None], ...]) -> bytes:
    """Returns a .tar.gz that is the same at every request."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for name, path in members:
            data = read(path)
            member = tarfile.TarInfo(name)
            member.size, member.mode = len(data), 0o755
            archive.addfile(member, io.BytesIO(data))
    return gzip.compress(packed.getvalue(), compresslevel=1, mtime=0)


def read(path: Path | None) -> bytes:
    return path.read_bytes() if path else PLACEHOLDER


def constant(text: str) -> Body:
    return text.encode


def bare_digest(body: Body, algorithm: str, end: str = "") -> Body:
    return functools.cache(lambda: (hashlib.new(algorithm, body()).hexdigest() + end).encode())


def digest_list(files: dict[str, Body], algorithm: str = "sha256") -> Body:
    """Returns what sha256sum prints."""
    return functools.cache(
        lambda: "".join(f"{hashlib.new(algorithm, body()).hexdigest()}  {name}\n" for name, body in files.items())
        .encode()
    )


def with_digest_lists(base: str, name: str, body: Body) -> Entries:
    yield f"{base}/{name}", body
    for algorithm in ("sha256", "sha512"):
        yield f"{base}/{name}.{algorithm}", digest_list({name: body}, algorithm)


def github(repository: str, tag: str) -> str:
    return f"github.com/{repository}/releases/download/{tag}"


def charts() -> Entries:
    """Returns the index of each chart repository, and placeholders for the archives."""
    indexes: dict[str, str] = {}
    for chart, versions in published.read("chart").items():
        repository, _, name = chart.rpartition("/")
        index = indexes.get(repository, "apiVersion: v1\nentries:\n") + f"  {name}:\n"
        for version in versions:
            archive = f"{name}-{version}.tgz"
            index += f"  - name: {name}\n    urls:\n    - {archive}\n    version: {version}\n"
            yield f"{repository}/{archive}", functools.partial(read, None)
        indexes[repository] = index
    yield from ((f"{repository}/index.yaml", constant(index)) for repository, index in indexes.items())


class Sites:
    """All files by host and path. `content` has the builds that there are, for amd64."""

    def __init__(self, content: Path) -> None:
        self.content = content
        kinds: dict[str, Callable[[str], Entries]] = {
            "kubernetes": self.kubernetes,
            "etcd": self.etcd,
            "cni-plugins": self.cni_plugins,
            "ecr-credential-provider": self.ecr_credential_provider,
            "aws-iam-authenticator": self.authenticator,
            "containerd": self.containerd,
            "runc": self.runc,
            "flannel": self.flannel,
            "flannel-cni-plugin": self.flannel_plugin,
            "kube-router": self.kube_router,
            "crictl": self.crictl,
            "kata": self.kata,
            "gvisor": self.gvisor,
            "helm": self.helm,
            "restic": self.restic,
            "cri-o": self.cri_o,
        }
        self.files: dict[str, Body] = {}
        for name, versions in published.read("files").items():
            for version in sorted(versions, key=numbers):
                self.files.update(kinds[name](version))
        self.files.update(charts())

    def build(self, architecture: str, path: str) -> Path | None:
        file = self.content / path
        return file if architecture == "amd64" and file.exists() else None

    def aws_program(self, architecture: str, name: str) -> Body:
        """A scenario may add a fake binary to the content while the server runs."""
        return lambda: read(self.build(architecture, f"aws/{name}"))

    def kubernetes(self, version: str) -> Entries:
        release = numbers(version)
        algorithms = ["md5", "sha1"] * (release < (1, 18)) + ["sha512"] * (release >= (1, 12))
        algorithms += ["sha256"] * (release >= (1, 16))
        for architecture in ARCHITECTURES:
            for name in SERVERS + CLIENTS:
                body = functools.partial(read, self.build(architecture, f"kubernetes/{version}/{name}"))
                for prefix in ("dl.k8s.io", "dl.k8s.io/release"):
                    url = f"{prefix}/{version}/bin/linux/{architecture}/{name}"
                    yield url, body
                    yield from ((f"{url}.{algorithm}", bare_digest(body, algorithm)) for algorithm in algorithms)
        # Later versions replace these.
        yield f"dl.k8s.io/release/stable-{release[0]}.{release[1]}.txt", constant(version)
        yield "dl.k8s.io/release/stable.txt", constant(version)

    def etcd(self, version: str) -> Entries:
        names = ["etcd", "etcdctl"] + ["etcdutl"] * (numbers(version) >= (3, 5))
        archives: dict[str, Body] = {}
        for architecture in ARCHITECTURES:
            stem = f"etcd-{version}-linux-{architecture}"
            members = tuple((f"{stem}/{name}", self.build(architecture, f"etcd/{version}/{name}")) for name in names)
            archives[f"{stem}.tar.gz"] = functools.partial(pack, members)
        base = github("etcd-io/etcd", version)
        yield from ((f"{base}/{name}", body) for name, body in archives.items())
        if numbers(version) >= (3, 4, 3):
            yield f"{base}/SHA256SUMS", digest_list(archives)

    def cni_plugins(self, version: str) -> Entries:
        system = "linux-" if numbers(version) >= (0, 8) else ""
        for architecture in ARCHITECTURES:
            members = tuple((f"./{name}", self.build(architecture, f"cni-plugins/{name}")) for name in PLUGINS)
            name = f"cni-plugins-{system}{architecture}-{version}.tgz"
            yield from with_digest_lists(
                github("containernetworking/plugins", version), name, functools.partial(pack, members)
            )

    def ecr_credential_provider(self, version: str) -> Entries:
        for architecture in ARCHITECTURES:
            url = f"artifacts.k8s.io/binaries/cloud-provider-aws/{version}/linux/{architecture}"
            url += f"/ecr-credential-provider-linux-{architecture}"
            body = self.aws_program(architecture, "ecr-credential-provider")
            yield url, body
            yield f"{url}.sha256", bare_digest(body, "sha256", "\n")

    def authenticator(self, version: str) -> Entries:
        name = "aws-iam-authenticator"
        programs = {
            f"{name}_{version[1:]}_linux_{architecture}": self.aws_program(architecture, name)
            for architecture in ARCHITECTURES
        }
        base = github("kubernetes-sigs/aws-iam-authenticator", version)
        yield from ((f"{base}/{name}", body) for name, body in programs.items())
        yield f"{base}/authenticator_{version[1:]}_checksums.txt", digest_list(programs)

    def containerd(self, version: str) -> Entries:
        base = github("containerd/containerd", version)
        for architecture in ARCHITECTURES:
            members = tuple((f"bin/{name}", self.build(architecture, f"runtime/{name}")) for name in CONTAINERD)
            name = f"containerd-static-{version[1:]}-linux-{architecture}.tar.gz"
            body = functools.partial(pack, members)
            yield f"{base}/{name}", body
            yield f"{base}/{name}.sha256sum", digest_list({name: body})

    def runc(self, version: str) -> Entries:
        """Its list of digests has a signature around it."""
        base = github("opencontainers/runc", version)
        programs: dict[str, Body] = {
            f"runc.{architecture}": functools.partial(read, self.build(architecture, "runtime/runc"))
            for architecture in ARCHITECTURES
        }
        yield from ((f"{base}/{name}", body) for name, body in programs.items())
        yield f"{base}/runc.sha256sum", lambda: SIGNED % digest_list(programs)()

    def flannel(self, version: str) -> Entries:
        for architecture in ARCHITECTURES:
            yield f"{github('flannel-io/flannel', version)}/flanneld-{architecture}", functools.partial(read, None)

    def flannel_plugin(self, version: str) -> Entries:
        short = version.partition("-")[0] if numbers(version) >= (1, 8, 0, 2) else version
        for architecture in ARCHITECTURES:
            yield from with_digest_lists(
                github("flannel-io/cni-plugin", version),
                f"cni-plugin-flannel-linux-{architecture}-{short}.tgz",
                functools.partial(pack, ((f"flannel-{architecture}", None),)),
            )

    def kube_router(self, version: str) -> Entries:
        """`plan` refuses a script in its place, so this is a binary that fails."""
        base = github("cloudnativelabs/kube-router", version)
        members = (("kube-router", Path("/bin/false")),)
        archives: dict[str, Body] = {
            f"kube-router_{version[1:]}_linux_{architecture}.tar.gz": functools.partial(pack, members)
            for architecture in ARCHITECTURES
        }
        yield from ((f"{base}/{name}", body) for name, body in archives.items())
        yield f"{base}/checksums.txt", digest_list(archives)

    def crictl(self, version: str) -> Entries:
        base = github("kubernetes-sigs/cri-tools", version)
        body = functools.partial(pack, (("crictl", Path("/bin/false")),))
        for architecture in ARCHITECTURES:
            name = f"crictl-{version}-linux-{architecture}.tar.gz"
            yield f"{base}/{name}", body
            for algorithm in ("sha256", "sha512"):
                yield f"{base}/{name}.{algorithm}", bare_digest(body, algorithm, "\n")

    def kata(self, version: str) -> Entries:
        base = github("kata-containers/kata-containers", version)
        compression = "xz" if numbers(version) < numbers("3.21.0") else "zst"
        for architecture in ARCHITECTURES:
            yield f"{base}/kata-static-{version}-{architecture}.tar.{compression}", functools.partial(read, None)

    def gvisor(self, version: str) -> Entries:
        body = functools.partial(read, None)
        for machine in ("x86_64", "aarch64"):
            for name in ("gvisor.tar.bz2", "gvisor.tar.zstd"):
                url = f"storage.googleapis.com/gvisor/releases/release/{version}/{machine}/{name}"
                yield url, body
                yield f"{url}.sha512", digest_list({name: body}, "sha512")

    def helm(self, version: str) -> Entries:
        for system in ("linux", "darwin"):
            for architecture in ARCHITECTURES:
                program = self.build(architecture, f"helm/{version}") if system == "linux" else None
                name = f"helm-{version}-{system}-{architecture}.tar.gz"
                body = functools.partial(pack, ((f"{system}-{architecture}/helm", program),))
                yield f"get.helm.sh/{name}", body
                yield f"get.helm.sh/{name}.sha256", bare_digest(body, "sha256", "\n")
                yield f"get.helm.sh/{name}.sha256sum", digest_list({name: body})

    def restic(self, version: str) -> Entries:
        base = github("restic/restic", version)
        files: dict[str, Body] = {
            f"restic_{version[1:]}_{system}_{architecture}.bz2": lambda: bz2.compress(read(Path("/bin/false")))
            for system in ("linux", "darwin")
            for architecture in ARCHITECTURES
        }
        yield from ((f"{base}/{name}", body) for name, body in files.items())
        yield f"{base}/SHA256SUMS", digest_list(files)

    def cri_o(self, version: str) -> Entries:
        """The repositories have nothing but an empty index."""
        for index in ("deb/Release", "rpm/repodata/repomd.xml"):
            yield f"download.opensuse.org/repositories/isv:/cri-o:/stable:/{version}/{index}", constant("\n")
