// SPDX-License-Identifier: Apache-2.0

import Components
import Spec
import Testing
import Values

@testable import Planner

/// Which members join and leave etcd, and when Kubewright refuses to change them.
@Suite struct EtcdPlanTests {
  struct Case: Sendable, CustomTestStringConvertible {
    let name: String
    var hosts = ["a", "b", "c"]
    var withData = "abc"
    /// The members by name: a capital letter is a learner, a dash is member c, which never started.
    var members: String? = "abc"
    var healthy = "abc"
    var isFormed = true
    /// Hosts with data, but without the role.
    var withoutRole = ""
    var isInstalled = true
    var leaving = ""
    var joining = ""
    var learners = ""
    /// Hosts that join in the next run.
    var postponed = ""
    /// Hosts that have new addresses since `up` last ran.
    var moved = ""
    /// Members that leave at the end.
    var retiring = ""
    /// Hosts that held members according to the state directory.
    var recorded = ""
    /// The directory where `adopt` found the data of host a.
    var adopted: String?
    /// Part of the expected error.
    var refusal: String?
    var testDescription: String { name }
  }

  private static let cases = [
    Case(name: "all members are healthy"),
    Case(name: "a new cluster", withData: "", members: nil, healthy: "", isFormed: false),
    Case(
      name: "every host is another machine",
      withData: "",
      members: nil,
      healthy: "",
      isInstalled: false,
      recorded: "abc",
      refusal: "a new, empty cluster with the keys of"
    ),
    Case(
      name: "a reload has deleted all signs of an adopted cluster",
      withData: "",
      members: nil,
      healthy: "",
      isInstalled: false,
      refusal: "an empty etcd would replace everything in the cluster's API"
    ),
    Case(
      name: "a reload interrupted the first run, and the adopted data is gone",
      withData: "",
      members: nil,
      healthy: "",
      isInstalled: false,
      recorded: "abc",
      adopted: "/k8s/etcd",
      refusal: "check that /k8s/etcd or /var/lib/etcd is mounted there"
    ),
    Case(
      name: "the only member moves to another host",
      hosts: ["b"],
      withData: "",
      members: "a",
      healthy: "a",
      withoutRole: "a",
      joining: "b",
      retiring: "a"
    ),
    Case(
      name: "all members move to other hosts",
      hosts: ["d", "e", "f"],
      withData: "",
      withoutRole: "abc",
      joining: "def",
      retiring: "abc"
    ),
    Case(
      name: "the only member moves before the first run has finished",
      hosts: ["b"],
      withData: "",
      members: "a",
      healthy: "a",
      isFormed: false,
      withoutRole: "a",
      joining: "b",
      retiring: "a"
    ),
    Case(
      name: "the member that moves does not answer",
      hosts: ["b"],
      withData: "",
      members: nil,
      healthy: "",
      withoutRole: "a",
      refusal: "a: cannot leave etcd"
    ),
    Case(
      name: "the host with the data is not in the spec",
      hosts: ["b"],
      withData: "",
      members: nil,
      healthy: "",
      isInstalled: false,
      recorded: "a",
      refusal: "no host with the role etcd holds this cluster's data; a held it"
    ),
    Case(
      name: "the data is gone, or its disk is not mounted",
      withData: "",
      members: nil,
      healthy: "",
      refusal: "no host with the role etcd holds this cluster's data"
    ),
    Case(
      name: "a second host gets the role",
      hosts: ["a", "b"],
      withData: "a",
      members: "a",
      healthy: "a",
      joining: "b"
    ),
    Case(
      name: "the first run was interrupted",
      withData: "a",
      members: nil,
      healthy: "",
      isFormed: false
    ),
    Case(name: "all members are stopped", members: nil, healthy: ""),
    Case(name: "a new host", withData: "ab", members: "ab", healthy: "ab", joining: "c"),
    Case(
      name: "two new hosts",
      hosts: ["a", "b", "c"],
      withData: "a",
      members: "a",
      healthy: "a",
      joining: "bc"
    ),
    Case(name: "a host lost its data", withData: "ab", healthy: "ab", leaving: "c", joining: "c"),
    Case(
      name: "a member was added and never started",
      withData: "ab",
      members: "ab-",
      joining: "c"
    ),
    Case(
      name: "a member never started, and the majority needs it",
      hosts: ["a", "c"],
      withData: "a",
      members: "a-",
      healthy: "",
      joining: "c"
    ),
    Case(
      name: "a member that never started joins before others",
      hosts: ["a", "b", "c"],
      withData: "a",
      members: "a-",
      healthy: "a",
      joining: "cb"
    ),
    Case(name: "a learner", members: "abC", healthy: "ab", learners: "c"),
    Case(name: "a host left the spec", hosts: ["a", "b"], withData: "ab", leaving: "c"),
    Case(
      name: "one of two hosts left the spec and may still run",
      hosts: ["a"],
      withData: "a",
      members: "ab",
      healthy: "a",
      leaving: "b"
    ),
    Case(
      name: "a host was replaced by another",
      hosts: ["a", "b", "d"],
      withData: "ab",
      healthy: "ab",
      leaving: "c",
      joining: "d"
    ),
    Case(
      name: "two of three lost their data",
      withData: "a",
      healthy: "",
      refusal: "no host can join or leave: 3 of 3 members are not healthy"
    ),
    Case(
      name: "two of three are dead, and have left the spec",
      hosts: ["a"],
      withData: "a",
      healthy: "",
      refusal: "3 of 3 members are not healthy"
    ),
    Case(
      name: "one lost its data, one is stopped",
      withData: "ab",
      healthy: "",
      refusal: "lost its quorum"
    ),
    Case(
      name: "one lost its data, and the others do not answer",
      withData: "ab",
      members: nil,
      healthy: "",
      postponed: "c"
    ),
    Case(
      name: "a removed member still has data",
      members: "ab",
      refusal: "c: holds etcd's data, but is not a member (members: a, b)"
    ),
    Case(name: "two members got other addresses", healthy: "", moved: "ac"),
    Case(
      name: "a member got another address, and a host joins",
      hosts: ["a", "b", "c", "d"],
      healthy: "ac",
      joining: "d",
      moved: "b"
    ),
    Case(
      name: "all members got other addresses",
      members: nil,
      healthy: "",
      moved: "abc",
      refusal: "restore --from a"
    ),
    Case(
      name: "the only member got another address, and another name",
      hosts: ["a"],
      withData: "a",
      members: "z",
      refusal: "run `kubewright restore --from a`, which keeps the data"
    ),
  ]

