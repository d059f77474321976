// swift-tools-version: 6.2
// SPDX-License-Identifier: Apache-2.0

import PackageDescription

// Targets are listed bottom-up. Each declares exactly the modules that it imports;
// scripts/check-imports.py enforces this. CONTRIBUTING.md says which layers are pure.

let argumentParser = Target.Dependency.product(
  name: "ArgumentParser",
  package: "swift-argument-parser"
)
let asyncHTTPClient = Target.Dependency.product(
  name: "AsyncHTTPClient",
  package: "async-http-client"
)
let crypto = Target.Dependency.product(name: "Crypto", package: "swift-crypto")
let cryptoExtras = Target.Dependency.product(name: "_CryptoExtras", package: "swift-crypto")
let nioCore = Target.Dependency.product(name: "NIOCore", package: "swift-nio")
let nioHTTP1 = Target.Dependency.product(name: "NIOHTTP1", package: "swift-nio")
let nioHTTPCompression = Target.Dependency.product(
  name: "NIOHTTPCompression",
  package: "swift-nio-extras"
)
let nioPosix = Target.Dependency.product(name: "NIOPosix", package: "swift-nio")
let nioSSL = Target.Dependency.product(name: "NIOSSL", package: "swift-nio-ssl")
let subprocess = Target.Dependency.product(name: "Subprocess", package: "swift-subprocess")
let swiftASN1 = Target.Dependency.product(name: "SwiftASN1", package: "swift-asn1")
let system = Target.Dependency.product(name: "SystemPackage", package: "swift-system")
let tomlKit = Target.Dependency.product(name: "TOMLKit", package: "TOMLKit")
let x509 = Target.Dependency.product(name: "X509", package: "swift-certificates")
let yams = Target.Dependency.product(name: "Yams", package: "Yams")

