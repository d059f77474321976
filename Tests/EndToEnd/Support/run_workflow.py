# SPDX-License-Identifier: Apache-2.0
"""Runs the job of a GitHub workflow for one cluster, in the current directory.

Usage: run_workflow.py WORKFLOW ARTIFACTS NAME=VALUE...

NAME is an expression such as matrix.cluster. ARTIFACTS is the directory that stands for GitHub's store of artifacts.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

artifacts = Path(sys.argv[2])


def expand(values: dict[str, object], context: dict[str, str]) -> dict[str, str]:
    """Replaces expressions; an unknown one is an error."""
    return {key: re.sub(r"\$\{\{ (\S+) \}\}", lambda match: context[match[1]], str(value))
            for key, value in values.items()}


def run(job: str, context: dict[str, str], environment: dict[str, str]) -> None:
    """Runs the steps of a workflow's only job, or of a composite action."""
    document = yaml.safe_load(Path(job).read_text())
    [body] = document["jobs"].values() if "jobs" in document else [document["runs"]]
    environment = environment | expand(body.get("env", {}), context)
    for step in body["steps"]:
        action = step.get("uses", "").partition("@")[0]
        inputs = expand(step.get("with", {}), context)
        if "run" in step:
            own = environment | expand(step.get("env", {}), context)
            if code := subprocess.run(["bash", "-e", "-c", step["run"]], env=own, check=False).returncode:
                sys.exit(code)
        elif action.startswith("./"):
            run(f"{action}/action.yml", {f"inputs.{key}": value for key, value in inputs.items()}, environment)
        elif action == "actions/upload-artifact":
            (artifacts / inputs["name"]).mkdir(parents=True, exist_ok=True)
            shutil.copy(inputs["path"], artifacts / inputs["name"])
        elif action == "actions/download-artifact":
            shutil.copytree(artifacts / inputs["name"], inputs["path"], dirs_exist_ok=True)
        elif action != "actions/checkout":
            sys.exit(f"unknown action: {action}")


with tempfile.TemporaryDirectory() as temporary:
    given = dict(argument.split("=", 1) for argument in sys.argv[3:])
    for secret in ("SSH_KEY", "STATE_PASSPHRASE"):
        given[f"secrets.{secret}"] = os.environ.pop(secret)
    run(sys.argv[1], given | {"runner.temp": temporary},
        dict(os.environ, RUNNER_TEMP=temporary, GITHUB_STEP_SUMMARY=str(artifacts / "summary.md")))
