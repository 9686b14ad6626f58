import Automata
import DeviceProtocol
import DeviceRuntime
import Testing

/// When a sensor that fails makes its device unhealthy.
struct InputHealthTests {
  private let rig: Rig

  init() throws { rig = try Rig() }

  private func place(_ options: String = "", every interval: UInt32 = 1000) throws {
    let room = """
      config: {name: room}
      automata: {states: {watch: {}}, transitions: {wait: {from: watch, internal: true, type: timed, after: 1h}}}
      variables: {temp: {type: double, direction: input, default: 99\(options)}}
      """
    var setup = AutomatonSetup()
    setup.bindings = [PortBinding(variable: 0, kind: .sensor, number: 13, rate: interval)]
    try rig.place(room, setup: setup)
  }

  private var isHealthy: Bool { rig.reports(.health).last?["problems"].list?.isEmpty ?? true }

  private func measure(_ temperature: Int32?, for duration: UInt64) throws {
    rig.pins.temperature = temperature
    try rig.run(for: duration)
  }

  @Test func healthFollowsTheSilenceOfTheInput() throws {
    try place(", silent_after: 1m")
    try measure(nil, for: 55_000)
    #expect(isHealthy)
    try measure(nil, for: 10_000)
    #expect(!isHealthy)
    #expect(try rig.status(1)["temp"] == .float64(21.5))
    try measure(20_000, for: 3000)
    #expect(isHealthy)
  }

  @Test func withoutATimeoutReadingsMayFailForTenSeconds() throws {
    try place()
    try measure(nil, for: 9000)
    #expect(isHealthy)
    try measure(nil, for: 4000)
    #expect(!isHealthy)
  }

  @Test func aSensorThatHasNeverAnsweredGetsNoGracePeriod() throws {
    rig.pins.temperature = nil
    try place(", silent_after: 1h")
    try rig.run(for: 3000)
    #expect(!isHealthy)
  }

  @Test func aFirstReadingThatDoesNotFitItsVariableIsAFailure() throws {
    let room = """
      config: {name: room}
      automata: {states: {watch: {}}, transitions: {wait: {from: watch, internal: true, type: timed, after: 1h}}}
      variables: {temp: {type: binary, direction: input}}
      """
    var setup = AutomatonSetup()
    setup.bindings = [PortBinding(variable: 0, kind: .sensor, number: 13, rate: 600_000)]
    rig.pins.temperature = 21_500
    try rig.place(room, setup: setup)
    try rig.run(for: 3000)
    #expect(!isHealthy)
  }

  @Test func aLostReadingIsRepeatedLongBeforeTheNextInterval() throws {
    try place(every: 600_000)
    try measure(nil, for: 600_200)
    try measure(18_000, for: 1000)
    #expect(try rig.status(1)["temp"] == .float64(18))
  }
}

struct OneWireSearchTests {
  /// Devices that take part in a search. The line is low if any of them pulls it low.
  private final class Bus: OneWire {
    var roms: [[UInt8]] = []
    private var selected: [[UInt8]] = []
    private var slot = 0

    override func reset(pin: Int) -> Bool {
      selected = roms
      slot = 0
      return !roms.isEmpty
    }

    override func exchange(bit: Bool, pin: Int) -> Bool {
      defer { slot += 1 }
      guard slot >= 8 else { return bit }
      let position = (slot - 8) / 3
      func isSet(_ rom: [UInt8]) -> Bool { rom[position / 8] >> (position % 8) & 1 == 1 }
      if (slot - 8) % 3 == 0 { return selected.allSatisfy(isSet) }
      if (slot - 8) % 3 == 1 { return !selected.contains(where: isSet) }
      selected.removeAll { isSet($0) != bit }
      return bit
    }
  }

  @Test func everyDeviceIsFoundOnce() {
    var random = Seeded()
    let bus = Bus()
    for count in 0...20 {
      // Few different bytes give long common prefixes.
      let ids = Set(
        (0..<count).map { _ in [UInt8(0x28)] + (0..<6).map { _ in UInt8.random(in: 0...2, using: &random) } })
      bus.roms = ids.map { $0 + [OneWire.crc($0)] }
      let found = bus.search(pin: 0)
      #expect(Set(found) == ids)
      #expect(found.count == ids.count)
    }
  }

  @Test func aWrongChecksumGivesNoResult() {
    let bus = Bus()
    // This is the example of Maxim's application note 27.
    bus.roms = [[0x02, 0x1C, 0xB8, 0x01, 0, 0, 0, 0xA2]]
    #expect(bus.search(pin: 0).count == 1)
    bus.roms[0][7] = 0xA3
    #expect(bus.search(pin: 0).isEmpty)
  }
}
