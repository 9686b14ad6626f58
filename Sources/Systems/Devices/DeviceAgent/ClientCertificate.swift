import Crypto
import DataItems
import DeviceModel
import DeviceProtocol
import DeviceRuntime
import Glibc
import Net
import System

/// The file in which a computer with mutual TLS keeps its private key, its certificate and the daemon's CA, in PEM.
///
/// Without the file, the device does not use mutual TLS. The file is empty until the daemon has issued a certificate.
struct CertificateFile: Sendable {
  let path: String

  var exists: Bool { Files.exists(path) }

  func read() throws -> [UInt8]? { try Files.readIfPresent(path) }

  /// Replaces the content atomically, or for `nil` removes the file.
  func write(_ content: [UInt8]?) throws {
    if let content { return try Files.replace(path, with: content, mode: 0o600) }
    guard unlink(path) == 0 || errno == ENOENT else { throw SystemError("remove", path, errno: errno) }
    try Files.sync(directory: String(path[...(path.lastIndex(of: "/") ?? path.startIndex)]))
  }

  /// The device's certificate, followed by that of the CA.
  func certificates() throws -> [Certificate] {
    guard let content = try read(), !content.isEmpty else { return [] }
    return try Certificate.bundle(pem: String(decoding: content, as: UTF8.self))
  }

  /// Sets up a connection to the daemon's TLS listener.
  func configure(_ options: inout ConnectOptions) throws {
    var tls = TLSConfiguration()
    if let authority = try certificates().last {
      tls.identity = .init(chain: .file(path), key: .file(path))
      tls.trustRoots = .text(Array(authority.pem.utf8))
      options.peerName = .spiffeID(DeviceTLS.serverIdentity)
    } else {
      // The device does not know the CA yet. It gets that in a session, which the token or key authenticates and encrypts.
      tls.pinsKeys = true
      options.peerName = .anyTrusted
    }
    options.tls = try TLSContext(client: tls)
  }
}

/// Obtains and replaces the certificate when the daemon asks for that. The private key never leaves the device.
final class CertificatePart: DevicePart {
  private let file: CertificateFile
  /// The key of the last signing request.
  private var requestedKey: PrivateKey?

  init(_ file: CertificateFile) { self.file = file }

  var description: [DataItem.Member] { [DataItem.Member(named: "mutualTLS", .bool(true))] }

  func advance(now: UInt64) -> UInt64? { nil }

  func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool {
    guard operation == .requestCertificate || operation == .setCertificate else { return false }
    do {
      reply(operation == .requestCertificate ? try request() : try install(arguments))
    } catch {
      reply(.failed(.invalidState, reason: Array("\(error)".utf8)))
    }
    return true
  }

  private func request() throws -> Outcome {
    let key = try PrivateKey.generate(.p256)
    let request = try CertificateRequest(subject: nil, key: key)
    let digest = try file.certificates().first.map { Digest.sha256($0.der) }
    requestedKey = key
    return .done(["request": .bytes(request.der), "sha256": digest.map(DataItem.bytes) ?? .null])
  }

  private func install(_ arguments: DataItem) throws -> Outcome {
    let certificate = try Certificate(der: arguments["certificate"].bytes ?? [])
    let authority = try Certificate(der: arguments["authority"].bytes ?? [])
    guard let key = requestedKey, key.publicKey == certificate.publicKey else {
      return .refused(.invalidState, "the certificate is not for the last signing request")
    }
    try file.write(Array((certificate.pem + authority.pem).utf8) + key.pem().exposed())
    requestedKey = nil
    return .done([:])
  }
}
