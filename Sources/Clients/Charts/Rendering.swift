// SPDX-License-Identifier: Apache-2.0

import Manifests
import Spec
import Values

/// Reads what Helm has rendered.
enum Rendering {
  /// Returns the objects of two renderings, each of which maps paths in the chart to rendered text.
  /// - Throws: `Failures` (`invalidInput`) for invalid objects, and for those without a fixed name.
  static func objects(
    _ first: [String: String],
    _ second: [String: String],
    of chart: ChartSpec,
    isSecret: Bool = false
  )
    throws -> [GeneratedValues.Versions]
  {
    var faults: [Failure] = []
    func read(_ text: String, _ path: String) -> [APIObject] {
      let found = ManifestReader.read(text: text, file: "rendered \(path)")
      faults += found.faults.map {
        Failure(.invalidInput, (isSecret ? $0.withoutContent : $0).description)
      }
      return found.objects.map { object in
        var object = object
        object.content = withoutStringData(object)
        object.reason = "From \(path) of the chart \(chart.name)."
        return object
      }
    }
    var pairs: [GeneratedValues.Versions] = []
    for (path, text) in first.sorted(by: { $0.key < $1.key }) {
      let objects = read(text, path)
      let others =
        second[path] == text || !faults.isEmpty ? objects : read(second[path] ?? "", path)
      for (index, object) in objects.enumerated() {
        let other = index < others.count ? others[index] : nil
        if let other, other.kind == object.kind, other.name == object.name {
          pairs.append(GeneratedValues.Versions(first: object, second: other.content))
        } else if !object.hookEvents.isEmpty {
          pairs.append(GeneratedValues.Versions(first: object, second: object.content))
        } else {
          var fault = object.failure(
            "has a random name",
            why: "every `kubewright up` would replace it",
            field: "metadata.name"
          )
          fault.remedy = "choose values of the chart \(chart.name) that give it a fixed name"
          faults.append(fault)
        }
      }
    }
    guard faults.isEmpty else { throw Failures(faults) }
    return pairs
  }

  /// Returns a Secret with `stringData` moved into `data`, as the API server stores it, so that it
  /// can be compared with the live Secret.
  ///
  /// A key without a value becomes an empty string.
  private static func withoutStringData(_ object: APIObject) -> JSONValue {
    guard object.kind == "Secret", let texts = object.content["stringData"]?.object,
      texts.values.allSatisfy({ $0.string != nil || $0 == .null })
    else { return object.content }
    let data = texts.mapValues { JSONValue.string(($0.string ?? "").base64) }
    return object.content.merging(["stringData": .null, "data": .object(data)])
  }
}
