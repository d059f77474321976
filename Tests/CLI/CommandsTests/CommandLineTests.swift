// SPDX-License-Identifier: Apache-2.0

import Commands
import Essentials
import Facts
import Spec
import TestSupport
import TestTraits
import Testing

/// Commands, exit codes and streams, which scripts rely on.
@Suite(.needsPackages) struct CommandLineTests {
  @Test func theExampleIsValid() async throws {
    let kubewright = try CLIRunner()
    let example = try await kubewright("init")
    #expect(example.code == 0)
    try kubewright.directory.write(example.output, to: "cluster.yaml")
    let checked = try await kubewright("validate")
    #expect(checked.code == 0)
    #expect(checked.output.isEmpty, "standard output is for results only")
    #expect(checked.errors.hasSuffix("3 hosts: no errors\n"))
    let help = try await kubewright("init", "--help")
    #expect(help.output.contains("three-hosts, eks-worker"), "the help lists the examples")
  }

  @Test func errorsInTheSpecHaveAPositionAndExit2() async throws {
    let kubewright = try CLIRunner()
    try kubewright.directory.write(
      "apiVersion: kubewright/v1alpha1\nkind: Cluster\nmetdata: {name: a}\n",
      to: "cluster.yaml"
    )
    let outcome = try await kubewright("validate", "-f", "cluster.yaml")
    #expect(outcome.code == 2)
    #expect(outcome.errors.contains("cluster.yaml:3:1: error: metdata: "))
    #expect(outcome.errors.contains("did you mean 'metadata'?"))
  }

  @Test(arguments: [
    ["frobnicate"], ["plan", "--no-such-flag"], ["init", "--example", "nothing"],
    ["artifacts", "fetch", "--kubernetes", "v1.99.0"], ["artifacts", "build"],
    ["reset", "--host", "node-1", "--forget"], ["status", "-o", "prometheus", "--watch"],
    ["logs", "node-1"], ["logs", "node-1", "*"], ["logs", "node-1", "etcd", "--since=soon"],
    ["support-bundle", "--lines=-1"], ["support-bundle", "--lines=1", "--since=1h"],
    ["kubeconfig", "--group", "a"], ["kubeconfig", "--scope", "a"], ["kubeconfig", "--user", ""],
    ["kubeconfig", "--user=a", "--hours=0"], ["kubeconfig", "--user=a", "--merge"],
    ["kubeconfig", "--user=a", "--oidc"], ["kubeconfig", "--user=a\nb"],
    ["kubeconfig", "--issuer=https://a.example"],
  ])
  func wrongUsageExits64(arguments: [String]) async throws {
    let kubewright = try CLIRunner()
    let outcome =
      switch arguments.count {
      case 1: try await kubewright(arguments[0])
      case 2: try await kubewright(arguments[0], arguments[1])
      case 3: try await kubewright(arguments[0], arguments[1], arguments[2])
      default: try await kubewright(arguments[0], arguments[1], arguments[2], arguments[3])
      }
    #expect(outcome.code == 64)
    #expect(outcome.output.isEmpty)
  }

