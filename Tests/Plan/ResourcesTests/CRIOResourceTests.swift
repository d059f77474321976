// SPDX-License-Identifier: Apache-2.0

import Resources
import TestSupport
import TestTraits
import Testing
import Values

/// What CRI-O brings to a host and leaves there.
@Suite(.needsRoot) struct CRIOResourceTests {
  static let image = ContainerImage(
    reference: "registry.k8s.io/pause:3.2",
    archive: "/var/lib/kubewright/images/pause.tar",
    engine: "crio",
    storageDriver: "overlay",
    reason: "pods"
  )

  private static let example: [Resource] = [
    .absence(AbsentFile(path: "/etc/cni/net.d/100-crio-bridge.conf", reason: "example"))
  ]

  @Test("what must not be there goes, and is put back by reset", arguments: Userland.allCases)
  func absence(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try sandbox.write("theirs", to: "/etc/cni/net.d/100-crio-bridge.conf", mode: 0o640)
    let before = try await sandbox.snapshot()
    try await sandbox.converge(Self.example)
    #expect(!sandbox.exists("/etc/cni/net.d/100-crio-bridge.conf"))
    #expect(try await sandbox.changes(for: Self.example).isEmpty)
    #expect(try await sandbox.reset().exitCode == 0)
    #expect(try await sandbox.snapshot() == before)
  }

  @Test("what a package brings later goes too", arguments: Userland.allCases)
  func absenceOfWhatComesLater(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    #expect(try await sandbox.converge(Self.example).count == 1)
    #expect(try await sandbox.changes(for: Self.example).isEmpty)
    try sandbox.write("a package's", to: "/etc/cni/net.d/100-crio-bridge.conf")
    try await sandbox.converge(Self.example)
    #expect(!sandbox.exists("/etc/cni/net.d/100-crio-bridge.conf"))
    #expect(try await sandbox.reset().exitCode == 0)
    #expect(!sandbox.exists("/etc/cni/net.d/100-crio-bridge.conf"))
  }

  /// A package `cri-o`, which is to have the minor 1.37 as soon as the kubelet gets it.
  private static func package(_ manager: String) -> Package {
    Package(
      name: "cri-o",
      manager: manager,
      upgrade: PackageUpgrade(
        minor: Minor(1, 37),
        binary: "/stub/kubelet",
        binaryMinor: Minor(1, 37)
      ),
      reason: "a test"
    )
  }

  /// Fake package managers that have the package in `version`.
  private static func install(_ version: String, kubelet: String, in sandbox: Sandbox) throws {
    try sandbox.write(version, to: "/stub/version")
    try sandbox.write("#!/bin/sh\necho 'Kubernetes \(kubelet)'\n", to: "/stub/kubelet", mode: 0o755)
    let query = """
      #!/bin/sh
      case $* in
        *Version* | *VERSION*) printf '%s ' "$(cat /stub/version)" ;;
        *) printf 'install ok installed/cri-o ' ;;
      esac

      """
    let install = """
      #!/bin/sh
      for last; do :; done
      case $* in
        *--assumeno) ;;
        *install*)
          echo "$last" >>/stub/installed
          echo 1.37.4-1.1 >/stub/version
          ;;
      esac

      """
    for name in ["dpkg-query", "rpm"] { try sandbox.write(query, to: "/stub/\(name)", mode: 0o755) }
    for name in ["apt-get", "dnf"] { try sandbox.write(install, to: "/stub/\(name)", mode: 0o755) }
  }

  @Test("the kubelet's next minor brings that of CRI-O", arguments: ["apt", "dnf"])
  func upgrade(_ manager: String) async throws {
    let sandbox = try await Sandbox()
    try Self.install("1.35.2-1.1", kubelet: "v1.36.4", in: sandbox)
    let desired: [Resource] = [.package(Self.package(manager))]
    let changes = try await sandbox.converge(desired)
    #expect(changes.map { "\($0.action) \($0.summary)" } == ["update 1.35 -> 1.37"])
    let separator = manager == "apt" ? "=" : "-"
    #expect(sandbox.text(of: "/stub/installed") == "cri-o\(separator)1.37.*\n")
    #expect(try await sandbox.changes(for: desired).isEmpty)
    // It was there before us, so it stays.
    #expect(try sandbox.manifest().entries.isEmpty)
  }

