import Bytes
import Mesh
import PythonPeer
import Testing

struct WireTests {
  /// Node 1, written from the tables of the format. Each line that it writes is answered with a line of frames.
  static let peer = #"""
    import crcmod.predefined, hmac, os, struct
    from cryptography.hazmat.primitives import hashes, serialization as s
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
    from cryptography.hazmat.primitives.kdf.hkdf import HKDF
    me, other, everybody, number = bytes(7) + b"\1", bytes(7) + b"\2", b"\xff" * 8, 0
    def send(kind, to, body):
        global number
        number += 1
        print((struct.pack("<BBB8s8sH", 1, kind, 5, me, to, number) + body).hex())
        return [bytes.fromhex(each) for each in input().split()]
    def acknowledged(kind, body):
        assert send(kind, other, body) == [struct.pack("<BBB8s8sH", 1, 5, 5, other, me, number)]
    agreement, identity = ec.generate_private_key(ec.SECP256R1()), ed25519.Ed25519PrivateKey.generate()
    point = agreement.public_key().public_bytes(s.Encoding.X962, s.PublicFormat.UncompressedPoint)
    send(1, everybody, struct.pack("<8sHHHB8s", other, 1, 7, 0, 0, me) + point)
    relayed, reply, proof = send(14, everybody, b"\7\0" + identity.public_key().public_bytes_raw() + identity.sign(point + me + other + b"\7\0"))
    target, sequence, hops, relay, theirs = struct.unpack("<8s2sB8s65s", reply[21:])
    assert (reply[1], proof[1], target, hops, relay, proof[21:23]) == (2, 15, other, 0, other, sequence)
    ed25519.Ed25519PublicKey.from_public_bytes(proof[23:55]).verify(proof[55:], theirs + other + sequence)
    secret = agreement.exchange(ec.ECDH(), ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), theirs))
    keys = HKDF(hashes.SHA256(), 64, me + other, b"AkiraMesh-v1-session").derive(secret)
    def seal(plain):
        nonce = os.urandom(16)
        text = Cipher(algorithms.AES(keys[:32]), modes.CTR(nonce)).encryptor().update(plain)
        return nonce, text, hmac.digest(keys[32:], nonce + text, "sha256")[:16]
    acknowledged(4, b"".join(seal(b"hello")))
    nonce, text, tag = seal(b"a stream")
    send(11, other, struct.pack("<HH", 1, 2) + nonce + tag + text[5:])
    assert send(12, other, struct.pack("<HH", 0, 8))[0][21:] == struct.pack("<HHB", 0, 8, 2)
    acknowledged(11, struct.pack("<HH", 0, 2) + nonce + tag + text[:5])
    crc = lambda data: struct.pack("<H", crcmod.predefined.mkCrcFun("crc-16-mcrf4xx")(data))
    start = struct.pack("<IIIH32s", 0x414B4D53, 9, 230, 2, b"blink")
    acknowledged(8, start + crc(start))
    for index, part in enumerate([b"x" * 227, b"xxx"]):
        assert send(9, other, struct.pack("<I", 9))[0][21:] == struct.pack("<IHHB", 9, 2, index, index)
        acknowledged(6, struct.pack("<IH", 9, index) + crc(struct.pack("<IH", 9, index) + part) + part)
    # A request without a key, by a third node, is answered from the table of routes.
    me = bytes(7) + b"\3"
    (reply,) = send(1, everybody, struct.pack("<8sHHHB8s", bytes(7) + b"\1", 1, 1, 7, 0, me))
    assert reply[21:] == struct.pack("<8sHB8s", bytes(7) + b"\1", 7, 1, other)
    print("end")
    """#

  @Test func speaksWithASecondImplementationAndSurvivesReplaysAndDamage() throws {
    var settings = MeshSettings()
    settings.acceptsApps = true
    var node = MeshNode(id: 2, settings: settings, cryptography: try newKeys(), seed: 1, now: 0)
    let peer = try PythonPeer(Self.peer)
    var (frames, received): ([[UInt8]], [MeshPayload]) = ([], [])
    while case let line = try peer.readLine(), line != "end" {
      frames.append(try Hex.decode(line))
      var answers: [String] = []
      for effect in node.receive(try Hex.decode(line), now: 0) {
        if case .transmit(let bytes) = effect { answers.append(Hex.encode(bytes)) }
        if case .received(let payload, from: 1) = effect { received.append(payload) }
      }
      try peer.write(answers.joined(separator: " ") + "\n")
    }
    let app = MeshPayload.app(name: Array("blink".utf8), module: [UInt8](repeating: 0x78, count: 230))
    #expect(received == [.message(Array("hello".utf8)), .message(Array("a stream".utf8)), app])

    var random = SeededNumbers.forTest("speaksWithASecondImplementationAndSurvivesReplaysAndDamage")
    for round in 1...UInt64(60 * seedCount) {
      _ = try? node.send(round % 2 == 0 ? app : .message([UInt8](repeating: 0, count: 900)), to: 1, now: round * 300)
      for frame in frames {
        var copy = round == 1 ? frame : random.damage(frame)
        if copy.count > 1, round % 3 == 0 { copy[1] = .random(in: 0...15, using: &random) }
        for effect in node.receive(copy, now: round * 300) + node.advance(now: round * 300) {
          if case .received(.message, _) = effect { Issue.record("a replayed or damaged message was delivered") }
          if case .transmit(let bytes) = effect { #expect(MeshFrame(bytes) != nil) }
        }
      }
    }
  }
}