let package = Package(
  name: "kubewright",
  platforms: [.macOS(.v15)],
  products: [.executable(name: "kubewright", targets: ["kubewright"])],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
    .package(url: "https://github.com/apple/swift-asn1", from: "1.7.4"),
    .package(url: "https://github.com/apple/swift-certificates", from: "1.21.1"),
    .package(url: "https://github.com/apple/swift-crypto", from: "4.5.2"),
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
    .package(url: "https://github.com/apple/swift-nio-extras", from: "1.35.2"),
    .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
    .package(url: "https://github.com/apple/swift-system", from: "1.8.1"),
    .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
    .package(url: "https://github.com/LebJe/TOMLKit", from: "0.6.0"),
    .package(url: "https://github.com/swift-server/async-http-client", from: "1.37.0"),
    .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.2"),
  ],
  targets: [
    .plugin(name: "Embed", capability: .buildTool()),
    // The part of Foundation that a static binary can afford, under one name on every system.
    .target(name: "Essentials"),
    // Addresses, versions, digests, quoting, diagnostics: parsed once, then typed.
    .target(name: "Values", dependencies: ["Essentials", crypto]),
    // The C library under one name on every system; atomic files, locks, local commands.
    .target(name: "Platform", dependencies: ["Essentials", "Values", subprocess, system]),
    // Facts that depend on the Kubernetes version, each with its source.
    .target(name: "Catalog", dependencies: ["Values"], plugins: ["Embed"]),
    // YAML documents with the position of each part, over libyaml.
    .target(name: "YAML", dependencies: ["Essentials", "Values", yams]),
    // Reads, orders and compares Kubernetes manifests.
    .target(name: "Manifests", dependencies: ["Essentials", "Values", "YAML", crypto]),
    // The user's cluster.yaml: decoded and validated whole, with positions.
    .target(
      name: "Spec",
      dependencies: ["Essentials", "Values", "Catalog", "YAML"],
      plugins: ["Embed"]
    ),
    // Rendered charts: their objects, hooks, order and records.
    .target(name: "Releases", dependencies: ["Essentials", "Values", "Manifests", "Spec"]),
    // Converts the configuration files of other installers to a spec.
    .target(name: "Conversion", dependencies: ["Values", "Catalog", "YAML", "Spec"]),
    // The facts that a probe collects on a host.
    .target(name: "Facts", dependencies: ["Values"], plugins: ["Embed"]),
    // Diagnoses on a host why it fails to join an EKS cluster, and suggests a fix.
    .target(
      name: "EKSDiagnosis",
      dependencies: ["Values", "Findings"],
      plugins: ["Embed"]
    ),
    // CAs, leaf certificates, kubeconfigs, service account and encryption keys.
    .target(
      name: "PKI",
      dependencies: [
        "Essentials", "Values", "Platform", "Spec", crypto, cryptoExtras, swiftASN1, x509,
      ]
    ),
    // Host resource types: how each is observed, converged, removed and described.
    .target(
      name: "Resources",
      dependencies: ["Values"],
      plugins: ["Embed"]
    ),
    // Each part of a cluster as a pure function from its context to resources.
    .target(
      name: "Components",
      dependencies: [
        "Essentials", "Values", "Manifests", "Spec", "Catalog", "Facts", "PKI", "Resources", crypto,
      ],
      plugins: ["Embed"]
    ),
    // Cluster add-ons: DNS, metrics, storage.
    .target(
      name: "Addons",
      dependencies: ["Essentials", "Values", "Catalog", "Manifests", "Spec", "PKI", "YAML"]
    ),
    // Plans from desired and observed state: stages, health checks, host order, diffs.
    .target(
      name: "Planner",
      dependencies: [
        "Essentials", "Values", "Manifests", "Catalog", "Spec", "Facts", "PKI", "Resources",
        "Components",
      ]
    ),
    // Plans changes to API objects and nodes from their desired and live state.
    .target(
      name: "Objects",
      dependencies: [
        "Values", "Addons", "Catalog", "Components", "Facts", "Manifests", "PKI", "Planner",
        "Releases", "Resources", "Spec",
      ]
    ),
    // Diagnostic rules that turn evidence about a cluster into findings.
    .target(
      name: "Findings",
      dependencies: ["Essentials", "Values", "Manifests", "Spec", "Facts", "PKI", "Components"],
      plugins: ["Embed"]
    ),
    // The HTTPS trust store, and explanations for rejected server certificates.
    .target(
      name: "TLS",
      dependencies: [
        "Essentials", "Values", "Platform", nioCore, nioPosix, nioSSL, swiftASN1, x509,
      ]
    ),
    // Lists, downloads, builds and caches the binaries that a cluster needs.
    .target(
      name: "Artifacts",
      dependencies: ["Essentials", "Values", "Platform", "Catalog", "TLS", crypto, system],
      plugins: ["Embed"]
    ),
    // Runs scripts on hosts, over OpenSSH or locally.
    .target(
      name: "Transport",
      dependencies: ["Essentials", "Values", "Platform", subprocess, system]
    ),
    // The Kubernetes API and etcd's, over HTTPS with client certificates.
    .target(
      name: "ClusterAPI",
      dependencies: [
        "Essentials", "Values", "Manifests", "TLS", asyncHTTPClient, nioCore, nioHTTP1,
        nioHTTPCompression,
        nioPosix, nioSSL,
      ]
    ),
    .systemLibrary(name: "CZlib"),
    // Passphrase-encrypted files and etcd snapshots.
    .target(
      name: "BackupFiles",
      dependencies: ["CZlib", "Essentials", "Values", "Platform", crypto, cryptoExtras, system]
    ),
    // Helm charts: fetched, rendered by Helm, and turned into objects and hooks.
    .target(
      name: "Charts",
      dependencies: [
        "Essentials", "Values", "Platform", "Catalog", "YAML", "Manifests", "Spec", "Artifacts",
        "ClusterAPI",
        "BackupFiles", "Releases",
      ]
    ),
    // The AWS APIs that a node needs: instance metadata, credentials, signing, EKS, EC2, STS.
    .target(
      name: "AWS",
      dependencies: [
        "Essentials", "Values", "Facts", "Platform", "TLS", asyncHTTPClient, crypto, nioCore,
        nioHTTP1, nioPosix,
        nioSSL,
      ],
      plugins: ["Embed"]
    ),
    // Runs a plan over many hosts: lock, journal, deadlines, progress.
    .target(
      name: "Engine",
      dependencies: [
        "Essentials", "Values", "Manifests", "Spec", "Facts", "PKI", "Resources", "Components",
        "Planner",
        "Artifacts", "Transport", "TLS", "ClusterAPI", "AWS", "Catalog", "EKSDiagnosis", "Platform",
        "Charts", "Findings", "Releases", "Objects",
      ],
      plugins: ["Embed"]
    ),
    // Functional checks against the running cluster.
    .target(
      name: "Verify",
      dependencies: [
        "Essentials", "Values", "Manifests", "Spec", "Facts", "Components", "PKI", "Transport",
        "ClusterAPI",
        "Engine", "YAML",
      ],
      plugins: ["Embed"]
    ),
    // Cluster operations, independent of the command line: apply, verify, reset.
    .target(
      name: "Operations",
      dependencies: [
        "Essentials", "Values", "Catalog", "Manifests", "Spec", "PKI", "Facts", "Resources",
        "Components",
        "Planner", "Artifacts", "Transport", "ClusterAPI", "Engine", "Platform", "Verify",
        "BackupFiles", "YAML", "Addons", "Charts", "Conversion", "Findings", "Releases", system,
      ]
    ),
    // Collects host logs and support bundles, with secrets redacted.
    .target(
      name: "SupportBundle",
      dependencies: [
        "Essentials", "Values", "Platform", "YAML", "Spec", "Facts", "Planner", "Transport",
        "ClusterAPI",
        "Engine", "Verify", "Operations", "Findings",
      ],
      plugins: ["Embed"]
    ),
    // The state of a cluster as a web page, and as metrics.
    .target(
      name: "Report",
      dependencies: ["Values", "Catalog", "ClusterAPI", "Operations", "Findings", "Verify"],
      plugins: ["Embed"]
    ),
    // Runs disposable test hosts on one machine, from a topology file.
    .target(
      name: "Lab",
      dependencies: ["Essentials", "Values", "Platform", "Artifacts", "YAML", "Spec"],
      plugins: ["Embed"]
    ),
    // Embeds the commit for `kubewright version`: Swift has no build-time constants.
    .target(
      name: "Revision",
      cSettings: [
        .define("KUBEWRIGHT_COMMIT", to: "\"\(Context.environment["KUBEWRIGHT_COMMIT"] ?? "")\"")
      ]
    ),
    // The command line, with one file for each command.
    .target(
      name: "Commands",
      dependencies: [
        "Essentials", "Values", "Spec", "Catalog", "Facts", "PKI", "Components", "Planner",
        "Artifacts", "Resources",
        "ClusterAPI", "AWS", "Transport", "Engine", "Verify", "Operations", "Lab", "Report",
        "Revision", "Platform", "Conversion", "SupportBundle", "Findings", argumentParser, system,
      ]
    ),
    .executableTarget(
      name: "kubewright",
      dependencies: [
        .target(name: "CNameService", condition: .when(platforms: [.linux])), "Commands",
        "Platform", argumentParser,
      ]
    ),
    // Configures glibc's name resolution, which a static binary must do itself.
    .systemLibrary(name: "CNameService"),
    // Benchmarks the load that a thousand hosts put on the operator's machine.
    .executableTarget(
      name: "scale",
      dependencies: [
        "Essentials", "Values", "Platform", "Spec", "Facts", "PKI", "Resources", "Components",
        "Planner",
      ],
      path: "benchmarks/Scale"
    ),

    .target(
      name: "TestSupport",
      dependencies: ["Essentials", "Values", "Platform", "Resources", "Transport", subprocess],
      path: "Tests/TestSupport"
    ),
    // Test prerequisites. Not in TestSupport, because `simulate` must not link Swift Testing.
    .target(name: "TestTraits", dependencies: ["Essentials"], path: "Tests/TestTraits"),
    // In-memory hosts on which the real operations run, to test changes to running clusters.
    .target(
      name: "Simulation",
      dependencies: [
        "Essentials", "Values", "Platform", "Catalog", "Spec", "Facts", "PKI", "Resources",
        "Components",
        "Artifacts", "Transport", "ClusterAPI", "Charts", "Engine", "Operations", "Planner",
        "BackupFiles", "Releases", "Findings", "TestSupport",
      ],
      path: "Tests/Simulation"
    ),
    .executableTarget(
      name: "simulate",
      dependencies: ["Essentials", "Platform", "Simulation"],
      path: "Tests/Simulate"
    ),
    .testTarget(
      name: "SimulationTests",
      dependencies: ["Essentials", "Values", "Spec", "PKI", "Simulation", "TestTraits"]
    ),

    .testTarget(
      name: "ReportTests",
      dependencies: ["Values", "Catalog", "Operations", "Report", "Findings"]
    ),
    .testTarget(
      name: "FindingsTests",
      dependencies: [
        "Essentials", "Values", "Manifests", "Spec", "Facts", "PKI", "Findings", "TestSupport",
        "TestTraits",
      ]
    ),
    .testTarget(
      name: "SupportBundleTests",
      dependencies: [
        "Essentials", "Values", "Planner", "Engine", "SupportBundle", "TestSupport", "TestTraits",
      ]
    ),
    .testTarget(
      name: "ValuesTests",
      dependencies: ["Essentials", "Values", "TestSupport", "TestTraits"]
    ),
    .testTarget(
      name: "PlatformTests",
      dependencies: ["Essentials", "Values", "Platform", "TestSupport", "TestTraits"]
    ),
    .testTarget(name: "YAMLTests", dependencies: ["Values", "YAML", "TestSupport"]),
    .testTarget(
      name: "ManifestsTests",
      dependencies: ["Essentials", "Values", "Manifests", "TestSupport"]
    ),
    .testTarget(
      name: "AddonsTests",
      dependencies: ["Values", "Catalog", "Manifests", "Spec", "PKI", "Addons"]
    ),
    .testTarget(
      name: "SpecTests",
      dependencies: [
        "Essentials", "Values", "YAML", "Catalog", "Spec", "TestSupport", "TestTraits",
      ]
    ),
    .testTarget(name: "ReleasesTests", dependencies: ["Values", "Manifests", "Releases", "Spec"]),
    .testTarget(name: "ConversionTests", dependencies: ["Values", "YAML", "Spec", "Conversion"]),
    .testTarget(
      name: "CatalogTests",
      dependencies: ["Values", "Platform", "Catalog", "TestSupport"]
    ),
    .testTarget(
      name: "FactsTests",
      dependencies: ["Values", "Facts", "TestSupport", "TestTraits"]
    ),
    .testTarget(
      name: "EKSDiagnosisTests",
      dependencies: ["Values", "Facts", "EKSDiagnosis", "TestSupport", "TestTraits"]
    ),
    .testTarget(
      name: "PKITests",
      dependencies: [
        "Essentials", "Values", "Platform", "Spec", "PKI", "TestSupport", "TestTraits", subprocess,
      ]
    ),
    .testTarget(
      name: "ResourcesTests",
      dependencies: [
        "Essentials", "Values", "Platform", "Facts", "Resources", "TestSupport", "TestTraits",
      ],
      exclude: ["Goldens"]
    ),
    .testTarget(
      name: "ComponentsTests",
      dependencies: [
        "Essentials", "Values", "Platform", "Spec", "Catalog", "Facts", "PKI", "Resources",
        "Components",
        "YAML", "TestSupport", "TestTraits", tomlKit,
      ],
      exclude: ["Goldens"]
    ),
    .testTarget(
      name: "PlannerTests",
      dependencies: [
        "Essentials", "Values", "Manifests", "Spec", "Facts", "Resources", "Components", "Planner",
        "TestSupport",
        "TestTraits",
      ]
    ),
    .testTarget(
      name: "ObjectsTests",
      dependencies: [
        "Values", "Facts", "Manifests", "Objects", "Planner", "Releases", "Resources", "Spec",
        "TestSupport",
      ]
    ),
    .testTarget(
      name: "TLSTests",
      dependencies: ["Values", "TLS", "TestSupport", "TestTraits", nioSSL]
    ),
    .testTarget(
      name: "ArtifactsTests",
      dependencies: [
        "Essentials", "Values", "Platform", "Catalog", "Artifacts", "TestSupport", "TestTraits",
      ]
    ),
    .testTarget(
      name: "TransportTests",
      dependencies: ["Essentials", "Values", "Platform", "Transport", "TestSupport", "TestTraits"]
    ),
    .testTarget(
      name: "ClusterAPITests",
      dependencies: [
        "Essentials", "Values", "ClusterAPI", "TestSupport", "TestTraits", "Manifests",
      ]
    ),
    .testTarget(
      name: "ChartsTests",
      dependencies: ["Values", "Manifests", "Spec", "Charts", "Releases", "TestSupport"]
    ),
    .testTarget(
      name: "AWSTests",
      dependencies: [
        "Essentials", "Values", "Platform", "Facts", "EKSDiagnosis", "TLS", "AWS", "TestSupport",
        "TestTraits",
      ],
      exclude: ["aws_commands.py"]
    ),
    .testTarget(
      name: "BackupFilesTests",
      dependencies: [
        "Essentials", "Values", "Platform", "BackupFiles", "TestSupport", "TestTraits",
      ]
    ),
    .testTarget(
      name: "FuzzTests",
      dependencies: [
        "Essentials", "Values", "Platform", "YAML", "Manifests", "Facts", "EKSDiagnosis",
        "Resources",
        "Artifacts",
        "AWS", "BackupFiles", "TestSupport", "TestTraits",
      ],
      resources: [.embedInCode("references.py")]
    ),
    .testTarget(
      name: "EngineTests",
      dependencies: [
        "Essentials", "Values", "Platform", "Spec", "Facts", "PKI", "Resources", "Components",
        "Planner",
        "Artifacts", "Transport", "ClusterAPI", "AWS", "Engine", "Manifests", "Catalog", "Charts",
        "Findings", "TestSupport", "TestTraits", "Releases", "Objects",
      ]
    ),
    .testTarget(
      name: "VerifyTests",
      dependencies: [
        "Essentials", "Values", "Manifests", "Spec", "PKI", "Components", "Transport", "ClusterAPI",
        "Engine",
        "Verify",
        "Facts", "TestSupport", "TestTraits",
      ]
    ),
    .testTarget(
      name: "OperationsTests",
      dependencies: [
        "Essentials", "Values", "Spec", "Facts", "PKI", "Artifacts", "BackupFiles", "Transport",
        "Engine",
        "Operations", "Components", "Planner", "TestSupport", "TestTraits", "Conversion",
        "Platform", "Findings", "Manifests",
      ]
    ),
    .testTarget(
      name: "LabTests",
      dependencies: ["Values", "Platform", "Lab", "TestSupport", "TestTraits"]
    ),
    .testTarget(
      name: "CommandsTests",
      dependencies: [
        "Essentials", "Values", "Platform", "Spec", "Facts", "Verify", "Operations", "Commands",
        "TestSupport",
        "TestTraits", "Resources",
        "Transport", "Engine", "Planner", "kubewright", argumentParser, subprocess,
      ]
    ),
  ]
)