  private static func host(_ name: String) -> HostSpec {
    let number = UInt32(name.utf8.first ?? 0)
    return HostSpec(name: name, ssh: nil, nodeIP: IPAddress(raw: number), roles: [.etcd])
  }

  private static func cluster(_ hosts: [String]) -> ClusterSpec {
    ClusterSpec(
      name: "test",
      kubernetes: KubernetesSpec(version: KubernetesVersion(1, 20, 2)),
      controlPlane: ControlPlaneSpec(endpoint: Endpoint(host: "127.0.0.1")),
      hosts: hosts.map(host)
    )
  }

  private static func member(_ letter: Character) -> EtcdMember {
    let name = letter == "-" ? "c" : letter.lowercased()
    return EtcdMember(
      id: "\(name.utf8.first ?? 0)",
      name: letter == "-" ? "" : name,
      peerURLs: [Etcd.peerURL(of: host(name))],
      isLearner: letter.isUppercase
    )
  }

  private static func observation(_ withData: String, _ members: String) -> EtcdObservation {
    var found = EtcdObservation()
    for name in withData.map(String.init) {
      found.hasData[name] = true
      found.disks[name] = EtcdDisk(cluster: "1", member: name.utf8.first.map(UInt64.init))
    }
    found.members = members.map(member)
    found.healthy = Set(found.hasData.keys)
    return found
  }

