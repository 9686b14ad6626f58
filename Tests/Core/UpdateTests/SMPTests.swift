import Bytes
import Checkout
import Crypto
import DataItems
import DeviceUpdates
import FirmwareFiles
import Flash
import Foundation
import PythonPeer
import Testing
import Update

private func packet(_ group: UInt8, _ command: UInt8, write: Bool = true, _ arguments: DataItem = [:]) -> [UInt8] {
  let body = CBOR.encode(arguments)
  return [write ? 10 : 8, 0, UInt8(body.count >> 8), UInt8(body.count & 255), 0, group, 7, command] + body
}

extension SMPServer {
  fileprivate func ask(_ packet: [UInt8]) throws -> DataItem {
    var serial = SMPSerial()
    let answer = try #require(serial.decode(receive(console: SMPSerial.encode(packet)).answer).packets.first)
    return try CBOR.decode(Array(answer[8...]))
  }

  /// Sends each request twice, as after a lost answer.
  fileprivate func upload(_ bytes: [UInt8], between: () -> Void = {}) throws -> DataItem {
    var answer: DataItem = ["off": .integer(0)]
    for _ in 0..<100 {
      guard let offset = answer["off"].integer, offset < bytes.count else { break }
      let request = packet(
        1, 1,
        [
          "off": .integer(offset), "data": .bytes(Array(bytes[Int(offset)...].prefix(900))),
          "len": .integer(Int64(bytes.count)), "sha": .bytes(Digest.sha256(bytes)),
        ])
      answer = try ask(request)
      if answer["off"] != .null, offset > 0 { answer = try ask(request) }
      between()
    }
    return answer
  }
}

@Suite struct SMPTests {
  /// `smp_client.py` writes lines of hexadecimal bytes for the console, and reads what the device answers.
  @Test func smpclientUsesEveryCommand() throws {
    let path = sourceFolder().path + "/Programs/smp_client.py"
    let images = [image(2), image(3, key: otherKey), image(1)].map { Hex.encode($0.bytes) }
    let peer = try PythonPeer(try String(contentsOfFile: path, encoding: .utf8), images)
    let board = try TestDevice()
    for _ in 0..<1000 {
      let line = try peer.readLine()
      if line == "done" { return }
      if line == "wait" {
        // A minute of health and contact does not confirm what came by SMP.
        try board.meetServer()
        try board.run(for: 60_000)
        continue
      }
      let (text, answer) = board.smp.receive(console: try Hex.decode(line))
      #expect(text == bytes("help\n"))
      try peer.write(Hex.encode(answer) + "\n")
      try board.run(for: 0)
    }
    Issue.record("the client does not end")
  }

