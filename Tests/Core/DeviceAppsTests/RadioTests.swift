import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime
import Testing

@testable import DeviceApps

/// The functions `rf_*`, with the driver of the SX1276 on a model of that chip.
struct RadioTests {
  private let largest = Puppet.Argument.bytes((0..<255).map { UInt8($0) })

  @Test func packetsArriveOnlyOnTheSameChannel() throws {
    let room = try RadioRoom(devices: 2)
    #expect(room.call(1, "rf_select", 5) == 0)
    #expect(room.call(1, "rf_recv_pop", Puppet.output, 300, 0) == -11)
    #expect(room.call(1, "rf_get_rssi") == -110)
    // The second packet wraps around the end of the chip's FIFO.
    #expect(room.call(0, "rf_send", "hello", 5) == 0)
    #expect(room.call(0, "rf_send", largest, 255) == 0)
    #expect(room.call(1, "rf_receive", Puppet.output, 4, 1000) == 4)
    #expect(room.apps[1].bytes(5) == Array("hell\0".utf8))
    #expect(room.call(1, "rf_receive", Puppet.output, 300, 1000) == 255)
    #expect(room.apps[1].bytes(255) == (0..<255).map { UInt8($0) })

    let changes: [(String, Int32)] = [
      ("rf_set_frequency", 866_000_000), ("rf_set_spreading_factor", 12), ("rf_set_bandwidth", 250_000),
      ("rf_set_bandwidth", 500_000), ("rf_set_sync_word", 0x34),
    ]
    for (function, value) in changes {
      #expect(room.call(0, function, .number(value)) == 0)
      #expect(room.call(0, "rf_send", "a", 1) == 0)
      #expect(room.call(1, "rf_receive", Puppet.output, 300, 100) == -11, "\(function)")
      #expect(room.call(1, function, .number(value)) == 0)
      #expect(room.call(0, "rf_send", "b", 1) == 0)
      #expect(room.call(1, "rf_receive", Puppet.output, 300, 100) == 1, "\(function)")
    }
  }

  @Test func valuesOutsideTheChipsRangeAreRefused() throws {
    let room = try RadioRoom()
    let refusals: [(String, Int32, Int32)] = [
      ("rf_select", 1, -19), ("rf_set_frequency", 433_920_000, -22), ("rf_set_frequency", -1, -22),
      ("rf_set_power", 18, -22),
      ("rf_set_power", 1, -22), ("rf_set_bandwidth", 62500, -22), ("rf_set_spreading_factor", 6, -22),
      ("rf_set_spreading_factor", 13, -22), ("rf_set_coding_rate", 4, -22), ("rf_set_sync_word", 256, -22),
      ("rf_set_modulation", 5, 0), ("rf_set_modulation", 2, -95), ("rf_set_bitrate", 9600, -95),
    ]
    for (function, value, result) in refusals {
      #expect(room.call(0, function, .number(value)) == result, "\(function) \(value)")
    }
    #expect(room.call(0, "rf_send", Puppet.output, 0) == -22)
    #expect(room.call(0, "rf_send", Puppet.output, 256) == -90)
    #expect(room.call(0, "rf_send", 65535, 2) == -14)
    #expect(room.call(0, "rf_tx_cw_start") == -95)
    room.apps[0].guest.app.record.capabilities = 0
    #expect(room.call(0, "rf_send", "a", 1) == -1)
    #expect(room.call(0, "mesh_init", 1, "", 0, 0) == -1)
    #expect(try room.air.packets().isEmpty)
  }

  @Test func europeLimitsTheBandAndThePower() throws {
    let room = try RadioRoom()
    // These lie in a gap between two bands, too close to the edge of one, and in America's band.
    for frequency: Int32 in [868_650_000, 869_450_000, 915_000_000] {
      #expect(room.call(0, "rf_set_frequency", .number(frequency)) == -13)
    }
    #expect(room.apps[0].bench.board.console.contains("the region has no band for 868650000 Hz"))
    #expect(room.call(0, "rf_set_power", 17) == 0)
    #expect(room.call(0, "rf_send", "a", 1) == 0)
    #expect(room.call(0, "rf_set_bandwidth", 500_000) == 0)
    #expect(room.call(0, "rf_send", "a", 1) == -13)
    #expect(room.call(0, "rf_set_frequency", 868_300_000) == 0)
    #expect(room.call(0, "rf_send", "a", 1) == -13)
    #expect(room.call(0, "mesh_init", 1, "", 0, 0) == -13)
    #expect(room.call(0, "rf_set_power", 14) == 0)
    #expect(room.call(0, "rf_send", "a", 1) == 0)
    #expect(try room.air.packets().map { [$0.frequency / 1000, $0.power] } == [[869_525, 17], [868_299, 14]])
  }

