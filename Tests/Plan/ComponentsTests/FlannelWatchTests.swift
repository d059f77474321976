// SPDX-License-Identifier: Apache-2.0

import Spec
import TestSupport
import TestTraits
import Testing

@testable import Components

@Suite struct FlannelWatchTests {
  private static func fixture(_ backend: FlannelBackend) -> Fixture {
    var fixture = Fixture()
    fixture.cluster.network.cni = .flannel
    fixture.cluster.network.flannelBackend = backend
    fixture.supplied = ["flannel", "flanneld"]
    return fixture
  }

  @Test(arguments: [(FlannelBackend.vxlan, true), (.hostGateway, true), (.wireguard, false)])
  func backendsThatNeedTheInterfaceAreWatched(_ backend: FlannelBackend, _ isWatched: Bool) throws {
    let resources = try Self.fixture(backend).resources("gamma")
    for (unit, verb) in [("flanneld", "record"), ("kubewright-flannel-watch", "check")] {
      let text = resources.text("/etc/systemd/system/\(unit).service")
      #expect(text.contains(verb) == isWatched, "\(text)")
    }
  }

  @Test(.needsRoot) func onlyANewInterfaceRestartsFlanneld() async throws {
    let scratch = try Scratch()
    defer { scratch.remove() }
    let script = try Self.fixture(.vxlan).resources("gamma").text("/etc/kube-flannel/watch.sh")
    try scratch.write(script, to: "watch.sh")
    try scratch.write("#!/bin/sh\necho \"$*\"\n", to: "bin/systemctl", mode: 0o755)
    let result = try await Command.run(
      ["unshare", "--net", "sh", "-e"],
      input: """
        cd \(scratch.path)
        PATH=$PWD/bin:$PATH:/usr/sbin
        connect() { ip link add vpn type bridge && ip address add 10.77.0.1/24 dev vpn; }
        watch() { sh watch.sh "$1" 10.77.0.1 run/interface | sed -n "s/^--no-block/$2/p"; }
        connect
        watch check unstarted
        watch record started
        watch check unchanged
        ip link delete vpn
        watch check down
        connect
        watch check new
        watch record restarted
        watch check repaired

        """
    )
    #expect(result.output == "new try-restart flanneld.service\n" && result.error.isEmpty)
  }
}
