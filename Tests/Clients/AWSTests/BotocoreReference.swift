// SPDX-License-Identifier: Apache-2.0

/// The Python scripts with which `BotocoreTests` runs botocore.
enum BotocoreReference {
  /// STS, IAM Identity Center, a container agent and instance metadata.
  ///
  /// The keys that it returns describe the request, so that different requests give different keys.
  static let server = #"""
    import json, re
    from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
    from urllib.parse import parse_qsl

    END = "2099-01-01T00:00:00Z"

    class Handler(BaseHTTPRequestHandler):
        def text(self):
            body = self.rfile.read(int(self.headers.get("Content-Length") or 0)).decode()
            def keys(key, secret):
                return json.dumps({"Code": "Success", "AccessKeyId": key, "SecretAccessKey": secret,
                                   "Token": "t", "Expiration": END})
            if self.path.startswith("/container"):
                return keys("CONTAINER", self.path + self.headers.get("Authorization", ""))
            if self.path.startswith("/federation/credentials"):
                return json.dumps({"roleCredentials": {
                    "accessKeyId": "SSO", "secretAccessKey": "s", "sessionToken": "t",
                    "expiration": 4070908800000}})
            if self.path.startswith("/latest/"):
                return keys("INSTANCE", "s") if self.path.endswith("/node") else "node"
            form = dict(parse_qsl(body))
            signer = re.search("Credential=([^/]+)", self.headers.get("Authorization", ""))
            key = form["RoleArn"].split("/")[-1] + "<" + (signer[1] if signer else "web")
            if re.match("kubewright-|botocore-session-", form["RoleSessionName"]):
                del form["RoleSessionName"]
            secret = ",".join(f"{name}={form[name]}" for name in sorted(form))
            secret += self.headers.get("X-Amz-Security-Token", "")
            return """<{0}Response><{0}Result><Credentials><AccessKeyId>{1}</AccessKeyId>
                <SecretAccessKey>{2}</SecretAccessKey><SessionToken>t</SessionToken>
                <Expiration>{3}</Expiration></Credentials></{0}Result></{0}Response>
                """.format(form["Action"], key.replace("<", "&lt;"), secret, END)

        def answer(self):
            data = self.text().encode()
            self.send_response_only(200)
            self.send_header("Content-Length", str(len(data)))
            self.end_headers()
            self.wfile.write(data)

        do_GET = do_PUT = do_POST = answer

    serve(ThreadingHTTPServer(("127.0.0.1", 0), Handler))
    """#

  /// Resolves a profile as the CLI does; the user always types the same one-time code.
  private static let resolve = """
    import getpass, json, os, sys
    getpass.getpass = lambda prompt: "123456"

    def only_loopback(event, arguments):
        if event == "socket.getaddrinfo" and arguments[0] != "127.0.0.1":
            sys.exit(f"botocore asks for {arguments[0]}")

    sys.addaudithook(only_loopback)

    def resolve(profile, loader=None):
        import botocore.session
        session = botocore.session.Session(profile=profile)
        if loader:
            session.register_component("data_loader", loader)
        return session.get_credentials().get_frozen_credentials()

    """

  /// Reads a list of `profile` and `environment`, and prints a line with the keys of each.
  static let resolver =
    resolve + """
      examples = json.load(sys.stdin)
      # botocore finds its caches when it is imported.
      os.environ["HOME"] = examples[0]["environment"]["HOME"]
      import botocore.loaders
      loader = botocore.loaders.create_loader()
      for example in examples:
          os.environ.clear()
          os.environ.update(example["environment"])
          try:
              keys = resolve(example.get("profile"), loader)
              print(keys.access_key, keys.secret_key, keys.token or "-")
          except Exception:
              print("none")
      """

  /// Fakes `aws configure export-credentials`, which version 1 of the CLI lacks.
  static let export =
    resolve + """
      import argparse
      parser = argparse.ArgumentParser()
      parser.add_argument("group", choices=["configure"])
      parser.add_argument("command", choices=["export-credentials"])
      parser.add_argument("--format", choices=["process"])
      parser.add_argument("--profile")
      parser.add_argument("--region")
      keys = resolve(parser.parse_args().profile)
      print(json.dumps({"Version": 1, "AccessKeyId": keys.access_key,
                        "SecretAccessKey": keys.secret_key, "SessionToken": keys.token}))
      """
}
