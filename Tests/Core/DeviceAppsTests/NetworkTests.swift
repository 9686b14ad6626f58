import AppFormat
import DataItems
import DeviceRuntime
import Testing

@testable import DeviceApps

/// Sockets that connect at once, for bytes that no real peer would send. board_network.py has real ones.
final class FakeSockets: Sockets {
  var isThere = false
  var arriving: [UInt8] = []
  var sent: [UInt8] = []
  var openCount = 0

  override var exists: Bool { isThere }
  override func connect(_ socket: Int32, to host: [UInt8], port: UInt16) -> Int32 { 0 }
  override func bind(_ socket: Int32, port: UInt16) -> Int32 { 0 }
  override func state(of socket: Int32) -> State { .open }
  override func available(_ socket: Int32) -> Int { arriving.count }
  override func close(_ socket: Int32) { openCount -= 1 }

  override func open(isUDP: Bool) -> Int32 {
    openCount += 1
    return 0
  }

  override func send(_ socket: Int32, _ bytes: [UInt8]) -> Int32 {
    sent += bytes.prefix(7)
    return Int32(min(7, bytes.count))
  }

  override func take(_ socket: Int32, count: Int) -> [UInt8] {
    defer { arriving.removeFirst(count) }
    return Array(arriving.prefix(count))
  }
}

struct NetworkTests {
  private func connected(_ options: DataItem = ["network": [:]]) throws -> Puppet {
    let puppet = try Puppet("puppet", options)
    puppet.bench.sockets.isThere = true
    return puppet
  }

  @Test func thePolicyIsThatOfANode() throws {
    var numbers = seeded("network policy")
    func word(_ letters: String) -> String {
      String((0..<Int.random(in: 1...5, using: &numbers)).map { _ in letters.randomElement(using: &numbers)! })
    }
    for _ in 0..<3000 {
      var theirs = AppFormat.NetworkPolicy()
      (theirs.hosts, theirs.ports) = ([word("aB.**")], [UInt16.random(in: 0...2, using: &numbers)])
      let json = #"{"allowed_hosts": \#(theirs.hosts), "allowed_ports": \#(theirs.ports)}"#
      let (ours, host) = (DeviceApps.NetworkPolicy(json: Array(json.utf8)), word("Ab."))
      #expect(ours?.allows(host: Array(host.utf8), port: 1) == theirs.allows(host: host, port: 1), "\(json) \(host)")
    }
  }

  /// As an earlier daemon or firmware has installed it.
  @Test func withoutAPolicyNothingIsAllowed() throws {
    let puppet = try connected(["environment": ["a": "b"]])
    #expect(puppet("net_open", 0) == 0)
    #expect(puppet("net_connect", 0, "host", 80) == -13)
    #expect(puppet("net_bind", 0, 8000) == -13)
  }

  @Test func thePolicyIsKeptBesideTheEnvironment() throws {
    let puppet = try connected(["environment": ["a": "b"], "network": ["allowed_ports": .list([.integer(80)])]])
    let record = try #require(try Bench(puppet.bench.flash).part.apps.first?.record)
    #expect(record.environment.bytes == Array("a\0b\0".utf8))
    #expect(String(decoding: record.networkPolicy, as: UTF8.self) == #"{"allowed_ports":[80]}"#)
  }

  @Test func socketsAreCountedAndClosedWithTheApp() throws {
    let puppet = try connected()
    #expect((0..<7).map { _ in puppet("net_open", 1) } == [0, 1, 2, 3, 4, 5, -24])
    #expect(puppet("net_open", 2) == -95)
    #expect(puppet.bench.shell("app stop puppet") == "0 ")
    #expect(puppet.bench.sockets.openCount == 0)
  }

  @Test func anAppCanWriteAnythingIntoItsRings() throws {
    var numbers = seeded("rings")
    let puppet = try connected()
    for round in 0..<500 {
      #expect(puppet("net_open", .number(Int32(round % 2))) == 0)
      #expect(puppet("net_connect", 0, "host", 80) == 0)
      let size = Int32.random(in: 24...80, using: &numbers)
      #expect(puppet("net_tx_bind", 0, .number(65536 - size), .number(size)) == 0)
      #expect(puppet("net_rx_bind", 0, .number(65536 - size * Int32(1 + round % 3)), .number(size)) == 0)
      for _ in 0..<20 {
        puppet.bench.sockets.arriving = Array(repeating: 3, count: .random(in: 0..<40, using: &numbers))
        puppet("net_event_pop", Puppet.output, 4)
        let place = 65536 - Int(size) + [0, 0, 4, 16, 16, 19, Int(size) - 1].randomElement(using: &numbers)!
        puppet.guest.memory[place] = .random(in: 0...(round % 4 == 0 ? 255 : 20), using: &numbers)
      }
      puppet.guest.closeStreams()
    }
    #expect(!puppet.bench.sockets.sent.isEmpty)
  }

  @Test func aBrokerCanSendAnything() throws {
    var numbers = seeded("broker")
    let puppet = try connected()
    let (sockets, topic) = (puppet.bench.sockets, Array("apps/puppet/a".utf8))
    _ = puppet.bench.shell("settings set mqtt mqtt://broker")
    #expect(puppet("mqtt_subscribe", "apps/puppet/+") == 0)
    #expect(puppet("mqtt_subscribe", "apps/+/a") == -13)
    let packets: [UInt8] =
      [0x20, 2, 0, 0, 0x90, 3, 0, 1, 0, 0x30, 17, 0, 13] + topic + [104, 105, 0x50, 2, 0, 1, 0xD0, 0]
    for round in 0..<2000 {
      var bytes = packets
      for _ in 0..<round % 4 {
        bytes[.random(in: 0..<bytes.count, using: &numbers)] = .random(in: 0...255, using: &numbers)
      }
      puppet.guest.broker?.client.close()
      puppet.guest.broker?.inbox = []
      puppet.bench.board.now += 60_000
      for piece in [bytes[..<0], bytes[..<(round % 30)], bytes[(round % 30)...]] {
        sockets.arriving = Array(piece)
        puppet.guest.advanceBroker(now: puppet.bench.board.now)
      }
      if round % 4 == 0 { #expect(puppet("mqtt_poll", 1024, 64, Puppet.output, 64, 0) == 2) }
    }
    #expect(sockets.openCount <= 1)
  }
}
