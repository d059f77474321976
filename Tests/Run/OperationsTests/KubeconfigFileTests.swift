// SPDX-License-Identifier: Apache-2.0

import Essentials
import Operations
import PKI
import TestSupport
import Testing
import Values

@Suite struct KubeconfigFileTests {
  private static func kubeconfig(_ server: String, authority: String = "CA") -> Sensitive {
    Kubeconfig.render(
      cluster: "new",
      server: "https://\(server):6443",
      authority: authority,
      user: "kubernetes-admin",
      credential: Credential(certificate: "CERT", key: Sensitive("KEY"))
    )
  }

  private static let other = """
    apiVersion: v1
    kind: Config
    clusters:
    - {name: old, cluster: {server: "https://old:6443"}}
    contexts:
    - {name: old, context: {cluster: old, user: kubernetes-admin}}
    - {name: new, context: {cluster: renamed, user: kubernetes-admin, namespace: shop}}
    current-context: old
    users:
    - {name: kubernetes-admin, user: {token: keep-me}}

    """

  @Test func otherClustersStayAndTheSameOneIsReplaced() throws {
    let directory = try Scratch()
    defer { directory.remove() }
    try directory.write(Self.other, to: "real")
    try FileManager.default.createSymbolicLink(
      atPath: directory.path + "/config",
      withDestinationPath: "real"
    )
    let file = KubeconfigFile(
      environment: ["KUBECONFIG": "\(directory.path)/config:/elsewhere"],
      state: "/state"
    )
    #expect(try file.add(Self.kubeconfig("first"), as: "new") == "new-2")
    #expect(try file.add(Self.kubeconfig("second"), as: "new") == "new-2")
    let text = try directory.text(of: "real")
    for kept in [
      "https://old:6443", "keep-me", "namespace: shop", "https://second:6443",
      "current-context: new-2", "cluster: renamed",
    ] {
      #expect(text.contains(kept), "\(kept)")
    }
    #expect(!text.contains("https://first:6443"))
  }

  @Test(arguments: [true, false])
  func onlyOurClusterIsRemoved(isOurs: Bool) throws {
    let directory = try Scratch()
    defer { directory.remove() }
    try directory.write(Self.other, to: "config")
    let file = KubeconfigFile(
      environment: ["KUBECONFIG": "\(directory.path)/config"],
      state: "/state"
    )
    #expect(try file.remove(Self.kubeconfig("a"), as: "new") == nil)
    #expect(try directory.text(of: "config") == Self.other)
    _ = try file.add(Self.kubeconfig("a", authority: isOurs ? "CA" : "THEIRS"), as: "new")
    let before = try directory.text(of: "config")
    #expect(try file.remove(Self.kubeconfig("b"), as: "new") == (isOurs ? "new-2" : nil))
    let text = try directory.text(of: "config")
    if isOurs {
      #expect(!text.contains("new-2") && !text.contains("current-context"))
      #expect(text.contains("https://old:6443") && text.contains("keep-me"))
    } else {
      #expect(text == before)
    }
  }

  /// Each file uses the name `new` for something of another cluster.
  @Test(
    arguments: [
      "clusters: [{name: new, cluster: {server: 'https://a:6443'}}]",
      "users: [{name: new, user: {token: theirs}}]",
      "contexts: [{name: new, context: {cluster: old, user: old}}]",
      "contexts: [{name: old, context: {cluster: new, user: old}}]",
      "contexts: [{name: old, context: {cluster: old, user: new}}]",
    ],
    ["first", "second"]
  )
  func aNamesakeStays(content: String, place: String) throws {
    let directory = try Scratch()
    try directory.write(content, to: place)
    let paths = "\(directory.path)/first:\(directory.path)/second"
    let file = KubeconfigFile(environment: ["KUBECONFIG": paths], state: "/state")
    for _ in 1...2 { #expect(try file.add(Self.kubeconfig("a"), as: "new") == "new-2") }
    #expect(try file.remove(Self.kubeconfig("a"), as: "new") == "new-2")
    // The first file is written again, in another style.
    #expect(try directory.text(of: place).filter(\.isLetter).contains(content.filter(\.isLetter)))
  }

  /// The first cluster has the address a, the CA A and the state directory /a.
  @Test(arguments: [
    ("b", "A", "/a", "new"), ("a", "B", "/a", "new"), ("a", "A", "/b", "new"),
    ("b", "A-----END CERTIFICATE-----\nB", "/a", "new"), ("b", "A", "/b", "new-2"),
    ("a", "B", "/b", "new-2"), ("b", "B", "/a", "new-2"),
  ])
  func aClusterIsRecognizedAfterOneChange(server: String, ca: String, state: String, name: String)
    throws
  {
    let directory = try Scratch()
    _ = try KubeconfigFile(environment: ["HOME": directory.path], state: "/a")
      .add(Self.kubeconfig("a", authority: "A"), as: "new")
    let file = KubeconfigFile(environment: ["HOME": directory.path], state: state)
    #expect(try file.add(Self.kubeconfig(server, authority: ca), as: "new") == name)
  }

  @Test func anEntryOfAnEarlierVersionIsReplacedAndKeepsItsNamespace() throws {
    let directory = try Scratch()
    try directory.write(
      """
      clusters: [{name: new, cluster: {server: "https://a:6443", certificate-authority-data: Q0E=}}]
      contexts: [{name: new, context: {cluster: new, user: new, namespace: shop}}]
      users: [{name: new, user: {token: former}}]
      """,
      to: ".kube/config"
    )
    let file = KubeconfigFile(environment: ["HOME": directory.path], state: "/state")
    #expect(try file.add(Self.kubeconfig("b"), as: "new") == "new")
    let text = try directory.text(of: ".kube/config")
    #expect(text.contains("namespace: shop") && !text.contains("former"))
  }

  @Test func aMissingFileIsCreatedForItsOwner() throws {
    let directory = try Scratch()
    defer { directory.remove() }
    _ = try KubeconfigFile(environment: ["HOME": directory.path], state: "/state").add(
      Self.kubeconfig("a"),
      as: "new"
    )
    let attributes = try FileManager.default.attributesOfItem(
      atPath: directory.path + "/.kube/config"
    )
    #expect(attributes[.posixPermissions] as? Int == 0o600)
  }

  @Test(arguments: ["clusters: [", "- a list"])
  func aFileThatIsNoKubeconfigStaysAsItIs(content: String) throws {
    let directory = try Scratch()
    defer { directory.remove() }
    try directory.write(content, to: "config")
    let file = KubeconfigFile(
      environment: ["KUBECONFIG": "\(directory.path)/config"],
      state: "/state"
    )
    #expect(throws: Failure.self) { try file.add(Self.kubeconfig("a"), as: "new") }
    #expect(try directory.text(of: "config") == content)
  }
}
