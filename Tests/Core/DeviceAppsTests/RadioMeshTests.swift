import Bytes
import PythonPeer
import Testing

@testable import DeviceApps

/// The functions `mesh_*`, on models of the SX1276.
struct RadioMeshTests {
  /// Where `mesh_recv_pop` writes the sender's ID.
  private let source = Puppet.Argument.number(0x8100)

  private func id(_ node: UInt8) -> Puppet.Argument { .bytes([0, 0, 0, 0, 0, 0, 0, node]) }

  /// Device n becomes node n + 1. It then runs until its first beacon has left, so that those do not collide.
  private func join(_ room: RadioRoom, _ index: Int, beaconInterval: Int32 = 600_000) {
    #expect(room.call(index, "mesh_init", .number(Int32(index + 1)), "", 0, .number(beaconInterval)) == 0)
    #expect(room.call(index, "mesh_start") == 0)
    room.run(for: 400)
  }

  private func nextMessage(_ room: RadioRoom, _ index: Int) -> String? {
    let count = room.call(index, "mesh_recv_pop", source, Puppet.output, 200, 2000)
    guard count > 0 else { return nil }
    return "\(room.apps[index].guest.memory[0x8107]): " + String(decoding: room.apps[index].bytes(count), as: UTF8.self)
  }

  private func statistics(_ room: RadioRoom, _ index: Int) -> [UInt32] {
    #expect(room.call(index, "mesh_get_stats", Puppet.output) == 0)
    return room.apps[index].bytes(24).withUnsafeBytes { Array($0.bindMemory(to: UInt32.self)) }
  }

  @Test func aNodeInTheMiddleRelays() throws {
    let room = try RadioRoom(devices: 3)
    room.air.call("separate", "0", "2")
    for index in 0..<3 { join(room, index) }
    let text = String(repeating: "vents", count: 40)
    #expect(room.call(0, "mesh_send", id(3), .bytes(Array(text.utf8)), 200) == 0)
    #expect(nextMessage(room, 2) == "1: " + text)
    #expect(nextMessage(room, 1) == nil)
    #expect(try !room.air.packets().contains { $0.payload.contains(Hex.encode(Array("vents".utf8))) })
    #expect(room.call(2, "mesh_send", id(1), "done", 4) == 0)
    #expect(nextMessage(room, 0) == "3: done")

    #expect(room.call(0, "mesh_broadcast", "near", 4, 1) == 0)
    #expect(room.call(0, "mesh_broadcast", "far", 3, 0) == 0)
    #expect([nextMessage(room, 1), nextMessage(room, 1)] == ["1: near", "1: far"])
    #expect([nextMessage(room, 2), nextMessage(room, 2)] == ["1: far", nil])

    // Node 2 has passed on a request, a reply, their signatures, two messages, their acknowledgments and a broadcast.
    #expect(statistics(room, 1) == [1, 0, 2, 9, 2, 0])
    #expect(Array(statistics(room, 0)[..<3]) == [1, 3, 1])
    #expect(room.call(0, "mesh_get_nodes", Puppet.output, 4) == 1)
    let record = room.apps[0].bytes(52)
    #expect(Array(record[..<17]) == [0, 0, 0, 0, 0, 0, 0, 2] + "akira-02\0".utf8)
    #expect(Array(record[40..<46]) == [0, 0, 0, 0, 1, UInt8(bitPattern: -76)])
    #expect(room.apps[0].bench.shell("radio info").contains("neighbor: 0000000000000002 akira-02, -76 dBm"))
  }

