// SPDX-License-Identifier: Apache-2.0

import Facts
import Resources
import Spec
import Testing
import Values

@testable import Components

/// Image archives from a directory of the user.
@Suite struct PreloadedImagesTests {
  private static func context(_ names: [String], isOCILayout: Bool = false) throws -> HostContext {
    let context = Fixture(KubernetesVersion(1, 20, 2)).context("gamma")
    let images = try names.map { try #require(ImageReference($0)) }
    let supplied = BinaryFile(
      digest: Digest(of: "x"),
      size: 1,
      source: "/mine/images/x.tar",
      images: images,
      isOCILayout: isOCILayout
    )
    return HostContext(
      cluster: context.cluster,
      host: context.host,
      facts: context.facts,
      pki: context.pki,
      podSubnets: context.podSubnets,
      binaries: context.binaries.merging([images[0].fileName + ".tar": supplied]) { $1 }
    )
  }

  private static func images(_ delivered: PreloadedImages) -> [[String]] {
    delivered.images.compactMap {
      if case .image(let image) = $0 { [image.reference] + image.aliases } else { nil }
    }
  }

  @Test(arguments: [
    ("containerd", ["docker.io/library/web:1", "quay.io/a/b:2"]),
    ("crio", ["docker.io/library/web:1", "quay.io/a/b:2"]), ("docker", ["web:1", "quay.io/a/b:2"]),
  ])
  func haveTheNamesThatTheEngineLists(engine: String, names: [String]) throws {
    let delivered = try PreloadedImages(Self.context(["web:1", "quay.io/a/b:2"]), engine: engine)
    #expect(
      Self.images(delivered) == [["k8s.gcr.io/pause:3.2"], ["kubewright.local/busybox:1"], names]
    )
    #expect(
      delivered.archives.last?.id.description
        == "binary:/var/lib/kubewright/images/docker.io+library+web@1.tar"
    )
  }

  @Test func replaceOurs() throws {
    let delivered = try PreloadedImages(
      Self.context(["k8s.gcr.io/pause:3.2"]),
      engine: "containerd"
    )
    #expect(Self.images(delivered) == [["kubewright.local/busybox:1"], ["k8s.gcr.io/pause:3.2"]])
  }

  @Test(arguments: [
    (["3.1"], false, "3.1"), (["3.1"], true, "3.2"), (["3.2", "3.5"], false, "3.2"),
    (["3.1", "3.5"], false, "3.5"), (["other"], false, "3.2"),
  ])
  func nodesUseAPauseImageThatTheyGet(tags: [String], hasOurs: Bool, used: String) throws {
    var context = try Self.context(tags.map { "k8s.gcr.io/pause:\($0)" })
    if !hasOurs { context.binaries["pause.tar"] = nil }
    #expect(context.pauseImage == "k8s.gcr.io/pause:\(used)")
  }

  @Test(arguments: [
    (RuntimeEngine.containerd, "amzn", true), (.crio, "rhel", true), (.crio, "amzn", false),
  ])
  func eachHostThatCanLoadsTheBuiltInPause(engine: RuntimeEngine, system: String, loads: Bool)
    throws
  {
    let base = try Self.context(["web:1"])
    var host = base.host
    var facts = base.facts
    var binaries = base.binaries
    host.runtime.engine = engine
    facts.osID = system
    binaries["pause.tar"]?.isBuiltIn = true
    let context = HostContext(
      cluster: base.cluster,
      host: host,
      facts: facts,
      pki: base.pki,
      podSubnets: base.podSubnets,
      binaries: binaries
    )
    let images = Self.images(try PreloadedImages(context, engine: engine.rawValue))
    #expect(images.contains(["k8s.gcr.io/pause:3.2"]) == loads)
  }

  @Test func needAPackageOfSUSE() throws {
    for manager in PackageManager.allCases {
      var fixture = Fixture()
      fixture.facts.packageManager = manager
      let ids = try Containerd.resources(fixture.context("gamma")).map(\.resource.id.description)
      #expect(ids.contains("package:containerd-ctr") == (manager == .zypper))
    }
  }

  @Test func dockerRejectsOCILayouts() throws {
    let context = try Self.context(["web:1"], isOCILayout: true)
    #expect(try PreloadedImages(context, engine: "containerd").images.count == 3)
    let failure = #expect(throws: Failure.self) {
      try PreloadedImages(context, engine: "docker")
    }
    #expect(failure?.what == "Docker Engine cannot load /mine/images/x.tar")
  }
}
