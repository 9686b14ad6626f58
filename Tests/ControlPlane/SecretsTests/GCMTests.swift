import Bytes
import Crypto
import PythonPeer
import Testing

/// AES-256-GCM, which seals the values of secrets.
@Suite struct GCMTests {
  struct Case {
    var key, nonce, context, message, sealed: String
  }

  /// "The Galois/Counter Mode of Operation" by McGrew and Viega, test cases 13, 14 and 16.
  @Test(arguments: [
    Case(
      key: String(repeating: "00", count: 32), nonce: String(repeating: "00", count: 12), context: "", message: "",
      sealed: "530f8afbc74536b9a963b4f1c4cb738b"),
    Case(
      key: String(repeating: "00", count: 32), nonce: String(repeating: "00", count: 12), context: "",
      message: String(repeating: "00", count: 16),
      sealed: "cea7403d4d606b6e074ec5d3baf39d18d0d1c8a799996bf0265b98b5d48ab919"),
    Case(
      key: "feffe9928665731c6d6a8f9467308308feffe9928665731c6d6a8f9467308308", nonce: "cafebabefacedbaddecaf888",
      context: "feedfacedeadbeeffeedfacedeadbeefabaddad2",
      message: "d9313225f88406e5a55909c5aff5269a86a7a9531534f7da2e4c303d8a318a72"
        + "1c3c0c95956809532fcf0e2449a6b525b16aedf5aa0de657ba637b39",
      sealed: "522dc1f099567d07f47f37a32a84427d643a8cdcbfe5c0c97598a2bd2555d1aa"
        + "8cb08e48590dbb3da7b08b1056828838c5f61e6393ba7a0abcc9f66276fc6ece0f4e1768cddf8853bb2d551b"),
  ])
  func publishedVectors(_ vector: Case) throws {
    let key = Secret(try Hex.decode(vector.key))
    let nonce = try Hex.decode(vector.nonce)
    let context = try Hex.decode(vector.context)
    let message = try Hex.decode(vector.message)
    let sealed = try AES256.seal(message, key: key, nonce: nonce, context: context)
    #expect(Hex.encode(sealed) == vector.sealed)
    #expect(try AES256.open(sealed, key: key, nonce: nonce, context: context)?.exposed() == message)
  }

  /// Random messages, compared with Python's `cryptography`.
  @Test func agreesWithPython() throws {
    var numbers = SeededNumbers.forTest("GCMTests")
    func bytes(_ count: Int) -> [UInt8] { (0..<count).map { _ in UInt8.random(in: 0...255, using: &numbers) } }
    var lines = ""
    var ours = ""
    for _ in 0..<40 {
      let (key, nonce, context) = (bytes(32), bytes(12), bytes(Int.random(in: 0...40, using: &numbers)))
      let message = bytes(Int.random(in: 0...300, using: &numbers))
      lines += "\(Hex.encode(key)) \(Hex.encode(nonce)) x\(Hex.encode(context)) x\(Hex.encode(message))\n"
      ours += Hex.encode(try AES256.seal(message, key: Secret(key), nonce: nonce, context: context)) + "\n"
    }
    let theirs = try PythonPeer.run(
      """
      import sys
      from cryptography.hazmat.primitives.ciphers.aead import AESGCM
      for line in sys.stdin:
        key, nonce, context, message = (bytes.fromhex(part.lstrip('x')) for part in line.split())
        print(AESGCM(key).encrypt(nonce, message, context).hex())
      """, input: lines)
    #expect(theirs == ours)
  }

  @Test func changesAreNoticed() throws {
    let key = Secret.random(32)
    let nonce = SecureRandom.bytes(12)
    let sealed = try AES256.seal(Array("message".utf8), key: key, nonce: nonce, context: [1, 2])
    for bit in 0..<sealed.count * 8 {
      var changed = sealed
      changed[bit / 8] ^= 1 << (bit % 8)
      #expect(try AES256.open(changed, key: key, nonce: nonce, context: [1, 2]) == nil)
    }
    #expect(try AES256.open(sealed, key: key, nonce: nonce, context: [1, 3]) == nil)
    #expect(try AES256.open(sealed, key: .random(32), nonce: nonce, context: [1, 2]) == nil)
    #expect(try AES256.open(sealed.dropLast(), key: key, nonce: nonce, context: [1, 2]) == nil)
    #expect(try AES256.open([], key: key, nonce: nonce, context: [1, 2]) == nil)
    #expect(throws: CryptoError.self) { try AES256.seal([1], key: Secret([1]), nonce: nonce, context: []) }
    #expect(throws: CryptoError.self) { try AES256.seal([1], key: key, nonce: [1], context: []) }
  }
}
