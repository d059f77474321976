// SPDX-License-Identifier: Apache-2.0

import Essentials
package import Spec
import SwiftASN1
package import Values
import X509

/// A CertificateSigningRequest object of the API, which anybody in the cluster may have written.
///
/// The rules are those of Kubernetes' own signers. Source: kubernetes/kubernetes,
/// pkg/controller/certificates/signer/signer.go and pkg/apis/certificates/helpers.go.
package struct SigningRequest: Sendable {
  /// The signers whose certificates come from the cluster's CA.
  package enum Signer: String, Sendable, CaseIterable {
    case client = "kubernetes.io/kube-apiserver-client"
    case kubeletClient = "kubernetes.io/kube-apiserver-client-kubelet"
    case kubeletServing = "kubernetes.io/kubelet-serving"
  }

  package enum State: String, Sendable {
    case pending = "not approved"
    case approved
    case denied
    case failed
    case issued = "signed already"
  }

  /// A rule that a request breaks.
  package struct Fault: Error, Equatable {
    package let reason: String
  }

  /// The parts of a valid request that go into its certificate; nothing else is copied.
  package struct Content: Sendable {
    package let subject: LeafSubject
    /// The lifetime in seconds; nil for the signer's maximum.
    let lifetime: Int?
    let publicKey: Certificate.PublicKey
    let alternativeNames: [GeneralName]
    let usages: Set<String>

    package var names: [String] { alternativeNames.map(CertificateFacts.text) }
  }

  package let object: JSONValue

  package init(_ object: JSONValue) {
    self.object = object
  }

  package var name: String { object["metadata"]?["name"]?.string ?? "" }
  /// The user who created the request.
  package var requester: String { object["spec"]?["username"]?.string ?? "" }
  package var signerName: String { object["spec"]?["signerName"]?.string ?? "" }
  package var signer: Signer? { Signer(rawValue: signerName) }

  package var state: State {
    let conditions = (object["status"]?["conditions"]?.array ?? [])
      .filter { $0["status"]?.string == "True" }.compactMap { $0["type"]?.string }
    if object["status"]?["certificate"]?.string?.isEmpty == false { return .issued }
    if conditions.contains("Denied") { return .denied }
    if conditions.contains("Failed") { return .failed }
    return conditions.contains("Approved") ? .approved : .pending
  }

  /// Returns the content, unless a member of an open group would get a DNS name with it.
  package func content(in cluster: ClusterSpec) throws(Fault) -> Content {
    let content: Content = try self.content()
    let users: [String] = [requester, content.subject.commonName]
    let isUntrusted: Bool = cluster.hosts.contains {
      !$0.kind.hasTrustedName && users.contains("system:node:\($0.name)")
    }
    for case .dnsName in content.alternativeNames where isUntrusted {
      throw Fault(reason: "a member of an open group may have no DNS names")
    }
    return content
  }

  /// Parses the request, and checks it by the rules of its signer.
  package func content() throws(Fault) -> Content {
    guard let signer else { throw Fault(reason: "its signer is not a built-in Kubernetes signer") }
    guard let bytes = object["spec"]?["request"]?.string.flatMap({ Data(base64Encoded: $0) }),
      let request = try? CertificateSigningRequest(pemEncoded: PEMText.cleaned(Array(bytes)))
    else { throw Fault(reason: "it is not a request in PEM for a supported kind of key") }
    guard request.publicKey.isValidSignature(request.signature, for: request) else {
      throw Fault(reason: "it is not signed by its own key")
    }
    let content = Content(
      subject: try Self.subject(request.subject),
      lifetime: object["spec"]?["expirationSeconds"]?.integer,
      publicKey: request.publicKey,
      alternativeNames: try Self.names(of: request),
      usages: Set((object["spec"]?["usages"]?.array ?? []).map { $0.string ?? "" })
    )
    if let reason = signer.rules(content).first(where: { !$0.holds })?.reason {
      throw Fault(reason: reason)
    }
    return content
  }

  private static func subject(_ name: DistinguishedName) throws(Fault) -> LeafSubject {
    func values(_ type: ASN1ObjectIdentifier) -> [String] {
      name.flatMap { $0 }.filter { $0.type == type }.map { String($0.value) ?? "" }
    }
    let users = values(.RDNAttributeType.commonName)
    let groups = values(.RDNAttributeType.organizationName)
    // Tools disagree on which of several common names to use, so the approver may have seen a
    // different name.
    guard users.count == 1, let user = users.first else {
      throw Fault(reason: "its subject has \(users.count) common names instead of one")
    }
    guard (users + groups).allSatisfy(LeafSubject.isName) else {
      throw Fault(reason: "its subject has a name that is empty or not printable")
    }
    return LeafSubject(user, organizations: groups)
  }

  private static func names(of request: CertificateSigningRequest) throws(Fault) -> [GeneralName] {
    let names: [GeneralName]
    do {
      let wanted = try request.attributes.extensionRequest?.extensions.subjectAlternativeNames
      names = wanted.map(Array.init) ?? []
    } catch { throw Fault(reason: "its extensions are damaged") }
    // Kubernetes ignores the other kinds too.
    return names.filter { name in
      switch name {
      case .dnsName, .rfc822Name, .uniformResourceIdentifier: true
      case .ipAddress(let octets): IPAddress(octets: octets.bytes) != nil
      default: false
      }
    }
  }
}

extension SigningRequest.Signer {
  fileprivate func rules(_ request: SigningRequest.Content) -> [(holds: Bool, reason: String)] {
    let subject = request.subject
    let names = request.alternativeNames
    let purpose = self == .kubeletServing ? "server auth" : "client auth"
    let needed: Set = self == .client ? [purpose] : [purpose, "digital signature"]
    let allowed = needed.union(["digital signature", "key encipherment"])
    let usages = [
      (needed.isSubset(of: request.usages), "it needs the usages \(needed.sorted())"),
      (request.usages.isSubset(of: allowed), "it may have only the usages \(allowed.sorted())"),
    ]
    let node = [
      (subject.organizations == ["system:nodes"], "its only organization must be system:nodes"),
      (subject.commonName.hasPrefix("system:node:"), "its common name must be system:node:NAME"),
    ]
    switch self {
    case .client:
      // The admission plugin CertificateSubjectRestriction has this rule, but may be disabled.
      let isLimited = !subject.organizations.contains("system:masters")
      return usages + [(isLimited, "it asks for the group system:masters")]
    case .kubeletClient:
      return usages + node + [(names.isEmpty, "it may have no alternative names")]
    case .kubeletServing:
      let areHosts = names.allSatisfy { name in
        switch name {
        case .dnsName, .ipAddress: true
        default: false
        }
      }
      return usages + node + [
        (!names.isEmpty && areHosts, "it needs DNS names or IP addresses, and no other names")
      ]
    }
  }
}

extension LeafSubject {
  /// Whether the text is a valid user or group name that a terminal displays unchanged.
  package static func isName(_ text: String) -> Bool {
    !text.isEmpty && TerminalText.escape(text) == text && !text.contains("\t")
  }
}
