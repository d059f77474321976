// SPDX-License-Identifier: Apache-2.0

import Platform
import Values

/// Generates the OpenAPI definitions, which the API server needs and older source trees lack.
///
/// Source: build/root/Makefile.generated_files of Kubernetes 1.20, target `gen_openapi`.
struct OpenAPIGenerator: Sendable {
  /// The generator's directory in a source tree.
  enum Command: String, Sendable, CaseIterable {
    /// From 1.12 on.
    case kubeOpenAPI = "vendor/k8s.io/kube-openapi/cmd/openapi-gen"
    case codeGenerator = "vendor/k8s.io/code-generator/cmd/openapi-gen"

    /// Returns the flags that keep violations of the API's rules from failing the generator; the
    /// older one has no such rules.
    func reportFlags(in directory: String) -> [String] {
      self == .kubeOpenAPI ? ["-r", "\(directory)/violations.report"] : []
    }
  }

  let tree: SourceTree
  let command: Command
  let go: GoToolchain
  /// The directory for the generated file; the source tree is not changed.
  let output: String

  /// The file's path in the source tree.
  static let path = "pkg/generated/openapi/zz_generated.openapi.go"
  private static let package = "k8s.io/kubernetes/pkg/generated/openapi"
  private static let tag = Array("+k8s:openapi-gen=".utf8)
  /// Generators and examples, which are not part of the server.
  private static let excluded: Set<String> = [
    "vendor/k8s.io/code-generator", "vendor/k8s.io/sample-apiserver", "vendor/k8s.io/kube-openapi",
    "vendor/k8s.io/gengo",
  ]

  private var generated: String { "\(output)/\(Self.package)/zz_generated.openapi.go" }

  /// Generates the file, and returns the replacements for Go's overlay.
  func replacements() async throws -> [String: String] {
    let packages = taggedPackages()
    let generator = "\(output)/openapi-gen"
    try Files.makeDirectory(output)
    let environment = go.environment(for: nil, tree: tree)
    _ = try await Tool.output(
      "go",
      ["build", "-o", generator, "k8s.io/kubernetes/\(command.rawValue)"],
      environment: environment,
      directory: tree.directoryInGoPath,
      purpose: "building the OpenAPI generator"
    )
    let root = try await Tool.output(
      "go",
      ["env", "GOROOT"],
      environment: environment,
      purpose: "asking Go for GOROOT"
    ).trimmed
    _ = try await Tool.output(
      generator,
      [
        "--logtostderr", "-i", packages.joined(separator: ","), "-p", Self.package,
        "-O", "zz_generated.openapi", "-h",
        "\(tree.directory)/hack/boilerplate/boilerplate.generatego.txt", "--output-base", output,
      ] + command.reportFlags(in: output),
      environment: environment.merging(["GOROOT": root]) { $1 },
      directory: tree.directoryInGoPath,
      purpose: "generating the OpenAPI definitions"
    )
    return ["\(tree.directoryInGoPath)/\(Self.path)": generated]
  }

  /// Returns the sorted packages whose files have the generator's tag.
  private func taggedPackages() -> [String] {
    var packages: Set<String> = []
    for root in ["cmd", "pkg", "plugin"] { collect(root, into: &packages) }
    for name in Files.names(in: "\(tree.directory)/vendor/k8s.io") {
      collect("vendor/k8s.io/\(name)", into: &packages)
    }
    return packages.sorted().map { "k8s.io/kubernetes/\($0)" }
  }

  private func collect(_ directory: String, into packages: inout Set<String>) {
    guard !Self.excluded.contains(directory), !directory.hasSuffix("/testdata") else { return }
    for name in Files.names(in: "\(tree.directory)/\(directory)") {
      let path = "\(tree.directory)/\(directory)/\(name)"
      if FileStatus(of: path) == nil {
        // The entry is a directory. Links are skipped, because they lead back into the tree.
        if !Files.isLink(path) { collect("\(directory)/\(name)", into: &packages) }
      } else if name.hasSuffix(".go"), !name.hasSuffix("_test.go"), !packages.contains(directory),
        let bytes = try? Files.read(path), bytes.contains(Self.tag)
      {
        packages.insert(directory)
      }
    }
  }
}
