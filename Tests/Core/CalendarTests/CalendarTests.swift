import Calendar
import PythonPeer
import Testing
import TimeZones

@Suite struct CalendarTests {
  /// Lines of zone, instant, offset, the local fields, and the first and last instant of a local time near it.
  private static let oracle = """
    import datetime as d, random, zoneinfo
    random.seed(1)
    for name in '''UTC Europe/Berlin Europe/Dublin America/New_York America/Nuuk America/Santiago America/Havana
        Australia/Lord_Howe Pacific/Chatham Asia/Kolkata Asia/Jerusalem Africa/Cairo Antarctica/Troll Etc/GMT+5'''.split():
      zone = zoneinfo.ZoneInfo(name)
      offset = lambda t: int(d.datetime.fromtimestamp(t, zone).utcoffset().total_seconds())
      instants = [random.randrange(1_800_000_000, 5_000_000_000) for _ in range(50)]
      for day in range(1_830_297_600, 1_893_456_000, 86400):
        if offset(day) != offset(day + 86400):
          change = next(t for t in range(day, day + 86401, 900) if offset(t) != offset(day))
          instants += [change + step for step in (-7200, -3600, -1800, -1, 0, 1, 1799, 1800, 3599, 3600, 7200)]
      for t in instants:
        l = d.datetime.fromtimestamp(t, zone)
        wall = t + offset(t - 86400)
        naive = d.datetime(1970, 1, 1) + d.timedelta(seconds=wall)
        folds = [int(naive.replace(tzinfo=zone, fold=fold).timestamp()) for fold in (0, 1)]
        print(name, t, offset(t), l.year, l.month, l.day, l.hour, l.minute, l.second, l.isoweekday(),
              l.timetuple().tm_yday, wall, *folds)
    """

  @Test func agreesWithPython() throws {
    var (skipped, repeated) = (0, 0)
    for line in try PythonPeer.run(Self.oracle).split(separator: "\n") {
      let words = line.split(separator: " ")
      let numbers = words.dropFirst().compactMap { Int($0) }
      let rule = try TimeZones.rule(named: String(words[0]))
      let instant = Int64(numbers[0])
      let time = rule.localTime(at: instant)
      let date = time.date
      let found = [
        rule.offset(at: instant), date.year, date.month, date.day, time.hour, time.minute, time.second, date.weekday,
        date.dayOfYear,
      ]
      #expect(found == Array(numbers[1...9]), "\(line)")
      let (first, second) = (Int64(numbers[11]), Int64(numbers[12]))
      switch rule.instants(of: CivilTime(seconds: Int64(numbers[10]))) {
      case .once(let only): #expect(only == first && only == second, "\(line)")
      case .repeated(let early, let late):
        repeated += 1
        #expect(early == first && late == second && early < late, "\(line)")
      case .skipped(let change):
        skipped += 1
        #expect(second < change && change <= first && rule.offset(at: change - 1) < rule.offset(at: change), "\(line)")
      }
    }
    #expect(skipped > 50 && repeated > 50)
  }

  /// The instants are those of PyEphem, for the sun's center at -0.833 degrees without further refraction.
  @Test func sunAgreesWithAnEphemeris() throws {
    let rows: [(String, Double, Double, CivilDate, Int64, Int64)] = [
      ("Europe/Berlin", 52.52, 13.405, CivilDate(year: 2027, month: 3, day: 28), 1_806_209_460, 1_806_255_187),
      ("Europe/Berlin", 52.52, 13.405, CivilDate(year: 2027, month: 6, day: 21), 1_813_545_784, 1_813_606_393),
      ("Europe/Berlin", 52.52, 13.405, CivilDate(year: 2027, month: 12, day: 21), 1_829_373_286, 1_829_400_828),
      ("America/Los_Angeles", 34.05, -118.24, CivilDate(year: 2030, month: 11, day: 3), 1_919_945_675, 1_919_984_283),
      ("Australia/Sydney", -33.87, 151.21, CivilDate(year: 2028, month: 2, day: 29), 1_835_379_733, 1_835_425_950),
      ("Pacific/Kiritimati", 1.87, -157.4, CivilDate(year: 2027, month: 8, day: 1), 1_817_051_403, 1_817_095_316),
      ("Atlantic/Reykjavik", 64.15, -21.94, CivilDate(year: 2027, month: 6, day: 21), 1_813_546_506, 1_813_622_639),
      ("Europe/Oslo", 69.65, 18.96, CivilDate(year: 2045, month: 2, day: 10), 2_370_325_021, 2_370_349_258),
    ]
    for (name, latitude, longitude, date, rise, set) in rows {
      let (place, zone) = (Place(latitude: latitude, longitude: longitude), try TimeZones.rule(named: name))
      let (sunrise, sunset) = (place.sunrise(on: date, in: zone), place.sunset(on: date, in: zone))
      #expect(sunrise.happens && abs(sunrise.instant - rise) < 20, "\(name) \(date)")
      #expect(sunset.happens && abs(sunset.instant - set) < 20, "\(name) \(date)")
      #expect(place.hasDaylight(at: sunrise.instant) && !place.hasDaylight(at: sunset.instant))
    }
    for month in [6, 12] {
      let date = CivilDate(year: 2027, month: month, day: 21)
      #expect(!Place(latitude: 69.65, longitude: 18.96).sunrise(on: date, in: .utc).happens)
    }
  }

  @Test func daysAndDatesCorrespond() {
    for days in stride(from: Int64(-800_000), to: 800_000, by: 97) {
      let date = CivilDate(days: days)
      #expect(date.isValid && date.days == days)
    }
    #expect(CivilTime(seconds: -1) == CivilTime(date: CivilDate(days: -1), hour: 23, minute: 59, second: 59))
    #expect(!CivilDate(year: 2100, month: 2, day: 29).isValid)
  }

  @Test func daylightSavingTimeMayLastAllYear() throws {
    let rule = try TimeZones.rule(named: "EST5EDT,0/0,J365/25")
    let newYear = CivilDate(year: 2029, month: 1, day: 1).days * 86_400
    for hour in Int64(-30)...30 { #expect(rule.offset(at: newYear + hour * 3600) == -4 * 3600) }
  }

  @Test(arguments: ["", "Europe", "Mars/Olympus", "Europe/../UTC", "/etc/localtime", "localtime", "UTC+1", "CET-1CEST"])
  func refusesWhatIsNoZone(name: String) {
    #expect(throws: TimeZones.Unknown.self) { try TimeZones.rule(named: name) }
  }

  @Test func survivesChangedRules() {
    var seed: UInt64 = 7
    func random(_ count: Int) -> Int {
      seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(seed >> 33) % count
    }
    let alphabet = Array("0123456789,./:<>+-JM\u{0}é".utf8)
    var accepted = 0
    for _ in 0..<3000 {
      var text = Array("<-02>2<-01>1:30,M3.5.0/-1,J300/100:30".utf8)
      for _ in 0...random(2) { text[random(text.count)] = alphabet[random(alphabet.count)] }
      guard let rule = ZoneRule(posix: text) else { continue }
      accepted += 1
      let instant = Int64(random(2_000_000_000))
      #expect(rule.instants(of: rule.localTime(at: instant)).first <= instant)
    }
    #expect(accepted > 100)
  }
}
