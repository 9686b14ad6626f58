import JSON
import Model
import Testing

@testable import Clocks

/// A host whose clocks the test moves.
private struct Host {
  private var reading = ClockHistory.Reading(
    date: Timestamp(milliseconds: 1_800_000_000_000), bootID: "first", uptimeMilliseconds: 5000)
  var history: ClockHistory

  init() { history = ClockHistory(reading) }

  var date: Timestamp { reading.date }

  mutating func run(for time: Duration) {
    reading.date = reading.date + time
    reading.uptimeMilliseconds += time.components.seconds * 1000
    history.advance(to: reading)
  }

  @discardableResult
  mutating func setClock(by jump: Duration) -> Duration? {
    reading.date = reading.date + jump
    return history.advance(to: reading)
  }

  /// Boots again with a wall clock that has moved on by `downtime`.
  mutating func reboot(after downtime: Duration) {
    reading.date = reading.date + downtime
    reading.bootID = "\(reading.date)"
    reading.uptimeMilliseconds = 5000
    history.advance(to: reading)
  }
}

private func hours(_ count: Int) -> Duration { .seconds(count * 3600) }
private func days(_ count: Int) -> Duration { hours(count * 24) }

@Suite struct ClockHistoryTests {
  @Test func aSteadyClockGivesTheDifferenceOfDates() {
    var host = Host()
    host.run(for: hours(1))
    let date = host.date
    host.run(for: hours(5))
    #expect(host.history.age(of: date) == hours(5))
    #expect(host.history.age(of: host.date + hours(1)) == .zero)
    let jump = host.setClock(by: .milliseconds(300))
    #expect(jump == nil)
  }

  @Test func aJumpNeitherAddsTimeNorStopsIt() {
    for jump in [days(400), days(-400)] {
      var host = Host()
      host.run(for: days(9))
      let before = host.date
      host.run(for: hours(1))
      let noticed = host.setClock(by: jump)
      #expect(noticed == jump)
      #expect(host.history.age(of: before) == hours(1))
      host.run(for: hours(1))
      let during = host.date
      host.run(for: hours(1))
      host.setClock(by: .zero - jump)
      host.run(for: hours(1))
      #expect(host.history.age(of: before) == hours(4))
      #expect(host.history.age(of: during) == hours(2))
    }
  }

  @Test func aDateThatWasShownTwiceCountsFromTheSecondTime() {
    var host = Host()
    host.run(for: days(9))
    host.setClock(by: days(-8))
    let date = host.date
    host.run(for: hours(1))
    host.setClock(by: days(8))
    #expect(host.history.age(of: date) == hours(1))
  }

  @Test func datesThatWereNeverShown() {
    var host = Host()
    let beforeTheHistory = host.date + days(-100)
    host.run(for: hours(2))
    let whileOff = host.date + days(1)
    host.reboot(after: days(30))
    host.run(for: hours(1))
    #expect(host.history.age(of: beforeTheHistory) == hours(3))
    #expect(host.history.age(of: whileOff) == hours(1))
    #expect(host.history.age(of: Timestamp(milliseconds: .min)) == hours(3))
    #expect(host.history.age(of: Timestamp(milliseconds: .max)) == .zero)
  }

  @Test func timeAddsUpOverManyBootsWithinABoundedHistory() throws {
    var host = Host()
    var dates: [Timestamp] = []
    let bootCount = 2 * ClockHistory.periodsMax
    for _ in 0..<bootCount {
      dates.append(host.date)
      host.run(for: hours(1))
      host.reboot(after: hours(23))
    }
    #expect(host.history.json["periods"]?.arrayValue?.count == ClockHistory.periodsMax)
    for index in stride(from: 0, to: bootCount, by: 37) {
      let age = host.history.age(of: dates[index])
      #expect(age <= hours(bootCount - index))
      #expect(age >= hours(bootCount - index - 4))
    }
  }

  @Test func theStoredFormIsReadBackAndDamageIsRefused() throws {
    var host = Host()
    host.run(for: hours(1))
    host.setClock(by: days(3))
    let json = host.history.json
    #expect(try ClockHistory(JSON.parse(json.bytes())) == host.history)
    let damages: [JSON] = [[], [["start": 5, "end": 4, "firstDate": 0]], [["start": 0, "end": .integer(.max)]]]
    for periods in damages {
      #expect(throws: APIError.self) { try ClockHistory(json.with(["periods": periods])) }
    }
    #expect(throws: APIError.self) { try ClockHistory(json.with(["format": 2])) }
  }
}
