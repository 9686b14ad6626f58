import Automata
import Calendar
import JSON
import TimeZones
import YAML

extension AutomatonLoader {
  func readSite(_ config: Fields) {
    let place = config.section("place", .place).map {
      Place(latitude: $0.number("latitude") ?? 0, longitude: $0.number("longitude") ?? 0)
    }
    let name = config.string("time_zone")
    guard let zone = zone(named: name, config) else {
      if place != nil, !config.has("time_zone"), !config.has("time_zone_rule") {
        problems.error(
          .conflict, config.position(of: "place"), "\"place\" needs \"time_zone\"",
          fix: "add one, such as time_zone: Europe/Berlin")
      }
      return
    }
    automaton.site = Site(zoneName: Array((name ?? "").utf8), zone: zone, place: place)
    if place?.isValid == false {
      problems.error(.conflict, config.position(of: "place"), ModelProblem.Rule.placeOutOfRange.words)
      automaton.site?.place = Place(latitude: 0, longitude: 0)
    }
  }

  /// The zone; UTC after an error, so that it is not reported again for each timer.
  private func zone(named name: String?, _ config: Fields) -> ZoneRule? {
    if let text = config.string("time_zone_rule") {
      guard let rule = ZoneRule(posix: Array(text.utf8)) else {
        problems.error(
          .wrongKind, config.position(of: "time_zone_rule"),
          "\"time_zone_rule\" is \"\(text.prefix(60))\", which is not a POSIX TZ string",
          fix: "write one such as CET-1CEST,M3.5.0,M10.5.0/3, or only time_zone")
        return .utc
      }
      if let name, let known = try? TimeZones.rule(named: name), known != rule {
        problems.warning(
          .noEffect, config.position(of: "time_zone"),
          "\"time_zone\" has no effect: \"time_zone_rule\" is another rule",
          fix: "remove time_zone_rule")
      }
      return rule
    }
    guard let name else { return nil }
    do { return try TimeZones.rule(named: name) } catch {
      problems.error(.unknownName, config.position(of: "time_zone"), error.description)
      return .utc
    }
  }

  /// The schedule of a `timed` block, or of a transition with the short form; `nil` without `at`.
  func readSchedule(_ fields: Fields) -> Schedule? {
    var schedule = Schedule()
    schedule.weekdays = set("weekdays", CalendarWords.weekdays, in: fields)
    schedule.days = set("days", CalendarWords.days, in: fields)
    schedule.months = set("months", CalendarWords.months, in: fields)
    guard let text = fields.string("at") else {
      if schedule != Schedule() {
        problems.error(.conflict, fields.position, "weekdays, days and months need \"at\"", fix: "add at: \"06:30\"")
      }
      return nil
    }
    if let time = TimeOfDay(Array(text.utf8)) {
      schedule.time = time
    } else {
      problems.error(
        .wrongKind, fields.position(of: "at"), "\"at\" is \"\(text.prefix(60))\", which is not a time of day",
        accepted: ["00:00 to 23:59:59", "sunrise", "sunset", "up to 12h from those, such as sunset-1h30m"])
    }
    return schedule
  }

  /// A bit for each listed word; `fri-mon` is a range.
  private func set(_ key: StaticString, _ words: [String], in fields: Fields) -> UInt32 {
    var set: UInt32 = 0
    if fields.has(key), fields.items(key).isEmpty {
      problems.error(.conflict, fields.position(of: key), "\"\(key)\" is empty", fix: "remove it to mean all")
    }
    for (text, position) in fields.texts(key) {
      let ends = text.lowercased().split(separator: "-", omittingEmptySubsequences: false).map { word in
        words.firstIndex { $0 == word || $0.prefix(3) == word }
      }
      guard ends.count <= 2, let first = ends[0], let last = ends[ends.count - 1] else {
        problems.error(
          .unknownName, position, "\"\(key)\" has \"\(text.prefix(60))\"",
          accepted: [
            "\(words[0].prefix(3)) to \(words[words.count - 1].prefix(3))",
            "a range such as \(words[0].prefix(3))-\(words[4].prefix(3))",
          ])
        continue
      }
      for step in 0...(last - first + words.count) % words.count { set |= 1 << UInt32((first + step) % words.count) }
    }
    return set
  }
}

/// The members of the sets of a schedule, in the order of their bits. Three letters are enough.
enum CalendarWords {
  static let weekdays = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"]
  static let days = (1...31).map { String($0) }
  static let months = [
    "january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november",
    "december",
  ]
}

extension MemberList {
  mutating func put(_ schedule: Schedule?) throws(UnwritableModel) {
    guard let schedule else { return }
    try put("at", text: schedule.time.text)
    let sets = [
      ("weekdays", schedule.weekdays, CalendarWords.weekdays), ("days", schedule.days, CalendarWords.days),
      ("months", schedule.months, CalendarWords.months),
    ]
    for (key, set, words) in sets {
      try put(key, texts: words.indices.filter { set >> UInt32($0) & 1 == 1 }.map { Array(words[$0].utf8.prefix(3)) })
    }
  }

  /// - Parameters:
  ///   - zone: name of the member that holds the name of the time zone.
  ///   - rule: name of the member that holds its rule.
  mutating func put(_ site: Site?, zone: String, rule: String) throws(UnwritableModel) {
    guard let site else { return }
    try put(zone, text: site.zoneName)
    try put(rule, text: site.zone.text)
  }

  init(_ place: Place) throws(UnwritableModel) {
    self.init()
    put("latitude", try Texts.number(place.latitude))
    put("longitude", try Texts.number(place.longitude))
  }

  mutating func put(safeValueOf variable: Variable) throws(UnwritableModel) {
    guard let safe = variable.safe else { return }
    guard let value = ValueText.json(safe), safe != .void else {
      throw UnwritableModel("the safe value of \"\(String(decoding: variable.name, as: UTF8.self))\" has no text")
    }
    put("safe", value)
  }
}
