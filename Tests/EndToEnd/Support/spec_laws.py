# SPDX-License-Identifier: Apache-2.0
"""Takes lab hosts through the specs of one seed, and writes the laws that broke to broken.json."""

import argparse
import itertools
import json
import shutil
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import yaml
from law_lab import HOSTS, Broken, Lab
from random_specs import Draw, Generator, cluster
from spec_values import ALL, FILES, ONE_WAY, REFUSED
from state_differences import AFTER_CHANGES, AFTER_RESET, differences

# So many refusals in a row are a fault of the tables, or of `plan`.
MOST_REFUSALS = 20


class Trial:
    """One run of a seed on new hosts. With `keys`, the specs have only these of their drawn keys."""

    def __init__(self, lab: Lab, seed: str, keys: set[str] | None) -> None:
        self.lab, self.seed, self.keys = lab, seed, keys
        self.generator = Generator(json.loads(lab.output("schema")))
        self.broken: list[Broken] = []
        self.used: set[str] = set()
        self.current: Draw = {}
        self.started = time.monotonic()
        self.step = "lab"

    def say(self, text: str) -> None:
        print(f"seed {self.seed}, {time.monotonic() - self.started:.0f} s: {text}", flush=True)

    def hear_witness(self) -> None:
        self.expect_nothing("the witness is well after each command that succeeds", self.lab.testimony)
        self.lab.testimony = []

    def begin(self, step: str) -> None:
        self.hear_witness()
        self.step = step
        self.say(step)

    def record(self, broken: Broken) -> None:
        broken.step = self.step
        self.broken.append(broken)
        self.say(f"BROKEN in '{self.step}': {broken.law}\n{broken.evidence}")

    def expect_nothing(self, law: str, lines: list[str]) -> None:
        if lines:
            with (self.lab.logs / "differences.log").open("a") as log:
                print(f"{self.step}: {law}", *lines, sep="\n", file=log)
            self.record(Broken(law, "\n".join(lines[:30])))

    def write(self, drawn: Draw) -> None:
        document = cluster(self.base, drawn)
        # The directory of a release's binaries has the name of the release.
        old, new = (each["spec"]["kubernetes"]["version"][1:] for each in (self.base, document))
        self.lab.spec.write_text(yaml.safe_dump(document, sort_keys=False).replace(f"/{old}/", f"/{new}/"))

    def is_valid(self, drawn: Draw) -> bool:
        self.write(drawn)
        result = self.lab.kubewright("validate")
        if result.returncode not in (0, 2):
            raise Broken("validate accepts or refuses a spec", result.stdout)
        return result.returncode == 0

    def draws(self, name: str, first: Draw | None = None, tries_refused: bool = False) -> Iterator[Draw]:
        """Yields the valid draws for one step. They agree with the first spec on the keys that cannot change."""
        for number in itertools.count():
            drawn = self.generator.draw(f"{self.seed} {name} {number}")
            for fixed in [ONE_WAY] * tries_refused + [ONE_WAY | REFUSED]:
                if first is not None:
                    drawn = {key: drawn[key] for key in drawn if key not in fixed}
                    drawn |= {key: first[key] for key in first if key in fixed}
                if self.is_valid(drawn):
                    tries_refused = False
                    yield drawn

    def choose(self, drawn: Draw) -> Draw:
        drawn = {key: drawn[key] for key in drawn if self.keys is None or key in self.keys}
        self.write(drawn)
        self.used |= set(drawn)
        return drawn

    def apply(self, drawn: Draw, law: str) -> None:
        self.say(f"up with {json.dumps({f'{key} {place}'.strip(): value for key, (value, place) in drawn.items()})}")
        self.current = drawn
        self.lab.must("up", "--yes", law=law)
        self.lab.expect_settled()

    def is_refused(self) -> bool:
        """Returns whether `plan` refuses the spec. Then `up` must refuse it too, and change nothing."""
        plan = self.lab.kubewright("plan", "--brief")
        if plan.returncode == 0:
            return False
        self.say(f"refused: {plan.stdout.partition('error: ')[2].strip()}")
        law = "a refused change does not start"
        result = self.lab.kubewright("up", "--yes")
        if result.returncode != plan.returncode or result.returncode not in (1, 2):
            raise Broken(law, result.stdout)
        self.write(self.current)
        self.lab.must("plan", "--detailed-exitcode", law=law)
        return True

    def change(self, name: str, candidates: Iterator[Draw]) -> bool:
        """Applies the first candidate that the cluster accepts; returns whether there was one."""
        self.begin(name)
        for candidate in itertools.islice(candidates, MOST_REFUSALS):
            drawn = self.choose(candidate)
            if self.is_refused():
                continue
            members = self.lab.members(cluster(self.base, self.current))
            with self.lab.watching() as outages:
                self.apply(drawn, "an accepted change succeeds")
            self.expect_nothing("the Deployment stays available", outages)
            for host in members - self.lab.members(cluster(self.base, drawn)):
                self.expect_untouched(host, "a removed host is as it was before")
            return True
        return False

    def expect_change(self, name: str, candidates: Iterator[Draw]) -> None:
        if not self.change(name, candidates):
            raise Broken("some change is accepted", "see the refusals above")

    def expect_untouched(self, host: str, law: str) -> None:
        self.expect_nothing(law, differences({host: self.untouched[host]}, self.lab.host_states([host]), AFTER_RESET))

    def live(self) -> None:
        lab = self.lab
        self.begin("install")
        first = next(self.draws("install"))
        self.apply(self.choose(first), "an accepted spec comes up")
        lab.deploy()
        fresh = lab.cluster_state()

        self.expect_change("first change", self.draws("first change", first, tries_refused=True))
        self.begin("reboot")
        lab.reboot()

        self.expect_change("second change", self.draws("second change", first))
        self.begin("restore")
        with lab.watching() as outages:
            lab.back_up_and_restore()
        self.expect_nothing("the Deployment stays available", outages)

        if not self.change("change back", iter([first])):
            # Servers cannot move in one run, nor can their port during a drain. The refusals name these detours.
            port = "controlPlane.apiPort"
            if self.current.get(port) != first.get(port):
                others = {key: value for key, value in self.current.items() if key != port}
                self.expect_change("detour", iter([others | ({port: first[port]} if port in first else {})]))
            self.expect_change("detour", iter([first | {"roles": ([ALL] * 3, "")}]))
            self.expect_change("change back", iter([first]))
        self.expect_nothing(
            "a change ends like a fresh install", differences(fresh, lab.cluster_state(), AFTER_CHANGES)
        )

    def run(self) -> list[Broken]:
        self.base = self.lab.create(FILES)
        self.untouched = self.lab.host_states(HOSTS)
        try:
            self.live()
            self.begin("reset")
            self.lab.must("reset", "--yes", law="reset succeeds")
            for host in HOSTS:
                self.expect_untouched(host, "after reset, a host is as it was before")
        except Broken as broken:
            self.record(broken)
            self.lab.save_journals()
        self.hear_witness()
        self.say(f"{len(self.broken)} laws broke; keys: {','.join(sorted(self.used))}")
        return self.broken


