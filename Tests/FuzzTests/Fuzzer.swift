// SPDX-License-Identifier: Apache-2.0

import Essentials
import Platform
import TestSupport
import Testing
import Values

/// Checks the properties of a parser with mutations of valid inputs.
///
/// Each run has the same few inputs, unless the environment says otherwise:
///
/// - `KUBEWRIGHT_FUZZ_SECONDS`: how long each test runs, with a new seed.
/// - `KUBEWRIGHT_FUZZ_SEED`: the seed of a run to repeat.
/// - `KUBEWRIGHT_FUZZ_INPUT`: a file with the only input.
struct Fuzzer {
  struct Input {
    let bytes: [UInt8]
    /// A file with the bytes, which stays if the parser crashes or hangs.
    let path: String
    let reference: Reference.Verdict

    var text: String { String(decoding: bytes, as: UTF8.self) }
  }

  let name: String
  /// Inputs that the parser accepts.
  let corpus: [[UInt8]]
  /// Pieces of the format's syntax.
  var words: [String] = []
  var hasReference = false
  /// A mutation that knows the format; most inputs get it instead of the general ones.
  var mutate: ((inout [UInt8], inout SeededGenerator) -> Void)?
  /// Turns a mutation into the input, for formats with checksums or encoded parts.
  var finish: ([UInt8]) -> [UInt8] = { $0 }

  private static let batchSize = 1000
  private static let poolSize = 500

  /// Calls `check` with each input; it returns whether the parser accepted it.
  func run(_ check: (Input) throws -> Bool) async throws {
    let settings = ProcessInfo.processInfo.environment
    let seconds = settings["KUBEWRIGHT_FUZZ_SECONDS"].flatMap { Int($0) }
    let seed =
      settings["KUBEWRIGHT_FUZZ_SEED"].flatMap { UInt64($0) }
      ?? (seconds == nil ? 1 : UInt64.random(in: 0...UInt64.max))
    var runner = try PropertyRunner(name: name, seed: seed, hasReference: hasReference)
    if let path = settings["KUBEWRIGHT_FUZZ_INPUT"] {
      _ = try await runner.run([Array(try Data(contentsOf: URL(filePath: path)))], check)
      return
    }
    let valid = try await runner.run(corpus.map(finish), check)
    try #require(valid.allSatisfy { $0.isValid }, "the parser must accept the corpus")

    var mutator = Mutator(words: words, random: SeededGenerator(seed: seed))
    var pool: [[UInt8]] = []
    var count = 0
    var accepted = 0
    let end = ContinuousClock.now + .seconds(seconds ?? 0)
    repeat {
      let batch = (0..<Self.batchSize).map { _ in mutation(of: pool, &mutator) }
      for (bytes, result) in zip(batch, try await runner.run(batch.map(finish), check))
      where result.isValid {
        accepted += 1
        // Accepted inputs are mutated further, unless their mutations would lack a reference too.
        if hasReference, result.reference == .undecided { continue }
        if pool.count == Self.poolSize { pool.remove(at: mutator.number(below: pool.count)) }
        pool.append(bytes)
      }
      count += batch.count
    } while ContinuousClock.now < end
    print("\(name): \(count) inputs, \(accepted) accepted, \(runner.compared) with a reference")
    #expect(accepted > 0 && accepted < count, "the inputs must include valid and invalid ones")
    #expect(runner.compared > 0 || !hasReference)
  }

  private func mutation(of pool: [[UInt8]], _ mutator: inout Mutator) -> [UInt8] {
    let source = pool.isEmpty || mutator.number(below: 3) == 0 ? corpus : pool
    var bytes = source[mutator.number(below: source.count)]
    for _ in 0...mutator.number(below: 1 << mutator.number(below: 4)) {
      if let mutate, mutator.number(below: 8) > 0 {
        mutate(&bytes, &mutator.random)
      } else {
        mutator.mutate(&bytes, donor: corpus[mutator.number(below: corpus.count)])
      }
    }
    return bytes
  }
}

/// Runs a check, and keeps the first input that violates each property.
private struct PropertyRunner {
  let name: String
  let seed: UInt64
  let hasReference: Bool
  private(set) var compared = 0
  private let scratch: Scratch
  private let path: String
  private var violations: Set<String> = []

  init(name: String, seed: UInt64, hasReference: Bool) throws {
    self.name = name
    self.seed = seed
    self.hasReference = hasReference
    scratch = try Scratch()
    path = try scratch.write("", to: name)
    print("\(name): seed \(seed); after a crash, the input is in \(path)")
    fflush(nil)
  }

  /// Returns which inputs were accepted.
  mutating func run(
    _ batch: [[UInt8]],
    _ check: (Fuzzer.Input) throws -> Bool
  ) async throws -> [(isValid: Bool, reference: Reference.Verdict)] {
    let verdicts =
      hasReference ? try await Reference.verdicts(name, batch) : batch.map { _ in .undecided }
    compared += verdicts.count { $0 != .undecided }
    let file = open(path, O_WRONLY | O_CLOEXEC)
    defer { close(file) }
    var accepted: [Bool] = []
    for (bytes, verdict) in zip(batch, verdicts) {
      guard pwrite(file, bytes, bytes.count, 0) == bytes.count,
        ftruncate(file, off_t(bytes.count)) == 0
      else { throw Violation("cannot write \(path)") }
      do {
        accepted.append(try check(Fuzzer.Input(bytes: bytes, path: path, reference: verdict)))
      } catch {
        accepted.append(false)
        guard violations.count < 20, violations.insert("\(error)").inserted else { continue }
        let kept = "\(scratch.path)-\(name)-\(violations.count)"
        try Data(bytes).write(to: URL(filePath: kept))
        Issue.record("\(name): \(error); seed \(seed); the input is in \(kept)")
      }
    }
    return zip(accepted, verdicts).map { ($0, $1) }
  }
}

/// A property that does not hold.
struct Violation: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) {
    self.description = description
  }
}

/// Throws unless `property` holds; `#expect` is too slow for millions of inputs.
func demand(_ holds: Bool, _ property: String) throws {
  if !holds { throw Violation("violated: \(property)") }
}

/// Returns the result of `parse`, or nil if it throws a `Failure` that is safe to print.
func unlessRefused<Value>(_ parse: () throws -> Value) throws -> Value? {
  do {
    return try parse()
  } catch let failure as Failure {
    let texts = [failure.what, failure.why ?? "", failure.remedy ?? ""]
    try demand(texts.allSatisfy(\.isPrintable), "an error has no control characters")
    return nil
  }
}

extension String {
  /// Whether it has no control characters other than tabs.
  var isPrintable: Bool {
    unicodeScalars.allSatisfy { $0 == "\t" || $0.value >= 0x20 && !(0x7f..<0xa0 ~= $0.value) }
  }

  var bytes: [UInt8] { Array(utf8) }

  var hex: String { Hex.encode(utf8) }
}
