# SPDX-License-Identifier: Apache-2.0
"""An HTTP proxy at ADDRESS PORT that forwards nothing, and prints each request with its login."""

import base64
import sys
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Proxy(BaseHTTPRequestHandler):
    """Answers every request with 403."""

    def refuse(self) -> None:
        """Print the request, and refuse it."""
        login = self.headers.get("Proxy-Authorization", "").removeprefix("Basic ")
        print(self.command, self.path, base64.b64decode(login).decode(), flush=True)
        self.send_response_only(HTTPStatus.FORBIDDEN)
        self.end_headers()

    do_GET = do_CONNECT = refuse


ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Proxy).serve_forever()
