// SPDX-License-Identifier: Apache-2.0

import Catalog
import Facts
import Resources
import Spec
import Values

/// The container runtime Docker Engine: the host's own, or that of the distribution, with the
/// kubelet's cgroup driver.
///
/// Newer kubelets need cri-dockerd in addition.
package enum Docker: Component {
  package static let name = "docker"

  package static func resources(_ context: HostContext) throws -> [StagedResource] {
    guard context.isWorker, context.host.runtime.engine == .docker else { return [] }
    let package = try package(context)
    let settings = settings(context)
    let configuration =
      try (settings.map { [directory, Resource.file($0)] } ?? []) + HTTPProxy.runtimeFiles(context)
    let authorities = context.registryAuthorities(in: Layout.dockerAuthorities)
    let delivered = try PreloadedImages(context, engine: name)
    let driver = try usesShim(context) ? shimDirectory : CRIDockerd.resources(context)
    return (package + client(context) + delivered.archives).staged(.prepare)
      + (configuration + authorities + olderClients(context) + [
        .unit(
          Unit(
            name: "docker.service",
            dependsOn: (package + configuration).dependencies,
            rereads: [settings].compactMap(\.self),
            reason: "Docker runs, now and after a reboot."
          )
        )
      ] + delivered.first).staged(.workers) + driver
  }

  /// Whether the kubelet uses Docker directly.
  static func usesShim(_ context: HostContext) -> Bool {
    Catalog.standard.has(.dockershim, at: context.minor)
  }

  /// - Throws: `Failure` (`preflight`) if there is neither Docker nor a package manager.
  private static func package(_ context: HostContext) throws -> [Resource] {
    guard let manager = context.packageManager else {
      guard context.facts.tools["dockerd"] != nil || context.facts.tools["docker"] != nil else {
        throw Failure(
          .preflight,
          host: context.host.name,
          "has no docker, and no package manager to install it with",
          remedy: "install Docker Engine on the host, or choose another runtime.engine"
        )
      }
      return []
    }
    return [
      .package(
        Package(
          name: manager == .apt ? "docker.io" : "docker",
          manager: manager.rawValue,
          binary: "dockerd",
          reason: "Runs containers; Docker's own packages work too."
        )
      )
    ]
  }

  /// Returns the package with the command `docker`, which docker.io only recommends from Debian 13 on.
  private static func client(_ context: HostContext) -> [Resource] {
    guard context.packageManager == .apt else { return [] }
    var package = Package(
      name: "docker-cli",
      manager: PackageManager.apt.rawValue,
      binary: "docker",
      reason: "The command `docker`, unless Docker's own package brings it."
    )
    package.isFallback = true
    return [.package(package)]
  }

  /// Lets Docker 29 and later accept the clients in kubelets, which ask for version 1.40 of its API
  /// or an older one.
  ///
  /// No unit depends on the file, because a restart of Docker may end all pods. Docker reads it at
  /// its next start, such as after an update.
  private static func olderClients(_ context: HostContext) -> [Resource] {
    guard !context.isEOS else { return [] }
    return [
      .file(
        File(
          path: "\(UnitFile.directory)/docker.service.d/80-kubewright.conf",
          text: """
            # Written by kubewright.
            [Service]
            Environment=DOCKER_MIN_API_VERSION=1.24

            """,
          reason: "Docker 29 refuses older kubelets without it."
        )
      )
    ]
  }

  private static let directory = Resource.directory(
    Directory(path: "/etc/docker", reason: "Docker's configuration.")
  )

  /// Returns Docker's settings; nil if the user has a configuration file, which is left unchanged.
  ///
  /// The kubelet then uses the cgroup driver from that file.
  private static func settings(_ context: HostContext) -> File? {
    guard context.facts.foreignDockerDriver == nil else { return nil }
    // A switch keeps its logs in memory.
    let logs: JSONValue =
      context.isEOS ? ["max-size": "1m", "max-file": "2"] : ["max-size": "10m", "max-file": "3"]
    let fixed: [JSONValue.Entry] = [
      ("exec-opts", [.string("native.cgroupdriver=\(CgroupDriver(context.facts).rawValue)")]),
      ("log-driver", "json-file"), ("log-opts", logs),
    ]
    var file = File(
      path: Layout.dockerConfig,
      text: JSONValue.ordered(fixed + reloaded(context.cluster)).json,
      reason: "Gives Docker and the kubelet the same cgroup driver, and limits the size of logs."
    )
    // Only the fixed settings need a restart; Docker reloads live-restore and the registries.
    // Without live-restore, a restart or a package update of Docker stops all containers.
    file.readAtStart = Array(JSONValue.ordered(fixed).json.utf8)
    return file
  }

  /// Returns the settings that Docker rereads on a reload.
  ///
  /// All keys are always written, because Docker keeps the old value of a missing key.
  private static func reloaded(_ cluster: ClusterSpec) -> [JSONValue.Entry] {
    func scheme(_ name: String) -> RegistryProtocol {
      cluster.registry(named: name)?.protocol ?? .https
    }
    let mirrors = cluster.registries.flatMap { registry in
      registry.mirrors.filter { cluster.reasonDockerIgnores($0, of: registry) == nil }
    }
    return [
      ("live-restore", true),
      (
        "registry-mirrors",
        .strings(mirrors.map { "\(scheme($0.registry).rawValue)://\($0.registry)" })
      ),
      (
        "insecure-registries",
        .strings(cluster.registries.filter { $0.protocol == .http }.map(\.name))
      ),
    ]
  }

  private static let shimDirectory = [
    StagedResource(
      .prepare,
      .directory(
        Directory(
          path: Layout.dockershim,
          ownsContents: true,
          reason: "The kubelet's records of its pods in Docker."
        )
      )
    )
  ]
}

