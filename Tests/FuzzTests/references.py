# SPDX-License-Identifier: Apache-2.0
"""Reads inputs of one format with independent parsers: a line of hexadecimal digits in, a verdict out."""

import base64
import configparser
import functools
import io
import json
import math
import re
import shlex
import struct
import sys
import tarfile
import tempfile
import unicodedata
from collections.abc import Iterable
from typing import Any
from xml.parsers import expat


class Undecided(Exception):
    """The input has a feature that the two parsers are not meant to share."""


def text(value: str) -> str:
    return value.encode().hex()


def listed(items: Iterable[str]) -> str:
    return "[" + ",".join(items) + "]"


def distinct(names: Iterable[str]) -> None:
    """Swift treats canonically equivalent texts as one key."""
    unique = set(names)
    if len({unicodedata.normalize("NFD", name) for name in unique}) < len(unique):
        raise Undecided


def table(members: dict[str, str]) -> str:
    distinct(members)
    return "{" + ",".join(sorted(f"{text(key)}:{value}" for key, value in members.items())) + "}"


def read_json(data: bytes) -> str:
    def content(value: Any, depth: int) -> str:
        if depth > 60:
            raise Undecided
        if isinstance(value, tuple):
            return table({key: content(item, depth + 1) for key, item in value})
        if isinstance(value, list):
            return listed(content(item, depth + 1) for item in value)
        if isinstance(value, float):
            if not math.isfinite(value):
                raise ValueError
            return f"#{struct.unpack('Q', struct.pack('d', value))[0]}"
        return f"'{text(value)}" if isinstance(value, str) else json.dumps(value)

    return content(json.loads(data.decode(), parse_int=float, object_pairs_hook=tuple), 0)


def read_xml(data: bytes) -> str:
    # AWS sends UTF-8 without comments, document types, instructions or raw carriage returns.
    if re.search(rb"<!|.<\?|\r|\0|<[^>]*[\x80-\xff]|^\xef|encoding(?!=.UTF-8.\?)", data, re.DOTALL):
        raise Undecided
    stack: list[list[str]] = [[""]]

    def start(_name: str, _attributes: object) -> None:
        stack.append([""])
        if len(stack) > 60:
            raise Undecided

    def characters(part: str) -> None:
        stack[-1][0] += text(part)

    def end(name: str) -> None:
        parts = stack.pop()
        stack[-1].append(listed([text(name), *parts]))

    parser = expat.ParserCreate()
    parser.StartElementHandler, parser.EndElementHandler, parser.CharacterDataHandler = start, end, characters
    try:
        parser.Parse(data, True)
    except expat.ExpatError:
        # Kubewright does not check the parts that it skips, such as attributes.
        raise Undecided from None
    return stack[0][1]


@functools.cache
def botocore_reader() -> Any:
    from botocore import configloader

    # Kubewright accepts repeated sections and keys.
    lenient = functools.partial(configparser.RawConfigParser, strict=False)
    configloader.configparser = type("Lenient", (), {"RawConfigParser": lenient, "Error": configparser.Error})
    return configloader.raw_config_parse


def read_ini(data: bytes) -> str:
    from botocore.exceptions import ConfigParseError

    # The two languages differ in the lower case of a few letters.
    if any(not letter.isascii() and letter.lower() != letter for letter in data.decode()):
        raise Undecided
    with tempfile.NamedTemporaryFile() as file:
        file.write(data.removeprefix(b"\xef\xbb\xbf"))
        file.flush()
        try:
            sections = botocore_reader()(file.name)
        except ConfigParseError:
            raise ValueError from None
    distinct(sections)

    def words(name: str) -> str:
        try:
            return listed(map(text, shlex.split(name)))
        except ValueError:
            return "-"

    def content(value: Any) -> str:
        return text(value) if isinstance(value, str) else table({key: content(item) for key, item in value.items()})

    return listed(listed([text(name), words(name), content(keys)]) for name, keys in sections.items())


def read_tar(data: bytes) -> str:
    # Extended headers only hold long names, which the wanted files do not have.
    if any(kind in b"xgXLKS" for kind in data[156::512]):
        raise Undecided
    found = {}
    try:
        with tarfile.open(fileobj=io.BytesIO(data), mode="r:") as archive:
            for member in archive:
                header = data[member.offset : member.offset + 512]
                is_old_folder = member.isdir() and header[156] == 0
                if member.size < 0 or is_old_folder or (header[345] and header[257:263] != b"ustar\0"):
                    raise Undecided
                name = member.name.removeprefix("./")
                if name in ("manifest.json", "index.json") and member.type in (tarfile.REGTYPE, tarfile.AREGTYPE):
                    found[name] = data[member.offset_data : member.offset_data + member.size].hex()
            # tarfile takes a damaged header for the end of the archive.
            if data[archive.offset : archive.offset + 512] != bytes(512):
                raise Undecided
    except (tarfile.TarError, OverflowError):
        raise Undecided from None
    return table(found)


def read_age(data: bytes) -> str:
    """The grammar of C2SP's age.md for one scrypt stanza, with a work factor of at most 20."""
    digit = "[A-Za-z0-9+/]"
    grammar = (
        rf"age-encryption\.org/v1\n-> scrypt ({digit}{{22}}) (?:[1-9]|1[0-9]|20)\n"
        rf"({digit}{{43}})\n--- ({digit}{{43}})\n"
    )
    header = re.match(grammar.encode(), data)
    if not header:
        raise ValueError
    if any(base64.b64encode(base64.b64decode(part + b"==")).rstrip(b"=") != part for part in header.groups()):
        raise ValueError
    return header[0].hex()


def read_yaml(data: bytes) -> str:
    import yaml

    def content(node: Any, depth: int) -> str:
        if depth > 20:
            raise Undecided
        if isinstance(node, yaml.ScalarNode):
            return f"'{text(node.value)}"
        if isinstance(node, yaml.SequenceNode):
            return listed(content(item, depth + 1) for item in node.value)
        return listed(listed([content(key, depth + 1), content(value, depth + 1)]) for key, value in node.value)

    # The composer does not resolve merge keys, and would expand many aliases without a limit.
    if b"<<" in data or data.count(b"*") > 8:
        raise Undecided
    # Like kubectl, Kubewright accepts joined files, JSON's strings and invalid bytes, and ends the last line.
    if "\ufeff".encode() in data or b"---#" in data:
        raise Undecided
    if data.lstrip().startswith(b"{") and not data.isascii():
        raise Undecided
    if not data.endswith(b"\n"):
        data += b"\n"
    try:
        documents = yaml.compose_all(data.decode(errors="replace"), yaml.CBaseLoader)
        return listed(content(root, 0) for root in documents)
    except yaml.YAMLError:
        raise Undecided from None


def main() -> None:
    read = globals()[f"read_{sys.argv[1]}"]
    for line in sys.stdin:
        try:
            print(read(bytes.fromhex(line)))
        except (Undecided, RecursionError):
            print("undecided")
        except ValueError:
            print("refused")


main()
