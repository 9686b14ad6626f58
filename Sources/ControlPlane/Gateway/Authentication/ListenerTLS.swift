import HTTPServer
import Identity
import JSON
import Model
import Net
import Synchronization

/// TLS for the daemon's listeners: its certificates, and the authorities whose clients are accepted.
///
/// The settings name files, so that a renewed certificate is used for new connections while open ones go on.
public final class ListenerTLS: Sendable {
  private let certificates: CertificateIssuer
  private let contexts = Mutex<[TLSContext]>([])

  /// What the gateway presents instead of a certificate of the daemon's own authority.
  let identity: GivenIdentity?

  init(_ certificates: CertificateIssuer, identity: GivenIdentity?) {
    self.certificates = certificates
    self.identity = identity
  }

  /// For clients with a certificate, a token, or neither.
  public var gateway: TLSConfiguration {
    var tls = configuration(identity?.pair ?? certificates.directory.server, .optional)
    tls.alpn = HTTPServer.alpn
    return tls
  }

  /// For gRPC services of Aurae's clients, which need a certificate and expect the name `server.unsafe.aurae.io`.
  /// `Access.authenticate(certificate:)` says who they are.
  public var aurae: TLSConfiguration {
    var tls = configuration(certificates.directory.aurae, .required)
    tls.alpn = ["h2"]
    return tls
  }

  private func configuration(
    _ pair: PKIDirectory.Pair, _ clients: TLSConfiguration.ClientCertificates
  ) -> TLSConfiguration {
    var tls = TLSConfiguration()
    tls.identity = TLSConfiguration.Identity(chain: .file(pair.certificate), key: .file(pair.key))
    tls.trustRoots = .file(certificates.directory.clientAuthorities)
    tls.clientCertificates = clients
    return tls
  }

  /// The context of a listener. It uses renewed certificates as soon as they exist.
  public func context(_ configuration: TLSConfiguration) throws(TLSError) -> TLSContext {
    let context = try TLSContext(server: configuration)
    contexts.withLock { $0.append(context) }
    return context
  }

  /// Reads the files of every context again. Those that cannot be read stay in use.
  func reload() throws(TLSError) {
    var failure: TLSError?
    for context in contexts.withLock({ $0 }) {
      do { try context.reload() } catch { failure = error }
    }
    if let failure { throw failure }
  }
}

/// A further authority whose client certificates are accepted: an item of the setting `authorities`.
public struct AuthoritySettings: Sendable, Equatable {
  public var file: String
  /// The roles of everybody who has a certificate of this authority.
  public var roles: Set<String> = []
  private var field: String

  public init(_ json: JSON, path: String) throws(APIError) {
    var reader = try FieldReader(json, path: path)
    file = try reader.string("file")
    roles = Set(try reader.stringArray("roles"))
    field = reader.path("file")
    try reader.refuseUnknown()
    guard file.hasPrefix("/") else {
      throw .invalid(field, "is \"\(file.prefix(80))\"", accepted: "the absolute path of a PEM file")
    }
  }

  /// - Throws: ``APIError`` for a file that is missing or has no authority.
  public func read() throws(APIError) -> FurtherAuthority {
    do { return try FurtherAuthority(file: file, roles: roles) } catch {
      throw .invalid(field, "cannot be used: \(error.description)")
    }
  }
}
