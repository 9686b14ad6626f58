import CCrypt

/// The password hashes of crypt(5), such as bcrypt.
public enum PasswordCrypt {
  /// Slow by design: not for an event loop.
  ///
  /// - Parameter setting: names the method, its cost and the salt. An earlier hash does.
  /// - Returns: the hash as it is written; `nil` if the setting is not valid, or the password has a zero byte.
  public static func hash(_ password: [UInt8], like setting: String) -> [UInt8]? {
    guard !password.contains(0) else { return nil }
    // The size of `struct crypt_data`, which Swift cannot import because of its long arrays.
    var work = [UInt8](repeating: 0, count: 32 << 10)
    return work.withUnsafeMutableBytes { work in
      let phrase = password.map { CChar(truncatingIfNeeded: $0) } + [0]
      return crypt_rn(phrase, setting, work.baseAddress, Int32(work.count)).map { Array(String(cString: $0).utf8) }
    }
  }
}