  @Test(
    "CRI-O keeps its minor while the kubelet does, and never gets an older one",
    arguments: [
      ("1.35.2-1.1", "v1.37.0"), ("1.37.0-1.1", "v1.36.4"), ("1.38.0-1.1", "v1.36.4"),
      ("1.35.2-1.1", "v1.38.0"), ("1.35.2-1.1", ""), ("", "v1.36.4"),
    ]
  )
  func noUpgrade(_ version: String, _ kubelet: String) async throws {
    for manager in ["apt", "dnf"] {
      let sandbox = try await Sandbox()
      try Self.install(version, kubelet: kubelet, in: sandbox)
      #expect(try await sandbox.changes(for: [.package(Self.package(manager))]).isEmpty)
    }
  }

  @Test("an upgraded package may bring its example of a network again")
  func absenceAfterUpgrade() throws {
    let package = Self.package("apt")
    let manifest = [
      ManifestEntry(id: package.id, fields: package.manifestFields),
      ManifestEntry(id: Self.example[0].id),
    ]
    func changes(_ versions: String) -> [ResourceID] {
      HostScript.changes(
        desired: [.package(package)] + Self.example,
        observed: [package.id: Observation(exists: true, attributes: ["value": versions])],
        manifest: manifest
      ).map(\.id)
    }
    #expect(changes("1.36.2-1.1 Kubernetes v1.36.4") == [package.id, Self.example[0].id])
    #expect(changes("1.36.2-1.1 Kubernetes v1.37.0").isEmpty)
  }

  /// A fake skopeo, which keeps the names of images where the real one does.
  private static let skopeo = """
    #!/bin/sh
    echo "$*" >>/stub/skopeo.log
    index=/var/lib/containers/storage/overlay-images/images.json
    mkdir -p "${index%/*}"
    layer=/var/lib/containers/storage/overlay/a/diff
    [ -d $layer ] || { mkdir -p $layer && chmod a-w $layer; }
    for last; do :; done
    case $2 in
      copy) printf '[{"id":"x","names":["%s"]}]\n' "${last##*]}" >>"$index" ;;
      delete)
        [ ! -e /stub/in-use ] || exit 1
        grep -vF "\"${last##*]}\"" "$index" >"$index.new"
        mv "$index.new" "$index"
        ;;
    esac

    """

