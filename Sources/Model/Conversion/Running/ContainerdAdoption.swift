// SPDX-License-Identifier: Apache-2.0

import Catalog
import Spec
import Values
import YAML

/// The settings of containerd, with other runtimes such as NVIDIA's, and its registries.
struct ContainerdAdoption {
  let component: RunningComponent
  let host: HostSpec
  let hostPath: SpecPath
  let minor: Minor

  fileprivate static let images: String = "io.containerd.cri.v1.images"
  private static let cri: String = "io.containerd.grpc.v1.cri"

  /// The leaf keys of the settings that Kubewright derives from the host or sets for all hosts.
  private static let ownKeys: String = """
    version root state imports restrict_oom_score_adj cni.bin_dir* cni.conf_dir \
    runc.options.SystemdCgroup io.containerd.internal.v1.opt.path
    """

  func convert(_ adoptionDraft: inout AdoptionDraft) {
    guard var config = component.config else { return }
    let authorities: [String: JSONValue] = takeAuthorities(from: &config, &adoptionDraft)
    let root: Source = adoptionDraft.document(component.name, ["config": config], on: host.name)
    let path: SpecPath = hostPath["runtime"]["containerd"]["config"]
    func walk(_ source: Source, _ keys: [String]) {
      for (key, value) in source.members {
        if keys == ["plugins", Self.cri, "registry"], key == "mirrors" || key == "configs" {
          continue
        }
        if value.members.isEmpty {
          convert(value, keys + [key], at: path, &adoptionDraft)
        } else {
          walk(value, keys + [key])
        }
      }
    }
    adoptionDraft.replace("io.containerd.internal.v1.opt path", of: component.name)
    if let source = root["config"] { walk(source, []) }
    adoptionDraft.draft.same(root["config"], as: [:])
    let registry: Source? = root["config"]?["plugins"]?[Self.cri]?["registry"]
    // Registries in the spec apply to all hosts, so a single host must not add one.
    let tables: [String: JSONValue] = (registry?.node.value.object ?? [:]).filter {
      $0.key != "config_path"
    }
    adoptionDraft.share(tables.merging(authorities) { $1 }, of: component.name, on: host.name)
    if let registry, RancherRegistries.recognizes(registry.node) {
      // k3s's registry file has the same format as these tables.
      RancherRegistries.convert(registry, into: &adoptionDraft.draft)
      adoptionDraft.secrets.formUnion(
        adoptionDraft.draft.files.keys.filter { $0.hasSuffix(".password") }
      )
    }
    let runtimes: JSONValue? = config["plugins"]?[Self.cri]?["containerd"]?["runtimes"]
    let named: [String] = (runtimes?.entries ?? []).compactMap {
      $0.value["base_runtime_spec"]?.string
    }
    for (file, text) in component.files.sorted(by: { $0.key < $1.key })
    where file.hasPrefix("/etc/containerd/certs.d/") || named.contains(file) {
      let wish: String = file.split(separator: "/").suffix(2).joined(separator: "-")
      FileAdoption(component: component, host: host, hostPath: hostPath).add(
        adoptionDraft.copy(wish, text),
        text,
        as: file,
        &adoptionDraft
      )
    }
  }

  /// Moves the registries' CAs into the spec, and returns their texts.
  private func takeAuthorities(from config: inout JSONValue, _ adoptionDraft: inout AdoptionDraft)
    -> [String:
    JSONValue]
  {
    var texts: [String: JSONValue] = [:]
    for (name, entry) in config["plugins"]?[Self.cri]?["registry"]?["configs"]?.entries ?? [] {
      guard let file = entry["tls"]?["ca_file"]?.string else { continue }
      guard let text = component.files[file] else {
        refuse("ca_file: \(file) (the file is missing)", &adoptionDraft)
        continue
      }
      let copy: String = adoptionDraft.copy("\(name)-ca.crt", text)
      if text.contains("PRIVATE KEY") { adoptionDraft.secrets.insert(copy) }
      let path: SpecPath = RegistryConverter.registry(name, in: &adoptionDraft.draft)
      adoptionDraft.draft.set(path["caFile"], .string(copy), .kept)
      adoptionDraft.replace("ca_file", of: component.name)
      texts["\(name).tls.ca_file"] = .string(text)
      config = Self.removing(
        ["plugins", Self.cri, "registry", "configs", name, "tls", "ca_file"],
        from: config
      )
    }
    return texts
  }

  /// Returns the tree without a setting, and without any tables that this leaves empty.
  private static func removing(_ keys: ArraySlice<String>, from tree: JSONValue) -> JSONValue {
    .ordered(
      tree.entries.compactMap { key, value -> JSONValue.Entry? in
        guard key == keys.first else { return (key, value) }
        let rest: JSONValue = removing(keys.dropFirst(), from: value)
        return rest.entries.isEmpty ? nil : (key, rest)
      }
    )
  }

