import Arguments
import Control
import Crypto
import Foundation
import HTTP
import HTTPServer
import Identity
import JSON
import Model
import Net
import Store
import Telemetry
import Testing

@testable import Gateway

/// A service with one kind, `Note`, whose resources nothing runs.
struct NoteService: Service {
  struct Settings: ServiceSettings {
    static let section = "notes"
    mutating func read(_ section: JSON) throws(APIError) {}
  }

  struct Core: WorkloadCore {
    let resource: Resource
    mutating func update(_ resource: Resource) {}
    mutating func plan(_ view: WorkloadView) -> Plan { Plan() }
    var summary: WorkloadSummary {
      WorkloadSummary(workload: resource.metadata.uid, isDeleting: false, isRunning: false)
    }
  }

  static let kinds = [
    ControlledKind(
      .embedded(
        "Note", plural: "notes", singular: "note", shortNames: [], summary: "A text.",
        schema: SpecSchema(#"{"type":"object","properties":{"text":{"type":"string"}}}"#), columns: [],
        validate: { _, _ in })
    ) { Core(resource: $0) }
  ]
  static var contract: [UInt8] { Array("paths: {}".utf8) }

  init(_ settings: Settings, _ context: ServiceContext) async throws {}
  func stop(endsWork: Bool) async {}

  func routes(_ gateway: Gateway) -> [Route] {
    let found: HTTPHandler.Asynchronous = { _, context in
      let note = try await gateway.store.get(try gateway.key(kind: "Note", context))
      return .text("\(note.metadata.owner) \(note.metadata.name)\n")
    }
    return [
      Route(.get, "/v1/notes/{name}/logs", found), Route(.post, "/v1/notes/{name}/control", found),
      // Nobody said what this one does with notes.
      Route(.get, "/v1/notes/{name}/forgotten", found), Route(.get, "/v1/note-events") { _, _ in .text("") },
      Route(.post, "/v1/note-uploads") { _, _ in .text("") },
      Route(.post, "/v1/note-uploads/{id}/commit") { _, _ in .text("") },
    ]
  }
}

/// The gateway over TLS on loopback, without a daemon around it.
final class TestGateway {
  let root: String
  let port: UInt16
  let gateway: Gateway
  let development: DevelopmentIssuer
  private let store: ResourceStore
  private let group: EventLoopGroup
  private let server: HTTPServer
  private let auditLog: AuditLog

  var access: Access { gateway.access }
  var authority: String { access.certificates.directory.bundle }

  /// - Parameters:
  ///   - rules: `policy.access` as JSON.
  ///   - further: the item of the setting `authorities` for a file in the directory of this gateway.
  init(rules: String = "[]", further: (_ root: String) throws -> [FurtherAuthority] = { _ in [] }) async throws {
    root = "/tmp/aether-gateway-\(UUID().uuidString.prefix(8))"
    try FileManager.default.createDirectory(atPath: root, withIntermediateDirectories: false)
    development = try DevelopmentIssuer.open(root + "/issuer")
    let certificates = try CertificateIssuer(root: root, further: further(root))
    let access = try Access(
      Access.Settings(),
      users: UserIssuer.open(root + "/issuer", authority: certificates.directory.authority.certificate),
      certificates: certificates, development: development)
    var options = StoreOptions()
    options.kinds = KindRegistry(NoteService.kinds.map(\.definition))
    store = try ResourceStore(path: root + "/store", options: options)
    auditLog = try AuditLog(directory: root + "/audit")
    var context = ServiceContext(
      folders: ServiceFolders(state: root, runtime: root + "/run"), store: store, audit: auditLog,
      metrics: MetricsRegistry())
    context.services = [try await NoteService(NoteService.Settings(), context)]
    var configuration = Gateway.Configuration()
    configuration.policy = try NodePolicy(["access": JSON.parse(rules)], path: "policy")
    try configuration.policy.access.resolveKinds(KindRegistry(NoteService.kinds.map(\.definition)))
    gateway = Gateway(
      context, controller: Controller(store: store, drivers: []), access: access, configuration: configuration)
    group = try EventLoopGroup(count: 1)
    (server, port) = try TestGateway.bind(gateway, group, access.tls.context(access.tls.gateway))
  }

  private static func bind(
    _ gateway: Gateway, _ group: EventLoopGroup, _ tls: TLSContext
  ) throws -> (HTTPServer, UInt16) {
    var last: NetError?
    for _ in 0..<200 {
      let port = UInt16.random(in: 20_000..<32_000)
      do {
        let server = try HTTPServer.bind(
          .ipv4(0x7F00_0001, port: port), group: group, tls: tls, configuration: gateway.serverConfiguration(),
          router: gateway.router())
        return (server, port)
      } catch { last = error }
    }
    throw last ?? .connectTimeout
  }

  func stop() async {
    await server.shutdown(grace: .zero)
    group.shutdown()
    store.close()
    try? FileManager.default.removeItem(atPath: root)
  }

  /// Issues a certificate as a client asks for it, and writes `NAME.pem` and `NAME.key`.
  @discardableResult
  func issue(_ name: String, lifetime: Duration? = nil) async throws -> Certificate {
    let key = try PrivateKey.generate(.p256)
    let request = try CertificateRequest(subject: DistinguishedName(commonName: "x"), key: key)
    let certificate = try await access.certificates.issue(.client(name), for: request, lifetime: lifetime)
    try write(certificate, key, name)
    return certificate
  }

  func write(_ certificate: Certificate, _ key: PrivateKey, _ name: String) throws {
    try key.store("\(root)/\(name).key")
    try certificate.pem.write(toFile: "\(root)/\(name).pem", atomically: false, encoding: .utf8)
  }

  func declare(_ names: String..., owner: String) async throws {
    for name in names {
      _ = try await store.create(Resource(kind: "Note", metadata: Metadata(name: name, owner: owner)))
    }
  }

  /// The lines of the audit log.
  func audit() throws -> [JSON] {
    auditLog.flush()
    return try String(contentsOfFile: root + "/audit/audit.jsonl", encoding: .utf8).split(separator: "\n")
      .map { try JSON.parse(String($0)) }
  }
}
