// SPDX-License-Identifier: Apache-2.0

import Components
import Findings
import Manifests
import Testing
import Values

@testable import Operations

@Suite("The volumes in a report") struct VolumeSurveyTests {
  private func states(_ verdicts: [String: VolumeVerdict], isLost: Bool = false) throws
    -> [VolumeSurvey.Row.State]
  {
    let spec: JSONValue = [
      "claimRef": ["namespace": "shop", "name": "db"], "local": ["path": "/db"],
    ]
    let volume = try #require(NodeVolume(VolumeView(["spec": spec]), among: []))
    return VolumeSurvey.rows(of: volume, verdicts, isLost: isLost).map(\.state)
  }

  @Test func onlyHostsWithTheDataHaveRows() throws {
    let size = DataSize(kibibytes: 4)
    let found = try states(["a": .missing, "b": .measured(size, saved: nil), "c": .foreign("why")])
    #expect(found == [.measured(size, saved: nil), .notSaved("why")])
  }

  @Test func silenceIsNoLoss() throws {
    #expect(try states(["a": .missing, "b": .failed("slow")]) == [.unknown("slow")])
    #expect(try states(["a": .missing]) == [.unavailable])
    #expect(try states([:], isLost: true) == [.unavailable])
  }
}
