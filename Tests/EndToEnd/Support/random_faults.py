# SPDX-License-Identifier: Apache-2.0
"""Injects seeded faults into a lab cluster, follows the advice of `status`, and writes score.json.

The header of the scenario random-faults has the rules of the score.
"""

import json
import random
import re
import shlex
import sys
import time
from collections import Counter
from contextlib import ExitStack

import fault_classes
import machine_faults
from fault_lab import HOSTS, PROBE_SECONDS, SERVICES, WORKERS, Lab, Probe
from opened_files import opened_files

MOST_REMEDIES = 4
# No further remedy starts after this time.
ADVICE_SECONDS = 150
# These commands only read, need a decision that the advice leaves to the user, or would reach this machine's kernel.
NOT_FOLLOWED = re.compile(
    r"kubewright (logs|verify|status|plan|support-bundle|reset|restore)|kubectl (get|logs|describe|edit)"
    r"|^(dmesg|journalctl|ss|ps|df|findmnt|iostat|smartctl|systemctl (status|list-jobs))\b[^;&]*$|^(?!reboot)\S+$"
    r"|\b(HOST|BACKUP)\b|sysrq|/proc/sys/(?!net/)"
)
COUNTS = "breaking ofMachine detected located repaired repairedByHand passing outside falseAlarms lingering"


def say(text, depth=1):
    print("".join(f"{'   ' * depth}{line}\n" for line in text.splitlines()), end="", flush=True)


def show(findings):
    for finding in findings:
        say(f"{finding['severity']} {finding['rule']} {finding.get('host', '')}: {finding['what']}", 2)
        for line in finding["evidence"] + [f"-> {remedy}" for remedy in finding["remedies"]]:
            say(line, 3)


def broken(findings):
    return [finding for finding in findings if finding["severity"] == "broken"]


def is_located(fault, finding):
    text = " ".join([finding["what"], *finding["evidence"]])
    if fault.cause:
        hosts = {finding["host"]} if finding.get("host") else {host for host in HOSTS if host in text}
        has_host = bool(hosts) and hosts <= {fault.host, *fault.more_hosts}
        return has_host and bool(re.search(fault.cause, text) and re.search(fault.damage, finding["what"]))
    if finding.get("host"):
        return (
            finding["host"] == fault.host
            or fault.host is None
            and any(name in text or name == finding["host"] for name in fault.names)
        )
    return (
        any(name in text for name in fault.names)
        or fault.host is not None
        and [host for host in HOSTS if host in text] == [fault.host]
    )


class Injection:
    """A fault in the lab."""

    def __init__(self, lab, fault, held):
        self.lab, self.fault, self.held, self.is_undone = lab, fault, held, False
        held.enter_context(fault.hold())
        self.apply(fault.inject)

    def apply(self, script):
        lab, fault = self.lab, self.fault
        if fault.host is None:
            lab.kubectl(script, fault.objects)
        elif script != ":":
            for host in [fault.host, *fault.more_hosts]:
                lab.on(host, script)
        if fault.then:
            lab.kubectl(fault.then)

    def undo(self):
        if not self.is_undone:
            self.is_undone = True
            self.held.close()
            if self.fault.needs_power_cycle and self.lab.shell(self.fault.host, "touch /var/lib").returncode != 0:
                self.lab.cycle_power(self.fault.host)
            self.apply(self.fault.undo)

    def execute(self, host, command):
        lab, words = self.lab, shlex.split(command)
        if words[0] in ("kubewright", "kubectl") and " && " in command:
            first, rest = command.split(" && ", 1)
            result = self.execute(host, first)
            return self.execute(host, rest) if result.returncode == 0 else result
        if words[0] == "kubewright":
            return lab.kubewright(words[1:])
        if words[0] == "kubectl":
            return lab.kubectl(shlex.join(words[1:]))
        result = lab.shell(host, command)
        if "/var/lib/filler" in result.stdout and host == self.fault.host:
            # The user deletes the large directory that the command has shown.
            lab.on(host, self.fault.undo)
        return result

    def run(self, host, command):
        """Returns whether the command succeeds."""
        say(f"follow{f' on {host}' if host else ''}: {command}")
        if not host and not command.startswith(("kubewright ", "kubectl ")):
            say("the remedy names no host", 2)
            return False
        result = self.execute(host, command)
        if result.returncode != 0:
            say("\n".join([f"exit code {result.returncode}", *result.stderr.splitlines()[-12:]]), 2)
        return result.returncode == 0


def steps(injection, findings):
    """Yields what a user can do, in the order of the advice: a host and commands, or None for the work by hand."""
    fault = injection.fault
    for finding in findings:
        for remedy in finding["remedies"]:
            host = next(iter(re.findall(r"\bon (node-\d)", remedy)), finding.get("host"))
            commands = [command for command in re.findall(r"`([^`]+)`", remedy) if not NOT_FOLLOWED.search(command)]
            is_asked = fault.by_hand and is_located(fault, finding) and re.search(fault.by_hand, remedy, re.DOTALL)
            if commands:
                yield host, commands, injection.is_undone
            if is_asked and not injection.is_undone:
                yield None


