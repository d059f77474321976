// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values
import YAML

/// The files that a component reads, of which the spec gets copies, so that new hosts have them
/// too.
struct FileTakeover {
  let program: RunningProgram
  let host: HostSpec
  let hostPath: SpecPath

  /// The certificate files that Kubewright renews in place.
  private static let renewed: String =
    "/etc/kubernetes/pki/ca.crt /etc/kubernetes/pki/apiserver* /etc/kubernetes/pki/front-proxy-c*"

  func copyFile(of flag: Flag, to path: SpecPath, _ account: inout TakeoverDraft) {
    let text: String = program.files[flag.value] ?? ""
    account.replace("--\(flag.name)", of: program.name)
    switch flag.name {
    case "audit-policy-file":
      account.draft.set(
        SpecPath("audit", "policyFile"),
        .string(account.copy("audit-policy.yaml", text)),
        from: flag.source,
        .kept
      )
    case "oidc-ca-file":
      let name: JSONValue = .string(account.copy("oidc-ca.crt", text))
      account.draft.set(Draft.controlPlane["oidc"]["caFile"], name, from: flag.source, .kept)
    case "authentication-config": convertAuthentication(text, &account)
    case "authorization-config":
      let advice: String? = SettingNames.flags(.apiServer).setting(flag.name)?.advice
      let shown: String = "--\(flag.name)=\(flag.value)" + (advice.map { " (\($0))" } ?? "")
      account.refuse(shown, of: program.name, on: host.name)
    default:
      let copy: String = relocate(flag.value, depth: 0, &account)
      account.draft.set(path, .string(copy), from: flag.source, .kept)
    }
  }

  /// Returns the new path of a file, and also relocates the files that it refers to.
  ///
  /// The previous process still reads the original files, which may be among the cluster's
  /// credentials.
  private func relocate(_ path: String, depth: Int, _ account: inout TakeoverDraft) -> String {
    let parent: Substring = path[...(path.lastIndex(of: "/") ?? path.startIndex)]
    let text: String = (program.files[path] ?? "").replacing(/(?m)^([^#\n]*: *["']?)([\w.\/-]+)/) {
      let named: String = String($0.output.2.hasPrefix("/") ? $0.output.2 : parent + $0.output.2)
      guard depth < 3, program.files[named] != nil, !NamePatterns.matches(named, Self.renewed)
      else {
        return String($0.output.0)
      }
      return $0.output.1 + relocate(named, depth: depth + 1, &account)
    }
    let name: String = account.copy(String(path.dropFirst(parent.count)), text)
    let place: String = "/etc/kubernetes/\(name)"
    add(name, text, as: place, &account)
    if program.name != "kubelet" { account.serverFiles.insert(place) }
    return place
  }

  /// Adds a file next to the spec that is installed on the host.
  func add(_ name: String, _ text: String, as path: String, _ account: inout TakeoverDraft) {
    let signs: [String] = [
      "private key", "key-data", "token", "password", "authorization", "header",
    ]
    // A file with a token or a list of tokens has no recognizable structure.
    let isSecret: Bool =
      signs.contains { text.lowercased().contains($0) }
      || ![": ", " = ", "[host", "\":", "BEGIN CERTIFICATE"].contains { text.contains($0) }
    if isSecret { account.secrets.insert(name) }
    let entry: JSONValue = ["path": .string(path), "from": .string(name)]
    account.draft.add(
      hostPath["system"]["files"],
      isSecret ? entry.merging(["secret": true]) : entry,
      .kept
    )
  }

  /// Converts the providers of an AuthenticationConfiguration; losing a rule or a name would lock
  /// users out.
  private func convertAuthentication(_ text: String, _ account: inout TakeoverDraft) {
    let value: JSONValue = (try? YAMLReader.document(text, file: ""))?.value ?? .null
    let root: Source = account.document(program.name, ["authentication": value], on: host.name)
    let file: Source? = root["authentication"]
    for key in ["apiVersion", "kind", "anonymous"] { account.settle(file?[key]) }
    account.draft.emptyIsUnset(in: file)
    for (index, entry) in (file?["jwt"]?.items ?? []).enumerated() {
      let path: SpecPath = Draft.controlPlane["oidc"][index]
      let (issuer, mappings): (Source?, Source?) = (entry["issuer"], entry["claimMappings"])
      account.draft.copy(issuer?["url"], to: path["issuerURL"], .kept)
      account.draft.copy(issuer?["audiences"]?.items.first, to: path["clientID"], .kept)
      account.draft.same(issuer?["audienceMatchPolicy"], as: "MatchAny")
      if let source = issuer?["certificateAuthority"], let authority = source.text {
        let name: JSONValue = .string(account.copy("oidc-ca.crt", authority))
        account.draft.set(path["caFile"], name, from: source, .kept)
      }
      for key in ["username", "groups"] {
        guard let claim = mappings?[key]?["claim"], claim.text != nil else { continue }
        account.draft.copy(claim, to: path["\(key)Claim"], .kept)
        let prefix: Source? = mappings?[key]?["prefix"]
        account.draft.set(path["\(key)Prefix"], .string(prefix?.text ?? ""), from: prefix, .kept)
      }
      for rule in entry["claimValidationRules"]?.items ?? [] {
        guard let claim = rule["claim"]?.text else { continue }
        let wanted: JSONValue = .string(rule["requiredValue"]?.text ?? "")
        let sources: [Source?] = [rule["claim"], rule["requiredValue"]]
        account.draft.set(path["requiredClaims"][claim], wanted, from: sources, .kept)
      }
    }
    let open: [Source] = (file?.leaves ?? []).filter { !account.draft.ledger.isSettled($0) }
    guard value.isNull || open.contains(where: { !$0.node.isNull }) else { return }
    let paths: String = open.map { "\($0.path)".split(separator: ".").dropFirst(2) }
      .map { $0.joined(separator: ".") }.joined(separator: ", ")
    account.refuse("--authentication-config with \(paths)", of: program.name, on: host.name)
  }
}