  @Test func callsOutOfOrderAreRefused() throws {
    let room = try RadioRoom()
    #expect(room.call(0, "mesh_start") == -107)
    #expect(room.call(0, "mesh_init", 256, "", 0, 0) == -22)
    #expect(room.call(0, "mesh_init", 1, "", 3, 0) == -22)
    #expect(room.call(0, "mesh_init", 1, "one", 0, 600_000) == 0)
    #expect(room.call(0, "mesh_init", 1, "one", 0, 0) == -114)
    #expect(room.call(0, "mesh_send", id(2), "a", 1) == -107)
    #expect(room.call(0, "mesh_start") == 0)
    #expect(room.call(0, "mesh_send", id(1), "a", 1) == -22)
    #expect(room.call(0, "mesh_send", id(2), Puppet.output, 201) == -90)
    #expect(room.call(0, "mesh_get_nodes", 65500, 1) == -14)
    #expect(room.call(0, "mesh_distribute_app", id(2), "app", "code", 4) == -95)
    #expect(room.call(0, "rf_set_frequency", 866_000_000) == -16)
    #expect(room.call(0, "mesh_send", id(2), "a", 1) == -113)
    #expect(room.call(0, "mesh_stop") == 0)
    #expect(room.call(0, "mesh_broadcast", "a", 1, 0) == -107)
    #expect(room.call(0, "rf_set_frequency", 866_000_000) == 0)
  }

  @Test func aNodeKeepsItsKeyOverAReset() throws {
    let room = try RadioRoom(devices: 2)
    for index in 0..<2 { join(room, index) }
    #expect(room.call(0, "mesh_send", id(2), "first", 5) == 0)
    try room.restart(0)
    join(room, 0)
    #expect(room.call(0, "mesh_send", id(2), "second", 6) == 0)
    #expect([nextMessage(room, 1), nextMessage(room, 1)] == ["1: first", "1: second"])
  }

  @Test func aFailedRadioEndsADeliveryWithoutDecidingTheNext() throws {
    let room = try RadioRoom(devices: 2)
    join(room, 0)
    room.air.call("set", "0", "\"is_stuck\"", "true")
    #expect(room.call(0, "mesh_send", id(3), "a", 1) == -19)
    room.air.call("set", "0", "\"is_stuck\"", "false")
    // The node gives up on that message during this time.
    room.run(for: 40_000)
    join(room, 1)
    #expect(room.call(0, "mesh_send", id(2), "b", 1) == 0)
    #expect(nextMessage(room, 1) == "1: b")
  }

  @Test func theMeshStaysWithinTheAirtime() throws {
    let room = try RadioRoom()
    #expect(room.call(0, "rf_set_frequency", 864_000_000) == 0)
    join(room, 0, beaconInterval: 1)
    room.run(for: 10_000)
    #expect(try room.air.packets().count == 1)
    let sent = (0..<20).prefix { _ in room.call(0, "mesh_broadcast", Puppet.output, 200, 0) == 0 }.count
    #expect(sent == 10)
    #expect(room.call(0, "mesh_send", id(2), Puppet.output, 200) == -11)
    #expect(try room.air.packets().reduce(0) { $0 + $1.end - $1.start } <= 3.6)
  }

  @Test func damagedFramesDoNoHarm() throws {
    var numbers = seeded("damaged frames")
    let room = try RadioRoom(devices: 2)
    for index in 0..<2 { join(room, index) }
    #expect(room.call(0, "mesh_send", id(2), "first", 5) == 0)
    #expect(room.call(0, "mesh_stop") == 0)
    #expect(nextMessage(room, 1) == "1: first")
    // Without a CRC, a frame may have been damaged on its way.
    let header: [UInt8] = [1, 4, 1, 0, 0, 0, 0, 0, 0, 0, 7] + [UInt8](repeating: 0xFF, count: 8)
    room.air.inject(header + [1, 0, 65], hasChecksum: false)
    room.air.inject(header + [2, 0, 66], after: 0.2)
    #expect([nextMessage(room, 1), nextMessage(room, 1)] == ["7: B", nil])

    let frames = try room.air.packets().map { try Hex.decode($0.payload) }
    for _ in 0..<60 {
      let frame = try #require(frames.randomElement(using: &numbers))
      room.air.inject(Array((numbers.damage(frame) + [0]).prefix(255)))
      room.run(for: 450)
    }
    #expect(room.problems(1).isEmpty)
    room.run(for: 2000)
    while nextMessage(room, 1) != nil {}
    room.air.inject(header + [3, 0, 67])
    #expect(nextMessage(room, 1) == "7: C")
  }
}
