import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime
import Flash
import Testing

struct ConnectionTests {
  @Test(arguments: [MemoryFlash.Tear.notBegun, .firstHalf, .complete])
  func enrolmentAndRotationSurviveAPowerCutAtEveryWrite(tear: MemoryFlash.Tear) throws {
    var cuts = 0
    for operations in 0..<100 {
      let rig = try Rig(connects: false)
      rig.memory.cutPower(after: operations, tear)
      try rig.boot()
      try rig.run { !rig.memory.hasPower || rig.device.isOnline }
      if rig.memory.hasPower {
        rig.offerKey()
        try rig.run { !rig.memory.hasPower || rig.keys.count == 1 && rig.device.isOnline }
      }
      guard !rig.memory.hasPower else { break }
      cuts += 1
      rig.memory.restorePower()
      try rig.boot()
      try rig.run { rig.device.isOnline }
      #expect(rig.device.setting("token") == nil)
      #expect(string(rig.device.name) == "pump")
    }
    #expect((5..<100).contains(cuts))
  }

  @Test(arguments: ["binary", "cbor", "msgpack", "json"])
  func enrolsThoughFramesAreLost(encoding: String) throws {
    var random = Seeded()
    let rig = try Rig(["encoding": encoding], connects: false)
    rig.loses = { Int.random(in: 0..<4, using: &random) == 0 }
    try rig.boot()
    try rig.run { rig.device.isOnline }
    rig.loses = { false }
    try rig.run(for: 60_000)
    #expect(try rig.call(.describe).result["settings"]["encoding"] == item(encoding))
    #expect(rig.device.setting("token") == nil)
  }

  @Test func aKeyThatTheServerHasLostDoesNotLockTheDeviceOut() throws {
    let rig = try Rig()
    try rig.call(.setIdentity, ["name": "pump", "key": .bytes(rig.cryptography.random(32))])
    try rig.run { rig.device.refusals == 1 && rig.device.isOnline }
    try rig.boot()
    try rig.run { rig.device.isOnline }
  }

  @Test func noCommandShowsAKeyOrASecret() throws {
    let rig = try Rig(["secret.wifi": "hunter2"])
    let token = string(rig.token.text).replacing(/^.{12}/, with: "000000000000")
    try rig.device.settings.set(bytes("token"), bytes(token))
    let lines = [
      "settings list", "settings get key", "settings get token", "settings get secret.wifi",
      "settings get sys.identity",
      "files list", "files read sys.identity", "sys info", "log",
    ]
    let shown =
      try lines.flatMap { bytes(try rig.shell($0)) } + CBOR.encode(try rig.call(.describe).result) + rig.console
    #expect(string(shown).contains("secret.wifi=(hidden)"))
    for secret in [rig.keys[0], bytes(Hex.encode(rig.keys[0])), bytes("hunter2"), bytes(token)] {
      #expect(shown.firstRange(of: secret) == nil)
    }
    #expect(try rig.shell("settings delete sys.identity").contains("keeps it for itself"))
    var local: Outcome?
    rig.device.perform(.setIdentity, ["name": "x", "key": .bytes(rig.keys[0])]) { local = $0 }
    #expect(local?.reason == "only the server gives an identity")
  }

  @Test(arguments: [false, true])
  func aWrongServerFromAfarIsUndone(withReset: Bool) throws {
    let rig = try Rig()
    #expect(try rig.call(.configure, ["settings": ["server": "udp://nowhere:1", "site": "a"]]) == .done([:]))
    try rig.run { !rig.device.isOnline }
    if withReset { try rig.boot() }
    try rig.run { rig.reports(.event).contains { $0["type"] == "settingsUndone" } }
    #expect(string(rig.device.setting("server")) == "udp://server:1")
    #expect(string(rig.device.setting("site")) == "a")
  }

  @Test func aServerThatAnswersOrWasTypedOnTheConsoleStays() throws {
    let rig = try Rig()
    try rig.call(.configure, ["settings": ["server": "udp://server:2"]])
    try rig.run(for: 300_000)
    #expect(rig.device.isOnline && rig.device.setting("server") == bytes("udp://server:2"))
    rig.device.receive(console: bytes("settings set server udp://nowherx\u{7F}e:1\r\n"))
    try rig.run(for: 300_000)
    #expect(string(rig.device.setting("server")) == "udp://nowhere:1")
  }

  @Test func oneWrongSettingChangesNone() throws {
    let rig = try Rig()
    let wrong = [
      "server": "http://a", "protocol": "3", "metrics.interval": "1ms", "log.level": "loud", "token": "x",
      "encoding": "",
    ]
    for (name, value) in wrong {
      let changes = DataItem.map([.init(bytes("site"), "a"), .init(bytes(name), item(value))])
      #expect(try rig.call(.configure, ["settings": changes]).reason.hasPrefix("\(name) must be "))
    }
    #expect(rig.device.setting("site") == nil)
  }