// The directories of Sources and of Tests, bottom-up.
let layers: KeyValuePairs<String, [String]> = [
  "Base": ["Essentials", "Values", "Platform", "YAML"],
  "Model": ["Catalog", "Manifests", "Spec", "Releases", "Conversion", "Facts", "PKI"],
  "Plan": ["Resources", "Components", "Addons", "Planner", "Objects", "Findings", "EKSDiagnosis"],
  "Clients": [
    "TLS", "Artifacts", "Transport", "ClusterAPI", "CZlib", "BackupFiles", "Charts", "AWS",
  ],
  "Run": ["Engine", "Verify", "Operations", "SupportBundle", "Report", "Lab"],
  "CLI": ["Revision", "CNameService", "Commands", "kubewright"],
]

// `scripts/test --only` names test targets, such as `Planner,Spec`. Everything that they do not
// depend on is left out.
if let only = Context.environment["KUBEWRIGHT_ONLY"], !only.isEmpty {
  var needed = Set(only.split(separator: ",").map { "\($0)Tests" } + ["Embed"])
  var count = 0
  while count != needed.count {
    count = needed.count
    for target in package.targets where needed.contains(target.name) {
      for dependency in target.dependencies {
        switch dependency {
        case .byNameItem(let name, _), .targetItem(let name, _): needed.insert(name)
        default: continue
        }
      }
    }
  }
  package.targets.removeAll { !needed.contains($0.name) }
  package.products.removeAll { !needed.contains($0.name) }
}

for (directory, names) in layers {
  for target in package.targets
  where names.contains(where: { target.name == $0 || target.name == "\($0)Tests" }) {
    target.path = "\(target.isTest ? "Tests" : "Sources")/\(directory)/\(target.name)"
  }
}

for target in package.targets where target.type != .system && target.type != .plugin {
  target.swiftSettings = [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
  ]
  // Only our checks set this: a warning of a newer compiler must not stop a user's build.
  if Context.environment["KUBEWRIGHT_WARNINGS"] == "error" {
    target.swiftSettings?.append(.treatAllWarnings(as: .error))
  }
  // scripts/test builds without an index, but on Linux SwiftPM needs an index of the tests.
  if target.isTest, let index = Context.environment["KUBEWRIGHT_TEST_INDEX"] {
    target.swiftSettings?.append(
      .unsafeFlags(["-index-store-path", index, "-index-ignore-system-modules"])
    )
  }
}
