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

  init(console: Console) {
    self.console = console
  }

  func show(_ event: EngineEvent) async {
    switch event {
    case .phase(let name):
      await console.log(name)
      await console.continues("\(name): still running")
    case .hostDone: return
    case .idle:
      steps = StepProgress()
      await console.finish()
    case .follows(let plan):
      guard !plan.isEmpty else { return }
      await console.log("plan: \(PlanText.summary(plan))")
      for line in StepText.lines(plan.steps) { await console.log(line) }
    case .stageBegan(let stage, let hosts, let steps):
      done = [:]
      self.steps = StepProgress(total: steps)
      begins = [:]
      wait = WaitStatus()
      await console.log(
        "stage \(stage.rawValue)" + (hosts.isEmpty ? "" : ": \(NameList.of(hosts))")
      )
    case .turnBegan(let turn): await console.log("  \(turn)")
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
      await console.log("  \(host): uploaded \(name)")
    case .stepBegan(let host, let activity):
      steps.begin(activity, on: host)
    case .stepDone(let host, let step):
      done[host, default: 0] += 1
      steps.end(on: host)
      if steps.text == nil { await console.status("\(host): done: \(step)", steps.meter) }
    case .stepFailed(let host, let step, let message):
      steps.end(on: host)
      await console.log("  \(host): \(step) FAILED: \(message)")
    case .waiting(let what, let detail):
      await console.status(wait.status(what, reason: detail, at: .now))
    case .healthCheckPassed(let name):
      let steps = done.values.reduce(0, +)
      // The next health check may have no steps of its own.
      done = [:]
      wait = WaitStatus()
      await console.log("  \(name): healthy" + (steps > 0 ? ", \(counted(steps, "step"))" : ""))
    case .note(let text):
      await console.log(text)
    }
    if let text = steps.text { await console.status(text, steps.meter) }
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
      await console.log("  \(stage): done in \(Int(seconds.rounded())) s")
    case .note(let text): await console.log("  \(text)")
    }
  }
}
