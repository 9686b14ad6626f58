import Bytes
import Crypto
import Model
import Synchronization

/// Seals confidential values before they are stored, and opens them again.
///
/// The keys are in a file that only the daemon's account can read: one in Base64 on each line, oldest first. The last
/// one seals, all of them open. A sealed value is the text `sealed:v1:KEY:BYTES`.
public final class SecretKeys: Sendable {
  /// How sealed values begin. Others must not, so that a damaged one is never taken for a value.
  public static let mark = "sealed:"
  private static let version = mark + "v1:"
  private static let header = """
    # The keys of this daemon's secrets: without them nobody can read the secrets in the store or in its backups.
    # The last one seals, all of them open.

    """

  /// Whether the file did not exist before.
  public let isNew: Bool
  private let path: String
  private let keys: Mutex<[SealingKey]>

  /// Reads the file, which is created if it does not exist.
  public init(path: String) throws(APIError) {
    let text: Secret?
    do { text = try ProtectedFile.read(path, ownerOnly: true) } catch { throw SecretKeys.unusable(error) }
    let keys: [SealingKey]
    if let text {
      keys = try SecretKeys.parse(text, path)
    } else {
      keys = [SealingKey(.random(SealingKey.byteCount))]
      try SecretKeys.write(keys, to: path)
    }
    self.path = path
    isNew = text == nil
    self.keys = Mutex(keys)
  }

  /// Adds a key, which seals from now on.
  public func rotate() throws(APIError) {
    try keys.withLock { (keys) throws(APIError) in
      let more = keys + [SealingKey(.random(SealingKey.byteCount))]
      try SecretKeys.write(more, to: path)
      keys = more
    }
  }

  /// The same, but the key seals only after `keep` has put the new file where it outlives this machine.
  public func rotate(keeping keep: () async throws(APIError) -> Void) async throws(APIError) {
    let more = try keys.withLock { (keys) throws(APIError) in
      // The file may have the key of another rotation that waits.
      let more = try (stored() ?? keys) + [SealingKey(.random(SealingKey.byteCount))]
      try SecretKeys.write(more, to: path)
      return more
    }
    try await keep()
    keys.withLock { if more.count > $0.count { $0 = more } }
  }

  /// Reads the file again, after another control plane has changed it.
  public func reload() throws(APIError) {
    try keys.withLock { (keys) throws(APIError) in keys = try stored() ?? keys }
  }

  private func stored() throws(APIError) -> [SealingKey]? {
    let text: Secret?
    do { text = try ProtectedFile.read(path, ownerOnly: true) } catch { throw SecretKeys.unusable(error) }
    return try text.map { (text) throws(APIError) in try SecretKeys.parse(text, path) }
  }

  // MARK: Values

  public static func isSealed(_ text: String) -> Bool { text.utf8.starts(with: mark.utf8) }

  /// Seals a value with the newest key. The same value in the same field gives the same text.
  public func seal(_ value: Secret, in field: SealedField) throws(APIError) -> String {
    guard let key = keys.withLock({ $0.last }) else { throw APIError(.internal, "\(path) has no key") }
    do { return try "\(SecretKeys.version)\(key.id):\(Base64.encode(key.seal(value, in: field)))" } catch {
      throw APIError(.internal, "\(field.path) cannot be sealed: \(error)")
    }
  }

  /// - Throws: `invalid` if the text was not sealed by one of the keys for this field.
  public func open(_ text: String, in field: SealedField) throws(APIError) -> Secret {
    let parts = text.utf8.dropFirst(SecretKeys.version.utf8.count).split(
      separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
    guard text.utf8.starts(with: SecretKeys.version.utf8), parts.count == 2, let sealed = try? Base64.decode(parts[1])
    else {
      throw .invalid(
        field.path, "is not a sealed value",
        accepted: "the text as `aether get` prints it; a value that itself begins with sealed: goes into spec.binary")
    }
    let id = String(decoding: parts[0], as: UTF8.self)
    guard let key = keys.withLock({ $0.first { $0.id.isExactly(id) } }) else {
      throw .invalid(
        field.path, "was sealed with a key that this daemon does not have",
        accepted: "the value itself; or add the line of the other daemon's secrets.key to this one's")
    }
    let value: Secret?
    do { value = try key.open(sealed, in: field) } catch {
      throw APIError(.internal, "\(field.path) cannot be opened: \(error)")
    }
    guard let value else {
      throw .invalid(
        field.path, "was sealed for another owner, resource or field, or has been changed", accepted: "the value itself"
      )
    }
    return value
  }

  // MARK: File

  private static func parse(_ text: Secret, _ path: String) throws(APIError) -> [SealingKey] {
    let lines = text.withBytes { text in
      text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map { $0.filter { $0 > 0x20 } }
    }
    var keys: [SealingKey] = []
    for (index, line) in lines.enumerated() where !line.isEmpty && line.first != UInt8(ascii: "#") {
      guard let bytes = try? Base64.decode(line), bytes.count == SealingKey.byteCount else {
        throw APIError(
          .failedPrecondition, "\(path):\(index + 1) is not a key; accepted: \(SealingKey.byteCount) bytes in Base64")
      }
      keys.append(SealingKey(Secret(bytes)))
    }
    guard !keys.isEmpty else {
      throw APIError(
        .failedPrecondition, "\(path) has no key; restore it, or delete it if no stored secret is needed any more")
    }
    return keys
  }

  private static func write(_ keys: [SealingKey], to path: String) throws(APIError) {
    let text = header + keys.map { $0.bytes.withBytes { Base64.encode($0) } + "\n" }.joined()
    do { try ProtectedFile.write(Secret(text.utf8), to: path) } catch { throw unusable(error) }
  }

  private static func unusable(_ error: CryptoError) -> APIError { APIError(.failedPrecondition, "\(error)") }
}
