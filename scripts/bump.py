#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Raises the patch releases in the Catalog, records their digests, and writes the manual's table.

It leaves a series that gets no more fixes for the newest minor, or says so if that step needs a person.

It also downloads every pinned file, and compares the file with its digest: several gigabytes in all. It prints the
changes and the problems. The exit code is 1 if a pin is wrong or cannot be verified, or if a new release lacks a file;
such a release is not used.
"""
import argparse
import datetime
import enum
import hashlib
import http.client
import json
import os
import re
import sys
import urllib.parse
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
ADDONS = Path("Sources/Model/Spec/Addons/Addon.swift")
SOFTWARE = Path("Sources/Model/Catalog/Facts/Software.swift")
FACTS = Path("Sources/Model/Catalog/Tables/facts.txt")
PUBLICATIONS = Path("Sources/Model/Catalog/Tables/publications.txt")
MINORS = Path("Sources/Model/Catalog/Tables/end-of-life.txt")
STAND_IN = Path("Tests/Internet/published.txt")
MANUAL = Path("docs/support.md")
REFERENCE = Path("docs/spec.md")
# Older minors of Kubernetes keep their releases.
MAINTAINED = 7
INDEX_TYPES = "application/vnd.oci.image.index.v1+json, application/vnd.docker.distribution.manifest.list.v2+json"
# A series gets no more fixes if the project has gone on releasing for this long without it.
SILENCE = datetime.timedelta(days=120)
ERRORS = (OSError, KeyError, ValueError, http.client.HTTPException)


class Minors(enum.Enum):
    """When the Catalog takes a new minor of the same major."""

    # The project fixes only its latest release.
    ALWAYS = enum.auto()
    AFTER_SILENCE = enum.auto()
    # The minor depends on that of Kubernetes, or its upgrade needs steps of its own.
    BY_HAND = enum.auto()


# Each release as the Catalog writes it, with its time if the publisher tells it.
Releases = dict[str, datetime.datetime | None]


@dataclass(frozen=True)
class Part:
    name: str
    fact: str
    # A repository at GitHub or of charts. Images have theirs in the fact; all else without one is raised by hand.
    home: str = ""
    charts: tuple[str, ...] = ()
    minors: Minors = Minors.BY_HAND
    # The start of a binary's URLs, up to the release.
    place: str = ""


def raw_values(table: str) -> dict[str, str]:
    """Returns the raw values of the cases that a Swift file declares."""
    return {case: value or case for case, value in re.findall(r'^ +case (\w+)(?: = "(.+)")?$', table, re.MULTILINE)}


def binaries() -> list[Part]:
    """Returns the rows of `Software.upstream` that have a default release."""
    table = (ROOT / SOFTWARE).read_text()
    names = raw_values(table)
    rows = dict(re.findall(r"case \.(\w+):\n(?: *//.*\n)* *Upstream\(\n((?: {8}.*\n)+)", table))
    if rows.keys() != names.keys():
        sys.exit(f"{SOFTWARE}: each case must have a row of its own, with each argument on a line of its own")
    minors = {"minors": Minors.ALWAYS, "minorsAfterSilence": Minors.AFTER_SILENCE, "patches": Minors.BY_HAND}
    parts = []
    for case, name in names.items():
        row = dict(re.findall(r'^ {8}(\w+):\s+[."]([^"\n,]+)', rows[case], re.MULTILINE))
        if row["updates"] != "byHand":
            place = row["url"].partition("{version}")[0].removesuffix("v")
            parts.append(Part(name, row["fact"], row["project"], minors=minors[row["updates"]], place=place))
        elif "fact" in row:
            parts.append(Part(name, row["fact"]))
    return parts


def addons() -> list[Part]:
    """Returns the rows of `Addon.all`."""
    table = (ROOT / ADDONS).read_text()
    names = raw_values(table)
    rows = dict(re.findall(r"Addon\(\s*kind: \.(\w+),\s*image: \.(\w+)", table))
    if rows.keys() != names.keys():
        sys.exit(f"{ADDONS}: each kind must have a row that begins with a literal kind and image")
    return [Part(names[kind], fact) for kind, fact in rows.items()]


PARTS = [
    *binaries(),
    *addons(),
    Part("cilium", "ciliumChart", "https://helm.cilium.io", ("cilium",)),
    Part("calico", "calicoChart", "https://docs.tigera.io/calico/charts",
         ("tigera-operator", "crd.projectcalico.org.v1")),
    Part("metallb", "metalLBChart", "https://metallb.github.io/metallb", ("metallb",)),
    Part("traefik", "traefikChart", "https://traefik.github.io/charts", ("traefik",)),
    Part("traefik-crds", "gatewayAPIChart", "https://traefik.github.io/charts", ("traefik-crds",)),
]


@dataclass(frozen=True)
class Sites:
    copy: Path | None
    digests: dict[str, str] = field(default_factory=dict)

    def pieces(self, url: str, token: str = "", accept: str = "*/*") -> Iterator[bytes]:
        if not url.startswith("https://"):
            raise ValueError(f"{url} does not use HTTPS")
        if self.copy:
            yield (self.copy / url.removeprefix("https://")).read_bytes()
            return
        request = urllib.request.Request(url, headers={"Accept": accept, "User-Agent": "kubewright"})
        if token:
            request.add_unredirected_header("Authorization", f"Bearer {token}")
        with urllib.request.urlopen(request, timeout=60) as answer:
            while piece := answer.read(1 << 20):
                yield piece
            # A read with a size does not report a connection that ends early.
            if answer.length:
                raise OSError(f"the download of {url} ended {answer.length} bytes early")

    def get(self, url: str, token: str = "", accept: str = "*/*") -> bytes:
        return b"".join(self.pieces(url, token, accept))

    def registry(self, image: str, path: str) -> bytes:
        host, name = image.split("/", 1)
        token = ""
        if host == "docker.io":
            grant = self.get(f"https://auth.docker.io/token?service=registry.docker.io&scope=repository:{name}:pull")
            host, token = "registry-1.docker.io", json.loads(grant)["token"]
        return self.get(f"https://{host}/v2/{name}/{path}", token, INDEX_TYPES + ", application/json")

    def archives(self, part: Part) -> dict[str, str]:
        """Returns the URLs in the index of a chart repository, by their file names."""
        urls = re.findall(r"^ *- (\S+\.tgz)$", self.get(f"{part.home}/index.yaml").decode(), re.MULTILINE)
        return {url.split("/")[-1]: urllib.parse.urljoin(part.home + "/", url) for url in urls}

    def releases(self, part: Part, image: str) -> Releases:
        if image:
            return dict.fromkeys(json.loads(self.registry(image, "tags/list"))["tags"])
        if part.charts:
            return {name.removeprefix(part.charts[0] + "-").removesuffix(".tgz"): None for name in self.archives(part)}
        url = f"https://api.github.com/repos/{part.home}/releases?per_page=100"
        found = json.loads(self.get(url, os.environ.get("GH_TOKEN", "")))
        return {release["tag_name"].removeprefix("v"): datetime.datetime.fromisoformat(release["published_at"][:19])
                for release in found if not release["prerelease"]}

    def content(self, name: str) -> Iterator[bytes]:
        """Downloads a file, a chart or the index of an image, by its name in publications.txt."""
        place, _, file = name.rpartition("/")
        if not name.startswith("https://"):
            image, tag = name.split(":")
            yield self.registry(image, f"manifests/{tag}")
        elif charts := [part for part in PARTS if part.charts and part.home == place]:
            yield from self.pieces(self.archives(charts[0])[file])
        else:
            yield from self.pieces(name)

    def digest(self, name: str) -> str:
        if name not in self.digests:
            digest = hashlib.sha256()
            for piece in self.content(name):
                digest.update(piece)
            self.digests[name] = digest.hexdigest()
        return self.digests[name]


def block(text: str, heading: str) -> str:
    """Returns the line that begins with `heading`, and the indented lines below it."""
    match = re.search(rf"^{re.escape(heading)}( .*)?\n( .*\n)+", text, re.MULTILINE)
    if not match:
        raise ValueError(f"no block '{heading}'")
    return match[0]


def values(part: Part) -> dict[str, int]:
    """Returns the values for the maintained minors, each with the first minor that gets it."""
    newest = int(re.findall(r"^1\.(\d+) ", MINORS.read_text(), re.MULTILINE)[-1])
    steps = re.findall(r"^  1\.(\d+) ([^#\s]+)", block(FACTS.read_text(), part.fact), re.MULTILINE)
    found: dict[str, int] = {}
    for minor in range(newest - MAINTAINED + 1, newest + 1):
        for value in [value for since, value in steps if int(since) <= minor][-1:]:
            found[value] = min(int(since) for since, same in steps if same == value)
    return found


def numbers(release: str) -> list[int]:
    """Returns nothing for a pre-release."""
    is_final = re.fullmatch(r"v?\d+\.\d+\.\d+(-flannel\d+)?", release)
    return [int(number) for number in re.findall(r"\d+", release)] if is_final else []


def has_ended(release: str, releases: Releases) -> bool:
    """Returns whether later series have had releases long after the last one of this series."""
    series = numbers(release)[:2]
    own = [time for found, time in releases.items() if time and numbers(found)[:2] == series]
    later = [time for found, time in releases.items() if time and numbers(found)[:2] > series]
    # The list has only the latest releases.
    return bool(later) and (not own or max(later) - max(own) > SILENCE)


def successor(part: Part, release: str, releases: Releases) -> str:
    """Returns the release that the Catalog should have instead of `release`."""
    moves = part.minors == Minors.ALWAYS or part.minors == Minors.AFTER_SILENCE and has_ended(release, releases)
    kept = 1 if moves else 2
    newest = max([release, *(found for found in releases if numbers(found)[:kept] == numbers(release)[:kept])],
                 key=numbers)
    if has_ended(newest, releases):
        print(f"* {part.name} {newest} gets no more fixes: choose its successor by hand")
    return newest


def files(part: Part, old: str, new: str) -> list[str]:
    """Returns the names in publications.txt for the value `new`; a binary's names derive from those for `old`."""
    if not part.home or part.charts:
        return [f"{part.home}/{chart}-{new}.tgz" for chart in part.charts] or [new]
    place = part.place
    ends = re.findall(rf"^{re.escape(place)}(v?){re.escape(old)}([/-]\S+)", PUBLICATIONS.read_text(), re.MULTILINE)
    if not ends:
        raise ValueError(f"{PUBLICATIONS} has no file of it")
    return [place + prefix + new + end.replace(old.split("-")[0], new.split("-")[0]) for prefix, end in ends]