  @Test func theNetworkIsOffUntilASettingTurnsItOn() throws {
    let board = try TestDevice()
    let echo = packet(0, 0, ["d": "hi"])
    #expect(board.smp.answer(datagram: echo) == nil)
    #expect(board.shell("settings set smp.udp on") == "0 ")
    let answer = try #require(board.smp.answer(datagram: echo))
    #expect(
      answer == [11, 0, 0, 6, 0, 0, 7, 0] + CBOR.encode(["r": "hi"]) && board.smp.answer(datagram: answer) == nil)
    #expect(board.shell("settings set smp.udp off") == "0 " && board.smp.answer(datagram: echo) == nil)
  }

  @Test func keyAndTokenAreNotRevealed() throws {
    let board = try TestDevice()
    let secret = String(repeating: "5e", count: 16)
    #expect(board.shell("settings set token 0123456789ab.\(secret)") == "0 ")
    try FlashStorage(board.memory, tiny.storage).secrets.set(bytes("sys.identity"), bytes(secret))
    try board.start()
    var requests = ["settings list", "settings get token", "settings get sys.identity", "files list", "log"].map {
      packet(9, 0, ["argv": .list($0.split(separator: " ").map { .text(Array($0.utf8)) })])
    }
    for name in ["token", "key", "sys.identity", "\u{2}", "/\u{0}\u{2}", "../\u{2}"] {
      let arguments: DataItem = ["name": .text(bytes(name)), "off": .integer(0)]
      requests += [packet(3, 0, write: false, arguments), packet(8, 0, write: false, arguments)]
    }
    for request in requests { #expect(CBOR.encode(try board.smp.ask(request)).firstRange(of: bytes(secret)) == nil) }
    #expect(try board.smp.ask(packet(3, 0, write: false, ["name": "token"])) == ["val": .bytes(bytes("(hidden)"))])
  }

  @Test func anUploadTakesDeltasAndRepeatedRequestsAndEndsATransfer() throws {
    let (old, new) = (image(1, size: 12_000), image(2, size: 12_000))
    let board = try TestDevice(running: old)
    board.perform(.beginTransfer, ["purpose": "firmware", "size": .integer(9), "sha256": .bytes(new.digest)])
    let answer = try board.smp.upload(try new.delta(from: old).bytes) { board.device.advance(now: 0) }
    #expect(answer["match"] == .bool(true) && board.firmware["next"]["version"] == "1.2.0")
    #expect(
      board.perform(.continueTransfer, ["offset": .integer(0), "data": .bytes([1])])
        == .refused(.invalidState, "an upload by SMP or HTTP has taken the place of the transfer"))
  }

  @Test func anUploadLearnsWhyItEndedBetweenTwoRequests() throws {
    let old = image(1, size: 12_000)
    let board = try TestDevice(running: old)
    // Copies 10,000 bytes, and then more than the target has.
    let header = DeltaHeader.encode(base: old.image.release, target: old.image, old.bytes)
    let delta = header + [0xC0, 0xB8, 0x02, 0xC0, 0xB8, 0x02, 0]
    #expect(try board.smp.upload(delta) { board.device.advance(now: 0) }["rsn"] == "the delta is malformed")
  }

  @Test func recoveryTakesOnlyWhatMayRun() throws {
    let flash = try MemoryFlash(running: image(1, counter: 5))
    var wasReset = false
    let server = SMPServer.recovery(flash, tiny, verify: check) { wasReset = true }
    for refused in [image(2, counter: 5, key: otherKey), image(2, counter: 4)] {
      #expect(try server.upload(refused.bytes)["rc"] == .integer(11))
      #expect(try Bootloader.run(flash, tiny, verify: check) == nil)
    }
    #expect(try server.upload(image(2, counter: 5).bytes)["match"] == .bool(true))
    #expect(try server.ask(packet(1, 0, write: false))["images"].list?.map { $0["version"] } == ["1.2.0"])
    #expect(try server.ask(packet(0, 5)) == [:] && wasReset && server.answer(datagram: packet(0, 5)) == nil)
    #expect(try flash.boot().minor == 2 && !flash.boot().isOnTrial)
  }

  @Test func fuzzedRequestsGetWellFormedAnswers() throws {
    var numbers = SeededNumbers.forTest("fuzzedRequestsGetWellFormedAnswers")
    let board = try TestDevice()
    let values: [DataItem] = [
      .null, .integer(0), .integer(0), .integer(0), .integer(4), .integer(-1), .integer(0x7FFF_FFFF), .integer(.max),
      .bool(true), "a", "a", "sha256", .bytes([]), .bytes(Array(image(2).bytes[..<4])), .list(["help"]),
    ]
    let names = ["off", "len", "data", "name", "val", "argv", "type", "hash", "confirm", "index", "max_size", "d"]
    for round in 0..<1500 * effort {
      let members = names.filter { _ in numbers.below(4) > 0 }.map {
        DataItem.Member(bytes($0), values[numbers.below(values.count)])
      }
      let command = UInt8(numbers.below(2) == 0 ? numbers.below(2) : numbers.below(9))
      let sound = packet([0, 1, 3, 8, 9, 10][numbers.below(6)], command, write: numbers.below(2) == 0, .map(members))
      if round % 4 == 0 { _ = board.smp.receive(console: numbers.damage(SMPSerial.encode(sound))) }
      #expect(board.device.configure([.init(named: "smp.udp", "on")]) == .done([:]))
      guard let answer = board.smp.answer(datagram: round % 2 == 0 ? numbers.damage(sound) : sound) else { continue }
      #expect(try answer.count <= 1400 && CBOR.decode(Array(answer[8...])).members != nil)
    }
    #expect(try board.smp.ask(packet(0, 0, ["d": "hi"])) == ["r": "hi"])
    #expect(try board.memory.boot().minor == 1 && board.memory.violations == 0)
  }
}