/// cri-dockerd, which connects newer kubelets to Docker.
enum CRIDockerd {
  static let unit = "cri-docker.service"

  /// - Throws: `Failure` (`artifact`) if the binary is missing, with instructions for providing it.
  static func resources(_ context: HostContext) throws -> [StagedResource] {
    let binaryName = try context.suppliedBinary(
      "cri-dockerd",
      reason: "Connects the kubelet to Docker.",
      alternative: Catalog.standard.newestRelease(with: .dockershim).map {
        "a new cluster can also set kubernetes.version to \($0), the newest that does not need it"
      }
    )
    let pause = context.pauseImage
    // Its server for exec and attach would listen on all addresses, but only the kubelet uses it.
    let streaming: [String] =
      Catalog.standard.has(.criDockerdStreamingAddress, at: context.minor)
      ? ["--streaming-bind-addr=127.0.0.1:0"] : []
    let file = UnitFile(
      name: unit,
      description: "Container runtime interface of Docker",
      after: ["docker.service"],
      wants: ["docker.service"],
      command: [
        "\(Layout.binaries)/cri-dockerd", "--container-runtime-endpoint=\(Layout.criDockerSocket)",
        "--network-plugin=cni", "--cni-conf-dir=\(Layout.cniConfigurations)",
        "--cni-bin-dir=\(Layout.cniPlugins)", "--pod-infra-container-image=\(pause)",
      ] + streaming,
      service: [("KillMode", "process")] + UnitFile.alwaysRestarted + [("LimitNOFILE", "65536")]
    ).file(reason: "Starts cri-dockerd.")
    return [
      StagedResource(.workers, binaryName), StagedResource(.workers, .file(file)),
      StagedResource(
        .workers,
        .unit(
          Unit(
            name: unit,
            dependsOn: [binaryName, .file(file)].dependencies,
            reason: "The kubelet reaches Docker, now and after a reboot."
          )
        )
      ),
    ]
  }
}

extension HostContext {
  /// Returns a binary that only the user can provide.
  /// - Throws: `Failure` (`artifact`) if the binary is missing, with instructions for providing it.
  func suppliedBinary(
    _ binaryName: String,
    in directory: String = Layout.binaries,
    reason: String,
    alternative: String? = nil
  ) throws -> Resource {
    guard binaries[binaryName] != nil else {
      let architecture = facts.architecture.rawValue
      throw Failure(
        .artifact,
        host: host.name,
        "the binary \(binaryName) for \(architecture) is missing",
        why: "kubewright cannot download it",
        remedy:
          "copy it to a directory as \(architecture)/\(binaryName) and add {directory: PATH} to "
          + "spec.artifacts.sources" + (alternative.map { "; \($0)" } ?? "")
      )
    }
    return try binary(binaryName, in: directory, reason: reason)
  }
}