def follow(injection, findings):
    """Follows the remedies in their order, with a new `status` after each. Returns the count that a repair adds to."""
    lab, tried, result, end = injection.lab, [], "repaired", time.monotonic() + ADVICE_SECONDS
    has_acted = False
    while len(tried) < MOST_REMEDIES and time.monotonic() < end:
        untried = [step for step in steps(injection, findings) if step not in tried]
        if not untried:
            break
        tried.append(step := untried[0])
        if step is None:
            say("follow by hand: the lab undoes the fault")
            injection.undo()
            result, succeeded = "repairedByHand", True
        elif injection.fault.on_disk and not has_acted and all(text.startswith("kubewright up") for text in step[1]):
            say(f"cannot work on this disk: {'; '.join(step[1])}")
            continue
        else:
            outcomes = [injection.run(step[0], command) for command in step[1]]
            succeeded = any(outcomes)
        has_acted = True
        if Probe(lab).passes(PROBE_SECONDS if succeeded else PROBE_SECONDS / 3):
            return result
        findings = broken(lab.status()[1])
        show(findings[:2])
    # After an outage of the API, its clients may pause for a minute before they connect again.
    return result if has_acted and lab.works() else None


def recover(lab, fault, works):
    """Makes the cluster pass both the probe and `status`, by ever slower means. Returns whether findings lingered."""
    hosts = [fault.host, *fault.more_hosts] if fault.host else HOSTS
    restart = f"""systemctl reset-failed
        for unit in {SERVICES}; do systemctl -q is-enabled $unit && systemctl restart --no-block $unit; done"""
    means = {
        "nothing": lambda: None,
        "up": lambda: lab.kubewright(["up"]),
        "restarts": lambda: [lab.on(host, restart) for host in hosts],
    }
    if fault.host in WORKERS:
        means["a rebuild"] = lambda: (lab.cycle_power(fault.host), lab.kubewright(["up", "--rebuild", fault.host]))
    lingered = False
    for name, act in means.items():
        if name != "nothing":
            say(f"recovering with {name}")
        act()
        if works and name == "nothing" or lab.works():
            code, findings = lab.status()
            if code == 0:
                return lingered
            lingered = True
            say("the probe passes, but `status` still says:")
            show(broken(findings)[:2])
    say("creating the cluster again")
    lab.create()
    return lingered


def judge(injection):
    """Returns the counts that the fault adds to."""
    lab, fault, probe = injection.lab, injection.fault, Probe(injection.lab)
    # The probe's last seconds pass while `status` runs.
    if probe.passes(PROBE_SECONDS - 5):
        return {"passing": True, "outside": fault.outside, "falseAlarms": fault.outside and lab.status()[0] != 0}
    start = time.monotonic()
    code, findings = lab.status()
    say(f"`status` exits with {code} after {time.monotonic() - start:.0f} s")
    show(findings)
    # After an outage of the API, its clients may pause for a minute before they connect again.
    if probe.passes(PROBE_SECONDS + (60 if code == 0 and fault.host not in WORKERS else 0)):
        return {"passing": True, "outside": fault.outside, "falseAlarms": fault.outside and code != 0}
    say(f"the probe fails: {', '.join(probe.waiting)}")
    located = any(is_located(fault, first) for first in broken(findings)[:1])
    results = {"breaking": True, "ofMachine": bool(fault.cause), "detected": code == 1, "located": located}
    repair = follow(injection, broken(findings))
    return results | ({repair: True} if repair else {})


def try_fault(lab, fault, score):
    say(f"== {fault.host or 'API'}: {fault.title}", 0)
    with ExitStack() as held:
        injection = Injection(lab, fault, held)
        results = judge(injection)
        score.update({key: int(value) for key, value in results.items()})
        (lab.work / "score.json").write_text(json.dumps(score))
        say(f"result: {', '.join(key for key, value in results.items() if value)}")
        repaired, restores_files = "repaired" in results or "repairedByHand" in results, fault.undo.startswith("tar")
        # Stale files would damage a repaired host.
        if not (repaired and restores_files):
            injection.undo()
    if "breaking" in results or restores_files or fault.then or fault.needs_power_cycle or fault.has_aftermath:
        score["lingering"] += recover(lab, fault, works=repaired and not fault.then)
    elif "restart" in fault.undo and not lab.works():
        recover(lab, fault, works=False)


def main():
    lab, seed, count = Lab(*sys.argv[1:6]), int(sys.argv[6]), int(sys.argv[7])
    score, draws = Counter(dict.fromkeys(COUNTS.split(), 0)), 0
    lab.create()
    lab.opened = opened_files(lab)
    say(f"{time.strftime('%T')} opened files: {json.dumps({host: len(lab.opened[host]) for host in HOSTS})}")
    while score["breaking"] < count:
        rng, draws = random.Random(f"{seed}/{draws}"), draws + 1
        # At least half of the faults that break the cluster are those of the machine.
        others = fault_classes.CLASSES if 2 * score["ofMachine"] > score["breaking"] else []
        if fault := rng.choice(machine_faults.CLASSES + others)(rng, lab):
            try_fault(lab, fault, score)
            say(f"{time.strftime('%T')} {json.dumps(score)}")
    (lab.work / "score.json").write_text(json.dumps(score))


if __name__ == "__main__":
    main()
