import DataItems
import DeviceRuntime
import System

/// Keeps a device's certificate while the device enrols again. If the enrolment fails or is killed, the device goes back
/// to its old key, which is useless without the certificate.
///
/// The certificate is replaced only after the token has been stored. So while a backup exists, a device with a token has
/// not finished its enrolment, and one without a token has the right certificate in place.
struct CertificateBackup: Sendable {
  /// The content of the backup of a device that does not use mutual TLS.
  private static let noCertificate = Array("none\n".utf8)

  private let current: CertificateFile
  private let backup: CertificateFile

  init(of certificate: CertificateFile) {
    current = certificate
    backup = CertificateFile(path: certificate.path + ".earlier")
  }

  /// Begins an enrolment. `storeToken` is called at the point at which a kill loses nothing.
  func beginEnrolment(of device: Device, usesMutualTLS: Bool, storeToken: () throws -> Void) throws {
    let earlier = try current.read()
    let new: [UInt8]? = usesMutualTLS ? [] : nil
    guard device.isEnrolled, earlier != new else {
      try current.write(new)
      return try storeToken()
    }
    try backup.write(earlier ?? Self.noCertificate)
    try storeToken()
    try current.write(new)
  }

  /// Ends an enrolment: puts the certificate back and removes the token, unless the daemon has accepted that.
  func settle(_ device: Device) throws {
    guard let content = try backup.read() else { return }
    if device.setting("token") != nil {
      try current.write(content == Self.noCertificate ? nil : content)
      if case .failed(_, let reason) = device.configure([DataItem.Member(named: "token", .null)]) {
        throw AgentError(.invalid, String(decoding: reason, as: UTF8.self))
      }
    }
    try backup.write(nil)
  }
}
