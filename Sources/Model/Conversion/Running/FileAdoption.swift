// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values
import YAML

/// Copies the files that a component reads into the spec, so that new hosts get them too.
struct FileAdoption {
  let component: RunningComponent
  let host: HostSpec
  let hostPath: SpecPath

  /// The certificate files that Kubewright renews in place.
  private static let renewed: String =
    "/etc/kubernetes/pki/ca.crt /etc/kubernetes/pki/apiserver* /etc/kubernetes/pki/front-proxy-c*"

  func copyFile(of flag: Flag, to path: SpecPath, _ adoptionDraft: inout AdoptionDraft) {
    let text: String = component.files[flag.value] ?? ""
    adoptionDraft.replace("--\(flag.name)", of: component.name)
    switch flag.name {
    case "audit-policy-file":
      adoptionDraft.draft.set(
        SpecPath("audit", "policyFile"),
        .string(adoptionDraft.copy("audit-policy.yaml", text)),
        from: flag.source,
        .kept
      )
    case "oidc-ca-file":
      let name: JSONValue = .string(adoptionDraft.copy("oidc-ca.crt", text))
      adoptionDraft.draft.set(
        SpecDraft.controlPlane["oidc"]["caFile"],
        name,
        from: flag.source,
        .kept
      )
    case "authentication-config": convertAuthentication(text, &adoptionDraft)
    case "authorization-config":
      let advice: String? = SettingNames.flags(.apiServer).setting(flag.name)?.advice
      let shown: String = "--\(flag.name)=\(flag.value)" + (advice.map { " (\($0))" } ?? "")
      adoptionDraft.refuse(shown, of: component.name, on: host.name)
    default:
      let copy: String = relocate(flag.value, depth: 0, &adoptionDraft)
      adoptionDraft.draft.set(path, .string(copy), from: flag.source, .kept)
    }
  }

  /// Returns the new path of a file, and also relocates the files that it refers to.
  ///
  /// The previous process still reads the original files, which may be among the cluster's
  /// credentials.
  private func relocate(_ path: String, depth: Int, _ adoptionDraft: inout AdoptionDraft) -> String
  {
    let parent: Substring = path[...(path.lastIndex(of: "/") ?? path.startIndex)]
    let text: String = (component.files[path] ?? "").replacing(/(?m)^([^#\n]*: *["']?)([\w.\/-]+)/)
    {
      let named: String = String($0.output.2.hasPrefix("/") ? $0.output.2 : parent + $0.output.2)
      guard depth < 3, component.files[named] != nil, !NamePatterns.matches(named, Self.renewed)
      else {
        return String($0.output.0)
      }
      return $0.output.1 + relocate(named, depth: depth + 1, &adoptionDraft)
    }
    let name: String = adoptionDraft.copy(String(path.dropFirst(parent.count)), text)
    let place: String = "/etc/kubernetes/\(name)"
    add(name, text, as: place, &adoptionDraft)
    if component.name != "kubelet" { adoptionDraft.serverFiles.insert(place) }
    return place
  }

  /// Adds a file next to the spec that is installed on the host.
  func add(_ name: String, _ text: String, as path: String, _ adoptionDraft: inout AdoptionDraft) {
    let signs: [String] = [
      "private key", "key-data", "token", "password", "authorization", "header",
    ]
    // A file with a token or a list of tokens has no recognizable structure.
    let isSecret: Bool =
      signs.contains { text.lowercased().contains($0) }
      || ![": ", " = ", "[host", "\":", "BEGIN CERTIFICATE"].contains { text.contains($0) }
    if isSecret { adoptionDraft.secrets.insert(name) }
    let entry: JSONValue = ["path": .string(path), "from": .string(name)]
    adoptionDraft.draft.add(
      hostPath["system"]["files"],
      isSecret ? entry.merging(["secret": true]) : entry,
      .kept
    )
  }

  /// Converts the providers of an AuthenticationConfiguration; losing a rule or a name would lock
  /// users out.
  private func convertAuthentication(_ text: String, _ adoptionDraft: inout AdoptionDraft) {
    let value: JSONValue = (try? YAMLReader.document(text, file: ""))?.value ?? .null
    let root: Source = adoptionDraft.document(
      component.name,
      ["authentication": value],
      on: host.name
    )
    let file: Source? = root["authentication"]
    for key in ["apiVersion", "kind", "anonymous"] { adoptionDraft.settle(file?[key]) }
    adoptionDraft.draft.emptyIsUnset(in: file)
    for (index, entry) in (file?["jwt"]?.items ?? []).enumerated() {
      let path: SpecPath = SpecDraft.controlPlane["oidc"][index]
      let issuer: Source? = entry["issuer"]
      let mappings: Source? = entry["claimMappings"]
      adoptionDraft.draft.copy(issuer?["url"], to: path["issuerURL"], .kept)
      adoptionDraft.draft.copy(issuer?["audiences"]?.items.first, to: path["clientID"], .kept)
      adoptionDraft.draft.same(issuer?["audienceMatchPolicy"], as: "MatchAny")
      if let source = issuer?["certificateAuthority"], let authority = source.text {
        let name: JSONValue = .string(adoptionDraft.copy("oidc-ca.crt", authority))
        adoptionDraft.draft.set(path["caFile"], name, from: source, .kept)
      }
      for key in ["username", "groups"] {
        guard let claim = mappings?[key]?["claim"], claim.text != nil else { continue }
        adoptionDraft.draft.copy(claim, to: path["\(key)Claim"], .kept)
        let prefix: Source? = mappings?[key]?["prefix"]
        adoptionDraft.draft.set(
          path["\(key)Prefix"],
          .string(prefix?.text ?? ""),
          from: prefix,
          .kept
        )
      }
      for rule in entry["claimValidationRules"]?.items ?? [] {
        guard let claim = rule["claim"]?.text else { continue }
        let wanted: JSONValue = .string(rule["requiredValue"]?.text ?? "")
        let sources: [Source?] = [rule["claim"], rule["requiredValue"]]
        adoptionDraft.draft.set(path["requiredClaims"][claim], wanted, from: sources, .kept)
      }
    }
    let open: [Source] = (file?.leaves ?? []).filter {
      !adoptionDraft.draft.sourceSettings.isSettled($0)
    }
    guard value.isNull || open.contains(where: { !$0.node.isNull }) else { return }
    let paths: String = open.map { "\($0.path)".split(separator: ".").dropFirst(2) }
      .map { $0.joined(separator: ".") }.joined(separator: ", ")
    adoptionDraft.refuse("--authentication-config with \(paths)", of: component.name, on: host.name)
  }
}