def pins() -> dict[str, str]:
    """Returns the digests in publications.txt, by their names."""
    return dict(re.findall(r"^([^#\s]+) (\S+)$", PUBLICATIONS.read_text(), re.MULTILINE))


def verify(names: list[str], sites: Sites) -> bool:
    """Compares the pins among `names` with the publishers' files, and returns whether all match."""
    known = pins()
    matches = True
    for name in filter(known.__contains__, names):
        try:
            if sites.digest(name) == known[name]:
                continue
            print(f"* WRONG PIN: {name} has the digest {sites.digest(name)}, not {known[name]}")
        except ERRORS as error:
            print(f"* cannot verify {name}: {error}")
        matches = False
    return matches


def record(names: list[str], sites: Sites) -> None:
    """Adds the digests that are missing, all or none. A known digest never changes."""
    text = PUBLICATIONS.read_text()
    digests = {name: sites.digest(name) for name in names if name not in pins()}
    heading = "\n# scripts/bump.py has fetched these from their publishers\n"
    for name, digest in digests.items():
        text = text.replace(f"\n{name}\n", "\n") + ("" if heading in text else heading)
        text = text.replace(heading, f"{heading}{name} {digest}\n")
        print(f"* the digest of {name}")
    PUBLICATIONS.write_text(re.sub(r"\n# .*\n(?=\n)", "", text))


