# SPDX-License-Identifier: Apache-2.0
"""Answers as the download sites and registries do, and as a proxy. Usage: server.py DIRECTORY ADDRESS REGISTRY"""

import base64
import hashlib
import http.client
import http.server
import re
import select
import socket
import ssl
import sys
import threading
import time
import urllib.parse
from pathlib import Path

from files import Sites

FOLDER, ADDRESS, REGISTRY = Path(sys.argv[1]), sys.argv[2], sys.argv[3]
SITES = Sites(FOLDER / "content")
BACKEND, BACKEND_PATH = "us-west2-docker.pkg.dev", "/v2/k8s-artifacts-prod/images/"
ASSETS = "release-assets.githubusercontent.com"
# GitHub's redirect does not tell the name of the file.
ASSET_NAMES = {"/" + hashlib.sha1(url.encode()).hexdigest(): url for url in SITES.files}
TOKEN = "anonymous"
CHALLENGE = 'Bearer realm="https://auth.docker.io/token",service="registry.docker.io"'
ECR = "123456789012.dkr.ecr.us-west-2.amazonaws.com"
ECR_LOGIN = "Basic " + base64.b64encode(b"AWS:of-the-lab").decode()
CHARTS_LOGIN = "Basic " + base64.b64encode(b"reader:open sesame").decode()
faults = threading.Lock()


def fault(name: str) -> int:
    """Returns the number of a fault that is set, or 0."""
    try:
        return int((FOLDER / "faults" / name).read_text())
    except FileNotFoundError:
        return 0


def use_up(name: str) -> bool:
    """Counts a fault down, and returns whether this request has it."""
    with faults:
        left = fault(name)
        if left:
            (FOLDER / "faults" / name).write_text(str(left - 1))
        return left > 0


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        line = f"{self.client_address[0]} {self.command} {self.headers['Host']} {self.path} {code}\n"
        sys.stdout.write(line)
        sys.stdout.flush()

    def answer(self, status: int, body: bytes = b"", headers: dict[str, str] | None = None) -> None:
        self.send_response(status)
        for name, value in ({"Content-Length": str(len(body))} | (headers or {})).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)


class Site(Handler):
    def do_GET(self) -> None:
        host, path = self.headers["Host"].partition(":")[0], urllib.parse.urlsplit(self.path).path
        if use_up("busy"):
            self.answer(503, b"try again later\n")
        elif host == "dl.k8s.io":
            self.answer(302, headers={"Location": f"https://cdn.dl.k8s.io{path}"})
        elif host == "cdn.dl.k8s.io":
            self.download(f"dl.k8s.io{path}")
        elif host == "github.com" and host + path in SITES.files:
            asset = hashlib.sha1((host + path).encode()).hexdigest()
            self.answer(302, headers={"Location": f"https://{ASSETS}/{asset}?sp=r&sig=a%2Fb%3D"})
        elif host == ASSETS:
            self.download(ASSET_NAMES.get(path, ""))
        elif host == "k8s.gcr.io":
            self.answer(302, headers={"Location": f"https://registry.k8s.io{path}"})
        elif host == "registry.k8s.io" and path == "/v2/":
            self.answer(200, headers={"Docker-Distribution-Api-Version": "registry/2.0"})
        elif host == "registry.k8s.io":
            # Also for a tag that does not exist.
            self.answer(307, headers={"Location": f"https://{BACKEND}{path.replace('/v2/', BACKEND_PATH, 1)}"})
        elif host == BACKEND:
            self.registry(path.replace(BACKEND_PATH, "/v2/registry.k8s.io/", 1))
        elif host == "auth.docker.io":
            self.answer(200, b'{"token": "%s"}' % TOKEN.encode(), {"Content-Type": "application/json"})
        elif host == "registry-1.docker.io" and self.headers["Authorization"] != f"Bearer {TOKEN}":
            self.answer(401, headers={"WWW-Authenticate": CHALLENGE})
        elif host == "registry-1.docker.io":
            self.registry(path if path == "/v2/" else path.replace("/v2/", "/v2/docker.io/", 1))
        elif host == ECR and self.headers["Authorization"] != ECR_LOGIN:
            self.answer(401, headers={"WWW-Authenticate": f'Basic realm="https://{ECR}/",service="ecr.amazonaws.com"'})
        elif host == ECR:
            self.registry(path if path == "/v2/" else path.replace("/v2/", "/v2/registry.k8s.io/", 1))
        elif (host + path).startswith("charts.example/private/") and self.headers["Authorization"] != CHARTS_LOGIN:
            self.answer(401)
        elif host in ("packages.example", "charts.example"):
            file = FOLDER / "content" / host.partition(".")[0] / Path(urllib.parse.unquote(path)).name
            self.answer(*((200, file.read_bytes()) if file.is_file() else (404, b"")))
        else:
            self.download(host + path)

    do_HEAD = do_GET

    def download(self, url: str) -> None:
        if url not in SITES.files:
            self.answer(404, b"Not Found")
            return
        body = SITES.files[url]()
        status, headers = 200, {"Accept-Ranges": "bytes"}
        if wanted := re.fullmatch(r"bytes=(\d+)-(\d*)", self.headers["Range"] or ""):
            first, last = int(wanted[1]), min(int(wanted[2] or len(body)), len(body) - 1)
            if first > last:
                self.answer(416, headers={"Content-Range": f"bytes */{len(body)}"})
                return
            status, headers = 206, {"Content-Range": f"bytes {first}-{last}/{len(body)}"}
            body = body[first : last + 1]
        time.sleep(fault("slow"))
        if self.command == "GET" and len(body) > 1 << 20 and use_up("cut"):
            headers["Content-Length"] = str(len(body))
            body = body[: len(body) // 2]
            self.close_connection = True
        self.answer(status, body, headers)

    def registry(self, path: str) -> None:
        connection = http.client.HTTPConnection(REGISTRY)
        connection.request(self.command, path, headers={"Accept": ", ".join(self.headers.get_all("Accept", []))})
        reply = connection.getresponse()
        kept = ("Content-Length", "Content-Type", "Docker-Content-Digest", "Docker-Distribution-Api-Version")
        self.answer(reply.status, reply.read(), {name: reply.headers[name] for name in kept if name in reply.headers})
        connection.close()


class Proxy(Handler):
    def do_CONNECT(self) -> None:
        self.close_connection = True
        if status := fault("proxy"):
            self.answer(status)
            return
        # Whatever the name, the tunnel ends at our own sites.
        with socket.create_connection((ADDRESS, 443)) as site:
            self.send_response(200)
            self.end_headers()
            while ready := select.select([self.connection, site], [], [], 60)[0]:
                data = ready[0].recv(1 << 16)
                if not data:
                    return
                (self.connection if ready[0] is site else site).sendall(data)


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 64


def main() -> None:
    proxy, sites = Server((ADDRESS, 3128), Proxy), Server((ADDRESS, 443), Site)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(FOLDER / "sites.crt", FOLDER / "sites.key")
    sites.socket = context.wrap_socket(sites.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=proxy.serve_forever, daemon=True).start()
    sites.serve_forever()


if __name__ == "__main__":
    main()
