// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Essentials
import Manifests
import Platform
import Releases
import Spec
import Values

/// Runs the `helm` binary, only to fetch and to render: it never changes a cluster.
struct Helm: Sendable {
  let path: String

  /// The cluster information that is available to templates.
  enum Target: Sendable {
    /// Access to the live cluster through this kubeconfig, including Helm's `lookup`.
    case cluster(kubeconfig: Sensitive)
    /// No cluster: an assumed Kubernetes version, and API versions besides those that Helm knows.
    case assumed(KubernetesVersion, apiVersions: [String])
  }

  /// Downloads a chart's archive into `directory` with the user's Helm proxy settings and, if
  /// `login` is nil, the user's Helm credentials.
  /// - Throws: `Failure` (`artifact`).
  func pull(_ archive: ChartArchive, as login: ChartCredentials?, into directory: String)
    async throws
  {
    let repository = archive.repository
    let isLocal = ["oci://127.0.0.1:", "oci://localhost:"].contains(where: repository.hasPrefix)
    let plain: [String] = isLocal ? ["--plain-http"] : []
    let logins: PrivateDirectory? = login == nil ? nil : try PrivateDirectory()
    defer { withExtendedLifetime(logins) {} }
    let environment: [String: String?] = try logins.map(ChartCredentials.environment) ?? [:]
    func run(_ words: [String], input: String = "") async throws {
      let outcome = try await LocalCommand(
        [path] + words,
        environment: environment,
        directory: directory
      )
      .outcome(input: input)
      guard outcome.exitCode != 0 else { return }
      throw Failure(
        .artifact,
        "cannot fetch \(archive.title)",
        why: Redactor([login?.password].compactMap(\.self)).redact(Self.reason(outcome)),
        remedy: "check repository, login, chart and version in spec.charts; without access to the "
          + "repository, use a bundle, or name the chart's archive as `chart`"
      )
    }
    let source: [String]
    let access: [String]
    if repository.hasPrefix("oci://") {
      let host: Substring = repository.trimmingPrefix("oci://").prefix { $0 != "/" }
      source = plain + ["\(repository)/\(archive.name)"]
      access = ["registry", "login", String(host)] + plain
    } else {
      // With a login, use `repo add`, which reads the password from standard input. `pull --repo`
      // accepts it only as an argument, where `ps` would show it.
      source = login == nil ? ["--repo", repository, archive.name] : ["own/\(archive.name)"]
      access = ["repo", "add", "own", repository]
    }
    if let login {
      let user: [String] = ["--username=\(login.username)", "--password-stdin"]
      try await run(access + user, input: login.password.revealText())
    }
    try await run(["pull", "--version", archive.version, "--destination", directory] + source)
  }

  /// Returns the text of each template and of each file in `crds/`, by its path in the chart.
  /// - Throws: `Failure` (`invalidInput`) with Helm's message.
  func template(_ chart: Chart, as operation: Release.Operation, for target: Target) async throws
    -> [String: String]
  {
    let directory = try PrivateDirectory()
    defer { withExtendedLifetime(directory) {} }
    let output = "\(directory.path)/output"
    // With --output-dir, Helm accepts custom resources whose CRDs the chart has not installed yet.
    var words = [
      path, "template", chart.spec.name, chart.path, "--namespace", chart.spec.namespace,
      "--values", "-", "--include-crds", "--skip-tests", "--output-dir", output,
    ]
    if operation == .upgrade { words.append("--is-upgrade") }
    switch target {
    case .cluster(let kubeconfig):
      try directory.write(kubeconfig.revealText(), to: "\(directory.path)/kubeconfig")
      words.append("--dry-run=server")
    case .assumed(let version, let apiVersions):
      words += ["--kube-version", version.description] + apiVersions.map { "--api-versions=\($0)" }
    }
    // Before 4.3.0, Helm drops a last line without a line break if its length is a multiple of
    // 4096 bytes. Source: helm/helm#32506.
    let outcome = try await LocalCommand(words, environment: Self.isolated(in: directory.path))
      .outcome(input: String(decoding: chart.values.encoded, as: UTF8.self) + "\n")
    guard outcome.exitCode == 0 else {
      let reason = Redactor(chart.values.passwords).redact(Self.reason(outcome))
      let files = chart.spec.values.map(\.place).joined(separator: ", ")
      throw Failure(
        .invalidInput,
        "cannot render the chart \(chart.spec.name)",
        why: try await publicPart(of: reason, chart, operation, target),
        remedy: "correct the chart or its values" + (files.isEmpty ? "" : " in \(files)")
      )
    }
    var texts: [String: String] = [:]
    for name in try ChartDirectory.files(in: output) {
      texts[name] = String(decoding: try ChartDirectory.bytes("\(output)/\(name)"), as: UTF8.self)
    }
    return texts
  }

  /// Returns the part of Helm's error that cannot contain secrets.
  ///
  /// That is the whole message if rendering with placeholders instead of the decrypted values fails
  /// in the same way. Otherwise, it is only the source positions in the message.
  private func publicPart(
    of reason: String,
    _ chart: Chart,
    _ operation: Release.Operation,
    _ target: Target
  ) async throws -> String {
    guard let other = chart.withoutSecrets else { return reason }
    do { _ = try await template(other, as: operation, for: target) } catch let failure as Failure {
      if failure.why == reason { return reason }
    }
    let places = reason.matches(of: #/templates/[\w./-]+(?::\d+)*|at '/[\w./-]*'/#).map {
      String($0.output)
    }
    let hidden =
      "Helm's message is hidden, as it may quote a decrypted value; `helm template` shows it"
    return Redactor(chart.decrypted).redact((places.distinct + [hidden]).joined(separator: ": "))
  }

  /// Returns an environment that hides the user's cluster, plugins and proxy from Helm.
  private static func isolated(in directory: String) -> [String: String?] {
    var changes: [String: String?] = [:]
    for name in ProcessInfo.processInfo.environment.keys
    where name.hasPrefix("HELM_") || name.lowercased().hasSuffix("_proxy") {
      changes.updateValue(nil, forKey: name)
    }
    for name in ["HELM_CACHE_HOME", "HELM_CONFIG_HOME", "HELM_DATA_HOME", "KUBECACHEDIR"] {
      changes[name] = directory
    }
    changes["KUBECONFIG"] = "\(directory)/kubeconfig"
    return changes
  }

  /// Returns Helm's message without its warnings, and without advice about its own flags.
  private static func reason(_ outcome: LocalCommand.Outcome) -> String {
    let lines = outcome.error.split(separator: "\n")
      .filter { !$0.hasPrefix("level=") && !$0.hasPrefix("Use --debug") }
      .map { TerminalText.escape(String($0.trimmingPrefix("Error: "))) }
    return lines.isEmpty
      ? "helm exited with code \(outcome.exitCode)" : lines.joined(separator: "\n")
  }
}
