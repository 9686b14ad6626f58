import Bytes
import Calendar

/// The optional last section of the binary model and of the device format: site, safe values, silence, schedules and
/// internal transitions. An automaton that uses none of them has no such section.
///
/// Layout: a flag, then name and rule of the zone, a flag, then latitude and longitude; for each variable its silence
/// limit and a flag, then its safe value; for each transition whether it is internal and a flag, then its schedule.
struct ModelExtensions: Sendable {
  var site: Site?
  /// By variable.
  var safeValues: [AutomatonValue?] = []
  var silenceLimits: [Int32] = []
  /// By transition.
  var isInternal: [Bool] = []
  var schedules: [Schedule?] = []

  /// - Returns: `nil` if the model uses none of them.
  init?(_ model: Automaton) {
    var waitsForWrites = false
    site = model.site
    safeValues = model.variables.map { $0.safe }
    silenceLimits = model.variables.map { $0.silentAfter }
    for transition in model.transitions {
      isInternal.append(transition.isInternal)
      if case .timed(let timed) = transition.trigger { schedules.append(timed.schedule) } else { schedules.append(nil) }
      if case .event(let event) = transition.trigger, event.signals.contains(where: { $0.kind == .onWrite }) {
        waitsForWrites = true
      }
    }
    guard
      site != nil || needsWatchdog || waitsForWrites || isInternal.contains(true)
        || schedules.contains(where: { $0 != nil })
    else { return nil }
  }

  var hasSafeValues: Bool { safeValues.contains { $0 != nil } }
  var hasSilenceLimits: Bool { silenceLimits.contains { $0 != 0 } }
  var needsWatchdog: Bool { hasSafeValues || hasSilenceLimits }

  func apply(to model: inout Automaton) {
    model.site = site
    for index in model.variables.indices {
      model.variables[index].safe = safeValues[index]
      model.variables[index].silentAfter = silenceLimits[index]
    }
    for index in model.transitions.indices {
      model.transitions[index].isInternal = isInternal[index]
      guard case .timed(var timed) = model.transitions[index].trigger else { continue }
      timed.schedule = schedules[index]
      model.transitions[index].trigger = .timed(timed)
    }
  }

  func write(to writer: inout ByteWriter) {
    writer.put(site != nil)
    if let site {
      writer.put32(site.zoneName)
      writer.put32(site.zone.text)
      writer.put(site.place != nil)
      if let place = site.place {
        writer.put(place.latitude)
        writer.put(place.longitude)
      }
    }
    for (safe, limit) in zip(safeValues, silenceLimits) {
      writer.put(limit)
      writer.put(safe != nil)
      if let safe { writer.put(long: safe) }
    }
    for (isInternal, schedule) in zip(isInternal, schedules) {
      writer.put(isInternal)
      writer.put(schedule != nil)
      guard let schedule else { continue }
      writer.put(schedule.time.anchor.rawValue)
      writer.put(schedule.time.offset)
      for set in [schedule.weekdays, schedule.months, schedule.days] { writer.put(set) }
    }
  }

  /// Reads the section; the reader is broken afterwards if it is invalid.
  init(_ reader: inout SteadyReader, variables: [Variable], transitionCount: Int) {
    if reader.flag() {
      let name = reader.text()
      let zone = ZoneRule(posix: reader.text())
      let place =
        reader.flag()
        ? Place(latitude: Double(bitPattern: reader.number(8)), longitude: Double(bitPattern: reader.number(8))) : nil
      reader.require(zone != nil && place?.isValid != false)
      site = Site(zoneName: name, zone: zone ?? .utc, place: place)
    }
    for variable in variables {
      silenceLimits.append(Int32(bitPattern: reader.u32()))
      let safe = reader.flag() ? reader.value() : nil
      reader.require(safe == nil || safe?.type == variable.type)
      safeValues.append(safe)
    }
    for _ in 0..<transitionCount {
      isInternal.append(reader.flag())
      schedules.append(reader.flag() ? ModelExtensions.schedule(&reader) : nil)
    }
  }

  private static func schedule(_ reader: inout SteadyReader) -> Schedule {
    let anchor = TimeOfDay.Anchor(rawValue: reader.u8())
    var schedule = Schedule(time: TimeOfDay(anchor: anchor ?? .midnight, offset: Int32(bitPattern: reader.u32())))
    (schedule.weekdays, schedule.months, schedule.days) = (reader.u32(), reader.u32(), reader.u32())
    reader.require(anchor != nil && schedule.isValid)
    return schedule
  }
}

/// The extensions of an executable automaton.
///
/// Writes and silence reach transitions as events without a variable, so they are kept, consumed and debounced like those.
final class CompiledExtensions: Sendable {
  let model: ModelExtensions
  /// By variable: the first signal that waits for its writes and for its silence; -1 for none.
  let writeSignals: [Int32]
  let silenceSignals: [Int32]

  init(_ model: ModelExtensions, _ parts: borrowing FixedParts) {
    var writeSignals = [Int32](repeating: -1, count: parts.variables.count)
    var silenceSignals = writeSignals
    for signal in parts.signals.indices.reversed() where parts.signals[signal].variable < 0 {
      let event = parts.names[Int(parts.signals[signal].name)]
      guard let index = parts.variables.firstIndex(where: { event.dropLast(2).elementsEqual($0.name) }) else {
        continue
      }
      if event == SignalTrigger.event(.onWrite, parts.variables[index].name) { writeSignals[index] = Int32(signal) }
      if event == SignalTrigger.event(.onSilence, parts.variables[index].name) { silenceSignals[index] = Int32(signal) }
    }
    self.model = model
    self.writeSignals = writeSignals
    self.silenceSignals = silenceSignals
  }
}

extension SignalTrigger {
  /// The name of the event by which `onWrite` and `onSilence` are triggered. It is not valid UTF-8, unlike names in files.
  static func event(_ kind: Kind, _ input: Name) -> Name { input + [0xFF, kind.rawValue] }
}
