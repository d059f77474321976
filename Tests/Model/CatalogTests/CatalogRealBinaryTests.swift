// SPDX-License-Identifier: Apache-2.0

import Catalog
import Platform
import TestSupport
import Testing
import Values

/// Compares the catalog with what real binaries say.
///
/// KUBEWRIGHT_PROGRAMS names a directory with the five server binaries of one release.
@Suite(.enabled(if: RealBinaries.directory != nil, "KUBEWRIGHT_PROGRAMS names no directory"))
struct CatalogRealBinaryTests {
  /// Flags of the published binaries that a build without cloud providers lacks.
  static let providerFlags: Set<String> = [
    "azure-container-registry-config", "cloud-provider-gce-l7lb-src-cidrs",
    "cloud-provider-gce-lb-src-cidrs",
  ]

  /// Each flag of `--help` is in the catalog, and each of the catalog in `--help` or, as help hides
  /// what is deprecated, at least not refused.
  @Test(arguments: KubernetesComponent.allCases)
  func flagsAreThoseOfTheBinary(binary: KubernetesComponent) throws {
    let binaries = try #require(RealBinaries.directory.map(RealBinaries.init(directory:)))
    let minor = try #require(binaries.minor(of: binary))
    let shown = binaries.shownFlags(of: binary)
    let known = Catalog.standard.flags(of: binary, at: minor)
    #expect(shown.subtracting(known).isEmpty, "not in the catalog at \(minor)")
    let refused = known.subtracting(shown).subtracting(Self.providerFlags)
      .filter { binaries.refuses($0, of: binary) }
    #expect(refused.isEmpty, "in the catalog at \(minor), but the program does not know them")
  }

  /// `--help` lists the gates in alpha and beta.
  @Test(arguments: KubernetesComponent.allCases)
  func theCatalogHasTheGatesOfTheBinary(binary: KubernetesComponent) throws {
    let binaries = try #require(RealBinaries.directory.map(RealBinaries.init(directory:)))
    let minor = try #require(binaries.minor(of: binary))
    guard SettingNames.featureGates.areComplete(at: minor) else { return }
    let shown = binaries.output(of: binary, ["--help"]).matches(of: /([A-Z]\w+)=true\|false/)
    #expect(shown.count > 50)
    #expect(
      Set(shown.map { String($0.1) }).subtracting(SettingNames.featureGates.all(at: minor)).isEmpty
    )
  }

  /// The kubelet accepts every gate of the catalog with each value that is not locked, and none of
  /// those that the minor has removed.
  @Test func theKubeletHasTheGatesOfTheCatalog() throws {
    let binaries = try #require(RealBinaries.directory.map(RealBinaries.init(directory:)))
    let minor = try #require(binaries.minor(of: .kubelet))
    let gates = SettingNames.featureGates
    guard gates.areComplete(at: minor) else { return }
    func answer(_ settings: [String]) -> String {
      // It sets the gates before it fails to read this file.
      let flags = ["--feature-gates=" + settings.joined(separator: ","), "--config=/dev/null/none"]
      return binaries.output(of: .kubelet, flags)
    }
    for value in [true, false] {
      let said = answer(
        gates.all(at: minor).map {
          "\($0)=\(Catalog.standard.lockedValue(ofGate: $0, at: minor) ?? value)"
        }
      )
      #expect(said.contains("/dev/null/none"), "\(said.prefix(1000))")
    }
    for gate in gates.all(at: Minor(1, minor.minor - 1)).subtracting(gates.all(at: minor)) {
      #expect(answer(["\(gate)=true"]).contains("unrecognized feature gate"), "\(gate)")
    }
  }

  /// The admission plugins that the API server lists are the catalog's, and so are the defaults.
  @Test func admissionPluginsAreThoseOfTheAPIServer() throws {
    let binaries = try #require(RealBinaries.directory.map(RealBinaries.init(directory:)))
    let minor = try #require(binaries.minor(of: .apiServer))
    // The help of the older --admission-control names this flag too.
    let help = binaries.output(of: .apiServer, ["--help"]).split(separator: "\n")
    let flag = "--enable-admission-plugins "
    let line = try #require(help.first { $0.drop(while: \.isWhitespace).hasPrefix(flag) })
    let defaults = try #require(line.names(after: "default enabled ones ("))
    let all = try #require(line.names(after: "Comma-delimited list of admission plugins: "))
    #expect(all == Catalog.standard.admissionPlugins(at: minor))
    #expect(defaults == Catalog.standard.defaultAdmissionPlugins(at: minor))
  }
}

/// A directory of server binaries, asked on the command line.
struct RealBinaries {
  static var directory: String? {
    getenv("KUBEWRIGHT_PROGRAMS").map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
  }

  let directory: String

  /// Standard output and error of a run; help is all that these runs do.
  func output(of binary: KubernetesComponent, _ arguments: [String]) -> String {
    let words = ["\(directory)/\(binary.rawValue)"] + arguments
    let bytes = (try? Command.shell(Shell.command(words)))?.output ?? []
    return String(decoding: bytes, as: UTF8.self)
  }

  /// From `Kubernetes v1.20.2`.
  func minor(of binary: KubernetesComponent) -> Minor? {
    output(of: binary, ["--version"]).split(whereSeparator: \.isWhitespace).lazy
      .compactMap { KubernetesVersion(String($0)) }.first?.minor
  }

  /// The flags that `--help` lists, with the dashes between words that every binary accepts.
  func shownFlags(of binary: KubernetesComponent) -> Set<String> {
    var flags: Set<String> = []
    for line in output(of: binary, ["--help"]).split(separator: "\n") {
      let words = line.split(whereSeparator: \.isWhitespace)
      // `-h, --help` and `-v, --v Level` have the short form first.
      guard line.hasPrefix("  "), let flag = words.prefix(2).first(where: { $0.hasPrefix("--") }),
        words[0].hasPrefix("-")
      else { continue }
      flags.insert(String(flag.dropFirst(2).map { $0 == "_" ? "-" : $0 }))
    }
    return flags
  }

  /// Whether the binary rejects the flag as unknown, which it does before it handles `--help`.
  func refuses(_ flag: String, of binary: KubernetesComponent) -> Bool {
    output(of: binary, ["--\(flag)=1", "--help"]).contains("unknown flag: --\(flag)")
  }
}

extension Substring {
  /// The names between `opening` and the end of its list, which are separated by commas.
  fileprivate func names(after opening: String) -> Set<String>? {
    guard let start = ranges(of: opening).first?.upperBound else { return nil }
    let list = self[start...].prefix { $0 != ")" && $0 != "." }
    return Set(list.split(separator: ",").map { String($0.drop { $0 == " " }) })
  }
}
