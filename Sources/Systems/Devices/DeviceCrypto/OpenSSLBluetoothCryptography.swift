import Bluetooth
import COpenSSL
import Crypto

public final class OpenSSLBluetoothCryptography: BluetoothCryptography {
  public init() {}

  /// If OpenSSL fails, the result is random, so that no peer accepts it.
  public func encrypt(block: [UInt8], key: [UInt8]) -> [UInt8] {
    precondition(block.count == 16 && key.count == 16)
    guard let context = EVP_CIPHER_CTX_new() else { return random(16) }
    defer { EVP_CIPHER_CTX_free(context) }
    var output = [UInt8](repeating: 0, count: 32)
    var count: Int32 = 0
    let hasSucceeded =
      EVP_EncryptInit_ex2(context, EVP_aes_128_ecb(), key, nil, nil) == 1
      && EVP_EncryptUpdate(context, &output, &count, block, 16) == 1 && count == 16
    return hasSucceeded ? Array(output[..<16]) : random(16)
  }

  public func publicKey(of privateKey: [UInt8]) -> [UInt8]? {
    guard case .p256(let x, let y)? = try? PrivateKey(p256Scalar: Secret(privateKey)).publicKey.components() else {
      return nil
    }
    return x + y
  }

  public func sharedSecret(of privateKey: [UInt8], with publicKey: [UInt8]) -> [UInt8]? {
    guard let peer = try? PublicKey(p256X: Array(publicKey.prefix(32)), y: Array(publicKey.dropFirst(32))) else {
      return nil
    }
    return try? PrivateKey(p256Scalar: Secret(privateKey)).sharedSecret(with: peer).exposed()
  }

  public func random(_ count: Int) -> [UInt8] { SecureRandom.bytes(count) }
}
