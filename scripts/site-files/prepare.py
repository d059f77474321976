# SPDX-License-Identifier: Apache-2.0
"""Adapts the copy of docs/ in DIRECTORY to the site, and writes the navigation.

Usage: python3 prepare.py DIRECTORY REPOSITORY COMMIT
If REPOSITORY is empty, links that leave docs/ lead nowhere.
"""

import json
import re
import sys
from pathlib import Path

CODE = r"^ *```(?s:.*?)^ *```|`[^`]*`"
OUTWARD_LINK = re.compile(rf"{CODE}|(\]\(|^\[[^\]]+\]: )\.\./([^)\s]*)", re.MULTILINE)
LIST_AFTER_TEXT = re.compile(rf"(^(?![-*] |\d+\. |```)\S.*\n)(?=[-*] |1\. )|{CODE}", re.MULTILINE)
PAGE_LINK = re.compile(r"\[([^\]]+)\]\(([\w-]+\.md)\)")

Entries = list[dict[str, "str | Entries"]]


def navigation(index: str) -> Entries:
    """Returns a section for each heading of the index, and in it a group for each table."""
    sections: Entries = [{"Overview": "README.md"}]
    section = group = sections
    for line in index.splitlines():
        if line.startswith("## "):
            section = group = []
            sections.append({line[3:]: section})
        elif header := re.match(r"\| ([\w ]+) \|", line):
            group = []
            section.append({header[1].capitalize(): group})
        else:
            group.extend({title: page} for title, page in PAGE_LINK.findall(line))
    return sections


def with_outward_links(text: str, root: str) -> str:
    """Returns the page with `root` in place of the `..` of its links."""
    template = rf"\g<1>{root}/\2" if root else r"\1#"
    return OUTWARD_LINK.sub(lambda found: found.expand(template) if found[1] else found[0], text)


def with_separate_lists(text: str) -> str:
    """Returns the page with an empty line before each list, which Zensical needs and GitHub does not."""
    return LIST_AFTER_TEXT.sub(lambda found: f"{found[1]}\n" if found[1] else found[0], text)


def prepare(folder: Path, repository: str, commit: str) -> None:
    # GitHub redirects from blob/ to tree/ for a directory.
    root = f"{repository}/blob/{commit}" if repository else ""
    index = (folder / "docs/README.md").read_text()
    listed = {"README.md"} | {page for _, page in PAGE_LINK.findall(index)}
    for page in sorted(folder.glob("docs/*.md")):
        if page.name not in listed:
            sys.exit(f"site: docs/{page.name} is not in the navigation; list it in docs/README.md")
        page.write_text(with_separate_lists(with_outward_links(page.read_text(), root)))
    # With `repo_url`, every page would call GitHub's API for the number of stars.
    source: Entries = [{"Source code": repository}] if repository else []
    (folder / "mkdocs.yml").write_text(json.dumps({"INHERIT": "settings.yml", "nav": navigation(index) + source}))


if __name__ == "__main__":
    prepare(Path(sys.argv[1]), sys.argv[2], sys.argv[3])