  @Test("images are loaded once, and taken away", arguments: Userland.allCases, [true, false])
  func image(_ userland: Userland, isInUse: Bool) async throws {
    let sandbox = try await Sandbox(userland)
    try sandbox.write(Self.skopeo, to: "/stub/skopeo", mode: 0o755)
    let images: [Resource] = [.image(Self.image)]
    try await sandbox.converge(images)
    #expect(try await sandbox.changes(for: images).isEmpty)
    if isInUse { try sandbox.write("", to: "/stub/in-use") }
    #expect(try await sandbox.reset().exitCode == 0)
    let store = "containers-storage:[overlay@/var/lib/containers/storage+/run/containers/storage]"
    #expect(
      sandbox.text(of: "/stub/skopeo.log") == """
        --insecure-policy copy -q docker-archive:\(Self.image.archive) \(store)\(Self.image.reference)
        --insecure-policy delete \(store)\(Self.image.reference)

        """
    )
  }

  @Test("every user may enter an image, also one that was closed", arguments: Userland.allCases)
  func layers(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    try sandbox.write(Self.skopeo, to: "/stub/skopeo", mode: 0o755)
    let images = [Resource.image(Self.image)]
    let layer = "/var/lib/containers/storage/overlay/a/diff"
    for _ in 1...2 {
      try await sandbox.converge(images)
      #expect(try await sandbox.changes(for: images).isEmpty)
      #expect(try await sandbox.run("stat -c %a \(layer); chmod 0500 \(layer)\n").output == "555\n")
    }
  }

  @Test("an archive's images are loaded under all its names", arguments: [true, false])
  func images(_ isOCILayout: Bool) async throws {
    let sandbox = try await Sandbox()
    try sandbox.write(Self.skopeo, to: "/stub/skopeo", mode: 0o755)
    var image = Self.image
    image.aliases = ["quay.io/a/web:1"]
    image.isOCILayout = isOCILayout
    try await sandbox.converge([.image(image)])
    #expect(try await sandbox.changes(for: [.image(image)]).isEmpty)
    #expect(try await sandbox.reset().exitCode == 0)
    let store = "containers-storage:[overlay@/var/lib/containers/storage+/run/containers/storage]"
    let source = (isOCILayout ? "oci-archive:" : "docker-archive:") + image.archive
    #expect(
      sandbox.text(of: "/stub/skopeo.log") == """
        --insecure-policy copy -q \(source):\(image.reference) \(store)\(image.reference)
        --insecure-policy copy -q \(source):quay.io/a/web:1 \(store)quay.io/a/web:1
        --insecure-policy delete \(store)\(image.reference)
        --insecure-policy delete \(store)quay.io/a/web:1

        """
    )
  }

  @Test("an archive that only the host has loads in either format", arguments: ["oci", "docker"])
  func keptArchive(_ wrong: String) async throws {
    let sandbox = try await Sandbox()
    let strict = "#!/bin/sh\ncase $* in *\(wrong)-archive:*) exit 1 ;; esac\n" + Self.skopeo
    try sandbox.write(strict, to: "/stub/skopeo", mode: 0o755)
    var image = Self.image
    image.isOCILayout = nil
    try await sandbox.converge([.image(image)])
    #expect(try await sandbox.changes(for: [.image(image)]).isEmpty)
  }

  @Test("monitors and pinned namespaces go, and nobody else's", arguments: Userland.allCases)
  func footprint(_ userland: Userland) async throws {
    let sandbox = try await Sandbox(userland)
    let entry = ManifestEntry(
      id: ResourceID(kind: "footprint", name: "pods"),
      fields: ["containers=pods", "pinned=crio"]
    )
    try sandbox.write(HostScript.reset(cluster: "demo", manifest: [entry]), to: "/reset.sh")
    let result = try await sandbox.run(
      """
      PATH=$PATH:/usr/sbin:/usr/bin
      set -e
      pin=706c56de-216e-44d5-af28-26472847edab
      mkdir -p /run/netns /run/ipcns /run/crio/exits
      touch /run/netns/$pin /run/netns/706c56de-mine /run/ipcns/$pin
      mount --bind /proc/self/ns/net /run/netns/$pin
      mount --bind /proc/self/ns/ipc /run/ipcns/$pin
      bundle=/run/containers/storage/overlay-containers/abc/userdata
      mkdir -p $bundle
      printf '"io.kubernetes.pod.uid" "path": "/var/run/%s"' netns/$pin ipcns/$pin >$bundle/config.json
      # By what they call themselves.
      sh -c 'exec sh -c "sleep 300; :" conmon -c a --exit-dir /var/run/crio/exits -l b' &
      sh -c 'exec sh -c "sleep 300; :" conmon -c podmans --exit-dir /run/libpod/exits -l b' &
      sleep 0.2
      sh /reset.sh >/log 2>&1 || { cat /log; exit 1; }
      ls /run /run/netns
      for process in /proc/[0-9]*; do
        case $(tr '\\000' ' ' <"$process/cmdline" 2>/dev/null) in
          *sleep*' --exit-dir '*) tr '\\000' ' ' <"$process/cmdline" ;;
        esac
      done

      """
    )
    let output = result.output
    #expect(result.exitCode == 0, "\(output) \(result.error)")
    #expect(output.contains("706c56de-mine") && !output.contains("706c56de-216e"))
    #expect(output.contains("netns") && !output.contains("ipcns") && !output.contains("crio"))
    #expect(output.contains("podmans") && !output.contains("conmon -c a "))
  }
}
