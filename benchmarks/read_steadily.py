# SPDX-License-Identifier: Apache-2.0
"""read_steadily.py PKI ADDRESS...: reads the config map `kept` at each address until SIGTERM.

It prints the time and the word of each answer. Such a read needs etcd's quorum.
"""
import http.client
import json
import os
import ssl
import sys
import threading
import time

INTERVAL, TIMEOUT = 0.1, 1
pki, *addresses = sys.argv[1:]
tls = ssl.create_default_context(cafile=f"{pki}/authorities/cluster.crt")
tls.load_cert_chain(f"{pki}/certs/admin.crt", f"{pki}/keys/admin.key")


def poll(address: str) -> None:
    connection = http.client.HTTPSConnection(address, 6443, timeout=TIMEOUT, context=tls)
    while True:
        try:
            connection.request("GET", "/api/v1/namespaces/default/configmaps/kept")
            response = connection.getresponse()
            body = response.read()
            if response.status == 200:
                # One system call, so that the lines of the threads do not mix.
                os.write(1, f"{time.monotonic():.3f} {json.loads(body)['data']['word']}\n".encode())
        except (OSError, http.client.HTTPException):
            connection.close()
        time.sleep(INTERVAL)


for server in addresses:
    threading.Thread(target=poll, args=(server,)).start()
