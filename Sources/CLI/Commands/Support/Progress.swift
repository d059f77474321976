// SPDX-License-Identifier: Apache-2.0

import Artifacts
import Components
import Engine
import Planner
import Values

extension Console {
  /// Shows events of an artifact store.
  nonisolated var artifactEvents: ArtifactEventSink {
    let progress = Progress(console: self)
    return { await progress.show($0) }
  }
}

/// Shows events on the console.
actor Progress {
  private let console: Console
  private var done: [String: Int] = [:]
  /// The steps on hosts in the current stage.
  private var steps = StepProgress()
  /// When each transfer or build began.
  private var begins: [String: ContinuousClock.Instant] = [:]
  private var wait = WaitStatus()
  private var hasConnected: Bool = false
  /// The current stage and batch, which the status names if they have no lines of their own.
  private var position: (stage: Stage, batch: BatchPosition?)?
  /// The number of each host's uploads that have not been logged yet.
  private var uploads: [String: Int] = [:]

  init(console: Console) {
    self.console = console
  }

  func show(_ event: EngineEvent) async {
    let isVerbose: Bool = await console.isVerbose
    let logsStages: Bool = await console.logsStages
    switch event {
    case .connecting:
      position = nil
      await console.endStatus()
      let isFirst: Bool = !hasConnected
      hasConnected = true
      if isVerbose || isFirst { await console.log("connect and probe") }
      await console.continues("connect and probe: still running")
    case .reading(let name) where !isVerbose:
      position = nil
      await console.status(name)
    case .phase(let name), .reading(let name):
      position = nil
      await logUploads()
      await console.log(name)
      await console.continues("\(name): still running")
    case .hostDone: return
    case .idle:
      await logUploads()
      steps = StepProgress()
      await console.finish()
    case .follows(let plan):
      guard !plan.isEmpty else { return }
      await console.log("plan: \(PlanText.summary(plan))")
      let rows: [String] = StepText.lines(plan.steps).flatMap { LineWrapper.lines(of: $0.text) }
      for row in rows where isVerbose { await console.log(row) }
    case .stageBegan(let stage, let hosts, let steps):
      done = [:]
      self.steps = StepProgress(total: steps)
      begins = [:]
      wait = WaitStatus()
      guard logsStages else {
        position = (stage, nil)
        return await status(NameList.of(hosts))
      }
      await logUploads()
      await console.log(
        "stage \(stage.rawValue)" + (hosts.isEmpty ? "" : ": \(NameList.of(hosts))")
      )
    case .turnBegan(let turn):
      guard position == nil else {
        position?.batch = turn
        return await status("")
      }
      await console.log("  \(turn)")
    case .removalBegan(let steps):
      self.steps = StepProgress(total: steps)
    case .transferring where steps.text != nil: return
    case .transferring(let transfer):
      let verb =
        switch transfer.direction {
        case .download: "downloading binaries on"
        case .upload: "sending binaries to"
        case .copy: "copying binaries to"
        }
      await console.status(
        "\(verb) \(counted(transfer.hosts, "host")): \(transfer.done >> 20) of "
          + "\(transfer.total >> 20) MiB",
        meter("\(verb) \(transfer.total)", transfer.done, of: transfer.total)
      )
    case .uploadDone(let host, let name):
      if isVerbose {
        await console.log("  \(host): uploaded \(name)")
      } else if logsStages {
        uploads[host, default: 0] += 1
      }
    case .stepBegan(let host, let activity):
      steps.begin(activity, on: host)
    case .stepDone(let host, let step):
      done[host, default: 0] += 1
      steps.end(on: host)
      if steps.text == nil { await status("\(host): done: \(step)", steps.meter) }
    case .stepFailed(let host, let step, let message):
      steps.end(on: host)
      await logUploads()
      await console.log("  \(host): \(step) FAILED: \(message)")
    case .waiting(let what, let detail):
      await status(wait.status(what, reason: detail, at: .now))
    case .counted(let what, let done, let total):
      await status("\(what): \(done) of \(total)", meter("\(what) \(total)", done, of: total))
    case .healthCheckPassed(let name):
      let steps = done.values.reduce(0, +)
      // The next health check may have no steps of its own.
      done = [:]
      wait = WaitStatus()
      guard isVerbose else { break }
      await console.log("  \(name): healthy" + (steps > 0 ? ", \(counted(steps, "step"))" : ""))
    case .note(let text):
      await console.log(text)
    }
    if let text = steps.text { await status(text, steps.meter) }
  }

  private func status(_ text: String, _ meter: ProgressMeter? = nil) async {
    let parts: [String?] = [position?.stage.rawValue, position?.batch?.description, text]
    let line: String = parts.compactMap(\.self).filter { !$0.isEmpty }.joined(separator: ": ")
    await console.status(line, meter)
  }

  private func logUploads() async {
    let all: [(key: String, value: Int)] = uploads.sorted { $0.key < $1.key }
    uploads = [:]
    for (host, count) in all { await console.log("  \(host): uploaded \(counted(count, "file"))") }
  }

  private func meter(_ work: String, _ done: Int, of total: Int) -> ProgressMeter {
    let begin = begins[work] ?? .now
    begins[work] = begin
    return ProgressMeter(done: done, total: total, elapsed: .now - begin)
  }

  func show(_ event: ArtifactEvent) async {
    switch event {
    case .started(let stage): await console.log("  \(stage)")
    case .progress(let stage, let done, let total):
      await console.status("\(stage): \(done) of \(total)", meter(stage, done, of: total))
    case .finished(let stage, let seconds):
      await console.endStatus()
      guard await console.isVerbose else { return }
      await console.log("  \(stage): done in \(Int(seconds.rounded())) s")
    case .note(let text): await console.log("  \(text)")
    }
  }
}
