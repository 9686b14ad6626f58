import Bytes
import DataItems
import DeviceProtocol
import Flash

/// The keys of a device in flash. A new identity is stored beside what worked before, and replaces that only when a session
/// has begun under it; so neither a power cut nor a lost answer leaves the device without a key that the server takes.
struct Credentials {
  private static var recordName: [UInt8] { .text("sys.identity") }

  private let device: Device
  private var identity: DeviceCredential?
  private var previous: DeviceCredential?
  /// The key id of the token for which the identity was given, until the identity has been used.
  private var spentToken: [UInt8] = []

  init(_ device: Device) {
    self.device = device
    var reader = ByteReader(device.kept(Self.recordName) ?? [])
    func credential() -> DeviceCredential? {
      guard let id = try? reader.bytes16(), let key = try? reader.bytes16(), !key.isEmpty else { return nil }
      return DeviceCredential(keyID: id, key: key)
    }
    identity = credential()
    previous = credential()
    spentToken = (try? reader.bytes16()) ?? []
  }

  static func credential(ofToken text: [UInt8]) -> DeviceCredential? { EnrolmentToken(text: text)?.credential }

  private var token: DeviceCredential? { device.setting("token").flatMap { Self.credential(ofToken: $0) } }

  var hasUnspentToken: Bool { token.map { $0.keyID != spentToken } ?? false }

  var name: [UInt8]? { identity?.keyID }

  /// In the order in which they are tried. A token that was set anew comes first.
  var candidates: [DeviceCredential] {
    let token = token
    return (token?.keyID == spentToken ? [identity, previous, token] : [token, identity, previous]).compactMap { $0 }
  }

  /// - Parameter used: the credential of the session in which it was given.
  /// - Returns: whether it is in flash.
  mutating func offer(_ new: DeviceCredential, by used: DeviceCredential) -> Bool {
    if used.isToken { spentToken = used.keyID } else if used != new { previous = used }
    identity = new
    return save()
  }

  mutating func sessionBegan(as used: DeviceCredential) {
    guard used == identity else { return }
    if token?.keyID == spentToken, (try? device.settings.set(.text("token"), nil)) == nil { return }
    (previous, spentToken) = (nil, [])
    _ = save()
  }

  private func save() -> Bool {
    var writer = ByteWriter()
    for credential in [identity, previous] {
      writer.put16(credential?.keyID ?? [])
      writer.put16(credential?.key ?? [])
    }
    writer.put16(spentToken)
    return device.keep(Self.recordName, writer.bytes)
  }
}

extension DeviceCredential {
  var isToken: Bool { EnrolmentToken.id(inKeyID: keyID) != nil }
}
