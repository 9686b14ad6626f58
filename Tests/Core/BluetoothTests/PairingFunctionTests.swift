import Bytes
import DeviceCrypto
import Testing

@testable import Bluetooth

/// The samples of RFC 4493, and of Bluetooth Core, volume 3, part H, appendix D.
struct PairingFunctionTests {
  private let functions = PairingFunctions(cryptography: OpenSSLBluetoothCryptography())
  private let nonces = hex("d5cb8454d177733effffb2ec712baeab a6e8e7cc25a75f6e216583f7ff3dc4cf")
  private let addresses = hex("0056123737bfce 00a713702dcfc1")

  @Test func cmac() {
    let key = hex("2b7e151628aed2a6abf7158809cf4f3c")
    let message = hex("6bc1bee22e409f96e93d7e117393172a ae2d8a571e03ac9c9eb76fac45af8e51 30c81c46a35ce411")
    #expect(functions.cmac([], key: key) == hex("bb1d6929e95937287fa37d129b756746"))
    #expect(functions.cmac(Array(message[..<16]), key: key) == hex("070a16b46b4d4144f79bdd9dd04a287c"))
    #expect(functions.cmac(message, key: key) == hex("dfa66747de9ae63030ca32611497c827"))
  }

  @Test func confirmValue() {
    let first = hex("20b003d2f297be2c5e2c83a7e9f9a5b9eff49111acf4fddbcc0301480e359de6")
    let second = hex("55188b3d32f6bb9a900afcfbeed4e72a59cb9ac2f19d7cfb6b4fdd49f47fc5fd")
    #expect(functions.f4(first, second, nonce: Array(nonces[..<16]), 0) == hex("f2c916f107a9bd1cf1eda1bea974872d"))
  }

  @Test func keysAndCheckValue() {
    let secret = hex("ec0234a357c8ad05341010a60a397d9b99796b13b4f866f1868d34f373bfa698")
    let keys = functions.f5(secret: secret, nonces: nonces, addresses: addresses)
    #expect(keys.macKey == hex("2965f176a1084a02fd3f6a20ce636e20"))
    #expect(keys.longTermKey == hex("6986791169d7cd23980522b594750a38"))
    let check = functions.f6(
      macKey: keys.macKey, nonces: nonces, passkey: hex("12a3343bb453bb5408da42d20c2d0fc8"), capabilities: [1, 1, 2],
      addresses: addresses)
    #expect(check == hex("e3c473989cd0e8c5d26c0b09da958f61"))
  }

  @Test func addressHash() {
    #expect(functions.ah(identityKey: hex("ec0234a357c8ad05341010a60a397d9b"), hex("708194")) == hex("0dfbaa"))
  }
}

private func hex(_ digits: String) -> [UInt8] { (try? Hex.decode(digits.filter { $0 != " " })) ?? [] }