  private func refuse(_ shown: String, _ adoptionDraft: inout AdoptionDraft) {
    adoptionDraft.refuse(shown, of: component.name, on: host.name)
  }

  private func convert(
    _ source: Source,
    _ keys: [String],
    at path: SpecPath,
    _ adoptionDraft: inout AdoptionDraft
  ) {
    let value: JSONValue = source.node.value
    let tails: [String] = keys.indices.map { keys[$0...].joined(separator: ".") }
    let isOwn: Bool = tails.contains {
      NamePatterns.matches($0, Self.ownKeys)
        && ($0.contains(".") || keys.count == 1 || $0.hasPrefix("restrict"))
    }
    let pause: String = Catalog.standard.fact(.pauseImage, at: minor)
    if isOwn || keys.last == "sandbox_image" && value == .string(pause) {
      adoptionDraft.replace(tails[max(0, tails.count - 1)], of: component.name)
    } else if keys.starts(with: ["plugins", Self.images]) {
      return adoptionDraft.draft.leaveOut(
        source,
        "version 2 of containerd's file, which Kubewright writes, lacks it"
      )
    } else if keys == OwnedContainerdSettings.registryDirectory {
      let directory: String = "/etc/containerd/certs.d"
      if value.string?.split(separator: ":").first != directory[...] {
        refuse("config_path: \(value.string ?? "") (move it to \(directory))", &adoptionDraft)
      }
      adoptionDraft.draft.set(keys.reduce(path) { $0[$1] }, .string(directory), from: source)
    } else if let advice = OwnedContainerdSettings.advice(for: keys) {
      refuse("\(keys.suffix(3).joined(separator: ".")) (\(advice))", &adoptionDraft)
    } else {
      adoptionDraft.offers["sandbox_image"] = "Kubewright's default: \(pause)"
      return adoptionDraft.draft.set(keys.reduce(path) { $0[$1] }, value, from: source)
    }
    adoptionDraft.settle(source)
  }
}

extension RunningComponent {
  /// Reads the output of `containerd config dump` and of `containerd config default`.
  ///
  /// Settings are renamed to configuration version 2, which every containerd reads.
  package init(containerd dump: String, defaults: String) {
    self.init("containerd")
    let usual: [[String]: JSONValue] = Dictionary(Self.settings(in: defaults)) { $1 }
    var settings: JSONValue = [:]
    for (keys, value) in Self.settings(in: dump) {
      let isZero: Bool =
        value == "" || value == [] || usual[keys] == nil && (value == 0 || value == false)
      // The default sandbox image depends on the containerd version, and Kubewright sets its own.
      let isAlwaysSet: Bool = keys.last == "sandbox_image"
      guard !isZero, value != usual[keys] || isAlwaysSet else { continue }
      settings = settings.merging(keys.reversed().reduce(value) { .object([$1: $0]) })
    }
    config = settings
  }

  /// containerd prints one table or one key per line.
  private static func settings(in text: String) -> [([String], JSONValue)] {
    func keys(_ text: Substring) -> [String] {
      text.matches(of: /"([^"]*)"|'([^']*)'|([\w-]+)/).map {
        String($0.output.1 ?? $0.output.2 ?? $0.output.3 ?? "")
      }
    }
    var table: [String] = []
    return text.split(separator: "\n").compactMap { written -> ([String], JSONValue)? in
      let line: Substring = written.drop { $0 == " " }
      if line.hasPrefix("[") { table = keys(line) }
      // The TOML values that containerd prints are also valid YAML.
      guard !line.hasPrefix("["), !line.hasPrefix("#"), let sign = line.firstRange(of: " = "),
        let value = try? YAMLReader.document(String(line[sign.upperBound...]), file: "")?.value
      else { return nil }
      return (ofVersion2(table + keys(line[..<sign.lowerBound])), value)
    }
  }

  /// Returns a setting's keys in configuration version 2; an image setting that containerd would
  /// not migrate back keeps its name.
  ///
  /// Source: containerd, `migrateConfig` in plugins/cri/images and plugins/cri/runtime.
  private static func ofVersion2(_ keys: [String]) -> [String] {
    guard keys.count > 2, keys[0] == "plugins", keys[1].hasPrefix("io.containerd.cri.v1.") else {
      return keys
    }
    let cri: [String] = ["plugins", "io.containerd.grpc.v1.cri"]
    let rest: [String] = Array(keys[2...])
    let moved: [String] = [
      "snapshotter", "disable_snapshot_annotations", "discard_unpacked_layers",
    ]
    if rest == ["pinned_images", "sandbox"] { return cri + ["sandbox_image"] }
    if moved.contains(rest[0]) { return cri + ["containerd"] + rest }
    let migrated: [String] = [
      "registry", "image_decryption", "max_concurrent_downloads", "image_pull_progress_timeout",
      "image_pull_with_sync_fs", "stats_collect_period",
    ]
    return keys[1] != ContainerdAdoption.images || migrated.contains(rest[0]) ? cri + rest : keys
  }
}
