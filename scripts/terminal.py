# SPDX-License-Identifier: Apache-2.0
"""Prints an animated SVG of commands on a terminal.

Each argument is a record: RECORD.command has the command, RECORD.txt its output, and RECORD.times the timing log
of script(1).
"""

import codecs
import re
import sys
from collections.abc import Iterator
from html import escape
from pathlib import Path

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
COLUMNS, ROWS = 80, 30
SPEED = 3
PAUSE_SECONDS = 3

# What something becomes, by the second of the animation.
Timeline = dict[float, str]


def writes(records: list[str]) -> Iterator[tuple[float, str]]:
    """Yields each piece of text with the seconds before it."""
    for record in records:
        yield 0, f"\x1b[1m$ {Path(f'{record}.command').read_text().strip()}\x1b[0m\n"
        decoder = codecs.getincrementaldecoder("utf-8")()
        with open(f"{record}.txt", "rb") as output:
            for entry in Path(f"{record}.times").read_text().splitlines():
                seconds, size = entry.split()
                yield float(seconds) / SPEED, decoder.decode(output.read(int(size)))
        yield PAUSE_SECONDS, ""


def play(records: list[str]) -> tuple[list[Timeline], float]:
    """Returns the rows of the screen, and the duration. A status line is erased before the next text."""
    rows: list[Timeline] = [{}]
    line, now = "", 0.0
    for seconds, text in writes(records):
        now += seconds
        for index, part in enumerate(text.split("\n")):
            if index:
                rows.append({})
                # A color lasts beyond the end of a line.
                line = "".join(f"\x1b[{codes}m" for codes in COLOR.findall(line)[-1:] if codes != "0")
            line += part
            rows[-1][round(now, 1)] = line.rstrip("\r").rpartition("\r")[2].replace("\x1b[K", "")
    return rows, now + PAUSE_SECONDS


def spans(line: str) -> str:
    first, *rest = COLOR.split(line)
    drawn = escape(first)
    for codes, text in zip(rest[::2], rest[1::2], strict=True):
        style = ";".join(STYLES[code] for code in codes.split(";") if code not in ("", "0"))
        drawn += f'<tspan style="{style}">{escape(text)}</tspan>' if style else escape(text)
    return drawn


def animation(element: str, timeline: Timeline, duration: float) -> str:
    times = ";".join(f"{second / duration:.4f}" for second in timeline)
    return (
        f'<{element} values="{";".join(timeline.values())}" keyTimes="{times}" dur="{duration:.1f}s"'
        ' calcMode="discrete" repeatCount="indefinite"/>'
    )


def texts(number: int, row: Timeline, duration: float) -> Iterator[str]:
    """Yields each state of a row. A viewer without animations shows the last one."""
    for (start, line), end in zip(row.items(), [*row, duration][1:], strict=True):
        if line:
            timeline = {0: "hidden", start: "visible", end: "hidden"}
            shown = animation('animate attributeName="visibility"', timeline, duration)
            still = "visible" if end == duration else "hidden"
            yield f'<text y="{13 + number * ROW}" visibility="{still}" xml:space="preserve">{spans(line)}{shown}</text>'


def picture(rows: list[Timeline], duration: float) -> str:
    width, height = round(COLUMNS * COLUMN) + 2 * MARGIN, ROWS * ROW + 2 * MARGIN
    scrolling = {min(row): f"0 {min(0, ROWS - 1 - number) * ROW}" for number, row in enumerate(rows)}
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}"',
        ' font-family="Menlo, Consolas, DejaVu Sans Mono, monospace" font-size="13" fill="#e6edf3">',
        '<rect width="100%" height="100%" rx="6" fill="#161b22"/>',
        f'<svg x="{MARGIN}" y="{MARGIN}" height="{ROWS * ROW}"><g>',
        animation('animateTransform attributeName="transform" type="translate"', scrolling, duration),
        *(text for number, row in enumerate(rows) for text in texts(number, row, duration)),
        "</g></svg></svg>",
    ]
    return "\n".join(lines)


if __name__ == "__main__":
    print(picture(*play(sys.argv[1:])))
