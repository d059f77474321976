# SPDX-License-Identifier: Apache-2.0
"""Shows that each check of the witness fails when it should, on a fake cluster. test-checks runs this file."""

import json
import tempfile
import time
import unittest
from pathlib import Path

from witness import BEFORE_DRAIN, ENDING_PODS, RESTARTING, SECRETS, Tree, Unwell, Witness, secret_value

VALUES = {f"witness/large-{number}": secret_value(number) for number in range(SECRETS)}
RESTART = "restart all Deployments, DaemonSets and StatefulSets"


class FakeCluster:
    def __init__(self) -> None:
        self.pods: dict[str, Tree] = {}
        self.running: dict[str, str] = {}
        for name, node in {"db-0": "a", "web-1": "a", "web-2": "b", "web-3": "b"}.items():
            self.start(name, node)
        self.volume: list[str] = []
        self.log: list[str] = []
        self.entries: list[Tree] = []
        self.values, self.known = dict(VALUES), ""
        self.logs = self.decrypts = self.acknowledges = True

    def start(self, name: str, node: str) -> None:
        uid = f"{name}.{len(self.running)}"
        self.running[uid] = "first"
        status = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
        self.pods[name] = {"metadata": {"name": name, "uid": uid}, "spec": {"nodeName": node}, "status": status}

    def restart(self, name: str) -> None:
        self.running[self.pods[name]["metadata"]["uid"]] += " again"

    def run(self, *steps: str, host: str = "b", end: str = "succeeded") -> None:
        entries = [{"event": "step", "subject": step} for step in steps] + [{"event": "ok", "host": host}]
        run = {"run": len(self.entries), "time": time.time()}
        self.entries += [entry | run for entry in [*entries, {"event": end}]]

    def get(self, path: str) -> bytes:
        if "/log" in path:
            return "\n".join(self.log).encode()
        answer = {"items": list(self.pods.values()), "status": {"addresses": []}, "data": {"uids": self.known}}
        return json.dumps(answer).encode()

    def patch(self, path: str, change: Tree) -> None:
        self.known = change["data"]["uids"]

    def secrets(self) -> dict[str, bytes]:
        if not self.decrypts:
            raise Unwell("no matching key")
        return self.values

    def ask_database(self, addresses: list[str], path: str) -> str:
        number = path.partition("?")[2]
        if not number:
            return "\n".join(self.volume)
        self.volume.append(number)
        self.log += [f"wrote {number}"] * self.logs
        return number if self.acknowledges else "disk full"

    def processes(self) -> dict[str, str]:
        return self.running

    def read_volume(self, node: str) -> str:
        return "\n".join(self.volume)

    def journal(self) -> list[Tree]:
        return self.entries


class WitnessTests(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = FakeCluster()
        self.witness = Witness(Path(self.enterContext(tempfile.TemporaryDirectory())), self.cluster, patience=0)
        self.assertEqual(self.witness.begin("a"), [])

    def is_well(self, command: str = "up") -> None:
        self.assertEqual(self.witness.after(command.split()), [])

    def finds(self, fault: str, command: str = "up") -> None:
        faults = self.witness.after(command.split())
        self.assertEqual([fault in each for each in faults], [True], faults)

    def test_steps_have_these_names(self) -> None:
        sources = Path(__file__).parents[3] / "Sources"
        text = "".join(
            path.read_text() for part in ("Plan/Planner", "Run") for path in (sources / part).rglob("*.swift")
        )
        self.assertEqual([name for name in ENDING_PODS | RESTARTING | {BEFORE_DRAIN} if f'"{name}"' not in text], [])

    def test_lost_write_of_the_client(self) -> None:
        self.cluster.volume.remove(self.witness.write([]))
        self.finds("1 acknowledged writes are missing")

    def test_refused_write(self) -> None:
        self.cluster.acknowledges = False
        self.finds("does not acknowledge")

    def test_log_that_has_stopped(self) -> None:
        self.cluster.logs = False
        self.finds("lacks its last write")

    def test_unreadable_secret(self) -> None:
        self.cluster.decrypts = False
        self.finds("no matching key")

    def test_changed_secret(self) -> None:
        self.cluster.values["witness/large-7"] = secret_value(7)[:-1]
        self.finds("large-7 has lost its value")

    def test_deleted_secret(self) -> None:
        del self.cluster.values["witness/large-29"]
        self.finds("large-29 has lost its value")

    def test_missing_pod(self) -> None:
        del self.cluster.pods["web-3"]
        self.finds("3 pods run")

    def test_pod_that_is_not_ready(self) -> None:
        self.cluster.pods["web-3"]["status"]["conditions"] = []
        self.finds("web-3 is not ready")

    def test_stale_status(self) -> None:
        self.cluster.running.popitem()
        self.finds("web-3 has no process")

    def test_restart_by_a_change_is_reported_once(self) -> None:
        self.cluster.run("change", host="a")
        self.cluster.restart("db-0")
        self.finds("db-0 on a has restarted")
        self.is_well()

    def test_drain_excuses_only_its_hosts(self) -> None:
        self.cluster.run("noteReplicas", "drain")
        self.cluster.start("web-1", "a")
        self.cluster.start("web-2", "a")
        self.finds("web-1 on a was replaced")

    def test_step_excuses_only_once(self) -> None:
        self.cluster.run(RESTART)
        self.cluster.start("db-0", "a")
        self.is_well()
        self.cluster.restart("db-0")
        self.finds("has restarted")

    def test_failed_run_excuses_only_if_it_has_begun_a_drain(self) -> None:
        self.cluster.run("noteReplicas", end="failed")
        self.cluster.start("db-0", "a")
        self.is_well()
        self.cluster.run("change", end="failed")
        self.cluster.start("db-0", "a")
        self.finds("was replaced")

    def test_fault_of_the_scenario_excuses_only_its_host(self) -> None:
        self.assertIsNone(self.witness.after(["lab", "kill", "b"]))
        self.cluster.restart("web-1")
        self.cluster.restart("web-2")
        self.finds("web-1 on a has restarted")

    def test_restore_ends_only_newer_pods(self) -> None:
        backup = self.cluster.known
        self.cluster.run("drain")
        self.cluster.start("web-2", "a")
        self.is_well()
        self.cluster.run("restore")
        self.cluster.known = backup
        self.cluster.start("web-2", "b")
        self.cluster.restart("db-0")
        self.finds("db-0 on a has restarted", "restore")

    def test_restore_keeps_later_writes(self) -> None:
        self.cluster.run("restore")
        self.cluster.volume.clear()
        self.finds("writes are missing", "restore")

    def test_volume_goes_back_to_its_backup(self) -> None:
        saved = list(self.cluster.volume)
        self.is_well("backup")
        self.cluster.volume = list(saved)
        self.finds("writes are missing", "restore file --without-volumes")
        self.cluster.restart("db-0")
        self.is_well("restore file")
        self.cluster.volume.clear()
        self.finds("writes are missing", "restore file")

    def test_reset_ends_all_containers(self) -> None:
        self.is_well("reset --dry-run")
        self.is_well("reset --host=c")
        self.cluster.running = dict([self.cluster.running.popitem()])
        self.finds("web-3 still runs", "reset --yes")
        self.assertIsNone(self.witness.after(["status"]))

    def test_reset_keeps_the_volume(self) -> None:
        self.cluster.running.clear()
        self.cluster.volume.clear()
        self.finds("writes are missing", "reset --yes")


if __name__ == "__main__":
    unittest.main()