  @Test(arguments: ["plan", "up", "status", "verify", "kubeconfig", "render"])
  func aMissingSpecIsReported(verb: String) async throws {
    let kubewright = try CLIRunner()
    let outcome =
      verb == "render" ? try await kubewright(verb, "-o", "out") : try await kubewright(verb)
    #expect(outcome.code == 2)
    #expect(
      outcome.errors.contains("cannot read the spec cluster.yaml: No such file or directory\n")
    )
  }

  @Test("text from elsewhere does not control the terminal")
  func controlCharacters() async throws {
    let kubewright = try CLIRunner()
    let outcome = try await kubewright("validate", "-f", "a\u{1b}[2J\u{9b}1A\u{202e}")
    #expect(outcome.errors.contains("cannot read the spec a\\u001b[2J\\u009b1A\\u202e: "))
  }

  @Test func aRelativeSourceDirectoryStartsAtTheSpec() async throws {
    let kubewright = try CLIRunner()
    let place = kubewright.directory
    try place.write(
      """
      apiVersion: kubewright/v1alpha1
      kind: Cluster
      metadata: {name: one}
      spec:
        kubernetes: {version: v1.20.2}
        controlPlane: {endpoint: "10.0.0.1"}
        artifacts: {sources: [{directory: programs}]}
        hosts:
          - {name: a, nodeIP: 10.0.0.1, roles: [etcd, control-plane, worker]}

      """,
      to: "clusters/one/cluster.yaml"
    )
    let facts = try JSONEncoder().encode(HostFacts(hostname: "a"))
    try place.write(Array(facts), to: "facts.json")
    let outcome = try await kubewright(
      "render",
      "-f",
      "clusters/one/cluster.yaml",
      "--facts",
      "facts.json",
      "-o",
      "out",
      environment: ["XDG_CACHE_HOME": "\(place.path)/cache"]
    )
    #expect(outcome.code == 1)
    #expect(outcome.errors.contains("\(place.path)/clusters/one/programs has no kube-"))
  }

  @Test func withDetailedExitcodeAnInvalidSpecExits1() async throws {
    let kubewright = try CLIRunner()
    try kubewright.directory.write("kind: [", to: "cluster.yaml")
    #expect(try await kubewright("plan", "--detailed-exitcode").code == 1)
  }

  @Test func pruneAsksBeforeItRemovesUnusedFiles() async throws {
    let kubewright = try CLIRunner()
    let path = "kubewright/artifacts/programs/v1.20.2/amd64/build-2/kubelet"
    try kubewright.directory.write("x", to: path)
    let record = """
      {"artifact": {"name": "kubelet", "version": "v1.20.2", "architecture": "amd64",
        "digest": "\(String(repeating: "0", count: 64))", "size": 3145728, "path": "/old", "source": "build"},
       "status": {"size": 1, "modified": 1}}
      """
    try kubewright.directory.write(record, to: path + ".json")
    try FileManager.default.setAttributes(
      [.modificationDate: Date(timeIntervalSince1970: 1)],
      ofItemAtPath: "\(kubewright.directory.path)/\(path).json"
    )
    let environment = ["XDG_CACHE_HOME": kubewright.directory.path]
    let asked = try await kubewright("artifacts", "prune", environment: environment)
    #expect(asked.code == 1 && asked.errors.contains("pass --yes"), "\(asked.errors)")
    #expect(asked.errors.contains("kubelet  v1.20.2  amd64"))
    let pruned = try await kubewright("artifacts", "prune", "--yes", environment: environment)
    #expect(pruned.output == "Removed 1 file (3 MiB).\n", "\(pruned.errors)")
    #expect(!FileManager.default.fileExists(atPath: "\(kubewright.directory.path)/\(path)"))
    let again = try await kubewright("artifacts", "prune", environment: environment)
    #expect(again.code == 0 && again.output.hasPrefix("Nothing to remove"))
  }

  @Test func verifyWithoutAClusterHasARemedy() async throws {
    let kubewright = try CLIRunner()
    try await kubewright.directory.write(kubewright("init").output, to: "cluster.yaml")
    let outcome = try await kubewright("verify")
    #expect(outcome.code == 1)
    #expect(outcome.errors.contains("`kubewright state recover`"))
  }

  @Test func theSchemaIsJSON() async throws {
    let kubewright = try CLIRunner()
    let schema = try await kubewright("schema")
    #expect(schema.code == 0)
    let object = try JSONDecoder().decode(SchemaHead.self, from: Data(schema.output.utf8))
    #expect(object.type == "object")
  }

  private struct SchemaHead: Decodable {
    var type: String
  }

  @Test func maxPodsFollowsTheFormula() async throws {
    let kubewright = try CLIRunner()
    let outcome = try await kubewright(
      "eks",
      "max-pods",
      "--instance-type",
      "m5.large",
      "--source",
      "table"
    )
    #expect(outcome.code == 0)
    #expect(outcome.output == "29\n")
    #expect(outcome.errors.contains("m5.large: 3 network interfaces"))
  }

  @Test func tokensAreExecCredentialsWithoutTheSecretKey() async throws {
    let kubewright = try CLIRunner()
    let outcome = try await kubewright(
      "eks",
      "token",
      "--cluster-name",
      "demo",
      "--region",
      "eu-central-1",
      environment: [
        "AWS_ACCESS_KEY_ID": "AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY": "not-to-be-seen",
        "AWS_EC2_METADATA_DISABLED": "true",
      ]
    )
    #expect(outcome.code == 0)
    #expect(outcome.output.contains("\"kind\": \"ExecCredential\""))
    #expect(outcome.output.contains("k8s-aws-v1."))
    #expect(!(outcome.output + outcome.errors).contains("not-to-be-seen"))
  }

  @Test(arguments: [("v1.33.1", 1), ("v1.32.9", 0)])
  func userDataNeedKubeletsThatAreNotNewerThanTheCluster(_ release: String, _ code: Int32)
    async throws
  {
    let eks = """
      import http.server, json
      class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
          self.send_response(200)
          self.end_headers()
          self.wfile.write(json.dumps({"cluster": {"name": "prod", "status": "ACTIVE",
            "version": "1.32", "endpoint": "https://prod.example.com",
            "certificateAuthority": {"data": open("ca.crt").read()},
            "kubernetesNetworkConfig": {"serviceIpv4Cidr": "10.100.0.0/16"}}}).encode())
        def log_message(self, *words): pass
      server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
      print(server.server_port, flush=True)
      server.serve_forever()
      """
    try await TLSServer.with(script: eks) { server in
      let kubewright = try CLIRunner()
      let spec = """
        apiVersion: kubewright/v1alpha1
        kind: Cluster
        metadata: {name: workers}
        spec:
          kubernetes: {version: \(release)}
          controlPlane:
            eks:
              cluster: prod
              region: eu-west-1
              endpoints: {eks: "http://127.0.0.1:\(server.port)"}
          hosts: [{name: here}]
        """
      try kubewright.directory.write(spec, to: "cluster.yaml")
      let outcome = try await kubewright(
        "render",
        "--format",
        "cloud-init",
        "--program",
        "/usr/local/bin/kubewright",
        "-o",
        "out",
        environment: [
          "AWS_ACCESS_KEY_ID": "AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY": "none",
          "AWS_EC2_METADATA_DISABLED": "true",
        ]
      )
      #expect(outcome.code == code, "\(outcome.errors)")
      #expect(
        outcome.errors.contains("is newer than the cluster prod, which has 1.32") == (code == 1)
      )
    }
  }

  @Test func theSpecReferenceIsUpToDate() throws {
    let page =
      "\(#filePath.split(separator: "/").dropLast(4).map { "/" + $0 }.joined())/docs/spec.md"
    let written = try String(decoding: Data(contentsOf: URL(filePath: page)), as: UTF8.self)
    #expect(
      written == SpecReference.markdown(),
      "write it again: kubewright schema --markdown > docs/spec.md"
    )
  }
}