def shrink(lab: Lab, failed: Trial) -> list[str]:
    """Drops ever smaller parts of the keys, as long as the same law breaks. Returns the keys that remain."""
    keys = sorted(failed.used)
    size = len(keys)
    while size > 0:
        for part in [keys[start : start + size] for start in range(0, len(keys), size)]:
            rest = [key for key in keys if key not in part]
            if any(broken.law == failed.broken[0].law for broken in Trial(lab, failed.seed, set(rest)).run()):
                keys = rest
        size = 0 if size == 1 else min((size + 1) // 2, len(keys))
    return keys


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("binary", "kubectl", "packages", "work", "seed", "--keys", "--shrink", "--logs"):
        parser.add_argument(name)
    given = parser.parse_args()
    lab = Lab(given.binary, given.kubectl, Path(given.packages), Path(given.work))
    trial = Trial(lab, given.seed, set(given.keys.split(",")) if given.keys else None)
    try:
        trial.run()
    finally:
        if given.logs:
            shutil.copytree(lab.logs, Path(given.logs) / given.seed, dirs_exist_ok=True)
    (lab.work / "broken.json").write_text(json.dumps([f"{each.step}: {each.law}" for each in trial.broken]))
    if trial.broken:
        keys = f" KUBEWRIGHT_KEYS={','.join(shrink(lab, trial)) or 'none'}" if given.shrink else ""
        print(f"to repeat it: KUBEWRIGHT_SEEDS={given.seed}{keys} scripts/end-to-end random-specs", file=sys.stderr)


if __name__ == "__main__":
    main()
