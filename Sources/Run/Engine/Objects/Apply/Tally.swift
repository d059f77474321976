// SPDX-License-Identifier: Apache-2.0

/// Reports the objects that a step has finished, and how many are left.
actor Tally {
  private let what: String
  private let total: Int
  private let events: EventSink
  private var done: Int = 0

  init(_ what: String, total: Int, _ events: @escaping EventSink) {
    self.what = what
    self.total = total
    self.events = events
  }

  func finish(_ object: String) async {
    await events(.stepDone(host: "api", step: object))
    done += 1
    if total > 1 { await events(.counted(what: what, done: done, total: total)) }
  }
}
