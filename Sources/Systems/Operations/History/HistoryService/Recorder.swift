import ClusterAPI
import Control
import Logging
import Model
import RocksDB
import System
import TimeSeries

/// Keeps the samples of this node. The finest tier is written once in each interval, for all subjects in one batch. Each
/// coarser tier is made from what the one before has stored, so that a restart loses nothing but the current interval.
actor Recorder {
  /// The subject of the host's samples. No user can own it.
  static let host = ResourceKey(owner: NodeRecord.owner, kind: "Host", name: "self")
  private static let sweepMillisecondsMax: Int64 = 3_600_000

  private nonisolated let executor = QueueExecutor("history")
  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }
  private let settings: HistorySettings
  private let tiers: [HistorySettings.Tier]
  private let stateFolder: String
  private let store: SeriesStore
  private let isDeleted: @Sendable (ResourceKey) async throws -> Bool
  private let logger = Logger("history")

  private var hostMeter: HostMeter
  /// What has not been written yet.
  private var pending: [ResourceKey: Timeline] = [:]
  /// For each tier, the subjects with samples that the next tier lacks.
  private var unmerged: [Set<ResourceKey>]
  /// For each tier, the start of the step that was current when it was last written.
  private var writtenUntil: [Int64]
  private var sweptAt: Int64?
  private var lastProblem: String?

  init(
    _ settings: HistorySettings, stateFolder: String, isDeleted: @escaping @Sendable (ResourceKey) async throws -> Bool
  ) {
    self.settings = settings
    self.stateFolder = stateFolder
    self.isDeleted = isDeleted
    tiers = settings.tiers
    store = SeriesStore(path: "\(stateFolder)/\(HistoryService.folder)", bytesMax: Int(settings.bytes))
    hostMeter = HostMeter(stateFolder: stateFolder, intervalMilliseconds: settings.intervalMilliseconds)
    unmerged = settings.tiers.map { _ in [] }
    writtenUntil = settings.tiers.map { _ in 0 }
  }

  // MARK: Recording

  /// Until the task is cancelled.
  func run(_ rounds: AsyncStream<UsageRound>, kinds: KindRegistry) async {
    var meter = WorkloadMeter(kinds: kinds)
    await open()
    sampleHost(at: Timestamp.now().milliseconds)
    for await round in rounds {
      let now = round.at.milliseconds
      if isDue(0, at: now) { sampleHost(at: now) }
      await record(meter.take(round), at: now)
    }
    await close()
  }

  func open() async {
    await attempt {
      try await store.load()
      // From the start, so that a daemon that is short of descriptors later still has its history.
      if DiskSpace(at: stateFolder)?.isUnderPressure != true { try await store.create() }
      let subjects = await storedSubjects()
      unmerged = tiers.map { _ in subjects }
    }
  }

  func close() async {
    await attempt { try await writePending(before: .max) }
    await store.close()
  }

  /// Takes samples that end now, and writes the steps that have ended.
  func record(_ samples: [ResourceKey: Sample], at now: Int64) async {
    for (subject, sample) in samples { add(sample, to: subject) }
    guard isDue(0, at: now) else { return }
    await attempt {
      for index in tiers.indices where isDue(index, at: now) {
        writtenUntil[index] = now.rounded(downTo: tiers[index].stepMilliseconds)
        if index == 0 { try await writePending(before: writtenUntil[0]) } else { try await merge(into: index) }
      }
      try await sweepIfDue(at: now)
    }
  }

  private func isDue(_ index: Int, at now: Int64) -> Bool {
    now.rounded(downTo: tiers[index].stepMilliseconds) != writtenUntil[index]
  }

  private func sampleHost(at now: Int64) { if let sample = hostMeter.sample(at: now) { add(sample, to: Self.host) } }

  private func add(_ sample: Sample, to subject: ResourceKey) {
    pending[subject, default: Timeline(stepMilliseconds: settings.intervalMilliseconds)].add(sample)
  }

  private func writePending(before time: Int64) async throws {
    var ended: [ResourceKey: [Sample]] = [:]
    for subject in Array(pending.keys) {
      ended[subject] = pending[subject]?.removeSamples(before: time)
      if pending[subject]?.isEmpty == true { pending[subject] = nil }
    }
    try await write(ended, to: 0)
  }

  private func merge(into index: Int) async throws {
    let end = writtenUntil[index]
    for subject in unmerged[index - 1] where !Task.isCancelled {
      let last = try await store.records(of: key(subject, index), through: Timestamp(milliseconds: end), limit: 1)
      let start = last.compactMap(Sample.init).last?.end ?? 0
      let finer = try await store.records(of: key(subject, index - 1), cursor: start).compactMap(Sample.init)
      var merged = Timeline(stepMilliseconds: tiers[index].stepMilliseconds)
      for sample in finer { merged.add(sample, until: end) }
      try await write([subject: merged.samples], to: index)
      if finer.allSatisfy({ $0.end <= end }) { unmerged[index - 1].remove(subject) }
    }
  }

  /// Leaves the last of the disk to others: when it is nearly full only the host is recorded, and then nothing.
  private func write(_ samples: [ResourceKey: [Sample]], to index: Int) async throws {
    let space = DiskSpace(at: stateFolder)
    guard space?.isFull != true else { return }
    var entries: [(series: SeriesKey, record: SeriesRecord)] = []
    for (subject, samples) in samples where !samples.isEmpty {
      guard space?.isUnderPressure != true || subject == Self.host else { continue }
      entries += samples.map { (key(subject, index), SeriesRecord($0)) }
      if index + 1 < tiers.count { unmerged[index].insert(subject) }
    }
    try await store.write(entries)
  }

  private func sweepIfDue(at now: Int64) async throws {
    if let sweptAt, abs(now - sweptAt) < min(tiers[0].ageMilliseconds, Self.sweepMillisecondsMax) { return }
    guard DiskSpace(at: stateFolder)?.isFull != true else { return }
    sweptAt = now
    try await store.sweep(now: Timestamp(milliseconds: now)) { [tiers] series in
      .milliseconds(tiers.first { $0.letter == series.letter }?.ageMilliseconds ?? 0)
    }
    for subject in await storedSubjects() where subject != Self.host && !Task.isCancelled {
      guard try await isDeleted(subject) else { continue }
      for index in tiers.indices { try await store.remove(key(subject, index)) }
    }
  }

  /// The daemon works without a history, so a failure is only logged, and a damaged database replaced.
  private func attempt(_ work: () async throws -> Void) async {
    do {
      do { try await work() } catch RocksError.corruption(let message) {
        logger.warning("the history is damaged; starting a new one", ["error": .string(message)])
        try await store.erase()
      }
      lastProblem = nil
    } catch {
      guard !Task.isCancelled, exchange(&lastProblem, with: "\(error)") != "\(error)" else { return }
      logger.warning("cannot record the history", ["error": .string("\(error)")])
    }
  }

  // MARK: Reading

  /// Takes each moment from the finest samples that reach back to it.
  func answer(_ query: Query, at now: Int64) async throws -> Answer {
    let since = max(query.since, query.createdAt, now - settings.ageMilliseconds)
    var timeline = Timeline(stepMilliseconds: query.stepMilliseconds)
    var end = query.until
    func add(_ samples: [Sample]) {
      for sample in samples where sample.start >= query.createdAt { timeline.add(sample, from: since, until: end) }
    }
    let unwritten = pending[query.subject]?.samples ?? []
    add(unwritten)
    end = min(end, unwritten.first?.start ?? end)
    for (index, tier) in tiers.enumerated() where since < end {
      let series = key(query.subject, index)
      let records = try await store.records(
        of: series, cursor: max(0, since - tier.stepMilliseconds), through: Timestamp(milliseconds: end - 1))
      add(records.compactMap(Sample.init))
      end = min(end, try await store.firstCursor(of: series) ?? end)
    }
    return Answer(samples: timeline.samples, capacity: query.subject == Self.host ? hostMeter.capacity : [:])
  }

  // MARK: Keys

  private func key(_ subject: ResourceKey, _ index: Int) -> SeriesKey {
    SeriesKey(owner: subject.owner, name: "\(subject.kind)/\(subject.name)", letter: tiers[index].letter)
  }

  private func storedSubjects() async -> Set<ResourceKey> {
    Set(
      await store.series.compactMap { series in
        let words = series.name.split(separator: "/", maxSplits: 1).map(String.init)
        return words.count == 2 ? ResourceKey(owner: series.owner, kind: words[0], name: words[1]) : nil
      })
  }
}

extension SeriesRecord {
  fileprivate init(_ sample: Sample) {
    self.init(cursor: sample.start, at: Timestamp(milliseconds: sample.start), fields: sample.fields)
  }
}

extension Sample {
  fileprivate init?(_ record: SeriesRecord) { self.init(start: record.at.milliseconds, fields: record.fields) }
}
