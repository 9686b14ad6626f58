import Async
import Foundation
import Model
import System
import Testing

@testable import HistoryService

@Suite struct RecorderTests {
  private static let minute: Int64 = 60_000
  private static let day = 1440 * minute
  /// A multiple of every step.
  private static let begin = 7 * 3000 * day
  private let web = ResourceKey(owner: "ada", kind: "Pod", name: "web")
  /// The date up to which time has really passed.
  private let observedUntil = Monitor(Self.begin)

  private func withFolder(_ body: (String) async throws -> Void) async throws {
    let folder = NSTemporaryDirectory() + "history-" + UUID().uuidString
    try Files.makeDirectories(folder)
    defer { try? Files.removeTree(folder) }
    try await body(folder)
  }

  private func start(in folder: String, isDeleted: Bool = false) async -> Recorder {
    let recorder = Recorder(
      HistorySettings(), stateFolder: folder,
      observedAge: { [observedUntil] in Timestamp(milliseconds: observedUntil.value) - $0 },
      isDeleted: { _ in isDeleted })
    await recorder.open()
    return recorder
  }

  private func record(_ memory: Double, minutes: Range<Int64>, with recorder: Recorder) async {
    for minute in minutes {
      let span = Self.begin + minute * Self.minute..<Self.begin + (minute + 1) * Self.minute
      await recorder.record([web: Sample(span, [.memory: memory])], at: span.upperBound)
    }
  }

  /// Mean and peak of each 14 minutes, as seen so many days later.
  private func levels(_ recorder: Recorder, afterDays days: Int64, createdAt: Int64 = 0) async throws -> [[Double]] {
    let now = Self.begin + days * Self.day
    observedUntil.update { $0 = now }
    await recorder.record([:], at: now)
    let query = Query(subject: web, createdAt: createdAt, since: 0, until: now, stepMilliseconds: 14 * Self.minute)
    return try await recorder.answer(query, at: now).samples.compactMap { $0.levels[.memory] }.map {
      [$0.mean, $0.peak]
    }
  }

  @Test func keepsMeansPeaksAndGapsForAWeekAcrossRestarts() async throws {
    try await withFolder { folder in
      var recorder = await start(in: folder)
      await record(100, minutes: 0..<5, with: recorder)
      await record(1500, minutes: 5..<6, with: recorder)
      await recorder.close()
      recorder = await start(in: folder)
      await record(100, minutes: 6..<14, with: recorder)
      await record(50, minutes: 42..<45, with: recorder)
      for days: Int64 in [1, 2, 7] {
        let seen = try await levels(recorder, afterDays: days)
        #expect(seen == [[200, 1500], [50, 50]])
      }
      let left = try await levels(recorder, afterDays: 8)
      #expect(left.isEmpty)
      await recorder.close()
    }
  }

  @Test func onlyTimeThatHasPassedRemovesSamples() async throws {
    try await withFolder { folder in
      let recorder = await start(in: folder)
      await record(100, minutes: 0..<14, with: recorder)
      await recorder.record([:], at: Self.begin + 400 * Self.day)
      let kept = try await levels(recorder, afterDays: 1)
      #expect(kept == [[100, 100]])
      _ = try await levels(recorder, afterDays: 9)
      let left = try await levels(recorder, afterDays: 1)
      #expect(left.isEmpty)
      await recorder.close()
    }
  }

  @Test func hidesAnEarlierWorkloadOfTheSameName() async throws {
    try await withFolder { folder in
      let recorder = await start(in: folder)
      await record(900, minutes: 0..<3, with: recorder)
      await record(50, minutes: 3..<28, with: recorder)
      let seen = try await levels(recorder, afterDays: 1, createdAt: Self.begin + 3 * Self.minute)
      #expect(seen == [[50, 50], [50, 50]])
      await recorder.close()
    }
  }

  @Test func removesTheSamplesOfDeletedWorkloads() async throws {
    try await withFolder { folder in
      let recorder = await start(in: folder, isDeleted: true)
      await record(100, minutes: 0..<20, with: recorder)
      let left = try await levels(recorder, afterDays: 1)
      #expect(left.isEmpty)
      await recorder.close()
    }
  }

  @Test func addsNodesUpOnlyWhileTheyRanSideBySide() {
    func together(_ first: Range<Int64>, _ second: Range<Int64>) -> Sample.Level? {
      Sample(together: [Sample(first, [.memory: 10]), Sample(second, [.memory: 10])])?.levels[.memory]
    }
    #expect(together(0..<100, 0..<100) == Sample.Level(mean: 20, peak: 20))
    #expect(together(0..<100, 50..<100) == Sample.Level(mean: 15, peak: 20))
    #expect(together(0..<40, 60..<100) == Sample.Level(mean: 10, peak: 10))
  }

  @Test func countsEachByteOfTheHostOnceAndOmitsWhatItLacks() async throws {
    try await withFolder { root in
      for path in ["proc/self/net", "sys/class/net/eth0/device"] { try Files.makeDirectories("\(root)/\(path)") }
      func count(hardware: Int, bridge: Int) throws {
        let rows = [("eth0", hardware), ("br0", bridge)].map {
          "\($0): \($1) 0 0 0 0 0 0 0 \(bridge - $1) 0 0 0 0 0 0 0"
        }
        let table = (["title", "title"] + rows).joined(separator: "\n")
        try Files.replace(root + "/proc/self/net/dev", with: Array(table.utf8), durable: false)
      }
      var meter = HostMeter(stateFolder: root, intervalMilliseconds: 15_000, root: root)
      try count(hardware: 5, bridge: 5)
      #expect(meter.sample(at: 0) == nil)
      try count(hardware: 5, bridge: 900)
      let levels = meter.sample(at: 15_000)?.levels ?? [:]
      #expect(Set(levels.keys) == [.diskSpace, .networkReceived, .networkSent])
      #expect(levels[.networkReceived]?.peak == 0 && levels[.networkSent]?.peak ?? 0 > 0)
    }
  }
}
