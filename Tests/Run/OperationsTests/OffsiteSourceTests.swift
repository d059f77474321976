// SPDX-License-Identifier: Apache-2.0

import Spec
import Testing
import Values

@testable import BackupFiles
@testable import Operations

struct OffsiteSourceTests {
  @Test(arguments: [
    ("s3:https://s3.example.com:9000/b/c/", "s3:https://s3.example.com:9000/b/c"),
    ("s3:s3.example.com/b@2027-01-09T15:00:00+01:00", "s3:s3.example.com/b@2027-01-09T14:00:00Z"),
    ("sftp:me@2027-host:/a", "sftp:me@2027-host:/a"),
    (
      "sftp://me@[fd00::1]:22//a@2027-01-09T14:00:00Z",
      "sftp://me@[fd00::1]:22//a@2027-01-09T14:00:00Z"
    ),
    ("shop.backup", nil), ("shop@2027-01.backup", nil),
  ])
  func aNameIsARepositoryOrAFile(text: String, name: String?) throws {
    #expect(try OffsiteSource(text)?.description == name)
  }

  @Test(arguments: [
    "s3:https://me:hidden@s3.example.com/b", "s3:https://s3.example.com",
    "sftp:-oProxyCommand=x:/a",
    "s3:s3.example.com/b c", "s3:s3.example.com/b@yesterday", "s3:s3.example.com/b@2027-01-09",
  ])
  func otherNamesAreRefused(text: String) {
    let failure = #expect(throws: Failure.self) { try OffsiteSource(text) }
    #expect(failure?.kind == .invalidInput && failure?.description.contains("hidden") == false)
  }

  @Test func eachVolumeHasItsNewestSoundCopy() throws {
    func entry(_ id: String, _ day: String, _ tag: String) -> String {
      #"{"id": "\#(id)", "time": "2027-01-\#(day)T00:00:00Z", "paths": ["/volume.tar"], "tags": ["\#(tag)"]}"#
    }
    let ids = (0..<4).map { Digest(of: "\($0)").hex }
    let entries = [
      entry(ids[0], "01", "volume=a"), entry(ids[1], "03", "volume=a"),
      entry(ids[2], "02", "volume=b"), entry(ids[3], "04", "list"),
      entry("--help", "05", "volume=a"), entry(ids[0], "99", "volume=b"),
    ]
    let all = try #require(Restic.snapshots(in: "[\(entries.joined(separator: ","))]"))
      .map { OffsiteVolumes.Found(host: "h", snapshot: $0) }
    #expect(OffsiteVolumes.newest(of: all, by: "volume").map(\.snapshot.id) == [ids[1], ids[2]])
  }

  @Test(arguments: ["", "[{", "{}", "null"])
  func otherOutputIsNoEmptyRepository(text: String) { #expect(Restic.snapshots(in: text) == nil) }

  /// Each text has the tags of one day's copy, the newest first.
  private func copies(_ tags: [String]) -> [Restic.Snapshot] {
    tags.enumerated().map { index, text in
      let pairs = text.split(separator: " ").map { $0.split(separator: "=").map(String.init) }
      return Restic.Snapshot(
        id: text,
        time: Timestamp(seconds: Int64(9 - index) * 86_400),
        file: "",
        tags: Dictionary(uniqueKeysWithValues: pairs.map { ($0[0], $0[1]) })
      )
    }
  }

  @Test func theKeysAreTheLastVersionOfTheLastCluster() {
    let all = copies(["cluster=b version=2", "cluster=b version=3", "cluster=a version=200"])
    #expect(OffsiteReader.newestKeys(among: all) == all[1])
  }

  @Test(arguments: [
    (["claim=a origin=same", "claim=a origin=new"], nil),
    (
      ["claim=a origin=same", "claim=a origin=new", "claim=a origin=same"], "1970-01-08T00:00:00Z"
    ),
    (["claim=a origin=restored", "claim=a origin=new", "claim=a origin=same"], nil),
    (["claim=a origin=same", "claim=b origin=same"], "1970-01-09T00:00:00Z"),
  ])
  func doubtfulCopiesNeedATime(tags: [String], advice: String?) {
    let all = copies(tags).map { OffsiteVolumes.Found(host: "h", snapshot: $0) }
    #expect(OffsiteVolumes.doubt(about: all, by: "claim").map { "\($0.before)" } == advice)
  }
}
