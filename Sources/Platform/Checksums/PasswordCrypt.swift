import CCrypt

/// The password hashes of crypt(5), such as bcrypt.
public enum PasswordCrypt {
  /// Hashes a password. This is slow by design, so do not call it on an event loop.
  ///
  /// - Parameter setting: The method, its cost and the salt, in the format of crypt(5). An existing hash is a valid
  ///   setting.
  /// - Returns: The hash in its text form, or `nil` if the setting is not valid or the password contains a zero byte.
  public static func hash(_ password: [UInt8], like setting: String) -> [UInt8]? {
    guard !password.contains(0) else { return nil }
    // This is the size of `struct crypt_data`, which Swift cannot import because of its long arrays.
    var scratch = [UInt8](repeating: 0, count: 32 << 10)
    return scratch.withUnsafeMutableBytes { scratch in
      let phrase = password.map { CChar(truncatingIfNeeded: $0) } + [0]
      return crypt_rn(phrase, setting, scratch.baseAddress, Int32(scratch.count)).map {
        Array(String(cString: $0).utf8)
      }
    }
  }
}
