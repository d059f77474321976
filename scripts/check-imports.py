# SPDX-License-Identifier: Apache-2.0
"""Checks that each target declares the targets that it imports, and no others, and that the pure layers stay pure.

SwiftPM's own check accepts whatever a dependency depends on, and no check of it finds unused dependencies.
It also refuses imports from a higher folder of Sources, and code that is known not to compile on macOS.
Usage: swift package dump-package | python3 scripts/check-imports.py
"""

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

IMPORT = re.compile(r"^\s*(?:@\w+ )*(?:(?:public|package|internal) )?import (\w+)$", re.MULTILINE)
LAYERS = ["Base", "Model", "Plan", "Clients", "Run", "CLI"]
PURE = {
    "Values", "Catalog", "YAML", "Manifests", "Spec", "Facts", "EKSDiagnosis", "Resources", "Components", "Addons",
    "Planner", "Conversion", "Findings", "Releases", "Objects",
}  # fmt: skip
# PKI reads and writes the state directory, but the pure layers use only its values.
FOR_PURE = PURE | {"PKI", "Crypto", "CYaml", "Essentials", "Synchronization"}
EFFECT = re.compile(r"\b(FileManager|PKIStore|print\(|Data\(contentsOf:|String\(contentsOf)")
# Code that compiles only on Linux: the imports with which it fails on macOS, its pattern, and what to use instead.
LINUX_ONLY: list[tuple[set[str], str, str]] = [
    (set(), r"isDirectory: &", "PathKind"),
    ({"Platform"}, r"(?<![.\w])(popen|system)\(", "LocalCommand, or Command.shell in tests"),
    ({"Subprocess"}, r"\bFilePath\(|\.fileDescriptor\((?!\s*SubprocessBridge)", "SubprocessBridge"),
    ({"Essentials", "Resources"}, r"(?<![.\w])Unit[.(]", "Resources.Unit"),
]


def faults(target: dict[str, Any], libraries: set[str]) -> Iterator[str]:
    name = target["name"]
    folder = Path(target.get("path") or f"{'Tests' if target['type'] == 'test' else 'Sources'}/{name}")
    declared = {next(iter(dependency.values()))[0] for dependency in target["dependencies"]} & libraries
    imported = set()
    for file in sorted(folder.rglob("*.swift")):
        text = file.read_text()
        modules = set(IMPORT.findall(text))
        if name != "Essentials" and modules & {"Foundation", "FoundationEssentials"}:
            yield f"{file}: the static binary lacks Foundation, and macOS lacks FoundationEssentials; import Essentials"
        imported |= modules
        for module in sorted(modules & libraries - declared):
            yield f"{file}: imports {module}, which Package.swift does not declare for {name}"
        for imports, pattern, instead in LINUX_ONLY:
            if imports <= modules and (match := re.search(pattern, text, re.MULTILINE)):
                yield f"{file}: '{match[0]}' does not compile on macOS; use {instead}"
        if name in PURE:
            for effect in sorted(modules - FOR_PURE) + EFFECT.findall(text):
                yield f"{file}: uses {effect.rstrip('(:')}, but {name} must have no effects"
    for module in sorted(declared - imported):
        yield f"Package.swift: {name} declares {module}, but does not import it"


def upward_imports(targets: list[dict[str, Any]]) -> Iterator[str]:
    sources = [target for target in targets if (target.get("path") or "").startswith("Sources/")]
    layer = {target["name"]: LAYERS.index(Path(target["path"]).parts[1]) for target in sources}
    for target in sources:
        for dependency in target["dependencies"]:
            name = next(iter(dependency.values()))[0]
            if layer.get(name, 0) > layer[target["name"]]:
                yield f"Package.swift: {target['path']} depends on {name} in the higher layer {LAYERS[layer[name]]}"


def main() -> None:
    targets = json.load(sys.stdin)["targets"]
    products = {entry["product"][0] for target in targets for entry in target["dependencies"] if "product" in entry}
    # Of the product Yams, only its module CYaml is imported.
    libraries = {target["name"] for target in targets if target["type"] != "executable"} | products - {"Yams"}
    found = [fault for target in targets for fault in faults(target, libraries)]
    found += upward_imports(targets)
    if found:
        sys.exit("\n".join(found))


if __name__ == "__main__":
    main()
