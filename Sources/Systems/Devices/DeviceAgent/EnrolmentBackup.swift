import Bytes
import DataItems
import DeviceRuntime
import JSON
import System

/// Keeps a device's certificate and settings while the device enrols again. If the enrolment fails or is killed, the
/// device goes back to its old key, which is useless without the certificate and the address of the server.
///
/// The certificate is replaced only after the token has been stored. So while a backup exists, a device with an unspent
/// token has not got a new key, and any other has the right certificate in place.
struct EnrolmentBackup: Sendable {
  private let certificate: CertificateFile

  init(of certificate: CertificateFile) { self.certificate = certificate }

  private var path: String { certificate.path + ".earlier" }

  /// Stores the settings of an enrolment, which include its token, and removes the certificate.
  func beginEnrolment(of device: Device, with settings: [DataItem.Member], usesMutualTLS: Bool) throws {
    let newCertificate: [UInt8]? = usesMutualTLS ? [] : nil
    guard device.isEnrolled else {
      try certificate.write(newCertificate)
      return try device.store(settings)
    }
    var earlierSettings = JSONObject()
    for setting in settings {
      earlierSettings[String(decoding: setting.name, as: UTF8.self)] = Self.encode(device.settings[setting.name])
    }
    earlierSettings["token"] = .some(.null)
    let backup: JSON = ["certificate": Self.encode(try certificate.read()), "settings": .object(earlierSettings)]
    try Files.replace(path, with: backup.bytes(), mode: 0o600)
    try device.store(settings)
    try certificate.write(newCertificate)
  }

  /// Ends an enrolment. It puts the certificate and the settings back, unless the device has got its new key.
  func settle(_ device: Device) throws {
    guard let bytes = try Files.readIfPresent(path) else { return }
    if device.awaitsKey {
      let backup = try JSON.parse(bytes)
      try certificate.write(try Self.decode(backup["certificate"]))
      let settings = try (backup["settings"]?.objectValue?.members ?? []).map { setting in
        DataItem.Member(Array(setting.name.utf8), try Self.decode(setting.value).map(DataItem.text) ?? .null)
      }
      try device.store(settings)
    }
    try Files.removeTree(path)
  }

  private static func encode(_ bytes: [UInt8]?) -> JSON { bytes.map { .string(Base64.encode($0)) } ?? .null }

  private static func decode(_ json: JSON?) throws -> [UInt8]? { try json?.stringValue.map { try Base64.decode($0) } }
}

extension Device {
  /// Changes settings in one step, or throws the reason why they are refused.
  func store(_ settings: [DataItem.Member]) throws {
    guard case .failed(_, let reason) = configure(settings) else { return }
    throw AgentError(.invalid, String(decoding: reason, as: UTF8.self))
  }
}
