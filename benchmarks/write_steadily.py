# SPDX-License-Identifier: Apache-2.0
"""write_steadily.py PKI ADDRESS...: creates config maps at each address until SIGTERM, and prints how many failed.

Each write has its own connection and one try. It starts on time even if earlier ones still wait.
"""
import http.client
import signal
import ssl
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

INTERVAL, TIMEOUT = 0.25, 5
pki, *addresses = sys.argv[1:]
tls = ssl.create_default_context(cafile=f"{pki}/authorities/cluster.crt")
tls.load_cert_chain(f"{pki}/certs/admin.crt", f"{pki}/keys/admin.key")


def write(address):
    """Returns the seconds that a write took, or None if it failed."""
    start = time.monotonic()
    connection = http.client.HTTPSConnection(address, 6443, timeout=TIMEOUT, context=tls)
    try:
        connection.request("POST", "/api/v1/namespaces/default/configmaps",
                           '{"metadata": {"generateName": "write-"}}', {"Content-Type": "application/json"})
        status = connection.getresponse().status
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()
    took = time.monotonic() - start
    return took if status == 201 and took < TIMEOUT else None


def summary(writes):
    times = [future.result() for future in writes]
    return f"{times.count(None)} of {len(times)}, {max(took or 0 for took in times):.1f} s"


ended = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: ended.set())
rounds = []
with ThreadPoolExecutor(256) as pool:
    while not ended.is_set():
        rounds.append([pool.submit(write, address) for address in addresses])
        time.sleep(INTERVAL)
print(" | ".join(map(summary, zip(*rounds))))
