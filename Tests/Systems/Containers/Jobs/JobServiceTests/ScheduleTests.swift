import Model
import Schedules
import PythonPeer
import Testing
import TimeZones

@testable import JobService

@Suite struct ScheduleTests {
  /// Lines of a schedule, a start, and the next four due times. Ranges of one value, and `*/n` beside a full other day
  /// field, are left out: croniter reads them differently from cron.
  private static let oracle = """
    import random
    from croniter import croniter
    random.seed(1)
    def item(low, high, names):
      a = random.randrange(low, high - 1)
      b = random.randrange(a + 1, high)
      word = lambda n: names[n - low] if names and random.random() < 0.5 else n
      return random.choice([f'{word(a)}', f'{word(a)}-{word(b)}', f'{a}-{b}/{random.randint(2, 5)}'])
    def field(low, high, names=''):
      items = ','.join(item(low, high, names.split()) for _ in range(random.randint(1, 2)))
      return random.choice(['*', f'*/{random.randint(2, 5)}', items, items])
    lines = '@hourly @daily @midnight @weekly @monthly @yearly @annually'.split() + ['0 0 29 2 *', '5/20 0 * * 7', '0 0 * * fri-sun']
    for _ in range(200):
      lines.append(' '.join([field(0, 59), field(0, 23), field(1, 29), field(1, 12, 'jan feb mar apr may jun jul aug sep oct nov dec'),
                             field(0, 6, 'SUN MON TUE WED THU FRI SAT')]))
    for line in lines:
      start = random.randrange(1_800_000_000, 2_000_000_000)
      times = croniter(line, start, implement_cron_bug=True)
      print(line, start, *(int(times.get_next()) for _ in range(4)), sep='|')
    """

  @Test func agreesWithCroniter() throws {
    let lines = try PythonPeer.run(Self.oracle).split(separator: "\n")
    #expect(lines.count == 210)
    for line in lines {
      let parts = line.split(separator: "|")
      let schedule = try Schedule(String(parts[0]), zone: .utc)
      let times = parts.dropFirst().map { Timestamp(milliseconds: Int64($0)! * 1000) }
      #expect(times.dropLast().map(schedule.next) == Array(times.dropFirst()), "\(line)")
      #expect(schedule.latest(after: times[0], upTo: times[4] + .milliseconds(-1)) == times[3], "\(line)")
      #expect(schedule.count(after: times[0], upTo: times[4]) == 4)
    }
  }

  private func due(_ text: String, in name: String = "Europe/Berlin", from start: String, _ count: Int) throws -> String
  {
    let zone = try TimeZones.rule(named: name)
    let times = sequence(first: Timestamp(start)!, next: try Schedule(text, zone: zone).next).dropFirst().prefix(count)
    return times.map { zone.text($0).dropFirst(8).replacing(":00 ", with: "") }.joined(separator: ", ")
  }

  @Test func whenTheClocksChange() throws {
    let (spring, autumn) = ("2027-03-28T00:20:00Z", "2027-10-30T23:50:00Z")
    #expect(try due("30 2 * * *", from: spring, 2) == "28 03:00+02:00, 29 02:30+02:00")
    #expect(try due("0,30 2,3 * * *", from: spring, 3) == "28 03:00+02:00, 28 03:30+02:00, 29 02:00+02:00")
    #expect(try due("30 * * * *", from: spring, 2) == "28 01:30+01:00, 28 03:30+02:00")
    #expect(try due("30 2 * * *", from: autumn, 2) == "31 02:30+02:00, 01 02:30+01:00")
    #expect(try due("30 2 * * *", from: "2027-10-31T01:10:00Z", 1) == "01 02:30+01:00")
    #expect(
      try due("*/30 * * * *", from: autumn, 4) == "31 02:00+02:00, 31 02:30+02:00, 31 02:00+01:00, 31 02:30+01:00")
    #expect(
      try due("@daily", in: "America/Havana", from: "2027-03-13T12:00:00Z", 2) == "14 01:00-04:00, 15 00:00-04:00")
  }

  @Test(arguments: [
    "* * * *", "0 * * * * *", "60 * * * *", "*/0 * * * *", "*/90 * * * *", "5-1 * * * *", "1,,2 * * * *", "0 0 30 2 *",
    "0 0 L * *", "0 0 * * mo", "+1 * * * *", "@reboot", "@every 0s", "@every 1500ms", "CRON_TZ=UTC 0 0 * * *", " ",
  ])
  func refuses(_ text: String) {
    #expect(#expect(throws: APIError.self) { try Schedule(text, zone: .utc) }?.field == "spec.schedule")
  }

  @Test func damagedSchedulesAreRefusedOrDue() throws {
    var random = SeededNumbers.forTest("damagedSchedules")
    let (zone, now) = (try TimeZones.rule(named: "Australia/Lord_Howe"), Timestamp(milliseconds: 1_800_000_000_000))
    for _ in 0..<2000 {
      let sound = ["*/15 1-5,22 13 jan-dec/2 5-7", "1 * 29 2 */7", "@every 1h30m"].randomElement(using: &random)!
      let text = String(decoding: random.damage(Array(sound.utf8)), as: UTF8.self)
      guard let schedule = try? Schedule(text, zone: zone) else { continue }
      #expect(schedule.next(after: now) ?? now > now, "\(text)")
    }
  }
}