  @Test func otherRegionsAndAntennasHaveOtherLimits() throws {
    let america = try RadioRoom(setting: "sx1276,us915,1,2")
    #expect(america.call(0, "rf_set_bandwidth", 125_000) == -13)
    #expect(america.call(0, "rf_set_frequency", 868_300_000) == -13)
    #expect(america.call(0, "rf_set_frequency", 903_000_000) == 0)
    #expect(america.call(0, "rf_send", "a", 1) == 0)
    #expect(try america.air.packets().map { [$0.frequency, $0.bandwidth] } == [[903_000_000, 500_000]])

    let australia = try RadioRoom(setting: "sx1276,au915,1,2,14")
    #expect(australia.call(0, "rf_set_frequency", 903_000_000) == -13)
    #expect(australia.call(0, "rf_set_power", 17) == -13)
    #expect(australia.call(0, "rf_set_power", 16) == 0)
  }

  /// Sends the largest packets in a band with 3.6 s an hour until the radio refuses, and returns how many it has sent.
  private func exhaustAirtime(_ room: RadioRoom) -> Int {
    #expect(room.call(0, "rf_set_frequency", 864_000_000) == 0)
    let count = (0..<20).prefix { _ in room.call(0, "rf_send", largest, 255) == 0 }.count
    #expect(room.call(0, "rf_send", largest, 255) == -11)
    return count
  }

  @Test func noHourHasMoreThanTheBandsAirtime() throws {
    let room = try RadioRoom()
    #expect(exhaustAirtime(room) == 9)
    #expect(room.apps[0].bench.shell("radio info").contains("airtime in the last hour: 3600 of 3600 ms"))
    // Each band has its own airtime.
    #expect(room.call(0, "rf_set_frequency", 866_000_000) == 0)
    #expect(room.call(0, "rf_send", largest, 255) == 0)
    room.skip(59 * 60_000)
    #expect(exhaustAirtime(room) == 0)
    room.skip(3 * 60_000)
    #expect(exhaustAirtime(room) == 9)

    // Neither does a reset grant new airtime.
    try room.restart(0)
    #expect(exhaustAirtime(room) == 0)
    room.skip(62 * 60_000)
    #expect(exhaustAirtime(room) == 9)

    let packets = try room.air.packets().filter { $0.frequency < 865_000_000 }
    for first in packets {
      let hour = packets.filter { $0.start >= first.start && $0.start < first.start + 3600 }
      #expect(hour.reduce(0) { $0 + $1.end - $1.start } <= 3.6)
    }
  }

  @Test func theTimeOfDayEndsTheAirtimeFromBeforeAReset() throws {
    let room = try RadioRoom()
    let noon: UInt64 = 1_800_000_000_000
    room.apps[0].bench.device.setWallTime(noon)
    #expect(exhaustAirtime(room) == 9)
    try room.restart(0)
    room.apps[0].bench.device.setWallTime(noon + 59 * 60_000)
    #expect(exhaustAirtime(room) == 0)
    room.apps[0].bench.device.setWallTime(noon + 72 * 60_000)
    #expect(exhaustAirtime(room) == 9)
  }

