import Bytes
import Checkout
import Crypto
import Foundation
import PythonPeer
import Testing

@testable import Ed25519

@Suite struct Ed25519Tests {
  @Test(arguments: [0, 1, 128, 1000])
  func signsAsOpenSSLDoes(length: Int) throws {
    let key = try PrivateKey.generate(.ed25519)
    let point = Array(try key.publicKey.der().suffix(32))
    let message = [UInt8](repeating: 7, count: length)
    let signature = try Ed25519.Signer(key).sign(message)
    #expect(signature == (try key.sign(message)))
    #expect(Ed25519.verifies(signature, of: message, by: point))
    #expect(!Ed25519.verifies(signature, of: message + [0], by: point))
    #expect(!Ed25519.verifies(signature + [0], of: message, by: point))
    #expect(!Ed25519.verifies(signature, of: message, by: point.dropLast()))
  }

  @Test func refusesKeysOfOtherAlgorithms() {
    #expect(throws: CryptoError.self) { try Ed25519.Signer(.generate(.p256)) }
  }

  /// Every pair of key and commitment of small, mixed and prime order, in every encoding, and scalars from L on.
  @Test func judgesCraftedSignaturesAsOpenSSLDoes() throws {
    let path = sourceFolder().path + "/Programs/crafted.py"
    var seen: Set<String> = []
    for line in try PythonPeer.run(String(contentsOfFile: path, encoding: .utf8)).split(separator: "\n") {
      let words = line.split(separator: " ").map(String.init)
      let key = try Hex.decode(words[1])
      let signature = try Hex.decode(words[2])
      let message = try Hex.decode(words[3])
      let expected = (try? PublicKey(ed25519: key))?.verifies(signature, of: message) == true
      #expect(Ed25519.verifies(signature, of: message, by: key) == expected, "\(line)")
      let isFast = Ed25519.isSodiumStrict && Ed25519.sodiumVerifies(signature, of: message, by: key)
      seen.insert(words[0] + (isFast ? " by libsodium" : expected ? " by OpenSSL" : " refused"))
    }
    // An exact one is refused if its commitment is not canonical.
    #expect(
      seen == [
        "exact by libsodium", "exact by OpenSSL", "exact refused", "cofactor refused", "unreduced refused",
        "arbitrary by OpenSSL", "arbitrary refused",
      ])
  }
}
