# SPDX-License-Identifier: Apache-2.0
"""Checks the `aws` commands in files with the AWS CLI's parser and botocore's models; it sends nothing.

Prints a line for each command: `ok` or the fault, a tab, the file, a tab, the command.
"""

import contextlib
import io
import os
import re
import shlex
import socket
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import awscli
import jmespath
from awscli import clidriver
from awscli.customizations.commands import BasicCommand

# Stands for a value that is inserted at run time.
VALUE = "VALUE"
# Commands that version 1 of the CLI lacks, with their options. Source: AWS CLI 2.36.47.
NEWER = {
    "login": set(),
    "sso login": set(),
    "configure export-credentials": {"--format=process", "--format=env"},
}
COMMAND = re.compile(r"(`?)(?<![-/.:\w])(aws [a-z](?:'[^'\n]*'|\"[^\"\n]*\"|(?![,.:] |[.]$)[^`\n;|()])*)", re.MULTILINE)
INSERTED = re.compile(r"\\\((?:[^()]|\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\))*\)")
LITERALS = re.compile(r'//[^\n]*|"""(.*?)"""|((?:"(?:[^"\\\n]|\\.)*"(?:\s*\+\s*(?="[^"]))?)+)', re.DOTALL)
# A list of words that starts with "aws" and names its operation, with the lists and variables that are added to it.
ITEMS = r'(?:"[^"\n]*"|\[\w+\]|[^]["])*'
WORD_LIST = re.compile(rf'\[\s*("aws",\s*"[^"]+",\s*(?="){ITEMS}\](?:\s*\+\s*(?:\[{ITEMS}\]|[\w.]+))*)')
WORD = re.compile(r'"([^"\n]*)"|[\w$](?:[\w.]|\[\w+\]|\([^()]*\))*')


def texts(path: Path) -> Iterator[str]:
    """Yields the strings and word lists of Swift, joined where `+` joins them, or the whole of another file."""
    text = path.read_text()
    if path.suffix != ".swift":
        # Inline code may be wrapped, and a backslash continues a command.
        text = re.sub(r"`aws[^`]*`", lambda code: " ".join(code[0].split()), text.replace("\\\n", " "))
        yield text
        return
    text = INSERTED.sub(VALUE, text)
    for words in WORD_LIST.findall(text):
        yield shlex.join(word or VALUE for word in WORD.findall(words))
    for block, sum_of_strings in LITERALS.findall(text):
        joined = block.replace("\\\n", "") or re.sub(r'"\s*\+\s*"', "", sum_of_strings)[1:-1]
        yield joined.replace("\\n", "\n").replace('\\"', '"')


def check_value(value: Any, shape: Any, name: str) -> None:
    if shape.type_name == "structure":
        for key in [*value, *shape.required_members]:
            if key not in shape.members or key not in value:
                raise ValueError(f"{name} has an unknown {key}, or lacks it")
            check_value(value[key], shape.members[key], key)
    elif shape.type_name == "list":
        for item in value:
            check_value(item, shape.member, name)
    elif getattr(shape, "enum", None) and value != VALUE and value not in shape.enum:
        raise ValueError(f"{name} is none of {shape.enum}")


def check_query(node: Any, shape: Any) -> Any:
    """Follows the fields of a JMESPath expression through the response, and returns the shape at its end."""
    while shape and shape.type_name == "list":
        shape = shape.member
    if shape and shape.type_name == "structure" and node["type"] == "field":
        if node["value"] not in shape.members:
            raise ValueError(f"the response has no {node['value']}")
        return shape.members[node["value"]]
    if node["type"] not in ("subexpression", "index_expression", "projection", "flatten", "identity", "index"):
        return None
    for child in node["children"]:
        shape = check_query(child, shape)
    return shape


class Caller:
    """Takes the place of the request."""

    def __init__(self, model: Any) -> None:
        self.model = model

    def invoke(self, _service: str, _operation: str, parameters: Any, options: Any) -> int:
        if self.model.input_shape:
            check_value(parameters, self.model.input_shape, self.model.name)
        if options.query:
            check_query(jmespath.compile(options.query.expression).parsed, self.model.output_shape)
        return 0


def disarm() -> None:
    """Makes every command stop after it has parsed its arguments."""
    operation, custom = clidriver.ServiceOperation.__call__, BasicCommand.__call__

    def call_operation(self: Any, *arguments: Any) -> Any:
        self._operation_caller = Caller(self._operation_model)
        return operation(self, *arguments)

    def call_custom(self: Any, *arguments: Any) -> Any:
        self._run_main = lambda *_: 0
        return custom(self, *arguments)

    def refuse(*_: object) -> None:
        raise ValueError("the command uses the network")

    clidriver.ServiceOperation.__call__, BasicCommand.__call__ = call_operation, call_custom
    socket.getaddrinfo = refuse  # type: ignore[assignment]
    # The settings of whoever runs this do not matter; importing the CLI has set its data path.
    data = os.environ["AWS_DATA_PATH"]
    os.environ.clear()
    os.environ.update(HOME="/nonexistent", AWS_DATA_PATH=data, AWS_EC2_METADATA_DISABLED="true")


def fault(command: str, is_quoted: bool) -> str:
    """Returns `ok`, or what is wrong with a command."""
    # A named profile would have to exist, and a count must be a number.
    command = re.sub(rf"(-(?:limit|count)) {VALUE}", r"\1 1", command)
    words = shlex.split(re.sub(r" --profile[ =]\S+", "", command).replace(" --format ", " --format="))[1:]
    for name, options in NEWER.items():
        if words[: len(name.split())] == name.split() and awscli.__version__.startswith("1."):
            unknown = [word for word in words[len(name.split()) :] if not word.startswith("--region=")]
            return "ok" if options.issuperset(unknown) else f"unknown options among {unknown}"
    errors = io.StringIO()
    with contextlib.redirect_stderr(errors):
        try:
            code = clidriver.create_clidriver().main(words)
        except SystemExit as stop:
            code = stop.code
    message = " ".join(errors.getvalue().split())
    # A sentence may name a command without its options.
    is_name = is_quoted and len(words) == 2 and "arguments are required: --" in message
    return "ok" if code == 0 or is_name else re.sub(r".*(?:error:|<subcommand> help)", "", message)[:300]


def main() -> None:
    disarm()
    known: dict[tuple[str, bool], str] = {}
    for path in map(Path, sys.argv[1:]):
        for text in texts(path):
            for quote, found in COMMAND.findall(text):
                key = (" ".join(found.split()), bool(quote))
                known[key] = known.get(key) or fault(*key)
                print(known[key], path, key[0], sep="\t")


main()
