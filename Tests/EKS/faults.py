# SPDX-License-Identifier: Apache-2.0
"""Fault switches: one file each in a directory, read at every request.

A switch is on while its file exists; what the file holds is its value. NAME@ADDRESS is for the client of
that address alone. Seconds count from the first request that meets the switch: however long a busy
machine takes to send it, it finds the fault.
"""

import os
import time


class Faults:
    def __init__(self, folder):
        self.folder = folder
        os.makedirs(folder, exist_ok=True)
        # When each switch was first met, by its name and when it was written.
        self.met = {}

    def value(self, name, client=None):
        """The text of a switch that is on; None for one that is off."""
        found = self._read(name, client)
        return found and found[0]

    def lasts(self, name, client=None):
        """Whether a switch whose value is a number of seconds is on and has not run out; empty: for ever."""
        found = self._read(name, client)
        if found is None:
            return False
        text, switch = found
        now = time.monotonic()
        return not text or now - self.met.setdefault(switch, now) < float(text)

    def _read(self, name, client):
        for file in ([f"{name}@{client}"] if client else []) + [name]:
            path = os.path.join(self.folder, file)
            try:
                with open(path, encoding="utf-8") as handle:
                    return handle.read().strip(), (file, os.fstat(handle.fileno()).st_mtime_ns)
            except FileNotFoundError:
                continue
        return None
