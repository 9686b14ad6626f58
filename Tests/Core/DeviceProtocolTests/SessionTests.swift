import Bytes
import DataItems
import PythonPeer
import Testing

@testable import DeviceProtocol

struct SessionTests {
  let world = Simulation()

  private func open() {
    world.resetDevice()
    world.run(for: 100)
    #expect(world.device.isOpen && world.server?.isOpen == true)
  }

  @Test func negotiatesTerms() {
    world.deviceSettings.forms = [.json, .messagePack, .binary]
    world.serverSettings.forms = [.binary, .messagePack]
    world.deviceSettings.capabilities = [.apps, .shell]
    world.serverSettings.capabilities = [.apps, .firmware]
    (world.deviceSettings.frameSize, world.serverSettings.window, world.serverSettings.keepAlive) = (300, 3, 700)
    open()
    let terms = SessionTerms(form: .messagePack, capabilities: .apps, frameSize: 300, window: 3, keepAlive: 700)
    #expect(world.device.terms == terms && world.server?.terms == terms)
  }

  /// A node holds 10,000.
  @Test func aSessionIsSmall() { #expect(MemoryLayout<ServerSession>.stride <= 512) }

  @Test func aWrongKeyIsRefusedAndLeavesNothing() {
    world.keys = [[1, 2, 3]]
    world.resetDevice()
    world.run(for: 60000)
    #expect(world.sessions.isEmpty && Set(world.deviceEffects.map { "\($0)" }).count == 1)
    #expect(world.deviceEffects.first == .refused(.unknownKey) && world.deviceEffects.count < 12)
    world.keys.append(Simulation.credential.key)
    world.run(for: 15000)
    #expect(world.serverEffects == [.opened(key: 1, isResumed: false)])
  }

  @Test func waitsAsLongAsABusyServerAsks() {
    world.retryAfter = 20000
    world.resetDevice()
    world.run(for: 100)
    world.retryAfter = nil
    world.run(for: 19000)
    #expect(world.deviceEffects == [.refused(.busy)])
    world.run(for: 12000)
    #expect(world.device.isOpen)
  }

  @Test func replayedAndForgedFramesChangeNothing() throws {
    var random = SeededNumbers.forTest("replayedAndForgedFramesChangeNothing")
    open()
    world.sendUp(.vendor([1]))
    world.sendDown(.vendor([2]))
    world.run(for: 100)
    let (up, down, frames) = (world.serverEffects, world.deviceEffects, world.history)
    for (_, bytes) in frames {
      let frame = try #require(SessionFrame(bytes))
      let forged = (0..<4 * seedCount).map { _ in
        SessionFrame(frame.kind, connection: frame.connection, body: random.damage(frame.body)).bytes
      }
      for copy in [bytes] + forged {
        world.deliverUp(copy)
        world.deliverDown(copy)
      }
    }
    world.run(for: 5000)
    #expect(world.serverEffects == up && world.deviceEffects == down)

    // Nor does a recording open a session with a server that has forgotten it.
    world.restartServer()
    for (isUp, bytes) in frames where isUp { world.deliverUp(bytes) }
    #expect(world.serverEffects == up)
  }

  @Test func noticesTheLossOfTheLinkAndResumes() {
    open()
    world.run(for: 100_000)
    #expect(world.history.count <= 4 + 2 * 10)
    world.faults.loss = 1
    world.sendUp(.vendor([1]))
    world.sendDown(.vendor([2]))
    world.run(for: 30000)
    #expect(world.serverEffects.last == .closed(.silence) && world.deviceEffects.last == .closed(.silence))
    world.faults.loss = 0
    world.run(for: 15000)
    #expect(world.uplinkMessages == [.vendor([1])] && world.downlinkMessages == [.vendor([2])])
    #expect(world.deviceEffects.contains(.opened(isResumed: true)))
    world.faults.loss = 1
    world.run(for: 331_000)
    #expect(world.sessions.isEmpty)
  }

  @Test func carriesTheLargestMessageAndBoundsItsQueue() {
    open()
    let large = Message.vendor([UInt8](repeating: 9, count: MessageForm.sizeLimit - 13))
    #expect(world.sendUp(large) && !world.device.canSend && !world.sendUp(.vendor([])))
    world.run(for: 1000)
    #expect(world.uplinkMessages == [large] && world.device.canSend)
  }

  @Test func carriesOutACommandOnce() {
    open()
    func ask(_ command: UInt64) {
      world.sendDown(.request(command: command, .shell, .null))
      world.run(for: 100)
    }
    ask(1)
    ask(1)
    world.sendUp(.response(command: 1, .done("first")))
    world.restartServer()
    world.run(for: 15000)
    ask(1)
    #expect(world.downlinkMessages.count == 1)
    #expect(world.uplinkMessages == Array(repeating: .response(command: 1, .done("first")), count: 2))

    ask(2)
    world.sendUp(.response(command: 2, .busy(retryAfter: 1)))
    ask(2)
    #expect(world.downlinkMessages.count == 3)
    world.sendUp(.response(command: 2, .done(.bytes([UInt8](repeating: 0, count: 5000)))))
    ask(2)
    #expect(world.downlinkMessages.count == 3)
    guard case .response(2, .failed(.noSpace, _)) = world.uplinkMessages.last else {
      Issue.record("a large result was kept")
      return
    }
  }

  /// A device with a valid key sends whatever it likes.
  @Test func survivesAuthenticGarbage() throws {
    var random = SeededNumbers.forTest("survivesAuthenticGarbage")
    let terms = SessionTerms(form: .binary, capabilities: .all, frameSize: 1200, window: 4, keepAlive: 1000)
    let key = Simulation.credential.key
    let cipher = SessionCipher(cryptography: world.cryptography, connection: 1, sendKey: key, receiveKey: key)
    func segment(_ number: UInt8, size: Int) -> [UInt8] {
      [2] + [UInt8](repeating: 0, count: 15) + [number] + [UInt8](repeating: 1, count: size)
    }
    for round in 0..<seedCount {
      var (sender, mailbox) = (cipher, Mailbox(form: .binary))
      var channel = Channel(terms: terms, cipher: cipher, sendsProbes: false, now: 0)
      var ends: [SessionEnd] = []
      for step in 0..<100 as Range<UInt8> {
        try mailbox.add(Envelope(id: 1, .vendor([step])), limit: .max)
        _ = channel.frames(for: mailbox, now: UInt64(step) * 100)
        let plain = round == 0 ? segment(step, size: 1100) : random.damage(segment(step % 8, size: 3))
        let frame = try #require(SessionFrame(sender.seal(.data, plain)))
        if let end = channel.receive(frame, mailbox: &mailbox, now: UInt64(step) * 100)?.end { ends.append(end) }
      }
      // A message without an end is cut off at the size limit.
      if round == 0 { #expect(ends.first == .violation) }
    }
  }

  @Test func discoveryAnswersNoMoreThanItIsAsked() throws {
    let search = try #require(SessionFrame(Discovery.search(nonce: 5)))
    let answer = try #require(
      Discovery.answer(to: search, servers: ["udp": "udp://node:1"]).flatMap { SessionFrame($0) })
    #expect(Discovery.servers(in: answer, nonce: 5) == ["udp": "udp://node:1"])
    #expect(Discovery.servers(in: answer, nonce: 6) == nil && Discovery.answer(to: answer, servers: .null) == nil)
    #expect(Discovery.answer(to: search, servers: .bytes([UInt8](repeating: 0, count: 500))) == nil)
  }

  /// A device that follows `docs/reference/device-protocol.md`.
  static let device = #"""
    import cbor2, crcmod.predefined, hashlib, hmac, json, os, struct, sys
    from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
    from cryptography.hazmat.primitives.hashes import SHA256
    from cryptography.hazmat.primitives.kdf.hkdf import HKDF
    crc = crcmod.predefined.mkCrcFun("crc-32c")
    token, secret = sys.argv[1].encode().split(b".")
    key = HKDF(SHA256(), 32, token, b"aether token").derive(bytes.fromhex(secret.decode()))
    identity = bytes([18]) + b"token:" + token + os.urandom(8)
    connection, claim = hashlib.sha256(identity).digest()[:8], identity + os.urandom(16)
    def frame(kind, body):
        length = struct.pack(">H", len(body) + 12)
        data = bytes([0xAE, 2, kind, crc(bytes([kind]) + length) & 255]) + length + connection + body
        return data + struct.pack(">I", crc(data))
    def exchange(kind, body, answer):
        print(frame(kind, body).hex())
        data = bytes.fromhex(input())
        assert data == frame(answer, data[14:-4])
        return data[14:-4]
    tag = lambda data: hmac.digest(key, data, "sha256")[:16]
    body = exchange(1, claim + tag(b"\1" + claim), 2)
    assert body[16:] == tag(b"\2" + claim + body[:16])
    keys = HKDF(SHA256(), 64, body[:16], b"aether session" + claim).derive(key)
    def seal(kind, counter, plain):
        counter = struct.pack(">I", counter)
        return counter + ChaCha20Poly1305(keys[:32]).encrypt(connection + counter, plain, bytes([kind]))
    def unseal(kind, body): return ChaCha20Poly1305(keys[32:]).decrypt(connection + body[:4], body[4:], bytes([kind]))
    offer = struct.pack(">IHBBB", 3, 512, 2, 1, 1) + cbor2.dumps({"name": "pump"})
    assert struct.unpack(">IHBBIQ", unseal(4, exchange(3, claim + seal(3, 0, offer), 4)))[:5] == (3, 512, 2, 1, 10000)
    report = {"type": 0x22, "id": 1, "source": 0, "target": 0, "kind": 1, "time": 9, "content": {"uptime": 4}}
    segment = struct.pack(">BIIIII", 3, 0, 0, 0, 0, 0) + json.dumps(report).encode()
    plain = unseal(6, exchange(6, seal(6, 1, segment), 6))
    assert struct.unpack(">BIIIII", plain[:21]) == (3, 1, 1, 0, 0, 0)
    print(json.loads(plain[21:])["arguments"]["line"])
    """#

  @Test func servesADeviceWrittenFromTheReference() throws {
    let token = EnrolmentToken(cryptography: world.cryptography)
    #expect(EnrolmentToken(text: token.text) == token && EnrolmentToken(text: token.text.dropLast()) == nil)
    let (peer, keys) = (
      try PythonPeer(Self.device, [String(decoding: token.text, as: UTF8.self)]), [token.credential.key]
    )
    let hello = try #require(SessionFrame(Hex.decode(peer.readLine())))
    #expect(hello.keyID.flatMap { EnrolmentToken.id(inKeyID: $0) } == token.id)
    var session = try #require(
      ServerSession(hello: hello, keys: keys, settings: SessionSettings(), cryptography: world.cryptography, now: 0))
    func forward(_ effects: [ServerSession.Effect]) throws {
      for effect in effects {
        switch effect {
        case .reply(let bytes), .transmit(let bytes): try peer.write(Hex.encode(bytes) + "\n")
        default: break
        }
      }
    }
    try forward(session.receive(hello, keys: keys, now: 0))
    try forward(session.receive(#require(SessionFrame(Hex.decode(peer.readLine()))), keys: keys, now: 0))
    #expect(session.introduction == ["name": "pump"])
    #expect(
      try session.receive(#require(SessionFrame(Hex.decode(peer.readLine()))), keys: [], now: 0)
        == [.heard, .received(Envelope(id: 1, .report(.metrics, ["uptime": .integer(4)], time: 9)))])
    try forward(session.send(Envelope(id: 2, .request(command: 1, .shell, ["line": "help"])), now: 0))
    #expect(try peer.readLine() == "help")
  }
}
