// SPDX-License-Identifier: Apache-2.0

import ClusterAPI
import Findings
package import Operations
import Values
import Verify

/// A report as one self-contained HTML page.
package struct ReportPage {
  private let report: ClusterReport

  package init(_ report: ClusterReport) {
    self.report = report
  }

  package var html: String {
    """
    <!doctype html>
    <html lang="en">
    <head>
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>\(text(report.name))</title>
    <style>
    \(String(decoding: PackageResources.report_css, as: UTF8.self))</style>
    </head>
    <body>
    \([head, findings, safety, map, hosts, volumes, difference, runs, certificates, benchmark].joined().joined(separator: "\n"))
    </body>
    </html>

    """
  }

  private func text(_ text: String) -> String { MarkupText.escape(text) }

  /// Returns a message whose commands, which are in backticks, appear as code.
  ///
  /// A message can quote a host's log, where backticks may be unbalanced. So code must be on one
  /// line, and must neither start nor end with a space.
  private func prose(_ message: String) -> String {
    text(message).replacing(#/`(?!\s)([^`\n]*[^`\s])`/#) { "<code>\($0.output.1)</code>" }
  }

  private var head: [String] {
    let count = report.hosts.count
    let problems = report.problems
    return [
      "<header>", "<h1>\(text(report.name))</h1>",
      "<p>Kubernetes \(text(report.version)), \(count) host\(count == 1 ? "" : "s"), "
        + "on \(text(report.time))</p>",
    ]
      + (problems.isEmpty
        ? [#"<p class="state good">Everything works and matches the spec.</p>"#]
        : [#"<ul class="state bad">"#] + problems.map { "<li>\(prose($0))</li>" } + ["</ul>"])
      + ["</header>"]
  }

  private var safety: [String] {
    guard let safety = report.hosts.first?.safety else { return [] }
    return ["<section>", "<h2>Backups</h2>", "<p>\(prose(safety.text))</p>", "</section>"]
  }

  // MARK: Connections

  private var map: [String] {
    let broken = Set(report.hosts.filter { $0.problem != nil }.map(\.name))
    var lines = ["<section>", "<h2>What talks to what</h2>", #"<div class="map">"#]
    for group in report.groups {
      lines.append(#"<div class="group"><h3>\#(text(group.title))</h3><ul>"#)
      lines += group.members.map { name in
        #"<li class="\#(broken.contains(name) ? "bad" : "good")">\#(text(name))</li>"#
      }
      lines.append("</ul></div>")
      if let connection = group.connection {
        lines.append(#"<div class="connection">\#(text(connection))</div>"#)
      }
    }
    let remarks: [String] = (report.networks + singleMember).map { "<p>\(text($0))</p>" }
    return lines + ["</div>"] + remarks + ["</section>"]
  }

  private var singleMember: [String] {
    let members: [String] = report.hosts.filter { $0.roles.contains("etcd") }.map(\.name)
    guard members.count == 1 else { return [] }
    return [
      "Only \(members[0]) runs etcd, so the API stops when that host is down. "
        + "With three members, one may fail."
    ]
  }

  // MARK: Tables

  private func section(
    _ title: String,
    _ columns: [String],
    _ rows: [[String]],
    note: String? = nil,
    isCollapsed: Bool = false
  ) -> [String] {
    guard !rows.isEmpty else { return [] }
    // Phones show the heading in each cell.
    let body = rows.map { row in
      "<tr>" + zip(columns, row).map { #"<td data-heading="\#($0)">\#($1)</td>"# }.joined()
        + "</tr>"
    }
    let heading: String =
      "<thead><tr>" + columns.map { "<th>\($0)</th>" }.joined() + "</tr></thead>"
    var table: [String] = [#"<div class="wide"><table>"#, heading] + body + ["</table></div>"]
    if isCollapsed {
      table = ["<details><summary>Show \(rows.count) rows</summary>"] + table + ["</details>"]
    }
    let remark: [String] = note.map { ["<p>\(prose($0))</p>"] } ?? []
    return ["<section>", "<h2>\(title)</h2>"] + remark + table + ["</section>"]
  }

  private func mark(_ text: String, isGood: Bool) -> String {
    #"<span class="\#(isGood ? "good" : "bad")">\#(prose(text))</span>"#
  }

  private var findings: [String] {
    func lines(_ all: [String]) -> String { all.map(prose).joined(separator: "<br>") }
    return section(
      "Findings",
      ["Finding", "Evidence", "Remedies"],
      report.findings.map {
        [prose("\($0.severity.rawValue): \($0.title)"), lines($0.evidence), lines($0.remedies)]
      }
    )
  }

  private var hosts: [String] {
    section(
      "Hosts",
      ["Host", "Address", "Roles", "State", "Kubelet", "Runtime"],
      report.hosts.map { host in
        [
          text(host.name), text(host.address), text(host.roles.joined(separator: ", ")),
          mark(host.problem ?? "works", isGood: host.isHealthy),
          text(host.node?.kubeletVersion ?? ""), text(host.node?.runtime ?? ""),
        ]
      }
    )
  }

  private var volumes: [String] {
    func plain(_ words: [String]) -> String {
      text(TerminalText.escape(words.joined(separator: ", ")))
    }
    return section(
      "Volumes",
      ["Claim", "Pods", "Host", "Size", "Last copy"],
      report.volumes.rows.map { (row: VolumeSurvey.Row) -> [String] in
        let state: [String] =
          switch row.state {
          case .measured(let size, let saved): ["\(size)", saved?.description ?? "never"]
          case .unavailable: [mark("unavailable", isGood: false), "unknown"]
          case .notSaved(let reason): ["", plain(["not saved: \(reason)"])]
          case .unknown(let reason): [plain(["unknown: \(reason)"]), "unknown"]
          }
        return [plain([row.claim]), plain(row.pods), plain(row.hosts)] + state
      }
    )
  }

  /// A row for each certificate that is due, and one for all others.
  private var certificates: [String] {
    let all: [CertificateStatus] = report.certificates.sorted { $0.daysLeft < $1.daysLeft }
    var rows: [[String]] = all.filter(\.isDue).map {
      [text($0.name), text($0.signedBy), mark("\($0.daysLeft)", isGood: false), renewal($0)]
    }
    let healthy: [CertificateStatus] = all.filter { !$0.isDue }
    if let first = healthy.first {
      let next: CertificateStatus? = healthy.min {
        ($0.daysToRenewal ?? .max) < ($1.daysToRenewal ?? .max)
      }
      rows.append([
        "\(healthy.count) healthy",
        text(healthy.map(\.signedBy).distinct.sorted().joined(separator: ", ")),
        mark("\(first.daysLeft) or more", isGood: true), "the first \(renewal(next ?? first))",
      ])
    }
    return section(
      "Certificates",
      ["Certificate", "Signed by", "Days left", "Renewal"],
      rows,
      note: "`kubewright certs list` shows each certificate."
    )
  }

  private func renewal(_ certificate: CertificateStatus) -> String {
    guard let days = certificate.daysToRenewal else { return "by <code>certs rotate-ca</code>" }
    return days <= 0 ? "by the next <code>up</code>" : "in \(days) days"
  }

  private var difference: [String] {
    guard let difference = report.difference else { return [] }
    return [
      "<section>", "<h2>Differences from the spec</h2>", "<pre>\(prose(difference))</pre>",
      "</section>",
    ]
  }

  private var runs: [String] {
    section(
      "Last changes",
      ["Started", "Changes", "Units and objects", "Hosts", "Result"],
      report.runs.map { (run: ClusterReport.Run) -> [String] in
        let units: [String] = run.units.sorted().map { $0.replacing(".service", with: "") }
        let names: [String] = units + (run.objects.isEmpty ? [] : [NameList.of(run.objects)])
        return [
          text(run.start), text(changes(of: run)), text(names.joined(separator: ", ")),
          unbroken(run.hosts.sorted()), result(of: run),
        ]
      },
      note: "Only runs from this state directory are listed. `state pull` does not add other runs."
    )
  }

  /// Returns a list that wraps only between its items, and not at their hyphens or spaces.
  private func unbroken(_ items: [String]) -> String {
    items.map { #"<span class="whole">\#(text($0))</span>"# }.joined(separator: ", ")
  }

  private func changes(of run: ClusterReport.Run) -> String {
    var parts: [String] = []
    if let upgrade = run.upgrade { parts.append("upgrade from \(upgrade.from) to \(upgrade.to)") }
    if run.changes > 0 { parts.append("\(run.changes) on hosts") }
    let objects: Int = run.objects.count
    if objects > 0 { parts.append("\(objects) API object\(objects == 1 ? "" : "s")") }
    if !run.removedHosts.isEmpty {
      parts.append("reset \(NameList.of(run.removedHosts.sorted()))")
    }
    return parts.isEmpty ? "no files, units or objects" : parts.joined(separator: ", ")
  }

  private func result(of run: ClusterReport.Run) -> String {
    switch run.result {
    case .succeeded(let line): mark(line, isGood: true)
    case .failed(let line): mark(line, isGood: false)
    case .unknown(let completedSteps):
      completedSteps ? "steps completed, no result recorded" : "no result recorded"
    }
  }

  private var benchmark: [String] {
    let checks: [CISCheck] = report.cisChecks
    return section(
      "CIS benchmark",
      ["Check", "Verdict", "Hosts", "Value", "Fix"],
      (checks.filter { $0.verdict != .pass } + checks.filter { $0.verdict == .pass }).map { check in
        [
          text("\(check.id) \(check.description)"),
          mark(check.verdict.rawValue, isGood: check.verdict == .pass)
            + text(check.exception.map { ", on purpose: \($0)" } ?? ""),
          text(NameList.of(check.hosts)), "<code>\(text(check.seen))</code>",
          check.verdict == .fail ? "<code>\(text(check.fix))</code>" : "",
        ]
      },
      note: checks.summary + ".",
      isCollapsed: true
    )
  }
}
