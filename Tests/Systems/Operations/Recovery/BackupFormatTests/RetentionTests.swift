import Calendar
import Model
import Testing

@testable import BackupFormat

@Suite struct RetentionTests {
  private let day: Int64 = 86_400_000
  /// A Monday at 02:00 UTC.
  private let start = Timestamp("2027-01-04T02:00:00Z")!

  /// Makes one backup a day at the dates of the wall clock, prunes after each, and returns the days of those that stay.
  private func survivors(_ counts: [Retention.Period: Int], clockOffsets: [Int64]) -> [Int] {
    var backups: [(day: Int, date: Timestamp)] = []
    for (today, offset) in clockOffsets.enumerated() {
      backups.append((today, Timestamp(milliseconds: start.milliseconds + (Int64(today) + offset) * day)))
      let kept = Retention(counts: counts, zone: .utc).kept(of: backups.map(\.date)) { date in
        .seconds(86_400 * (today - backups.last { $0.date == date }!.day))
      }
      backups = kept.sorted().map { backups[$0] }
    }
    return backups.map(\.day)
  }

  @Test func keepsTheLastBackupOfEachPeriod() {
    let kept = survivors([.last: 2, .daily: 3, .weekly: 3, .monthly: 3], clockOffsets: Array(repeating: 0, count: 100))
    // February 28 and March 31, two Sundays, and the last three days.
    #expect(kept == [55, 86, 90, 97, 98, 99])
  }

  @Test func wrongDatesPushOutNothingEarly() {
    let offsets: [Int64] = Array(repeating: 0, count: 40) + [400, -400, 800, -800, 0]
    // January 31 keeps its place, although five other months have come after it.
    #expect(survivors([.monthly: 3], clockOffsets: offsets).first == 27)
  }

  @Test func aBackupFromTheFutureDoesNotStayForever() {
    let offsets: [Int64] = [4000] + Array(repeating: 0, count: 10)
    #expect(survivors([.daily: 3], clockOffsets: offsets) == [8, 9, 10])
  }

  @Test func runsAreOrderedByNumberBeforeDate() {
    let released = Snapshot.Run(number: 0, id: "20300101-000000")
    let first = Snapshot.Run(number: 1, id: "20280101-000000")
    let second = Snapshot.Run(number: 2, id: Snapshot.Run.id(startingAt: start))
    #expect([second, released, first].sorted() == [released, first, second])
    #expect(second.startedAt == start)
  }
}
