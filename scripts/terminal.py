# SPDX-License-Identifier: Apache-2.0
"""Draws what a command wrote to a terminal as SVG: standard input to standard output."""

import argparse
import re
import sys
from html import escape

STYLES = {
    "1": "font-weight:bold",
    "2": "opacity:.6",
    "31": "fill:#ff7b72",
    "32": "fill:#7ee787",
    "33": "fill:#e3b341",
    "34": "fill:#79c0ff",
    "35": "fill:#d2a8ff",
    "36": "fill:#56d4dd",
}
COLOR = re.compile(r"\x1b\[([0-9;]*)m")
COLUMN, ROW, MARGIN = 7.9, 18, 16


def final_lines(output: str) -> list[str]:
    """Returns what stays on the screen: a status line is erased before the next text."""
    lines = output.replace("\r\n", "\n").rstrip("\n").split("\n")
    return [line.rpartition("\r")[2].replace("\x1b[K", "") for line in lines]


def spans(line: str) -> str:
    first, *rest = COLOR.split(line)
    drawn = escape(first)
    for codes, text in zip(rest[::2], rest[1::2], strict=True):
        style = ";".join(STYLES[code] for code in codes.split(";") if code not in ("", "0"))
        drawn += f'<tspan style="{style}">{escape(text)}</tspan>' if style else escape(text)
    return drawn


def picture(lines: list[str]) -> str:
    width = round(max(len(COLOR.sub("", line)) for line in lines) * COLUMN) + 2 * MARGIN
    height = len(lines) * ROW + 2 * MARGIN
    rows = [
        f'<text x="{MARGIN}" y="{MARGIN + 13 + index * ROW}" xml:space="preserve">{spans(line)}</text>\n'
        for index, line in enumerate(lines)
        if line
    ]
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}"'
        ' font-family="Menlo, Consolas, DejaVu Sans Mono, monospace" font-size="13" fill="#e6edf3">\n'
        f'<rect width="100%" height="100%" rx="6" fill="#161b22"/>\n{"".join(rows)}</svg>\n'
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", help="the command, for the first line")
    parser.add_argument("--start", help="leave out all before the first line that matches this pattern")
    options = parser.parse_args()
    lines = final_lines(sys.stdin.buffer.read().decode())
    if options.start:
        found = [index for index, line in enumerate(lines) if re.search(options.start, COLOR.sub("", line))]
        if not found:
            sys.exit(f"no line matches {options.start}")
        lines = ["…", *lines[found[0] :]]
    sys.stdout.write(picture([f"\x1b[1m$ {options.command}", *lines]))


if __name__ == "__main__":
    main()
