// SPDX-License-Identifier: Apache-2.0

import Report
import Testing
import Values

@testable import Findings
@testable import Operations

@Suite("The report's page") struct ReportPageTests {
  private func report(
    problem: String? = nil,
    daysToRenewal: Int? = 100,
    difference: String? = nil
  ) -> ClusterReport {
    ClusterReport(
      name: "test",
      version: "v1.36.3",
      time: "2026-01-31 12:00 UTC",
      networks: [],
      groups: [.init(title: "Workers", members: ["a"], connection: "TCP 6443")],
      hosts: [
        .init(
          name: "a",
          address: "192.0.2.1",
          roles: ["worker"],
          units: [:],
          fault: problem,
          worker: false
        )
      ],
      certificates: [
        .init(name: "admin", signedBy: "cluster", daysLeft: 200, daysToRenewal: daysToRenewal)
      ],
      difference: difference,
      runs: [
        .init(
          start: "2026-01-30 12:00 UTC",
          hosts: ["a"],
          changes: 3,
          units: ["containerd.service", "kubelet.service"],
          result: .succeeded("up succeeded")
        )
      ],
      cisChecks: [],
      findings: problem.map { [Finding(.broken, .host("a"), $0, evidence: [$0], remedies: [$0])] }
        ?? []
    )
  }

  @Test(arguments: [0, 1, 3]) func aSingleMemberGetsARemark(members: Int) {
    var report = report()
    for index in 0..<members {
      report.hosts.append(
        .init(
          name: "m\(index)",
          address: "",
          roles: ["etcd"],
          units: [:],
          fault: nil,
          worker: false
        )
      )
    }
    #expect(ReportPage(report).html.contains("Only m0 runs etcd") == (members == 1))
  }

  @Test func healthyCertificatesShareOneRow() {
    var report: ClusterReport = report()
    report.certificates += [
      .init(name: "late", signedBy: "cluster", daysLeft: 5, daysToRenewal: -3),
      .init(name: "authority", signedBy: "etcd", daysLeft: 3000, daysToRenewal: nil),
    ]
    let page: String = ReportPage(report).html
    #expect(page.ranges(of: #"data-heading="Certificate""#).count == 2)
    for cell in ["late", "2 healthy", "200 or more", "the first in 100 days"] {
      #expect(page.contains(">\(cell)<"))
    }
  }

  @Test func aMissingBackupIsNoProblem() {
    var report = report()
    report.hosts[0].safety = RecoveryReadiness(
      [],
      hasCopyCommand: false,
      backupTime: nil,
      keys: .onlyHere,
      folder: "<a>",
      now: 1
    )
    #expect(report.problems == [])
    #expect(ReportPage(report).html.contains("Backup: none known. Keys: known only in &lt;a&gt;"))
  }

  @Test("it begins with what somebody should look at")
  func problems() {
    #expect(report().problems == [])
    #expect(ReportPage(report()).html.contains("Everything works"))
    let broken = report(problem: "no answer", daysToRenewal: 0, difference: "1 unit to restart")
    #expect(
      broken.problems == [
        "a: no answer",
        "The cluster differs from its spec.",
      ]
    )
    let page = ReportPage(broken).html
    #expect(!page.contains("Everything works"))
    #expect(page.contains("<li>a: no answer</li>"))
    #expect(page.contains(">containerd, kubelet</td>"))
  }

  @Test("what hosts say cannot become part of the page")
  func hostileText() {
    let page = ReportPage(report(problem: "<script>alert('x')</script>")).html
    #expect(!page.contains("<script"))
    #expect(page.contains("&lt;script&gt;"))
  }

  @Test(arguments: [
    ("run `a`, or `b c`", "run <code>a</code>, or <code>b c</code>"),
    ("`</code><b>&`", "<code>&lt;/code&gt;&lt;b&gt;&amp;</code>"),
    ("no chain `A' in `nat'", "no chain `A&#39; in `nat&#39;"),
    ("no chain `A'; run `up`", "no chain `A&#39;; run <code>up</code>"),
  ])
  func onlyPairsOfBackticksBecomeCode(message: String, html: String) {
    let page = ReportPage(report(problem: message, difference: message)).html
    #expect(page.contains("<li>a: \(html)</li>"))
    #expect(page.contains("\"Evidence\">\(html)</td>"))
    #expect(page.contains("\"Remedies\">\(html)</td>"))
    #expect(page.contains("<pre>\(html)</pre>"))
  }

  @Test func volumesAreListedAsText() {
    var report = report()
    let size = DataSize(kibibytes: 2048)
    report.volumes.rows = [
      .init(claim: "shop/db", pods: ["db-0"], hosts: ["a"], state: .measured(size, saved: nil)),
      .init(claim: "shop/log", state: .measured(size, saved: Timestamp(seconds: 60))),
      .init(claim: "<i>", pods: ["<i>"], hosts: ["<i>"], state: .notSaved("`<i>`")),
      .init(claim: "shop/slow", state: .unknown("<i>")),
    ]
    let page: String = ReportPage(report).html
    let cells: [String] = [
      "shop/db", "db-0", "2 MiB", "never", "1970-01-01T00:01:00Z", "not saved: `&lt;i&gt;`",
      "unknown: &lt;i&gt;",
    ]
    for cell in cells { #expect(page.contains(">\(cell)</td>")) }
    #expect(!page.contains("<i>") && page.contains("Everything works"))
  }

  @Test(arguments: [
    VolumeSurvey(rows: [.init(claim: "shop/db", state: .unavailable)]),
    VolumeSurvey(fault: "HTTP 500"),
  ])
  func aVolumeThatMayBeLostIsNotGreen(volumes: VolumeSurvey) {
    var report = report()
    report.volumes = volumes
    #expect(!ReportPage(report).html.contains("Everything works"))
  }

  @Test func codeDoesNotSpanLines() {
    #expect(ReportPage(report(difference: "a`b\nc`d")).html.contains("<pre>a`b\nc`d</pre>"))
  }

  @Test func theHistoryShowsWhatARunPrinted() {
    var report = report(problem: "run `kubewright up`")
    report.runs[0].upgrade = ("v1.33.4", "v1.34.3")
    report.runs[0].objects = ["deployment/web"]
    report.runs[0].result = .failed("up failed")
    report.runs.append(.init(start: "", result: .unknown(completedSteps: true)))
    let page: String = ReportPage(report).html
    #expect(page.contains(">upgrade from v1.33.4 to v1.34.3, 3 on hosts, 1 API object<"))
    #expect(page.contains(#"<span class="bad">up failed</span>"#))
    #expect(page.contains(#""Result">steps completed, no result recorded<"#))
    #expect(page.contains("Only runs from this state directory"))
    #expect(page.contains("<code>kubewright up</code>") && !page.contains("`"))
  }
}