def bump(part: Part, old: str, sites: Sites) -> list[str]:
    """Raises the value `old`, and returns the names in publications.txt for the resulting value."""
    image, _, release = old.rpartition(":")
    if not image and not part.home:
        print(f"{part.name} {old} is raised only by hand", file=sys.stderr)
        return [name for name in pins() if part.name in name and old in name]
    newest = successor(part, release, sites.releases(part, image))
    new = old.removesuffix(release) + newest
    names = files(part, old, new)
    record(names, sites)
    if new == old:
        return names
    facts = FACTS.read_text()
    steps = block(facts, part.fact)
    # Mirrors and caches without internet access may have only an older binary or chart.
    words = new if image else f"{new} was {old}"
    raised = re.sub(rf"^(  \S+) {re.escape(old)}( was)?(?=\s)", rf"\1 {words}", steps, flags=re.MULTILINE)
    FACTS.write_text(facts.replace(steps, raised))
    REFERENCE.write_text(REFERENCE.read_text().replace(
        f"of {part.name}, such as `v{old}`", f"of {part.name}, such as `v{new}`"))
    headings = [f"chart {part.home.removeprefix('https://')}/{chart}" for chart in part.charts]
    for heading in headings or [f"image {image}" if image else f"files {part.name}"]:
        text = STAND_IN.read_text()
        listed = block(text, heading)
        tag = newest if release in listed.split() else f"v{newest}"
        if tag not in listed.split():
            STAND_IN.write_text(text.replace(listed, f"{listed}  {tag}\n"))
    advice = "" if numbers(newest)[:2] == numbers(release)[:2] else ", a new minor: read its release notes"
    print(f"* {part.name} {release} becomes {newest}{advice}")
    return names