  @Test func addressesOfServers() {
    let address = ServerAddress(bytes("ws://[::1]:4000/a:b"))
    #expect(address?.host == bytes("::1") && address?.port == 4000 && address?.path == bytes("/a:b"))
    #expect(ServerAddress(bytes("mqtt://broker"))?.port == 1883)
    for text in [
      "udp://a", "udp://:1", "udp://a:65536", "udp://::1:2", "ws://u:p@a:1", "ws://a b", "serial:", "ws://[" + "]",
    ] {
      #expect(ServerAddress(bytes(text)) == nil, "\(text)")
    }
  }

  @Test func attemptsGrowRarerWhileTheServerIsAway() throws {
    let rig = try Rig(connects: false)
    rig.isReachable = false
    try rig.boot()
    try rig.run(for: 600_000)
    let pauses = zip(rig.linkAttempts.dropFirst(), rig.linkAttempts).map { $0 - $1 }
    #expect(pauses[0] <= 500 && pauses.dropFirst(6).allSatisfy { (15_000...30_000).contains($0) })
    #expect(Set(pauses.dropFirst(6)).count > 3)
  }

  @Test func theNewestReportsWaitForTheServerAndGetTheirTimeOfDay() throws {
    let rig = try Rig(["metrics.interval": "1h"])
    rig.isReachable = false
    let start = rig.clock
    try rig.boot()
    for line in 0..<1000 {
      rig.device.advance(now: rig.now)
      rig.device.log(.info, source: bytes("test"), bytes("\(line)"))
      try rig.run(for: 10)
    }
    rig.isReachable = true
    try rig.run { (rig.reports(.metrics).last?["dropped"].integer ?? 0) > 0 }
    var lines: [UInt64] = []
    for case .debug(_, _, let text, let time) in rig.received {
      lines.append(text.decimal!)
      #expect(time == Rig.epoch + start + 10 * text.decimal!)
    }
    #expect(lines.count > 50 && lines == Array(1000 - UInt64(lines.count)..<1000))
    #expect(rig.reports(.metrics).last!["dropped"].integer! >= 1000 - lines.count)
  }

  @Test func aRebootIsAnsweredAndReported() throws {
    let rig = try Rig()
    #expect(try rig.call(.reboot) == .done([:]))
    try rig.run { rig.reports(.event).last?["message"] == "started; cause: requested" }
  }

  @Test func aFileAppearsWholeAndItsTransferIsResumed() throws {
    let rig = try Rig()
    let (content, file): (_, DataItem) = (rig.cryptography.random(10_000), ["purpose": "file", "name": "data"])
    try rig.transfer(content, file, stopsAt: 5000)
    #expect(try rig.call(.finishTransfer).reason.hasSuffix("of 10000 bytes have arrived"))
    #expect(rig.device.files.size(of: bytes("data")) == nil)
    #expect(try rig.transfer(content, file, stopsAt: 0).result["offset"].integer! >= 5000)
    #expect(try rig.transfer(content, file) == .done([:]))
    try rig.call(
      .beginTransfer,
      .map(file.members! + DataItem(dictionaryLiteral: ("size", .integer(1)), ("sha256", .bytes(rig.keys[0]))).members!)
    )
    try rig.call(.continueTransfer, ["offset": .integer(0), "data": .bytes([1])])
    #expect(try rig.call(.finishTransfer).reason == "the bytes do not have this sha256")
    #expect(try rig.device.files.read(bytes("data")) == content)
    #expect(try rig.transfer([1], ["purpose": "file", "name": "sys.automaton.0"]).reason.contains("sys."))
  }

  @Test func theShell() throws {
    let rig = try Rig()
    let dialogue = [
      (#"settings set note "a \"b\"" "#, ""), ("settings get note", "a \"b\"\n"), ("settings delete note", ""),
      ("settings get note", "note is not set\n"), ("files write f 'x y'", ""), ("files list", "f  3\n"),
      ("files read f", "x y\n"), ("files delete f", ""), ("files delete f", "no such file\n"), ("pins write 3 1", ""),
      ("pins read 3", "1\n"), ("pins sensor 13", "21500\n"), ("sys health", "healthy\n"),
      ("sys", "usage: sys info|health|reboot\n"), ("what", "unknown command what; try help\n"),
      ("a 'b", "a quote is not closed\n"),
    ]
    for (line, output) in dialogue { #expect(try rig.shell(line) == output, "\(line)") }
    #expect(try rig.shell("help").contains("automaton list\n"))
  }
}
