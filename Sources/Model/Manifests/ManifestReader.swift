// SPDX-License-Identifier: Apache-2.0

package import Values
import YAML

/// Reads manifests: YAML or JSON text with any number of Kubernetes objects.
package enum ManifestReader {
  /// Reading stops after this many errors: such a file does not contain manifests.
  private static let mostFaults = 100

  /// Returns the objects of a text and its errors, whose positions name `file`.
  ///
  /// It reads what kubectl reads, skips empty documents, and returns the items of lists.
  package static func read(text: String, file: String) -> (
    objects: [APIObject], faults: [Diagnostic]
  ) {
    var objects: [APIObject] = []
    var faults: [Diagnostic] = []
    let reason = "From \(file)."
    do throws(YAMLError) {
      var reader = try YAMLReader(manifest: text, file: file)
      while let root = try reader.next() {
        if root.isNull { continue }
        for node in items(of: root) {
          let item = withoutEmptyNamespace(node.value)
          let place = ManifestText(file: file, object: node)
          let found = faultsOf(item, place)
          if found.isEmpty {
            objects.append(APIObject(item, reason: reason, text: place))
            continue
          }
          faults += (node.strayCharacter.map { [$0.diagnostic] } ?? []) + found
          guard faults.count < mostFaults else { return (objects, faults) }
        }
      }
    } catch {
      faults.append(error.diagnostic)
    }
    return (objects, faults)
  }

  /// Returns the first document of a YAML text, such as a configuration file; nil if the text is
  /// not YAML.
  package static func document(_ text: String) -> JSONValue? {
    do throws(YAMLError) {
      var reader = try YAMLReader(manifest: text, file: "")
      return try reader.next()?.value
    } catch {
      return nil
    }
  }

  /// Returns the items of a list, or else the object itself.
  private static func items(of node: YAMLNode) -> [YAMLNode] {
    guard let list = node["items"], let kind = node["kind"]?.text else { return [node] }
    // A custom resource can have `items` of its own, but it also has a name.
    let isList = kind == "List" || kind.hasSuffix("List") && node["metadata"]?["name"] == nil
    guard case .sequence(let members) = list.content else {
      return isList && list.isNull ? [] : [node]
    }
    guard
      isList
        || !members.isEmpty
          && members.allSatisfy({ $0["apiVersion"] != nil && $0["metadata"] != nil })
    else { return [node] }
    return members.flatMap { member -> [YAMLNode] in
      // The API server omits the kind from the items of a `ConfigMapList`.
      guard kind != "List", !member.entries.isEmpty, member["kind"] == nil,
        member["apiVersion"] == nil
      else { return items(of: member) }
      var member = member
      member["kind"] = .text(String(kind.dropLast("List".count)))
      member["apiVersion"] = node["apiVersion"]
      return [member]
    }
  }

  /// Removes an empty `namespace:`, which templates often produce.
  private static func withoutEmptyNamespace(_ item: JSONValue) -> JSONValue {
    let namespace = item["metadata"]?["namespace"]
    guard namespace == .null || namespace == "" else { return item }
    return item.merging(["metadata": ["namespace": .null]])
  }

  /// Returns the errors that make a request impossible; the API server checks the rest.
  private static func faultsOf(_ item: JSONValue, _ text: ManifestText) -> [Diagnostic] {
    func fault(_ field: String, _ message: String) -> Diagnostic {
      diagnostic(text.file, text.line(of: field), keyPath: field, message)
    }
    guard case .object = item else {
      return [fault("", "is not a Kubernetes object: it needs apiVersion, kind, metadata.name")]
    }
    if isKustomization(item, file: text.file) {
      let advice =
        "save the output of `kubectl kustomize DIRECTORY`, and name that in spec.manifests"
      return [fault("", "Kubewright does not run kustomize: \(advice)")]
    }
    var faults: [Diagnostic] = []
    for field in ["apiVersion", "kind"] where !isWord(item[field]?.string ?? "") {
      faults.append(fault(field, item[field] == nil ? "is missing" : "is not valid"))
    }
    let metadata = item["metadata"]
    switch metadata?["name"] {
    case .string(let name)? where isPathSegment(name): break
    case .some: faults.append(fault("metadata.name", "is not a valid name"))
    case nil:
      faults.append(
        fault(
          "metadata.name",
          metadata?["generateName"] == nil
            ? "is missing" : "is missing; generateName is not supported"
        )
      )
    }
    if let namespace = metadata?["namespace"], !isPathSegment(namespace.string ?? "") {
      faults.append(fault("metadata.namespace", "is not a valid namespace"))
    }
    return faults
  }

  /// Whether the object is a kustomize Kustomization; Flux has a kind of the same name in another
  /// group.
  private static func isKustomization(_ item: JSONValue, file: String) -> Bool {
    if let version = item["apiVersion"]?.string {
      return version.hasPrefix("kustomize.config.k8s.io/")
    }
    let name = file.split(separator: "/").last ?? ""
    return ["kustomization.yaml", "kustomization.yml", "Kustomization"].contains(name)
  }

  /// `apps/v1`, `Deployment`.
  private static func isWord(_ text: String) -> Bool {
    !text.isEmpty && text.utf8.allSatisfy { $0.isNameByte || $0 == UInt8(ascii: "/") }
      && !text.hasPrefix("/") && !text.hasSuffix("/") && !text.contains("..")
  }

  /// Whether a name is valid in an API path; role and binding names may contain `:` and `@`.
  private static func isPathSegment(_ text: String) -> Bool {
    !text.isEmpty && text.utf8.count <= 253 && text != "." && text != ".."
      && text.utf8.allSatisfy { $0.isNameByte || ":@+=,~".utf8.contains($0) }
  }

  private static func diagnostic(
    _ file: String,
    _ line: Int,
    keyPath: String = "",
    _ message: String
  ) -> Diagnostic {
    Diagnostic(
      .error,
      at: SourcePosition(file: file, line: line, column: 1),
      keyPath: keyPath,
      message
    )
  }
}

extension UInt8 {
  fileprivate var isNameByte: Bool {
    (0x30...0x39).contains(self) || (0x41...0x5A).contains(self) || (0x61...0x7A).contains(self)
      || self == UInt8(ascii: "-") || self == UInt8(ascii: ".") || self == UInt8(ascii: "_")
  }
}