def manual() -> str:
    heading = "| component | release, and the first Kubernetes that gets it |\n"
    table = heading + "|---|---|\n"
    for part in PARTS:
        cells = [value.split(":")[-1] + (f" (1.{since})" if since > 11 else "")
                 for value, since in values(part).items()]
        table += f"| `{part.name}` | {', '.join(cells)} |\n"
    before, after = re.split(rf"{re.escape(heading)}(?:\|.*\n)*", MANUAL.read_text())
    return f"{before}{table}{after}"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", help="raise and verify only these, as the manual's table names them")
    parser.add_argument("--docs", action="store_true", help="only write the manual's table")
    parser.add_argument("--check", action="store_true", help="only check the manual's table")
    parser.add_argument("--verify", action="store_true", help="only verify all pins")
    parser.add_argument("--sites", type=Path, help="read from this copy of the sites, as HOST/PATH")
    options = parser.parse_args()
    if unknown := set(options.names) - {part.name for part in PARTS}:
        parser.error(f"unknown: {', '.join(sorted(unknown))}")
    sites = Sites(options.sites.resolve() if options.sites else None)
    os.chdir(ROOT)
    if options.check:
        if manual() != MANUAL.read_text():
            sys.exit(f"{MANUAL} differs from the Catalog: run scripts/bump.py --docs")
        return 0
    if options.verify:
        return 0 if verify(list(pins()), sites) else 1
    status = 0
    current: list[str] = []
    for part in PARTS:
        if options.docs or (options.names and part.name not in options.names):
            continue
        for value in values(part):
            try:
                current += bump(part, value, sites)
            except ERRORS as error:
                print(f"* cannot raise {part.name} {value}: {error}")
                status = 1
    MANUAL.write_text(manual())
    if not options.docs and not verify(current if options.names else list(pins()), sites):
        status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