  @Test func itWaitsForAFreeChannelAndDropsCollisions() throws {
    let room = try RadioRoom()
    #expect(room.call(0, "rf_select", 3) == 0)
    let start = Double(room.air.now) / 1000
    room.air.inject([UInt8](repeating: 7, count: 255))
    #expect(room.call(0, "rf_send", "a", 1) == 0)
    #expect(try #require(room.air.packets().first).start > start + 0.399)
    #expect(room.call(0, "rf_recv_pop", Puppet.output, 300, 0) == 255)

    room.air.inject([1, 2, 3])
    room.air.inject([4, 5, 6], after: 0.01)
    #expect(room.call(0, "rf_recv_pop", Puppet.output, 300, 200) == -11)
    #expect(room.apps[0].bench.shell("radio info").contains("1 sent, 1 received, 2 corrupt"))

    for index in 0..<40 { room.air.inject([UInt8](repeating: 7, count: 255), after: Double(index) * 0.39) }
    #expect(room.call(0, "rf_send", "a", 1) == -16)
  }

  @Test func aSilentChipIsReportedAndStartedAgain() throws {
    let room = try RadioRoom(devices: 2)
    let prefix = "the radio, an SX1276 with its chip select on pin 1, "
    #expect(room.call(1, "rf_select", 5) == 0)
    room.air.call("set", "0", "\"is_connected\"", "false")
    #expect(room.call(0, "rf_receive", Puppet.output, 300, -1) == -19)
    #expect(room.problems(0) == [prefix + "has stopped answering"])
    room.run(for: 6000)
    #expect(room.problems(0) == [prefix + "does not answer"])
    #expect(room.call(0, "rf_send", "a", 1) == -19)
    room.air.call("set", "0", "\"is_connected\"", "true")
    room.run(for: 6000)
    #expect(room.problems(0).isEmpty)

    room.air.call("set", "0", "\"is_stuck\"", "true")
    #expect(room.call(0, "rf_send", "a", 1) == -19)
    #expect(room.problems(0) == [prefix + "does not finish a transmission"])
    room.air.call("set", "0", "\"is_stuck\"", "false")
    // The other chip loses its power for a moment.
    room.air.call("power_up", "1")
    room.run(for: 6000)
    #expect(room.call(0, "rf_send", "a", 1) == 0)
    #expect(room.call(1, "rf_receive", Puppet.output, 300, 100) == 1)
  }

  @Test func oneAppHasTheRadioAndNobodyElseItsPins() throws {
    let room = try RadioRoom()
    let bench = room.apps[0].bench
    let other = try Puppet("other", on: bench)
    #expect(other("rf_set_spreading_factor", 9) == 0)
    #expect(room.call(0, "rf_send", "a", 1) == -16)
    #expect(room.call(0, "mesh_init", 1, "", 0, 0) == -16)
    #expect(room.call(0, "gpio_configure", 1, 2) == -16)
    #expect(bench.shell("pins write 2 0") == "1 pin 2 belongs to the radio\n")
    #expect(bench.shell("settings set buttons 1").contains("pin 1 belongs to the radio"))
    #expect(bench.shell("app stop other").hasPrefix("0"))
    #expect(room.air.call("transfer", "0", "\"0100\"") == "\"0080\"", "the chip sleeps")
    #expect(room.call(0, "rf_select", 5) == 0)
    #expect(bench.shell("radio info").contains("spreading factor 7"))
  }

  @Test func theSettingIsChecked() throws {
    let room = try RadioRoom(setting: nil)
    let bench = room.apps[0].bench
    #expect(room.call(0, "rf_send", "a", 1) == -19)
    #expect(room.call(0, "mesh_start") == -19)
    #expect(bench.board.console.contains("the device has no radio; set the setting radio"))
    #expect(bench.shell("settings set radio sx1276,eu868,1,2").contains("built with the feature radio"))
    bench.board.traits.hasRadioDriver = true
    for value in [
      "sx1276", "sx1262,eu868,1,2", "sx1276,mars,1,2", "sx1276,eu868,1,1", "sx1276,eu868,1,2,15", "sx1276,eu868,1,x",
    ] {
      #expect(bench.shell("settings set radio \(value)").contains("radio must be sx1276, the region"), "\(value)")
    }
    #expect(bench.shell("settings set radio sx1276,eu868,1,9").contains("the board has no pin 9"))
    #expect(room.call(0, "gpio_configure", 3, 2) == 0)
    #expect(bench.shell("settings set radio sx1276,eu868,3,4").contains("pin 3 belongs to app puppet"))
    #expect(bench.shell("settings set radio sx1276,eu868,1,2,6") == "0 ")
  }
}