  private static func members(
    of example: Case,
    record: EtcdRecord = EtcdRecord()
  ) throws -> EtcdPlan {
    func names(_ text: String) -> Set<String> { Set(text.map(String.init)) }
    var record = record
    for host in names(example.recorded) {
      record.initialClusters[host] = EtcdInitialCluster(members: [host], state: .new)
    }
    var cluster = cluster(example.hosts)
    for name in example.withoutRole.map(String.init) {
      var previous = host(name)
      previous.roles = [.worker]
      cluster.hosts.append(previous)
    }
    var found = observation(example.withData + example.withoutRole, example.members ?? "")
    found.isInstalled = example.isInstalled
    found.healthy = names(example.healthy)
    found.record = EtcdRecord(
      !example.isFormed ? .bootstrapping : record.initialClusters.isEmpty ? .adopted : .running,
      initialClusters: record.initialClusters,
      adoptedData: example.adopted.map { ["a": $0] }
    )
    found.moved = names(example.moved)
    found.members = found.members.map { member in
      var member = member
      if found.moved.contains(member.name) { member.peerURLs = ["https://0.0.0.1:2380"] }
      return member
    }
    return try EtcdPlan(cluster, found)
  }

  @Test("members follow the spec", arguments: cases)
  func changes(_ example: Case) throws {
    if let refusal = example.refusal {
      let failure = #expect(throws: Failure.self) { try Self.members(of: example) }
      #expect(failure?.kind == .state && failure?.description.contains(refusal) == true)
      return
    }
    let members = try Self.members(of: example)
    #expect(members.leaving.map(\.name).joined() == example.leaving)
    #expect(members.joining.joined() == example.joining)
    #expect(members.learners.joined() == example.learners)
    #expect(members.retiring.map(\.name).joined() == example.retiring)
    #expect(members.postponed.joined() == example.postponed)
    #expect(members.moved.keys.sorted().joined() == example.moved)
    #expect(Set(members.record.initialClusters.keys) == Set(example.hosts))
    let lines = [
      example.leaving, example.joining, example.learners, example.retiring, example.postponed,
      example.moved,
    ]
    #expect(members.changes.count == lines.joined().count)
    // A new member's initial cluster has all members that stay or joined before it.
    for (index, name) in members.joining.enumerated() {
      // Members outside the spec leave later.
      let before = (example.members ?? "").filter { member in
        member != "-"
          && !(example.leaving.contains(member) && example.hosts.contains(String(member)))
      }
      let names = before.map { $0.lowercased() } + members.joining.prefix(index + 1)
      let joined = members.record.initialClusters[name]
      #expect(joined?.state == .existing)
      #expect(
        joined?.members == names.map { "\($0)=\(Etcd.peerURL(of: Self.host($0)))" }
      )
    }
    for name in example.hosts where !members.joining.contains(name) {
      var bootstrapping = EtcdInitialCluster.bootstrapping(
        Self.cluster(example.hosts).hosts(with: .etcd)
      )
      // Only those that this run sets up.
      bootstrapping.isGuarded = example.withData.isEmpty ? true : nil
      #expect(members.record.initialClusters[name] == bootstrapping)
    }
  }

  @Test(arguments: [true, false]) func resetIsOfferedOnlyWithoutASnapshot(has: Bool) throws {
    var found = EtcdObservation()
    found.record = try EtcdPlan(Self.cluster(["a"]), Self.observation("a", "a")).record
    found.hasData = ["a": false]
    found.isInstalled = true
    found.snapshotAdvice = has ? "SNAPSHOT" : nil
    let failure = try #require(throws: Failure.self) { try EtcdPlan(Self.cluster(["a"]), found) }
    #expect(failure.description.contains("SNAPSHOT") == has)
    #expect(failure.description.contains("reset") != has)
    #expect(failure.description.contains("change metadata.name"))
  }

  private static let bootstrapping: EtcdRecord.Event = .found([host("a")], name: "test")
  private static let missed: EtcdRecord.Event = .reset(["a"], all: true, elsewhere: true)
  private static let wiped: EtcdRecord.Event = .reset(["a"], all: true)
  private static let pasts: [([EtcdRecord.Event], Bool)] = [
    ([], false), ([missed], false), ([.serve], true), ([.serve, wiped], false),
    ([.serve, wiped, missed], false), ([.serve, missed], true), ([.serve, missed, missed], true),
    ([.serve, .reset(["a"], all: false, elsewhere: true)], true),
    ([.serve, missed, wiped], false), ([.serve, missed, bootstrapping], false),
  ]

  @Test(arguments: pasts)
  func onlyAResetFreesTheKeysForANewCluster(past: [EtcdRecord.Event], isRefused: Bool) throws {
    var found = EtcdObservation()
    found.record = past.reduce(EtcdRecord().after(Self.bootstrapping)) { $0.after($1) }
    found.hasData = ["a": false]
    let cluster: ClusterSpec = Self.cluster(["a"])
    guard isRefused else {
      #expect(try EtcdPlan(cluster, found).record.phase == .bootstrapping)
      return
    }
    let failure = try #require(throws: Failure.self) { try EtcdPlan(cluster, found) }
    #expect(failure.description.contains("change metadata.name"))
    #expect(failure.description.contains("move .kubewright/\(cluster.name) aside"))
  }

  @Test func aMemberThatMayBeCorruptLeavesBeforeAnotherJoins() throws {
    var found = Self.observation("ab", "abc")
    found.isCorrupt = true
    found.healthy = ["a", "b"]
    let plan = try EtcdPlan(Self.cluster(["a", "b", "d"]), found)
    #expect(plan.leaving.map(\.reason) == [.unwanted])
    #expect(plan.firstSteps(changing: ["d"]).map(\.hosts) == [["a", "b"], ["c"]])
  }

  @Test(arguments: ["ab", "abc"]) func allMembersWithDataAreComparedFirst(holders: String) throws {
    var found = Self.observation(holders, "abc")
    found.isCorrupt = true
    found.healthy = ["a", "b"]
    let plan = try EtcdPlan(Self.cluster(["a", "b", "c"]), found)
    #expect(plan.changes.first?.name == "etcd-alarm")
    let wanted = EtcdStep(.disarmCorruption, holders.map(String.init))
    #expect(plan.firstSteps(changing: ["c"]).first == wanted)
  }

  @Test func aFullDatabaseIsHealedBeforeMembersChange() throws {
    var found = Self.observation("ab", "abc")
    found.isFull = true
    found.leader = "a"
    let plan = try EtcdPlan(Self.cluster(["a", "b", "c"]), found)
    #expect(plan.changes.first?.name == "etcd-database")
    #expect(
      plan.firstSteps(changing: ["c"]) == [
        EtcdStep(.free(.compact), ["a"]), EtcdStep(.free(.defragment), ["b"]),
        EtcdStep(.free(.defragment), ["a"]), EtcdStep(.free(.disarm), ["a"]),
        EtcdStep(.remove(member: "99"), ["c"], asking: ["a", "b"]),
      ]
    )
  }

  @Test(
    "the leader is defragmented last, and each member waits for quorum if etcd can keep it",
    arguments: [("a", "a"), ("ab", "ba"), ("abc", "?bb?cc?aa")]
  )
  func defragmenting(members: String, order: String) {
    let steps = EtcdStep.defragmenting(members.map(String.init), leader: "a", isFull: false)
    #expect(steps.map { ($0.action == .awaitQuorum ? "?" : "") + $0.hosts[0] }.joined() == order)
  }

  @Test func aMemberLeavesUnderTheNewNameOfItsHost() throws {
    var cluster = Self.cluster(["b"])
    var renamed = Self.host("a")
    renamed.name = "x"
    renamed.roles = [.worker]
    cluster.hosts.append(renamed)
    let found = Self.observation("bx", "ab")
    let members = try EtcdPlan(cluster, found)
    #expect(members.retiring.map(\.name) == ["x"] && members.unhealthy.isEmpty)
  }

  @Test("a new machine joins under the name of a member", arguments: [true, false])
  func sameName(previousAnswers: Bool) throws {
    var list = "abc".map(Self.member)
    list[2].peerURLs = ["https://former:2380"]
    var found = Self.observation("ab", "")
    found.members = list
    found.connected = Set(list.prefix(previousAnswers ? 3 : 2).map(\.id))
    let initial = try EtcdPlan(Self.cluster(["a", "b", "c"]), found).record.initialClusters["c"]
    let own = initial?.members.filter { $0.hasPrefix("c=") }
    #expect(initial?.state == .existing && own == ["c=\(Etcd.peerURL(of: Self.host("c")))"])
    #expect(initial?.members.count == (previousAnswers ? 4 : 3))
  }

  /// A change of the flags would restart members whenever others join or leave.
  @Test func initialClustersDoNotChange() throws {
    let first = EtcdInitialCluster(members: ["a=https://0.0.0.97:2380"], state: .new)
    let record = EtcdRecord(initialClusters: ["a": first])
    let grown = try Self.members(
      of: Case(name: "", withData: "a", members: "a", healthy: "a", joining: "bc"),
      record: record
    )
    #expect(grown.record.initialClusters["a"] == first && grown.record.isFormed)
    let again = try Self.members(of: Case(name: ""), record: grown.record)
    #expect(again.record.initialClusters == grown.record.initialClusters)
    #expect(grown.record.learners == ["b", "c"] && again.record.learners == nil)
    // Every host was reset, so all members start together.
    let restarted = try Self.members(
      of: Case(name: "", withData: "", members: nil, healthy: "", isFormed: false),
      record: grown.record
    )
    #expect(restarted.record.initialClusters["a"]?.members.count == 3 && !restarted.record.isFormed)
  }

  /// Without an answer, a host can only join if the run repairs the others first.
  @Test func hostsWaitForMembersThatThePlanRepairs() throws {
    let members = try Self.members(of: Case(name: "", withData: "ab", members: nil, healthy: ""))
    func plan(_ hosts: [String]) -> ClusterPlan {
      let batch = hosts.map { HostPlan(host: $0, changes: []) }
      let stage = PlannedStage(stage: .prepare, batches: [batch])
      return ClusterPlan(cluster: "test", version: "v1.20.2", credentials: [], stages: [stage])
    }
    try members.requireStart(in: plan(["a", "c"]))
    let failure = #expect(throws: Failure.self) { try members.requireStart(in: plan(["c"])) }
    #expect(failure?.description.contains("c: cannot join etcd") == true)
  }

  @Test func everyNewMemberMustStart() throws {
    let members = try Self.members(
      of: Case(name: "", withData: "ab", members: "ab", healthy: "ab", joining: "c")
    )
    func plan(_ hosts: [String]) -> ClusterPlan {
      ClusterPlan(
        cluster: "test",
        version: "v1.20.2",
        credentials: [],
        stages: [
          PlannedStage(
            stage: .etcd,
            batches: [hosts.map { HostPlan(host: $0, changes: []) }],
            objects: members.changes
          )
        ]
      )
    }
    try members.requireStart(in: plan(["c"]))
    let failure = #expect(throws: Failure.self) { try members.requireStart(in: plan(["a"])) }
    #expect(failure?.remedy?.contains("reset --host c") == true)
  }
}
