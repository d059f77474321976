# SPDX-License-Identifier: Apache-2.0
"""Checks that the relative links of Markdown files lead to files and headings that exist.

Usage: python3 scripts/check-links.py FILE...
"""

import re
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

FENCE = re.compile(r"^ *```.*?^ *```", re.MULTILINE | re.DOTALL)
LINK = re.compile(r"\]\(([^)\s]+)\)|^\[[^\]]+\]: (\S+)", re.MULTILINE)


def prose(page: Path) -> str:
    """Returns the text without its blocks of code, on the same lines."""
    return FENCE.sub(lambda block: "\n" * block[0].count("\n"), page.read_text())


def anchors(page: Path) -> Iterator[str]:
    """Yields the names that GitHub gives the headings."""
    seen: Counter[str] = Counter()
    for heading in re.findall(r"^#+ (.*)", prose(page), re.MULTILINE):
        name = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
        yield f"{name}-{seen[name]}" if seen[name] else name
        seen[name] += 1


def faults(page: Path) -> Iterator[str]:
    text = re.sub(r"`[^`\n]*`", "", prose(page))
    for link in LINK.finditer(text):
        address = link[1] or link[2]
        if re.match(r"\w+:", address):
            continue
        path, _, anchor = address.partition("#")
        target = page.parent / path if path else page
        line = text.count("\n", 0, link.start()) + 1
        if not target.exists():
            yield f"{page}:{line}: there is no file {path}"
        elif anchor and target.suffix == ".md" and anchor not in anchors(target):
            yield f"{page}:{line}: {target.name} has no heading #{anchor}"
    for name in re.findall(r"\]\[([^\]]+)\]", text):
        if f"\n[{name}]: " not in text:
            yield f"{page}: the link [{name}] is not defined"


if __name__ == "__main__":
    found = [fault for name in sys.argv[1:] for fault in faults(Path(name))]
    if found:
        sys.exit("\n".join(found))
